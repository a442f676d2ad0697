/**
 * Finds the variables that grow with search depth. When a search hits a limit, they suggest why the state space may be
 * infinite.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { PlainState } from "../../../src/model/trace.ts"
import { plainOf } from "../../../src/model/values/instance.ts"
import { isObject, isPlain } from "../../../src/model/values/plain.ts"
import { partOf } from "../../../src/system/part.ts"
import type { Sample } from "../../engine/explore/depth-samples.ts"
import type { Growing } from "../../engine/report.ts"
import { showValue } from "../text/value.ts"
import { at, shownSlots } from "../trace/trace.ts"
import { PartDomain } from "./part-domain.ts"

/** The maximum number of variables reported, fastest-growing first. */
const MAX_REPORTED = 5
/** The maximum nesting depth to inspect, and the largest array or map whose entries are treated as fields. */
const [MAX_DEPTH, MAX_FIELDS] = [6, 8]
/** Fewer copies of an element are usual in a finite model, such as one with a bounded number of retries. */
const MIN_COPIES = 4

/**
 * The size of a value: a number itself, a string's length, or a collection's element count with a breakdown by kind.
 */
interface Size {
  readonly how: "more" | "longer" | "number"
  readonly size: number
  readonly kinds: ReadonlyMap<string, number>
  /** The greatest number of equal elements in a collection. */
  readonly copies?: number
}

/** The kind of an element: its tag, and for a message also its sender and receiver. */
const kindOf = (element: unknown): string => {
  const part = partOf(element)
  if (part?._tag === "Envelope") return `${part.from} → ${part.to}: ${kindOf(part.message)}`
  if (part?._tag === "Aged") return kindOf(part.message)
  return isObject(element) && "_tag" in element ? String(element._tag) : showValue(element)
}

/** Adds up numbers by a key. */
const totals = <A, K>(counts: Iterable<readonly [A, number]>, keyOf: (item: A) => K): ReadonlyMap<K, number> => {
  const sums = new Map<K, number>()
  for (const [item, count] of counts) {
    const key = keyOf(item)
    sums.set(key, (sums.get(key) ?? 0) + count)
  }
  return sums
}

const collectionSize = (how: Size["how"], elements: ReadonlyArray<unknown>): Size => {
  // A bag can repeat one object a million times, which is then formatted only once.
  const objects = totals(elements.values().map((element) => [element, 1] as const), (element) => element)
  const copies = totals(objects, showValue).values().reduce((max, count) => Math.max(max, count), 0)
  return { how, size: elements.length, kinds: totals(objects, kindOf), copies }
}

const partsOf = (value: object): ReadonlyArray<readonly [key: string, unknown]> => {
  if (value instanceof Set) return []
  if (value instanceof Map) return Array.from(value, ([key, item]) => [showValue(key), item])
  return Object.entries(Array.isArray(value) || isPlain(value) ? value : plainOf(value) ?? {})
}

/** The sizes of a value and of its parts, by name. Parts with a finite domain are left out: they cannot keep growing. */
function* sizesOf(
  name: string,
  value: unknown,
  domain: PartDomain,
  depth = 0,
): Generator<readonly [name: string, Size]> {
  if (domain.isFinite) return
  if (typeof value === "number" || typeof value === "bigint") {
    yield [name, { how: "number", size: Number(value), kinds: new Map() }]
  } else if (typeof value === "string") yield [name, { how: "longer", size: value.length, kinds: new Map() }]
  if (!isObject(value) || depth === MAX_DEPTH) return
  if (Array.isArray(value)) yield [name, collectionSize("more", value)]
  else if (value instanceof Set) yield [name, collectionSize("more", [...value])]
  else if (value instanceof Map) yield [name, collectionSize("more", [...value.keys()])]
  const parts = partsOf(value)
  if (!isPlain(value) && parts.length > MAX_FIELDS) return
  for (const [key, part] of parts) yield* sizesOf(`${name}.${key}`, part, domain.of(key), depth + 1)
}

/** The sizes of all potentially unbounded parts of a state. */
const sizesIn = (model: AnyModel, domain: PartDomain, state: PlainState): ReadonlyMap<string, Size> =>
  new Map(
    shownSlots(model, state).flatMap(({ kind, name, path, values }) => {
      const value = at(state, path)
      if (kind !== "value") {
        return kind === "set" && values
          ? []
          : [[name, collectionSize("more", value as ReadonlyArray<unknown>)]]
      }
      return [...sizesOf(name, value, path.reduce((whole, key) => whole.of(String(key)), domain))]
    }),
  )

/** The size of an absent part. */
const NOTHING: Size = { how: "more", size: 0, kinds: new Map() }

const average = (numbers: ReadonlyArray<number>): number =>
  numbers.reduce((sum, number) => sum + number, 0) / numbers.length

const directionOf = (from: number, to: number): Growing["how"] => to > from ? "higher" : "lower"

const largest = (sizes: ReadonlyArray<Size>): number => Math.max(...sizes.map(({ size }) => size))

/** The kind of element that accounts for more than half of the growth between two samples, if any. */
const dominantKind = (before: ReadonlyArray<Size>, after: ReadonlyArray<Size>): string | undefined => {
  const of = (sizes: ReadonlyArray<Size>, kind: string) => average(sizes.map(({ kinds }) => kinds.get(kind) ?? 0))
  const all = average(after.map(({ size }) => size)) - average(before.map(({ size }) => size))
  return [...new Set(after.flatMap(({ kinds }) => [...kinds.keys()]))]
    .find((kind) => of(after, kind) - of(before, kind) > all / 2)
}

