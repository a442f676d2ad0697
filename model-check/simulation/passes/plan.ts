/**
 * The plan of a search. The *main* pass tries every schedule under the test's options, for at most `maxSeconds`. Long
 * delays are searched beside it, with as much time again, since a poller may keep it from ending (`search/exhaustive.ts`).
 *
 * If the main pass cannot finish, and the test does not state `isolated`, it stops early for {@link REDUCED}. Unless that
 * pass fails or holds, the main one starts again with all its time.
 *
 * Some behaviours would multiply its schedules. Each gets a short pass of its own, in the order of {@link PASSES}, until
 * one fails. Only a failure of such a pass counts, so its limits never change the verdict.
 *
 * @module
 */
import { SLOW_CALL } from "../execution/near-timers.ts"
import type { Findings } from "../result/findings.ts"
import { isObstacle, type OpenOption } from "../scheduling/facts.ts"
import { searchSlowCalls } from "../search/slow-calls.ts"
import { searchSlowCommits } from "../search/slow-commits.ts"
import { asViolationOrAdvice } from "./isolation.ts"
import { asQuestion, mayAsk, type Question } from "./open-facts.ts"
import type { Main, Pass } from "./pass.ts"
import { asViolation, whySkipped, withSkipped } from "./split-writes.ts"

/** The part of `maxSeconds` that a short pass has at least, even if the main one has used them up. */
const MIN_TIME = 1 / 20

/** The steps of a pass: a fifth of those of the main one, but at least `floor`. */
const shareOf = ({ result }: Main, floor: number): number => Math.max(floor, Math.ceil(result.steps / 5))

/** A complete search may be tiny, above all with the reduction. */
const hasFloor = ({ isOneOfMany, result }: Main): boolean => result.verdict === "holds" && !isOneOfMany

/** A pass that splits the statements of PostgreSQL, if the main one has seen such writes. */
const splitting = (name: Pass["name"], writes: "hasLoneWrites" | "hasBatches", sought: string): Pass => ({
  name,
  applies: (main) => main.session.fixture.knowledge.facts[writes] === true && whySkipped(main) === undefined,
  settings: (main) => ({
    maxExecutions: 50,
    // The floor is twice what a race of three processes has needed.
    maxTotalSteps: shareOf(main, hasFloor(main) ? 250 : 0),
    // The reduction does not know what a commit depends on.
    isolated: false,
  }),
  // An execution of a swarm search needs a sample.
  prelude: (main) =>
    main.session.settings.search === "swarm" ? undefined : (progress) => searchSlowCommits(progress, hasFloor(main)),
  failure: asViolation(`The second search, for ${sought},`),
})

/** A pass with the strict value of an option that the scenario omits, if the main one has relied on the lenient value. */
const strict = (name: OpenOption, value: string, condition: (remotes: string) => string): Pass => ({
  name,
  applies: (main) => mayAsk(main) && main.session.assumptions.openFacts.has(name),
  settings: (main) => ({
    maxTotalSteps: shareOf(main, 1_000),
    // A shared pool depends on the order of all steps.
    isolated: main.session.settings.isolated && name !== "sharedPool",
  }),
  failure: asQuestion((main): Question => {
    const remotes = [...main.session.assumptions.openFacts.get(name)!].join(" or ")
    const maxTotalSteps = shareOf(main, 1_000)
    return { title: `The search with ${value} for ${remotes}`, condition: condition(remotes), maxTotalSteps }
  }),
})

/** The rules of the main pass, with the reduction. */
const REDUCED: Pass = {
  name: "main",
  applies: mayAsk,
  // The main pass has taken about two seconds.
  settings: ({ result }) => ({ isolated: true, maxTotalSteps: 4 * result.steps }),
  prelude: () => async ({ facts }) => isObstacle(facts.sharing) ? { limit: "the reduction is off" } : undefined,
  failure: asViolationOrAdvice,
}

