/**
 * A scenario may leave a fact of its deployment open, such as whether a remote stands for one connection or for a pool.
 * The first search takes the lenient value. If it has relied on that, a short further search takes the strict one. Only
 * a failure of that search counts, and it leaves the verdict open, unless its schedule fails under the lenient value too.
 *
 * @module
 */
import type { Session } from "./execution/execution.ts"
import type { Findings } from "./findings.ts"
import type { OpenFact } from "./scheduling/facts.ts"
import { Failures } from "./scheduling/failures.ts"
import type { Settings } from "./scheduling/options.ts"
import { parseToken } from "./search/replay-token.ts"
import { type Prelude, type Searched, withUnfinished } from "./split-writes.ts"
import { near } from "./stale-tokens.ts"

/** The steps of such a search: a share of those of the first search, but at least `floor`. */
const BUDGET = { share: 1 / 5, floor: 1_000 }

/** The option that declares the strict value of each fact. */
const STRICT: { readonly [Fact in OpenFact]: string } = {
  ordered: "{ ordered: false }",
  sharedPool: "{ shared: true }",
  sharedClient: "{ shared: true }",
  resend: "{ resend: true }",
}

/** For each fact: the condition under which its strict value is right, and the lines that declare its values. */
const QUESTIONS: { readonly [Fact in OpenFact]: (name: string) => string } = {
  ordered: (name) =>
    `a call of ${name} can overtake an earlier one of its process, as in a pool. If so, give its world.remote ` +
    "{ ordered: false }, and otherwise { ordered: true }",
  sharedPool: (name) =>
    `the processes share the pool of ${name}, as the requests of one program do. If so, give world.postgres ` +
    "{ shared: true }, and otherwise { shared: false }",
  sharedClient: (name) =>
    `the processes share one connection to ${name}, and so one WATCH. If so, give world.redis { shared: true }, and ` +
    "otherwise { shared: false }",
  resend: (name) =>
    `ioredis sends a command to ${name} again after a lost message, as its options say. If so, give world.redis ` +
    "{ resend: true }, and otherwise { resend: false }",
}

/** The lines that show how a search has failed, if it has. It may have ended before it could repeat its violation. */
const failureOf = ({ findings, progress }: Searched): ReadonlyArray<string> | undefined => {
  const { schedule = [], reason, violation } = findings?.result ?? {}
  const seen = findings ? violation ?? findings.excused : progress.session.fixture.part(Failures).violation
  if (seen !== undefined) return [...schedule, seen.message]
  return findings?.isSuspect ? [reason!] : undefined
}

/**
 * Adds a search for each open fact to the earlier findings, if a test could accept them.
 *
 * @param again - searches the same scenario with other settings.
 */
export const withOpenFacts = async (
  first: Findings,
  { assumptions, fixture: { knowledge }, settings }: Session,
  again: (change: Partial<Settings>, prelude?: Prelude) => Promise<Searched>,
): Promise<Findings> => {
  const { isSuspect, passed, result: { replay: _, ...result } } = first
  // A kit has open facts of its own.
  if (isSuspect || passed === 0 || assumptions.isOfKit) return first
  const maxTotalSteps = Math.max(BUDGET.floor, Math.ceil(result.steps * BUDGET.share))
  let findings = first
  for (const [fact, names] of assumptions.openFacts) {
    knowledge.learn({ strictFact: fact })
    // A shared pool depends on the order of all steps.
    const searched = await again({ maxTotalSteps, isolated: settings.isolated && fact !== "sharedPool" })
    knowledge.learn({ strictFact: undefined })
    const { replay, violation } = searched.findings?.result ?? {}
    // That search has tried other schedules than the first, so it may have found a bug that the fact has no part in.
    if (violation !== undefined && replay !== undefined && result.verdict !== "holds") {
      const { findings: lenient } = await again({ maxTotalSteps }, near(parseToken(replay)))
      if (lenient?.result.violation !== undefined) return lenient
    }
    const [failure, remotes] = [failureOf(searched), [...names].join(" or ")]
    if (failure !== undefined) {
      const reason = `the verdict depends on whether ${QUESTIONS[fact](remotes)}`
      const report = [`incomplete: ${reason}.`, "If so, this schedule fails:", ...failure].join("\n")
      return { result: { ...result, verdict: "incomplete", reason, report }, passed: 0, isSuspect: true }
    }
    if (searched.findings === undefined) {
      findings = withUnfinished(findings, `The search with ${STRICT[fact]} for ${remotes}`, searched.error)
    }
  }
  return findings
}
