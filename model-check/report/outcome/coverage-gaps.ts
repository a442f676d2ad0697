/**
 * Coverage gaps of a suite: the properties, actions and milestones that none of its configurations exercises.
 *
 * A single configuration need not fire every timer. But code that no configuration exercises could be wrong while every
 * configuration still holds.
 *
 * @module
 */
import type { Report, Vacuous } from "../../engine/report.ts"
import type { Suite } from "../../suite-definition/suite.ts"

/**
 * The fields of a report that coverage analysis needs.
 *
 * @category Reports
 */
export type Tested = Pick<Report, "coverage" | "reached" | "vacuous" | "walks"> & {
  readonly properties: ReadonlyArray<Pick<Report["properties"][number], "name">>
}

const keyOf = ({ kind, name }: Pick<Vacuous, "kind" | "name">): string => `${kind} ${name}`

/** The properties, actions and milestones that a configuration exercises. */
const testedBy = ({ coverage, properties, reached = [], vacuous = [], walks }: Tested): ReadonlyArray<string> => {
  // Fuzzing does not detect vacuous properties, so it is no evidence that one was exercised.
  if (walks !== undefined) return []
  const vacuousNames = new Set(vacuous.filter(({ kind }) => kind === "property").map(({ name }) => name))
  return [
    ...properties.filter(({ name }) => !vacuousNames.has(name)).map(({ name }) => keyOf({ kind: "property", name })),
    ...coverage.filter(({ enabled }) => enabled > 0).map(({ name }) => keyOf({ kind: "action", name })),
    ...reached.map((name) => keyOf({ kind: "milestone", name })),
  ]
}

/** The combined coverage of a suite's holding configurations, each explored completely. */
interface SuiteCoverage {
  readonly tested: ReadonlySet<string>
  /** The items that no configuration exercises. */
  readonly never: ReadonlyArray<Vacuous>
  /**
   * The gaps that still need a reason. This excludes consequences of other gaps, such as the receipt of a message that
   * is never sent.
   */
  readonly unexplained: ReadonlyArray<Vacuous>
}

/** Combines the coverage of some reports. */
export const coverageOf = (
  { unreachable }: Pick<Suite, "unreachable">,
  reports: ReadonlyArray<Tested>,
): SuiteCoverage => {
  const tested = new Set(reports.flatMap(testedBy))
  const vacuous = reports.flatMap(({ vacuous = [] }) => vacuous).filter((one) => !tested.has(keyOf(one)))
  const never = [...new Map(vacuous.map((one) => [keyOf(one), one])).values()]
  const isCaused = ({ needs }: Vacuous): boolean => never.some(({ name }) => name === needs)
  return {
    tested,
    never,
    unexplained: never.filter((one) => one.mayBe !== true && !Object.hasOwn(unreachable, one.name) && !isCaused(one)),
  }
}

/**
 * Lists the coverage gaps of a suite, one sentence each: anything that no holding configuration exercises, and entries
 * of `unreachable` that are reached or do not exist.
 *
 * @param reports - the reports of the suite's holding configurations, each explored completely.
 * @param isPart - whether long-running configurations were skipped. They might close a gap, so gaps are then not
 *   reported.
 *
 * @example
 * ```ts
 * import { check } from "touchstone"
 * import { suite, untested } from "touchstone/model-check"
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { Effect } from "effect"
 *
 * const model = TwoPhase({ rms: 1 })
 * const mine = suite({
 *   name: "mine",
 *   description: "Two-phase commit, small",
 *   source: "Gray and Lamport (2006), section 3",
 *   constants: {},
 *   configurations: [{ name: "1 RM", constants: {}, model: () => model, expected: { verdict: "holds" } }],
 *   unreachable: { rmRecover: "no process crashes" },
 * })
 * untested(mine, [Effect.runSync(check(model))]) // => ["rmRecover is declared unreachable, but does not exist"]
 * ```
 *
 * @category Reports
 */
export const untested = (
  suite: Pick<Suite, "unreachable">,
  reports: ReadonlyArray<Tested>,
  isPart = false,
): ReadonlyArray<string> => {
  const { never, tested, unexplained } = coverageOf(suite, reports)
  const isReached = (name: string): boolean =>
    (["property", "action", "milestone"] as const).some((kind) => tested.has(keyOf({ kind, name })))
  const needless = Object.keys(suite.unreachable).filter((name) => !never.some((one) => one.name === name))
  return [
    ...(isPart ? [] : unexplained).map(({ name, reason }) =>
      `${name} is not exercised by any configuration that holds: ${reason}`
    ),
    ...needless.filter((name) => !isPart || isReached(name)).map((name) =>
      `${name} is declared unreachable, but ${isReached(name) ? "is reached" : "does not exist"}`
    ),
  ]
}

/**
 * Generates an `unreachable` block to paste into a suite, with an empty reason for each unexplained gap.
 *
 * @returns `undefined` if there are no gaps. The arguments are those of {@link untested}.
 *
 * @example
 * ```ts
 * import { unreachableText } from "touchstone/model-check"
 *
 * const vacuous = [{ kind: "action", name: "retry", reason: "it was never enabled" }] as const
 * unreachableText({ unreachable: {} }, [{ coverage: [], properties: [], vacuous }]) // => `unreachable: {
 * //   "retry": "", // it was never enabled
 * // },`
 * ```
 *
 * @category Reports
 */
export const unreachableText = (
  suite: Pick<Suite, "unreachable">,
  reports: ReadonlyArray<Tested>,
): string | undefined => {
  const { unexplained } = coverageOf(suite, reports)
  if (unexplained.length === 0) return undefined
  const given = Object.entries(suite.unreachable).map(([name, why]) =>
    `  ${JSON.stringify(name)}: ${JSON.stringify(why)},`
  )
  const open = unexplained.map(({ name, reason }) => `  ${JSON.stringify(name)}: "", // ${reason}`)
  return ["unreachable: {", ...given, ...open, "},"].join("\n")
}
