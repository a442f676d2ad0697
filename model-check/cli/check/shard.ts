/**
 * Sharding: divides a selection among several runs, which agree on the division without communicating.
 *
 * Configurations go to the least loaded shard, the costliest first (Graham's LPT rule). Only a run that has all holding
 * configurations of a suite can find its coverage gaps, so these stay together unless they exceed one shard's share.
 *
 * @module
 */
import { isFuzzed } from "../../suite-definition/expected.ts"
import type { Planned, WholeSuite } from "../load/selection.ts"

/** One of `count` shards, numbered from 1. */
export interface Shard {
  readonly index: number
  readonly count: number
}

/** Parses `index/count`. */
export const parseShard = (text: string): Shard | undefined => {
  const [index = 0, count = 0] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  return index >= 1 && index <= count ? { index, count } : undefined
}

type Sharded = Pick<Planned, "configuration" | "expected" | "isLong" | "suite">

/** The states that are assumed without a pinned count, and the range for a long-running configuration. */
const [TYPICAL, LONG_MIN, LONG_MAX] = [2_000, 1e8, 1e9]

/** Estimates the relative time of a check. It is sublinear in the states, since large searches reuse more calls. */
export const costOf = ({ expected, isLong }: Sharded): number => {
  const { distinct = TYPICAL, fuzz = undefined } = expected.verdict === "holds" ? expected : {}
  const states = fuzz === undefined ? distinct : fuzz.walks * fuzz.depth
  return Math.ceil(Math.sqrt(Math.min(LONG_MAX, Math.max(states, isLong ? LONG_MIN : 1))))
}

const totalCost = (configurations: ReadonlyArray<Sharded>): number =>
  configurations.reduce((sum, one) => sum + costOf(one), 0)

/** The part of a selection that one shard checks. */
export interface ShardSelection<A> {
  /** Its configurations, in their original order. */
  readonly planned: ReadonlyArray<A>
  readonly whole: ReadonlyArray<WholeSuite>
  /** The suites of this shard whose coverage gaps no shard can report. */
  readonly split: ReadonlyArray<string>
}

/** Selects a shard. The result does not depend on the order of the configurations. */
export const shardOf = <A extends Sharded>(
  { planned, whole }: { readonly planned: ReadonlyArray<A>; readonly whole: ReadonlyArray<WholeSuite> },
  { count, index }: Shard,
): ShardSelection<A> => {
  const exhaustive = planned.filter(({ expected }) => expected.verdict === "holds" && !isFuzzed(expected))
  const evidenceOf = (name: string): ReadonlyArray<A> => exhaustive.filter(({ suite }) => suite === name)
  const judged = [...new Set(whole.filter(({ isPart }) => !isPart).map(({ name }) => name))]
  const share = totalCost(planned) / count
  const together = new Set(judged.map(evidenceOf).filter((group) => totalCost(group) <= share).flat())
  const groups = Map.groupBy(planned, (one) => together.has(one) ? one.suite : `${one.suite}/${one.configuration}`)
  const units = Array.from(groups, ([name, members]) => ({ name, members, cost: totalCost(members) }))
    .toSorted((one, other) => other.cost - one.cost || (one.name < other.name ? -1 : 1))

  const loads = units.slice(0, count).map(() => 0)
  const own = new Set<A>()
  for (const { cost, members } of units) {
    const lightest = loads.reduce((best, load, at) => load < loads[best] ? at : best, 0)
    loads[lightest] += cost
    if (lightest !== index - 1) continue
    for (const member of members) own.add(member)
  }
  const lacksSome = (name: string): boolean => evidenceOf(name).some((one) => !own.has(one))
  return {
    planned: planned.filter((one) => own.has(one)),
    whole: whole.map((suite) => ({ ...suite, isPart: suite.isPart || lacksSome(suite.name) })),
    split: judged.filter((name) => lacksSome(name) && evidenceOf(name).some((one) => own.has(one))),
  }
}
