/**
 * Classifies how a mutant was killed, by comparing a configuration's result with its result for the original file.
 *
 * @module
 */
import { type Tested, untested } from "../../model-check/report/outcome/coverage-gaps.ts"
import type { Expected } from "../../model-check/suite-definition/expected.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"

/**
 * The kinds of kill, from strongest to weakest:
 * - `property`: a property is violated, and the counterexample shows why;
 * - `reachable`: a goal is no longer reachable;
 * - `sabotage`: a seeded bug is no longer detected;
 * - `untested`: the suite has a new coverage gap;
 * - `test`: a unit test fails;
 * - `error`: the check did not finish, because a function threw or hung; such a mutant does not count;
 * - `count`: the state counts, or the length of a shortest counterexample, differ from the pinned ones;
 * - `unended`: the search far exceeded the pinned count without a verdict.
 */
export const KILL_KINDS = [
  "property",
  "reachable",
  "sabotage",
  "untested",
  "test",
  "error",
  "count",
  "unended",
] as const
/** One of {@link KILL_KINDS}. */
export type KillKind = typeof KILL_KINDS[number]

/** Whether a kill is a suite's verdict, which shows directly that the protocol breaks its guarantees. */
export const isVerdict = (how: KillKind): boolean => KILL_KINDS.indexOf(how) <= KILL_KINDS.indexOf("untested")

/** How a mutant was killed, and by which configuration. */
export interface Kill {
  readonly how: KillKind
  /** `suite/configuration`, or the name of the test. */
  readonly by: string
  readonly detail: string
}

/** The parts of a check's result that matter for mutation testing. */
export type Observed =
  | { readonly _tag: "Failed"; readonly reason: string }
  /** A function of the mutant does not return. */
  | { readonly _tag: "Silent" }
  | {
    readonly _tag: "Reported"
    readonly verdict: "holds" | "violated" | "incomplete"
    readonly distinct: number
    readonly violated: ReadonlyArray<{ readonly name: string; readonly kind: string }>
    /** The properties of kind `reachable` that have been reached. */
    readonly reached: ReadonlyArray<string>
    /** The coverage, if the configuration holds. */
    readonly tested?: Tested | undefined
    /** The differences from the expected result, as the report words them. */
    readonly differences: ReadonlyArray<string>
  }

/** A configuration, and its result for the original file. */
export interface Baseline {
  /** `suite/configuration`. */
  readonly name: string
  readonly expected: Expected
  /** The number of states explored. */
  readonly distinct: number
  readonly reached: ReadonlyArray<string>
  /** The coverage, if the configuration holds. */
  readonly tested?: Tested | undefined
  /** The names that its suite declares unreachable. */
  readonly unreachable: Suite["unreachable"]
  /**
   * The mutants that evaluate differently in this configuration, by file and name. All others behave like the original.
   */
  readonly differing: ReadonlyArray<string>
}

const namesOf = (properties: ReadonlyArray<{ readonly name: string }>): string =>
  properties.map(({ name }) => name).join(", ")

/** How a configuration kills a mutant; `undefined` if its result is unchanged. */
export const killOf = (baseline: Baseline, observed: Observed): Kill | undefined => {
  const { expected, name: by } = baseline
  const kill = (how: KillKind, detail: string): Kill => ({ how, by, detail })
  if (observed._tag === "Failed") return kill("error", observed.reason)
  if (observed._tag === "Silent") return kill("error", "a function does not return")
  const { differences, distinct, verdict, violated } = observed
  if (expected.verdict === "violated") {
    if (violated.some(({ name }) => name === expected.property)) {
      return differences.length === 0 ? undefined : kill("count", differences.join("; "))
    }
    if (verdict === "holds") return kill("sabotage", `${expected.property} is not violated`)
  }
  const wrong = violated.filter(({ kind }) => kind !== "reachable")
  if (wrong.length > 0) return kill("property", namesOf(wrong))
  if (violated.length > 0) return kill("reachable", namesOf(violated))
  if (verdict === "incomplete") {
    const missing = baseline.reached.filter((name) => !observed.reached.includes(name))
    const until = missing.length === 0 ? "" : `, until then not reached: ${missing.join(", ")}`
    return kill("unended", `more than ${distinct} states${until}`)
  }
  return differences.length === 0 ? undefined : kill("count", differences.join("; "))
}

/** The coverage gaps of the configurations' suites, given the coverage of each configuration. */
const coverageGaps = (
  configurations: ReadonlyArray<Baseline>,
  testedBy: (configuration: Baseline) => Tested | undefined,
): ReadonlyArray<string> => {
  const suites = Map.groupBy(configurations, ({ name }) => name.slice(0, name.lastIndexOf("/")))
  return [...suites].flatMap(([suite, some]) => {
    const tested = some.map(testedBy).filter((one) => one !== undefined)
    return untested({ unreachable: some[0]?.unreachable ?? {} }, tested).map((gap) => `${suite}: ${gap}`)
  })
}

/**
 * The kill caused by a new coverage gap in a suite, if any.
 *
 * @param observed - the results for the mutant, by configuration. Other configurations keep their baseline.
 */
export const coverageKillOf = (
  configurations: ReadonlyArray<Baseline>,
  observed: ReadonlyMap<string, Observed>,
): Kill | undefined => {
  const before = coverageGaps(configurations, ({ tested }) => tested)
  const now = coverageGaps(configurations, ({ name, tested }) => {
    const seen = observed.get(name)
    // An incomplete search keeps its baseline coverage, which it might still have reached.
    return seen?._tag === "Reported" && tested !== undefined ? seen.tested ?? tested : tested
  })
  const detail = now.find((gap) => !before.includes(gap))
  return detail === undefined ? undefined : { how: "untested", by: detail.slice(0, detail.indexOf(":")), detail }
}

/** The stronger of two kills. */
export const stronger = (one: Kill | undefined, other: Kill | undefined): Kill | undefined =>
  one === undefined || (other !== undefined && KILL_KINDS.indexOf(other.how) < KILL_KINDS.indexOf(one.how))
    ? other
    : one
