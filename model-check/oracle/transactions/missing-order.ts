/**
 * Searches for the parts of the version order that no read reveals.
 *
 * With blind writes, where a transaction has not read the value that it replaces, reads do not determine the version
 * order. Deciding whether some order explains the history is NP-complete (Papadimitriou, *The Serializability of
 * Concurrent Database Updates*, JACM 26(4), 1979). In practice, the order in which transactions completed is usually
 * right.
 *
 * So that order is the hypothesis, as far as the dependencies allow. If it gives no cycle, the history is consistent.
 * If a cycle rests on a single hypothesis, the opposite is true and becomes a dependency. If all cycles rest on
 * several, one hypothesis is assumed until it leads to a cycle.
 *
 * @module
 */
import { type Dependency, type DependencyGraph, succeeding, type Succession } from "./dependency-graph.ts"
import { excludedCycles, isExcluded, topologicalRanks } from "./excluded-cycles.ts"
import type { IsolationLevel } from "./isolation-level.ts"
import { firstOf, lastOf, type VersionOrder } from "./version-order.ts"
import type { Version } from "./version.ts"

type Cycle = ReadonlyArray<Dependency>

const isHypothesis = ({ succession }: Dependency): boolean =>
  succession !== undefined && succession.otherwise === undefined

/** Shortens a cycle by transitivity: the hypotheses A before B and B before C become A before C. */
const contracted = (cycle: Cycle): Cycle => {
  const start = cycle.findIndex(({ kind }) => kind !== "write-write")
  const left = start < 0 ? [...cycle] : [...cycle.slice(start), ...cycle.slice(0, start)]
  const sums: Array<Dependency> = []
  for (let dependency = left.shift(); dependency !== undefined; dependency = left.shift()) {
    const { before, succession } = dependency
    const end = left.findIndex((next) => next.kind !== "write-write" || next.before?.key !== before?.key)
    const furthest = left.slice(0, end < 0 ? left.length : end).findLastIndex(isHypothesis)
    const { after, succession: last, to } = left[furthest] ?? dependency
    if (succession === undefined || last === undefined || !isHypothesis(dependency)) sums.push(dependency)
    else {
      sums.push({ ...dependency, to, after, succession: { ...succession, first: last.first } })
      left.splice(0, furthest + 1)
    }
  }
  return sums
}

/** The negation of a hypothesis that leads to the cycle `otherwise`. */
const opposite = (negates: Succession, otherwise: Cycle): Succession => ({
  last: lastOf(negates.first),
  first: firstOf(negates.last),
  negates,
  otherwise,
})

/** If a cycle rests on exactly one hypothesis, the negation of that hypothesis. */
const refutation = (level: IsolationLevel, cycle: Cycle): ReadonlyArray<Succession> => {
  const sums = contracted(cycle)
  const otherwise = isExcluded(level, sums) ? sums : cycle
  const [succession, ...others] = otherwise.filter(isHypothesis).flatMap(({ succession }) => succession ?? [])
  return succession === undefined || others.length > 0 ? [] : [opposite(succession, otherwise)]
}

/**
 * Searches for an acyclic version order of some keys, by dynamic backtracking (Ginsberg, JAIR 1, 1993): a refuted
 * assumption is retracted with its consequences, and nothing else.
 *
 * @param latestFirst - the transactions, in reverse order of completion.
 * @param isTimedOut - whether time has run out.
 * @returns an unavoidable cycle; an empty one if an acyclic order exists; undefined if time ran out.
 */
export const cycleInAnyOrder = (
  level: IsolationLevel,
  graph: DependencyGraph,
  orders: ReadonlyArray<VersionOrder>,
  latestFirst: ReadonlyArray<number>,
  isTimedOut: () => boolean,
): Cycle | undefined => {
  /** The derived and assumed orderings, oldest first, each with the assumptions that it rests on. */
  const known = new Map<Succession, ReadonlySet<Succession>>()
  const restingOn = (cycle: Cycle): ReadonlySet<Succession> =>
    new Set(cycle.flatMap(({ succession }) => succession === undefined ? [] : [...known.get(succession) ?? []]))
  const withAll = (successions: Iterable<Succession>): DependencyGraph => ({
    ...graph,
    dependencies: [...graph.dependencies, ...Array.from(successions, succeeding).flat()],
  })
  /**
   * Replaces the latest assumption behind a cycle with its negation. Returns false if the cycle rests on no assumption.
   */
  const retract = (cycle: Cycle): boolean => {
    const reasons = restingOn(cycle)
    const wrong = [...known.keys()].findLast((succession) => reasons.has(succession))
    if (wrong === undefined) return false
    for (const [succession, rests] of known) if (rests.has(wrong)) known.delete(succession)
    known.set(opposite(wrong, cycle), reasons.difference(new Set([wrong])))
    return true
  }
  while (!isTimedOut()) {
    const ranks = topologicalRanks(level, withAll(known.keys()), latestFirst)
    if (ranks === undefined) {
      // Without assumptions, the first cycle ends the search.
      for (const cycle of excludedCycles(level, withAll(known.keys()), known.size === 0 ? "report" : "search")) {
        // An earlier retraction may already have broken this cycle.
        const isKnown = cycle.every(({ succession }) => succession === undefined || known.has(succession))
        if (isKnown && !retract(cycle)) return cycle
      }
      continue
    }
    if (orders.length === 0) return []
    const rankOf = ({ writer }: Version): number => ranks[writer]
    const knownAfter = Map.groupBy(known.keys(), ({ last }) => last)
    const hypotheses = orders.flatMap(({ others }) => {
      const chains = others.toSorted((one, other) => rankOf(one) - rankOf(other))
      return chains.slice(1).map((first, at) => ({ last: lastOf(chains[at]), first, otherwise: undefined }))
    }).filter(({ first, last }) => knownAfter.get(last)?.some((other) => other.first === first) !== true)
    const attempts = excludedCycles(level, withAll([...known.keys(), ...hypotheses]), "search")
    if (attempts.length === 0) return []
    const refutations = attempts.flatMap((cycle) => refutation(level, cycle))
    for (const succession of refutations) known.set(succession, restingOn(succession.otherwise ?? []))
    if (refutations.length > 0) continue
    // Every cycle rests on several hypotheses. Assume one of each: it rests on itself, so that it can be retracted.
    for (const attempt of attempts) {
      const succession = attempt.find(isHypothesis)?.succession
      if (succession === undefined) continue
      const taken = { ...succession, otherwise: [] }
      known.set(taken, new Set([taken]))
    }
  }
  return undefined
}
