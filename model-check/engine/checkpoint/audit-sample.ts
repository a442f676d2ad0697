/**
 * The sample of a checkpoint's states that `audit.ts` explores again. The sample includes the ancestors of each sampled
 * state, so it is a subtree of the search tree.
 *
 * In this module, a state's *id* is unique across a cluster. It combines the index of the runner that found the state
 * with the state's local ID on that runner: `runner · REMOTE_BASE + local`.
 *
 * @module
 */
import { NUMBER } from "../abi.ts"
import { AUDITED } from "../thresholds.ts"
import type { Counts } from "../transfer/partial-report.ts"
import { REMOTE_BASE } from "../transfer/partitioned-trace-store.ts"
import { nameOf } from "../transfer/portable-trace.ts"
import type { CheckpointedSearch, CheckpointWriter } from "./checkpoint-writer.ts"
import { Stored } from "./checkpoint.ts"

/**
 * A stored state: its fingerprint, its parent's id (-1 for an initial state), and the name of the action instance that
 * first led to it.
 */
export type SampledState = readonly [lo: number, hi: number, parent: number, step: string]

/** The part of an audit's sample that comes from one search. In a cluster, each runner contributes one part. */
export interface AuditSample {
  readonly states: ReadonlyMap<number, SampledState>
  /**
   * The properties that the stored search has decided. `id` is the state that decides the property or, if `isStep` is
   * true, the source state of the step that decides it.
   */
  readonly decided: ReadonlyArray<{ readonly property: string; readonly id: number; readonly isStep: boolean }>
  readonly counts: Pick<Counts, "coverage" | "distinct" | "outside" | "stuttering">
}

/** Chooses the sample of a search that has loaded a checkpoint. */
export class Sampler {
  readonly sample: AuditSample
  readonly search: CheckpointedSearch
  readonly writer: CheckpointWriter
  readonly #states = new Map<number, SampledState>()
  readonly #names: Array<string> = []
  readonly #runner: number
  readonly #foreign: Array<number> = []

  /**
   * @param firstUses - for each action instance, the first new state that it led to. These states are added to the
   * sample, so that rare actions are audited too.
   */
  constructor(
    search: CheckpointedSearch,
    writer: CheckpointWriter,
    { firstUses, runner = 0, size = AUDITED }: {
      readonly firstUses: ReadonlyArray<number>
      readonly runner?: number
      readonly size?: number | undefined
    },
  ) {
    this.search = search
    this.writer = writer
    this.#runner = runner
    const { exploration, exploration: { checks: { found }, counts: { outside, stuttering } }, traces: { count } } =
      search
    const addOwn = (state: number) => this.add(this.#idOf(state))
    for (const { state } of found.values()) addOwn(state)
    for (let state = 0; state < Math.min(size, count); state++) addOwn(state)
    for (let state = count - 1; state >= size; state -= Math.ceil(32 * count / size)) addOwn(state)
    for (const state of firstUses) if (this.#states.size < 4 * size) addOwn(state)
    this.sample = {
      states: this.#states,
      decided: Array.from(found, ([property, { instance, state }]) => ({
        property,
        id: this.#idOf(state),
        isStep: instance >= 0,
      })),
      counts: { coverage: exploration.coverage(), distinct: count, outside, stuttering },
    }
  }

  #idOf(state: number): number {
    if (state < 0) return -1
    if (state < REMOTE_BASE) return this.#runner * REMOTE_BASE + state
    const { origins } = this.search.traces
    return origins[2 * (state - REMOTE_BASE)] * REMOTE_BASE + origins[2 * (state - REMOTE_BASE) + 1]
  }

  /** Converts a state's cluster-wide id to its local ID in this search. */
  numberOf(id: number): number {
    const runner = Math.floor(id / REMOTE_BASE)
    return runner === this.#runner ? id % REMOTE_BASE : this.search.traces.addRemote(runner, id % REMOTE_BASE)
  }

  /** Adds a state and its ancestors. It stops at the first state that belongs to another runner. */
  add(id: number): void {
    while (id >= 0 && !this.#states.has(id)) {
      if (Math.floor(id / REMOTE_BASE) !== this.#runner) return void this.#foreign.push(id)
      const record = this.writer.record(id % REMOTE_BASE)
      const [parent, instance] = [this.#idOf(record[Stored.parent]), record[Stored.instance]]
      const step = parent < 0 ? "" : this.#names[instance] ??= nameOf(this.search.exploration, instance)
      this.#states.set(id, [record[Stored.lo], record[Stored.hi], parent, step])
      id = parent
    }
  }

  /** Returns and clears the ids of the states that other runners must add to their samples. */
  takeForeign(): ReadonlyArray<number> {
    return this.#foreign.splice(0)
  }

  /** The ids of the sampled states on this search's frontier, given the sample of each runner. */
  unexpanded(samples: ReadonlyArray<AuditSample>): ReadonlyArray<number> {
    const { coming, stride, waiting } = this.search.frontier
    const ids: Array<number> = []
    for (const { count, words } of [...waiting, ...coming]) {
      for (let record = 0; record < count; record++) {
        const id = this.#idOf(words[record * stride + NUMBER])
        if (samples[Math.floor(id / REMOTE_BASE)].states.has(id)) ids.push(id)
      }
    }
    return ids
  }
}
