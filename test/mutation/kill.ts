/**
 * How a mutant was noticed: what a configuration gave for it, judged by what it gives for the file as it is.
 *
 * @module
 */
import { type Tested, untested } from "../../model-check/report/untested.ts"
import type { Expected } from "../../model-check/suite-definition/expected.ts"
import type { Suite } from "../../model-check/suite-definition/suite.ts"

/**
 * From the strongest to the weakest:
 * - `property`: a property is violated, and the counterexample shows why;
 * - `reachable`: something that must be possible is not;
 * - `sabotage`: a variant that is broken on purpose is no longer found to be;
 * - `untested`: the suite says that none of its configurations puts something to the test any more;
 * - `test`: a unit test fails;
 * - `error`: the check could not be carried out, for something threw, or a function does not return;
 * - `count`: there are other counts of states than those that are pinned, or a shortest counterexample is longer or shorter;
 * - `unended`: there are many more states than are pinned, and no verdict among them.
 */
export const HOW = ["property", "reachable", "sabotage", "untested", "test", "error", "count", "unended"] as const
/** One of {@link HOW}. */
export type How = typeof HOW[number]

/** Those that are a verdict of a suite: whoever reads it knows that the protocol does not do what it promises. */
export const isVerdict = (how: How): boolean => HOW.indexOf(how) <= HOW.indexOf("untested")

/** How a mutant was noticed, and by which configuration. */
export interface Kill {
  readonly how: How
  /** `suite/configuration`, or the name of the test. */
  readonly by: string
  readonly detail: string
}

/** What of a check counts here. */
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
    /** What a configuration that holds puts to the test. */
    readonly tested?: Tested | undefined
    /** What is not as expected, in the words of the report. */
    readonly differences: ReadonlyArray<string>
  }

/** A configuration, and what it gives for the file as it is. */
export interface Baseline {
  /** `suite/configuration`. */
  readonly name: string
  readonly expected: Expected
  /** The states that are explored. */
  readonly distinct: number
  readonly reached: ReadonlyArray<string>
  /** What it puts to the test, if it holds. */
  readonly tested?: Tested | undefined
  /** What its suite says that none can put to the test. */
  readonly unreachable: Suite["unreachable"]
  /** The mutants that come to something else here, by file and name. All others give the same as the file as it is. */
  readonly differing: ReadonlyArray<string>
}

const namesOf = (properties: ReadonlyArray<{ readonly name: string }>): string =>
  properties.map(({ name }) => name).join(", ")

/** How a mutant was noticed by a configuration; `undefined` if all is as it was. */
export const killOf = (baseline: Baseline, observed: Observed): Kill | undefined => {
  const { expected, name: by } = baseline
  const kill = (how: How, detail: string): Kill => ({ how, by, detail })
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

/** What the suites of some configurations never put to the test, where each tests what is said of it. */
const omissions = (
  configurations: ReadonlyArray<Baseline>,
  testedBy: (configuration: Baseline) => Tested | undefined,
): ReadonlyArray<string> => {
  const suites = Map.groupBy(configurations, ({ name }) => name.slice(0, name.lastIndexOf("/")))
  return [...suites].flatMap(([suite, some]) => {
    const tested = some.map(testedBy).filter((one) => one !== undefined)
    return untested({ unreachable: some[0]?.unreachable ?? {} }, tested).map((said) => `${suite}: ${said}`)
  })
}

/**
 * How a mutant was noticed by suites as a whole: they no longer put to the test what they did.
 *
 * @param observed - what the configurations give for the mutant, by name. The others give what they did.
 */
export const omissionOf = (
  configurations: ReadonlyArray<Baseline>,
  observed: ReadonlyMap<string, Observed>,
): Kill | undefined => {
  const before = omissions(configurations, ({ tested }) => tested)
  const now = omissions(configurations, ({ name, tested }) => {
    const seen = observed.get(name)
    // One that has not come to its end may still test it.
    return seen?._tag === "Reported" && tested !== undefined ? seen.tested ?? tested : tested
  })
  const detail = now.find((said) => !before.includes(said))
  return detail === undefined ? undefined : { how: "untested", by: detail.slice(0, detail.indexOf(":")), detail }
}

/** The stronger one of two. */
export const stronger = (one: Kill | undefined, other: Kill | undefined): Kill | undefined =>
  one === undefined || (other !== undefined && HOW.indexOf(other.how) < HOW.indexOf(one.how)) ? other : one