/** A test that has a `maxDelay` for its pauses has said that nothing takes longer. */
const latencyOf = ({ session }: Main): number => Math.min(SLOW_CALL, session.settings.faults.maxDelay)

/** `maxDelay` also limits pauses, so a test that has them must keep its own. */
const answersOf = (main: Main): string =>
  main.session.settings.faults.pause > 0
    ? "add late: 1 to your faults, and otherwise late: 0"
    : `add the option { faults: { late: 1, maxDelay: ${latencyOf(main)} } }, and otherwise { faults: { late: 0 } }`

/** One call outlasts a timer, if the test says nothing about `late`. Kits and swarm searches choose their own delays. */
const slowCalls: Pass = {
  name: "slowCalls",
  applies: (main) => {
    const { assumptions, settings: { faults, search, statesLate } } = main.session
    return mayAsk(main) && !statesLate && faults.late === 0 && search !== "swarm" && assumptions.nearTimers.hasOverlap
  },
  settings: (main) => ({
    faults: { ...main.session.settings.faults, late: 1, maxDelay: latencyOf(main) },
    prolongsDelays: false,
    maxTotalSteps: shareOf(main, 2_000),
    isolated: false,
  }),
  prelude: () => searchSlowCalls,
  failure: asQuestion((main) => ({
    title: "The search with slow calls",
    condition: `a call can take up to ${latencyOf(main)} ms, so that a timer fires meanwhile. If so, ${
      answersOf(main)
    }`,
    maxTotalSteps: shareOf(main, 1_000),
  })),
}

const PASSES: ReadonlyArray<Pass> = [
  splitting("splitWrites", "hasLoneWrites", "races within one statement"),
  splitting("pausedBatches", "hasBatches", "deadlocks of batches"),
  strict(
    "ordered",
    "{ ordered: false }",
    (name) =>
      `a call of ${name} can overtake an earlier one of its process, as in a pool. If so, give its world.remote ` +
      "{ ordered: false }, and otherwise { ordered: true }",
  ),
  strict(
    "sharedPool",
    "{ shared: true }",
    (name) =>
      `the processes share the pool of ${name}, as the requests of one program do. If so, give world.postgres ` +
      "{ shared: true }, and otherwise { shared: false }",
  ),
  strict(
    "sharedClient",
    "{ shared: true }",
    (name) =>
      `the processes share one connection to ${name}, and so one WATCH. If so, give world.redis { shared: true }, and ` +
      "otherwise { shared: false }",
  ),
  strict(
    "resend",
    "{ resend: true }",
    (name) =>
      `ioredis sends a command to ${name} again after a lost message, as its options say. If so, give world.redis ` +
      "{ resend: true }, and otherwise { resend: false }",
  ),
  slowCalls,
]

const withPass = (findings: Findings, { failure, name, prelude, settings }: Pass, main: Main): Promise<Findings> =>
  failure(findings, () => main.again(name, settings(main), prelude?.(main)), main)

const hasFailed = ({ isSuspect, result }: Findings): boolean => result.violation !== undefined || isSuspect === true

/** Adds the passes that apply to the findings of the main one. */
export const withPasses = async (first: Findings, context: Omit<Main, keyof Findings>): Promise<Findings> => {
  if (first.result.violation || first.excused) return first
  const main = { ...first, ...context }
  let findings = first
  if (main.searchWhole !== undefined) {
    if (REDUCED.applies(main)) findings = await withPass(first, REDUCED, main)
    if (findings === first) return main.searchWhole()
    if (hasFailed(findings)) return findings
  }
  findings = withSkipped(findings, main)
  for (const pass of PASSES.filter(({ applies }) => applies(main))) {
    main.session.deadline.leave(MIN_TIME * main.session.settings.maxSeconds)
    findings = await withPass(findings, pass, main)
    if (hasFailed(findings)) break
  }
  return findings
}