/** The most copies of one element at the deepest level, if that number has grown from level to level. */
const growingCopies = (levels: ReadonlyArray<ReadonlyArray<Size>>): number | undefined => {
  const [early, from, to] = levels.map((sizes) => Math.max(...sizes.map(({ copies = 0 }) => copies)))
  return early < from && from < to && to >= MIN_COPIES ? to : undefined
}

/** Evidence of growth from the values that the search discovered. Unlike the states, these are not sampled. */
interface Evidence {
  /** Whether the part's variable has had no new value, or element of a set, in the last quarter of the depth. */
  readonly isSaturated: (name: string) => boolean
  /** Whether the part has been no larger in the second half of the depth than in the first. */
  readonly isLevel: (name: string) => boolean
  /** The largest magnitudes of a part at half the depth and at the end, if it has set new records all along. */
  readonly records: (name: string) => readonly [from: number, to: number] | undefined
}

const evidenceIn = (
  model: AnyModel,
  domain: PartDomain,
  samples: ReadonlyArray<Sample>,
  deepest: number,
): Evidence => {
  const levels = [...new Map(samples.map(({ depth, discovered }) => [depth, discovered]))]
    .toSorted(([one], [other]) => one - other)
  const upTo = (share: number) => levels.filter(([depth]) => depth <= share * deepest).map(([, found]) => found)
  const slots = shownSlots(model, samples[0].state).filter(({ kind }) => kind !== "bag")
  const recordsBy = (share: number): ReadonlyMap<string, number> => {
    const records = new Map<string, number>()
    for (const { name, path } of slots) {
      const ofSlot = path.reduce((whole, key) => whole.of(String(key)), domain)
      for (const value of new Set(upTo(share).flatMap((found) => found?.get(name)?.newest ?? []))) {
        for (const [part, { size }] of sizesOf(name, value, ofSlot)) {
          if (Math.abs(size) > Math.abs(records.get(part) ?? 0)) records.set(part, size)
        }
      }
    }
    return records
  }
  const records = [1 / 4, 1 / 2, 3 / 4, 1].map(recordsBy)
  return {
    isSaturated: (part) => {
      const slot = slots.find(({ name }) => part === name || part.startsWith(`${name}.`))
      const [before, after] = [3 / 4, 1].map((share) => slot && upTo(share).at(-1)?.get(slot.name)?.count)
      return after !== undefined && before === after
    },
    isLevel: (part) => records[1]?.has(part) === true && records[1].get(part) === records[3]?.get(part),
    records: (part) => {
      const [early = 0, from = 0, late = 0, to = 0] = records.map((all) => all.get(part) ?? 0)
      return Math.abs(early) < Math.abs(from) && Math.abs(late) < Math.abs(to) ? [from, to] : undefined
    },
  }
}

/**
 * The variables that grow with depth: their average size increases from a quarter of the depth to half of it, and again
 * to the deepest level, without levelling off. A number also grows if its largest value does, as when either of two
 * counters may be ahead. A variable that has stopped taking new values does not.
 *
 * @param samples - states sampled from several levels.
 */
export const growingIn = (model: AnyModel, samples: ReadonlyArray<Sample>): ReadonlyArray<Growing> => {
  const deepest = Math.max(...samples.map(({ depth }) => depth))
  const domain = PartDomain.ofState(model.variables)
  const levels = [deepest / 4, deepest / 2, deepest].map((limit) => {
    const depth = Math.max(...samples.filter(({ depth }) => depth <= limit).map(({ depth }) => depth))
    return samples.filter((sample) => sample.depth === depth).map(({ state }) => sizesIn(model, domain, state))
  })
  if (levels.some(({ length }) => length === 0)) return []
  const names = new Set(levels.flat().flatMap((sizes) => [...sizes.keys()]))
  const { isLevel, isSaturated, records } = evidenceIn(model, domain, samples, deepest)
  return Array.from(names, (name): Growing | undefined => {
    if (isSaturated(name)) return undefined
    const found = levels.map((states) => states.map((sizes) => sizes.get(name) ?? NOTHING))
    const [early = 0, from = 0, to = 0] = found.map((sizes) => average(sizes.map(({ size }) => size)))
    const grows = Math.abs(from) > Math.abs(early) && Math.abs(to) - Math.abs(from) >= Math.abs(from - early) / 2
    const [, before = [], after = []] = found
    const { how } = found.flat().findLast((size) => size !== NOTHING) ?? NOTHING
    if (!grows) {
      const extremes = how === "number" ? records(name) : undefined
      return extremes && { variable: name, how: directionOf(...extremes), from: extremes[0], to: extremes[1] }
    }
    // A part that only takes the larger of the same few sizes more often does not grow.
    if ((how === "longer" || isLevel(name)) && largest(after) <= largest(before)) return undefined
    const [mostly, copies] = [dominantKind(before, after), growingCopies(found)]
    const word = how === "number" ? directionOf(from, to) : how
    return { variable: name, how: word, from, to, ...(mostly !== undefined && { mostly }), ...(copies && { copies }) }
  }).filter((growing) => growing !== undefined)
    .toSorted((one, other) => Math.abs(other.to / other.from) - Math.abs(one.to / one.from)).slice(0, MAX_REPORTED)
}
