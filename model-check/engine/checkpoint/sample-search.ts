/**
 * A search that is confined to the sample of a checkpoint. It enters each state only by the step that the checkpoint
 * stores for it. Its paths and depths are therefore the stored ones, and under symmetry it explores the same member of
 * each orbit.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { DEPTH, FRESH, NUMBER } from "../abi.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import type { Exploration } from "../explore/exploration.ts"
import { inMemory, type Reducible } from "../explore/parts.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { LimitReached, Memory } from "../memory.ts"
import { PagedFrontier } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import { type Batch, FingerprintSet, KNOWN, type VisitedSet } from "../state/visited-set.ts"
import { nameOf } from "../transfer/portable-trace.ts"
import type { AuditSample, SampledState } from "./audit-sample.ts"

/** Builds a batch from the low and high halves of some fingerprints. */
export const batchOf = (lo: ReadonlyArray<number>, hi: ReadonlyArray<number>): Batch => ({
  count: lo.length,
  lo: Int32Array.from(lo),
  hi: Int32Array.from(hi),
  found: new Int32Array(lo.length),
})

/** A frontier that keeps a state only if the checkpointed search had already expanded it. */
class FilteredFrontier extends PagedFrontier {
  readonly #isExpanded: (state: number) => boolean

  constructor(layout: Layout, isExpanded: (state: number) => boolean) {
    super(layout, "bfs")
    this.#isExpanded = isExpanded
  }

  override take(): boolean {
    while (super.take()) {
      const { current, current: { count, words }, stride } = this
      current.count = 0
      for (let at = 0; at < count * stride; at += stride) {
        if (this.#isExpanded(words[at + NUMBER])) words.copyWithin(current.count++ * stride, at, at + stride)
      }
      if (current.count > 0) return true
    }
    return false
  }
}

/** Explores a sample. This class also acts as the exploration's visited set, and reports only sampled states as new. */
export class SampleSearch implements VisitedSet {
  readonly exploration: Exploration
  /**
   * The ids of the sampled states. The *index* of a sampled state is its position in this array. The index of a
   * successor outside the sample is `ids.length` plus its position in `outside`.
   */
  readonly ids: ReadonlyArray<number>
  /** The fingerprints of the successors that are not in the sample. */
  readonly outside = { lo: new Array<number>(), hi: new Array<number>() }
  /** Maps the local ID of each state that this search has explored to the state's id in the sample. */
  readonly reached: Array<number> = []
  /** Maps the id of a sampled state to the minimum depth at which this search has reached the state. */
  readonly depths = new Map<number, number>()
  /**
   * The steps that this search has taken, recorded only if the model has liveness properties. `from` holds the id of
   * each step's source, and `to` holds the index of its target (see `ids`).
   */
  readonly steps = { from: new Array<number>(), to: new Array<number>() }
  /** Whether some state has a shorter path than the stored one. */
  hasShortcut = false

  /** The sampled states, in the order of `ids`. An entry is cleared once its stored step has been taken. */
  readonly #pending: Array<SampledState | undefined>
  readonly #indices = new FingerprintSet(new Memory(), true)
  readonly #names: Array<string> = []
  #components: Reducible | undefined

  /** @throws a ModelError. */
  constructor(
    model: AnyModel,
    { onCall, seed = 0, symmetry }: SearchOptions,
    samples: ReadonlyArray<AuditSample>,
    unexpanded: ReadonlySet<number>,
  ) {
    this.ids = samples.flatMap(({ states }) => [...states.keys()])
    const states = this.#pending = samples.flatMap(({ states }) => [...states.values()])
    this.#indices.insert(batchOf(states.map(([lo]) => lo), states.map(([, hi]) => hi)))
    const isExpanded = (state: number) => !unexpanded.has(this.reached[state])
    const options = { keepGoing: true, seed, ...(symmetry !== undefined && { symmetry }), ...(onCall && { onCall }) }
    this.exploration = new ExplicitSearch(model, options, {
      kernel: Infinity,
      cycles: { first: Infinity },
      inspect: (components) => void (this.#components = components),
      stores: { ...inMemory, visited: () => this, frontier: (layout) => new FilteredFrontier(layout, isExpanded) },
    }).exploration
  }

  /**
   * Explores and labels the sample, without a search for cycles.
   *
   * @throws a ModelError; LimitReached.
   */
  run(): void {
    this.exploration.calls.slice.begin(Infinity)
    while (this.exploration.next());
    if (this.exploration.counts.stopped !== undefined) throw new LimitReached()
  }

  get count(): number {
    return this.reached.length
  }

  insert(batch: Batch): void {
    const { frontier: { current: { words }, stride }, successors } = this.#components!
    const isInitial = successors.count === 0
    this.#indices.insert(batch)
    for (let at = 0; at < batch.count; at++) {
      const index = batch.found[at] === FRESH ? this.#addOutside(batch.lo[at], batch.hi[at]) : batch.found[at]
      const record = successors.parents[at] * stride
      const isEntered = isInitial
        ? this.#enters(index, -1, -1, 1)
        : this.#enters(
          index,
          this.reached[words[record + NUMBER]],
          successors.instances[at],
          words[record + DEPTH] + 1,
        )
      batch.found[at] = isEntered ? FRESH : KNOWN
    }
  }

  #addOutside(lo: number, hi: number): number {
    this.outside.lo.push(lo)
    return this.ids.length + this.outside.hi.push(hi) - 1
  }

  /**
   * Records a step that the audit has taken. Returns whether the audit should explore the step's target. It explores
   * only sampled states, and each only by the step that the checkpoint stores for it.
   */
  #enters(index: number, from: number, instance: number, depth: number): boolean {
    if (from >= 0 && this.exploration.liveness !== undefined) {
      this.steps.from.push(from)
      this.steps.to.push(index)
    }
    const state = this.#pending[index]
    if (state === undefined) return false
    const [id, [, , parent, step]] = [this.ids[index], state]
    if (!this.depths.has(id)) this.depths.set(id, depth)
    if (parent !== from) return false
    if (from >= 0 && step !== (this.#names[instance] ??= nameOf(this.exploration, instance))) return false
    this.hasShortcut ||= this.depths.get(id)! < depth
    this.#pending[index] = undefined
    this.reached.push(id)
    return true
  }
}
