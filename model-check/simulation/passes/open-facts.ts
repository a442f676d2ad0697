/**
 * A scenario may leave a fact of its deployment open, such as whether a remote stands for one connection or for a pool.
 * The first search takes the lenient value. If it has relied on that, a short further search takes the strict one. Only
 * a failure of that search counts, and it leaves the verdict open, unless its schedule fails under the lenient value too.
 *
 * @module
 */
import { SLOW_CALL } from "../execution/near-timers.ts"
import type { Outcome } from "../result/outcome.ts"
import type { OpenOption } from "../scheduling/facts.ts"
import { parseToken } from "../search/replay-token.ts"
import { searchSingleBreaks } from "../search/single-breaks.ts"
import { searchSlowCalls } from "../search/slow-calls.ts"
import { failureOf, type Main, mayAsk, type Pass, type Prelude, type Searched, shareOf } from "./pass.ts"
import { near } from "./stale-tokens.ts"

/**
 * The outcome of a search with a strict value.
 *
 * @param title - names the pass, in case it has ended with an error.
 * @param condition - completes "the verdict depends on whether", and shows the lines that declare each value.
 */
const asQuestion = async (main: Main, searched: Searched, title: string, condition: string): Promise<Outcome> => {
  const { replay, violation } = searched.findings?.result ?? {}
  // That pass has tried other schedules than the main one, so it may have found a bug that the fact has no part in.
  if (violation !== undefined && replay !== undefined && main.result.verdict !== "holds") {
    const { findings } = await main.again("main", { maxTotalSteps: shareOf(main, 1_000) }, near(parseToken(replay)))
    if (findings?.result.violation !== undefined) return { kind: "verdict", findings }
  }
  const failure = failureOf(searched)
  if (failure !== undefined) return { kind: "question", condition, failure }
  return searched.findings ? { kind: "nothingFound" } : { kind: "unfinished", title, error: searched.error }
}

/** A pass with the strict value of an option that the scenario omits, if the main one has relied on the lenient value. */
const strict = (name: OpenOption, value: string, condition: (remotes: string) => string, prelude?: Prelude): Pass => ({
  applies: (main) => mayAsk(main) && main.session.assumptions.openFacts.has(name),
  run: async (main) => {
    const { assumptions, settings } = main.session
    // A shared pool depends on the order of all steps.
    const isolated = settings.isolated && name !== "sharedPool"
    const searched = await main.again(name, { maxTotalSteps: shareOf(main, 1_000), isolated }, prelude)
    const remotes = [...assumptions.openFacts.get(name)!].join(" or ")
    return asQuestion(main, searched, `The search with ${value} for ${remotes}`, condition(remotes))
  },
})

/** One pass for each option that a scenario may leave open. */
export const openOptions: ReadonlyArray<Pass> = [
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
  strict(
    "demotes",
    "{ demotes: true }",
    (name) =>
      `the old primary of ${name} can keep its connections after a failover, and reject their writes with READONLY. If ` +
      "so, give world.server { demotes: true }, and otherwise { demotes: false }",
    searchSingleBreaks(({ action }) => action === "failover"),
  ),
]

/** A test that has a `maxDelay` for its pauses has said that nothing takes longer. */
const latencyOf = ({ session }: Main): number => Math.min(SLOW_CALL, session.settings.faults.maxDelay)

/** `maxDelay` also limits pauses, so a test that has them must keep its own. */
const answersOf = (main: Main): string =>
  main.session.settings.faults.pause > 0
    ? "add late: 1 to your faults, and otherwise late: 0"
    : `add the option { faults: { late: 1, maxDelay: ${latencyOf(main)} } }, and otherwise { faults: { late: 0 } }`

/** One call outlasts a timer, if the test says nothing about `late`. Kits and swarm searches choose their own delays. */
export const slowCalls: Pass = {
  applies: (main) => {
    const { assumptions, settings: { faults, search, statesLate } } = main.session
    return mayAsk(main) && !statesLate && faults.late === 0 && search !== "swarm" && assumptions.nearTimers.hasOverlap
  },
  run: async (main) => {
    const maxDelay = latencyOf(main)
    const faults = { ...main.session.settings.faults, late: 1, maxDelay }
    const settings = { faults, prolongsDelays: false, maxTotalSteps: shareOf(main, 2_000), isolated: false }
    const searched = await main.again("slowCalls", settings, searchSlowCalls)
    const condition = `a call can take up to ${maxDelay} ms, so that a timer fires meanwhile. If so, ${answersOf(main)}`
    return asQuestion(main, searched, "The search with slow calls", condition)
  },
}
