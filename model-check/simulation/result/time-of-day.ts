/**
 * The clock starts at the present, so a correct program that counts by the minute, the hour or the day may fail only at
 * some times. This runs a violation's schedule from other starts, to tell the user if that is so.
 *
 * Those starts lie in the past, since a clean-up job could find the user's data expired at a later date. An
 * execution that would change older or undeclared data is refused there too (`remote/older-data.ts`).
 *
 * @module
 */
import type { Session } from "../execution/execution.ts"
import { Warnings } from "../reporting/warnings.ts"
import { execute, following, type Run, unreviewed } from "../search/schedule.ts"

const HOUR = 3_600_000
const DAY = 24 * HOUR

/**
 * The hours that are tried, in UTC. Each starts a minute and an hour. In any time zone, one of them is half a day or
 * more before midnight, and one is in the daytime.
 */
const HOURS = [0, 12]

/** How the schedule of a run ends from another start. An error, or a call for a restart, says nothing about the run. */
const endingFrom = (start: number, session: Session, run: Run): Promise<Run["ending"]["type"]> => {
  const { granularity, sample, schedule } = run
  const probing = { ...unreviewed(session), warnings: new Warnings() }
  return session.fixture.timeline.tentatively(
    start,
    () => execute(probing, following(schedule, []), false, sample?.rewound(), granularity),
  ).then((other) => other.run.ending.type, () => "abandoned")
}

const otherStartOf = async (start: number, session: Session, run: Run): Promise<Date | undefined> => {
  for (const hour of HOURS) {
    const other = start - (start - hour * HOUR) % DAY
    if (other === start || await endingFrom(other, session, run) !== "passed") continue
    // If it also passes at the same time of another day, the cause is the date, or the age of a fixture.
    return await endingFrom(start - DAY, session, run) === "violated" ? new Date(other) : undefined
  }
  return undefined
}

/** A start from which the schedule of a violation passes because of its time of day, if there is one. */
export const passingStartOf = async (session: Session, run: Run): Promise<Date | undefined> => {
  const { assumptions, fixture: { timeline: { isRepeatable, start, wasRead } } } = session
  // Data with real times suits no other start, the order of waiters is chance, and a kit's user cannot choose a start.
  if (!wasRead || !isRepeatable || run.hasWaiters || assumptions.isOfKit) return undefined
  const other = await otherStartOf(start, session, run)
  // The user's logs and data should end with the execution that the report shows.
  await endingFrom(start, session, run)
  return other
}

/** The lines of a report for the result of {@link passingStartOf}. */
export const timeOfDayLines = (start: Date): ReadonlyArray<string> => {
  const now = start.getUTCHours() === 0 ? "Date.now()" : "(Date.now() + 43_200_000)"
  return [
    `The failure depends on the time of day: this schedule passes from ${start.toISOString().slice(11, 16)} UTC. ` +
    "If that is no bug, let the setup wait until then:",
    `  await new Promise((resolve) => setTimeout(resolve, 86_400_000 - ${now} % 86_400_000))`,
  ]
}
