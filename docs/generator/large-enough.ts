/**
 * Whether a configuration is large enough to be evidence for a property. With one participant, no bug can violate the
 * `agreement` of two-phase commit, so such a run shows nothing about it.
 *
 * The measure is the suite's own violated configurations, which every run of the suite confirms.
 *
 * @module
 */
import { kindOf } from "../../model-check/suite-definition/failure-kind.ts"
import type { Configuration, Suite } from "../../model-check/suite-definition/suite.ts"
import { modelOf } from "./subject.ts"

/** By suite, the constants of which a greater value can rule a violation out, as more permits do in a semaphore. */
const THRESHOLDS: { readonly [suite: string]: ReadonlyArray<string> } = {
  "balance/herd": ["most"],
  "balance/retrying": ["more"],
  "lock/semaphore": ["permits"],
  "service/retry-budget": ["reserve"],
  "service/shop": ["money"],
}

const descending = (list: ReadonlyArray<unknown>): ReadonlyArray<number> =>
  list.map((item) => typeof item === "number" ? item : 0).toSorted((one, other) => other - one)

/** Compares numbers, and lists item by item. Other constants choose a variant, and have no size. */
const isAtMost = (one: unknown, other: unknown): boolean => {
  if (!Array.isArray(one) || !Array.isArray(other)) return typeof one !== "number" || one <= (other as number)
  const limits = descending(other)
  return descending(one).every((item, index) => item <= limits[index])
}

const processCount = (configuration: Configuration): number => modelOf(configuration).processes?.length ?? 0

const isNoLarger = ({ name: suite }: Suite, one: Configuration, other: Configuration): boolean =>
  processCount(one) <= processCount(other) &&
  Object.entries(one.constants).every(([name, value]) =>
    THRESHOLDS[suite]?.includes(name) ? value === other.constants[name] : isAtMost(value, other.constants[name])
  )

/** The configurations that violate a property, with seeded bugs first. */
export const violationsOf = ({ configurations, page }: Suite, property: string): ReadonlyArray<Configuration> => {
  const isSeeded = ({ name }: Configuration): number => Number(kindOf(page, name) === "seeded")
  return configurations.filter(({ expected }) => expected.verdict === "violated" && expected.property === property)
    .toSorted((one, other) => isSeeded(other) - isSeeded(one))
}

/** The configurations that violate a property with no more processes and no greater constants than this one has. */
export const violationsWithin = (
  suite: Suite,
  configuration: Configuration,
  property: string,
): ReadonlyArray<Configuration> =>
  violationsOf(suite, property).filter((violated) => isNoLarger(suite, violated, configuration))
