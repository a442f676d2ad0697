/**
 * Samples a few states from some levels, to show which variables grow if a search does not terminate.
 *
 * Within a level, samples come from pages 1, 2, 4 and so on. Each sampled level is at least 25% deeper than the
 * previous one. The sample therefore stays small, and does not slow the search.
 *
 * @module
 */
import type { PlainState } from "../../../src/model/trace.ts"
import { DEPTH, HEADER } from "../abi.ts"
import type { Page } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"

/** The number of states sampled per page. */
const SAMPLES_PER_PAGE = 4
/** The ratio between successive sampled depths. */
const DEPTH_GROWTH = 5 / 4

/** How many of a variable's newest values are reported for each sampled level. */
const NEWEST = 32

/** The distinct values that a variable has taken up to some level. For a set or bag, these are its elements. */
export interface Discovered {
  readonly count: number
  readonly newest: ReadonlyArray<unknown>
}

/** A state, and its level. */
export interface Sample {
  /** The initial states are at depth 1. */
  readonly depth: number
  readonly state: PlainState
  /** The values discovered up to this level, by slot name, if available. Slots with a finite domain are omitted. */
  readonly discovered?: ReadonlyMap<string, Discovered>
}

/** Samples states at geometrically increasing depths. */
export class DepthSamples {
  readonly #layout: Layout
  readonly #sampled: Array<{ readonly depth: number; words: Int32Array }> = []
  /** For each sampled level: the number of values or elements that each slot had at that level. */
  readonly #counts = new Map<number, ReadonlyArray<number>>()
  /** The depth of the deepest sampled level. */
  #depth = 0
  /** Counts the frontier pages seen so far in the deepest sampled level. */
  #pages = 0

  constructor(layout: Layout) {
    this.#layout = layout
    layout.onRelocate((relocate) => {
      for (const sample of this.#sampled) {
        layout.memory.give(sample.words.byteLength)
        const moved = layout.memory.words(layout.stride)
        relocate(sample.words, 0, moved, 0)
        sample.words = moved
      }
    }, (stride) => 4 * this.#sampled.length * (stride - layout.stride))
  }

  /** Samples a frontier page if a sample is due. Call it before the page is expanded. */
  see({ count, words }: Page, stride: number): void {
    const depth = words[DEPTH]
    if (depth === this.#depth) {
      this.#pages++
      if ((this.#pages & (this.#pages - 1)) !== 0) return
    } else if (depth < DEPTH_GROWTH * this.#depth) return
    else {
      this.#depth = depth
      this.#pages = 1
    }
    this.#counts.set(depth, this.#layout.slots.map((_, slot) => this.#layout.discovered(slot)))
    const spacing = Math.max(1, Math.floor(count / SAMPLES_PER_PAGE))
    for (let record = 0; record < count; record += spacing) {
      const at = record * stride
      const copy = this.#layout.memory.words(stride - HEADER)
      copy.set(words.subarray(at + HEADER, at + stride))
      this.#sampled.push({ depth: words[at + DEPTH], words: copy })
    }
  }

  get samples(): ReadonlyArray<Sample> {
    const discovered = new Map(Array.from(this.#counts.keys(), (depth) => [depth, this.#discoveredBy(depth)]))
    return this.#sampled.map(({ depth, words }) => ({
      depth,
      state: this.#layout.plain(words, 0),
      ...discovered.has(depth) && { discovered: discovered.get(depth)! },
    }))
  }

  /**
   * The values of each variable that were discovered up to a depth. For the deepest sampled level, the result also
   * includes all values that were discovered later.
   */
  #discoveredBy(depth: number): ReadonlyMap<string, Discovered> {
    const layout = this.#layout
    return new Map(layout.slots.flatMap(({ name, values }, slot) => {
      if (values !== undefined) return []
      const count = depth === this.#depth ? layout.discovered(slot) : this.#counts.get(depth)?.[slot] ?? 0
      const field = layout.valueField[slot]
      const newest = Array.from(
        { length: field < 0 ? 0 : Math.min(count, NEWEST) },
        (_, back) => layout.value(field, count - 1 - back),
      )
      return [[name, { count, newest }] as const]
    }))
  }
}
