/**
 * Sizing: how `touchstone check --size` checks a suite at a size that none of its configurations has.
 *
 * @module
 */
import { InvalidDefinition } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"
import { encode } from "../../src/model/values/encoding.ts"
import type { Configuration } from "./configuration.ts"
import type { ConstantsOf, ConstantValue } from "./constant.ts"
import { type Expected, isFuzzed, withoutCounts } from "./expected.ts"
import { withoutProperties, witnessesOf } from "./witness.ts"

/**
 * One check of {@link Sizing}. It fuzzes its configuration if the suite does, and otherwise searches it with `reduceAll`.
 *
 * @typeParam K - the constants of the suite.
 * @category Suites
 */
export interface SizedCheck<K = any> {
  /** The name of a configuration that is expected to hold. */
  readonly configuration: string
  /** The properties to check. Default: all, except the witnesses of `covers`. */
  readonly properties?: ReadonlyArray<string>
  /** The constants to replace after the size has been set, which may depend on it. */
  readonly constants?: (size: number) => Partial<K>
  /** The largest size to search. A larger size is fuzzed, and the search runs at this one. Default: no limit. */
  readonly largest?: number
  /** The number of walks at a larger size. Default: 200. */
  readonly walks?: number
  /** The other bounds of the check, in words. Default: its other constants. */
  readonly bounds?: string
}

/**
 * How `touchstone check --size` checks a suite.
 *
 * @typeParam K - the constants of the suite.
 * @category Suites
 */
export interface Sizing<K = any> {
  /** The constant that `--size` replaces. */
  readonly constant: keyof K & string
  /** The value of that constant at a size, such as a list of that length. Default: the size. */
  readonly valueAt?: (size: number) => ConstantValue
  /** The plural noun for what the size counts. Default: the name of the constant. */
  readonly unit?: string
  /** The smallest size for which the checks are meaningful. A smaller one is rejected. Default: 1. */
  readonly smallest?: number
  /** The checks, by name. Default: each configuration that is expected to hold. */
  readonly checks?: { readonly [name: string]: SizedCheck<K> }
}

/** A configuration that was derived for a size. */
export interface SizedConfiguration extends Configuration, Pick<SizedCheck, "bounds"> {
  /** The name of its check. A check that is limited to a smaller size has a second configuration, which is fuzzed. */
  readonly check: string
  readonly size: number
  /** The properties that the table lists even if they are not violated. Default: all. */
  readonly listed?: ReadonlyArray<string>
  /** The size constant, and the constants of the configuration from which this one was derived. */
  readonly origin: { readonly constant: string; readonly constants: ConstantsOf }
}

/** Whether a configuration was derived for a size. */
export const isSized = (configuration: Configuration): configuration is SizedConfiguration => "origin" in configuration

/** The parts of a suite that its sizing refers to. */
interface SuiteParts {
  readonly constants: object
  readonly configurations: ReadonlyArray<Configuration>
}

/** A walk has at least this many steps per unit of size, so that it can involve every process several times. */
const STEPS_PER_UNIT = 40

/** Whether two configurations make the same check at every size. */
const differOnlyIn = (constant: string, one: Configuration, other: Configuration): boolean =>
  one.model === other.model && isFuzzed(one.expected) === isFuzzed(other.expected) &&
  encode({ ...one.constants, [constant]: 0 }) === encode({ ...other.constants, [constant]: 0 })

const checksOf = (
  { checks, constant }: Sizing,
  configurations: ReadonlyArray<Configuration>,
): ReadonlyArray<[string, SizedCheck]> => {
  if (checks !== undefined) return Object.entries(checks)
  const holding = configurations.filter(({ expected }) => expected.verdict === "holds")
  return holding.filter((one) => holding.find((other) => differOnlyIn(constant, one, other)) === one)
    .map(({ name }) => [name, { configuration: name }])
}

/** Describes the first mistake in the sizing of a suite. */
export const sizingError = (
  sizing: Sizing,
  { configurations, constants }: SuiteParts,
): string | undefined => {
  knownOptions("size", sizing, ["constant", "valueAt", "unit", "smallest", "checks"])
  if (!Object.hasOwn(constants, sizing.constant)) {
    return `has no constant ${sizing.constant} for its size; use one of: ${Object.keys(constants).join(", ")}`
  }
  const checks = checksOf(sizing, configurations)
  for (const [name, check] of checks) {
    knownOptions(`size.checks.${name}`, check, [
      "configuration",
      "properties",
      "constants",
      "largest",
      "walks",
      "bounds",
    ])
    const { configuration } = check
    if (!configurations.some((one) => one.name === configuration && one.expected.verdict === "holds")) {
      return `checks ${configuration} at other sizes, but has no such configuration that is expected to hold`
    }
    for (const key of ["largest", "walks"] as const) wholeNumber(`size.checks.${name}.${key}`, check[key] ?? 1, 1)
  }
  return checks.length === 0
    ? "has a size, but nothing to check at that size; add a configuration that holds"
    : undefined
}

/** Keeps the properties of a check. Walks cannot test a property of the whole state graph, so they must not list one. */
const withOnly = (model: AnyModel, { configuration, properties }: SizedCheck, areWalks: boolean): AnyModel => {
  const declared = Object.keys(model.properties)
  const missing = properties?.find((name) => !declared.includes(name))
  if (missing !== undefined) {
    throw new InvalidDefinition({
      reason: `${configuration} has no property ${missing}; expected one of: ${declared.join(", ")}`,
    })
  }
  return withoutProperties(model, [
    ...properties === undefined ? witnessesOf(model) : declared.filter((name) => !properties.includes(name)),
    ...declared.filter((name) => areWalks && model.properties[name].about === "graph"),
  ])
}

/** The configurations with which a suite is checked at a size. */
export const configurationsAt = (
  { configurations }: SuiteParts,
  sizing: Sizing,
  requested: number,
): ReadonlyArray<SizedConfiguration> =>
  checksOf(sizing, configurations).flatMap(([name, check]) => {
    const own = configurations.find((one) => one.name === check.configuration)
    if (own?.expected.verdict !== "holds") return []
    const { fuzz, search } = own.expected
    const at = (size: number, expected: Expected, suffix = ""): SizedConfiguration => ({
      name: name + suffix,
      check: name,
      size,
      origin: { constant: sizing.constant, constants: own.constants },
      ...check.bounds !== undefined && { bounds: check.bounds },
      constants: {
        ...own.constants,
        [sizing.constant]: sizing.valueAt?.(size) ?? size,
        ...check.constants?.(size) as ConstantsOf | undefined,
      },
      model: (constants) => withOnly(own.model(constants), check, "fuzz" in expected),
      expected,
    })
    const depth = Math.max(fuzz?.depth ?? 0, STEPS_PER_UNIT * requested)
    if (fuzz !== undefined) return [at(requested, { verdict: "holds", fuzz: { ...fuzz, depth } })]
    const { largest = requested, walks = 200 } = check
    const searched = at(Math.min(requested, largest), {
      ...search === undefined && { reduceAll: true },
      ...withoutCounts(own.expected),
    })
    // So few walks should all be guided.
    const fuzzed: Expected = { verdict: "holds", fuzz: { walks, depth, scheduler: "swarm" } }
    return requested > largest ? [searched, at(requested, fuzzed, "-fuzzed")] : [searched]
  })
