/**
 * Chooses the reorderings on which a call is repeated. The choice is deterministic.
 *
 * @module
 */
import type { Container, Reordering } from "../state/reordering.ts"

/**
 * If there are too many orders to try them all, a sample is tried. It has this many random shuffles, and at most this
 * many rotations.
 */
const SAMPLE = 16
/**
 * Even when orders are only sampled, a container with at most this many entries is tried in every order. This applies
 * to the first `SAMPLE` such containers.
 */
const SMALL = 4

const positions = (size: number): Array<number> => {
  const all: Array<number> = []
  for (let at = 0; at < size; at++) all.push(at)
  return all
}

/**
 * Builds a permutation by a Fisher–Yates shuffle. At each position, `pick` receives the number of choices and selects
 * one. If it always returns 0, the result is the identity.
 */
const picked = (size: number, pick: (choices: number) => number): ReadonlyArray<number> => {
  const permutation = positions(size)
  for (let at = 0; at < size - 1; at++) {
    const other = at + pick(size - at)
    const moved = permutation[other]
    permutation[other] = permutation[at]
    permutation[at] = moved
  }
  return permutation
}

const reorderingOf = (
  containers: ReadonlyArray<Container>,
  permute: (size: number) => ReadonlyArray<number>,
): Reordering => {
  const reordering = new Map<Container, ReadonlyArray<number>>()
  for (const container of containers) {
    const permutation = permute(container.size)
    if (permutation.some((from, to) => from !== to)) reordering.set(container, permutation)
  }
  return reordering
}

/** The number of combinations of orders; it may be `Infinity`. */
export const countOrders = (containers: ReadonlyArray<Container>): number => {
  let count = 1
  for (const { size } of containers) for (let factor = 2; factor <= size; factor++) count *= factor
  return count
}

/** For each small size, the permutation that reverses a container. Precomputed, since nearly every trial needs one. */
const REVERSALS = positions(2 * SAMPLE).map((size) => positions(size).toReversed())

/** Reverses every container, which changes its first entry, its last entry, and the order of every pair. */
export const reversed = (containers: ReadonlyArray<Container>): Reordering => {
  const reordering = new Map<Container, ReadonlyArray<number>>()
  for (const one of containers) reordering.set(one, REVERSALS[one.size] ?? positions(one.size).toReversed())
  return reordering
}

/** Whether a reordering reverses exactly these containers. */
export const isReversal = (reordering: Reordering, containers: ReadonlyArray<Container>): boolean =>
  reordering.size === containers.length &&
  containers.every((one) => reordering.get(one)?.every((from, to) => from + to === one.size - 1))

/** Shuffles every container independently. */
export const shuffled = (containers: ReadonlyArray<Container>, seed: number): Reordering => {
  let state = Math.imul(seed, 0x9e3779b1)
  const pick = (choices: number): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0
    return Math.floor(state / 2 ** 32 * choices)
  }
  return reorderingOf(containers, (size) => picked(size, pick))
}

/** Returns a reordering that copies the same containers, but leaves each in its original order. */
export const unpermuted = (reordering: Reordering): Reordering =>
  new Map(reordering.keys().map((container) => [container, positions(container.size)]))

/**
 * Yields reorderings of the containers. If their orders have at most `limit` combinations, it yields every combination
 * except the original one. Otherwise it yields a sample.
 *
 * @param containers - returns the current list of containers. The list may grow at its end, since a reordered call may
 * read further values.
 */
export function* reorderings(
  containers: () => ReadonlyArray<Container>,
  limit: number,
  seed: number,
): Iterable<Reordering> {
  // Each `index` encodes one combination of orders as a mixed-radix number. Later containers are the higher digits, so
  // the list of containers can grow without changing the meaning of earlier indices.
  for (let index = 1;; index++) {
    const known = containers()
    const orders = countOrders(known)
    if (orders > limit) break
    if (index >= orders) return
    let rest = index
    const digit = (radix: number): number => {
      const value = rest % radix
      rest = (rest - value) / radix
      return value
    }
    yield reorderingOf(known, (size) => picked(size, digit))
  }
  yield reversed(containers())
  if (limit < SAMPLE) return
  for (const one of containers().filter(({ size }) => size <= SMALL).slice(0, SAMPLE)) {
    yield* reorderings(() => [one], Infinity, seed)
  }
  for (let shift = 1; shift <= SAMPLE && containers().some(({ size }) => size > shift); shift++) {
    yield reorderingOf(containers(), (size) => positions(size).map((at) => (at + shift) % size))
  }
  for (let sample = 0; sample < SAMPLE; sample++) yield shuffled(containers(), seed + sample)
}
