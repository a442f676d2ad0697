/**
 * The audit of a checkpoint: does the model still behave as it did when the checkpoint was written? Source text cannot
 * show that: a function may depend on the environment, on a file, or on a package that has changed.
 *
 * The audit explores a sample of the stored states again, with the ordinary engine. The sample includes the ancestors
 * of its states, so a breadth-first search that keeps nothing else reaches all of it. The model is rejected if a sampled
 * state is no longer reached, if a successor is not in the checkpoint, or if other properties are decided.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import { DEPTH, FRESH, NUMBER } from "../abi.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import { inMemory } from "../explore/parts.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { LimitReached } from "../memory.ts"
import { PagedFrontier } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import { type Batch, FULL, KNOWN, type VisitedSet } from "../state/visited-set.ts"
import { RESUME_BATCH } from "../thresholds.ts"
import type { CheckpointedSearch, CheckpointWriter } from "./checkpoint-writer.ts"
import { ofAnotherSearch, Stored } from "./checkpoint.ts"
import { FAR } from "./far-traces.ts"

/** The first states are all sampled, and a 32nd as many of the rest, with their ancestors. */
export const AUDITED = 2 ** 15

/** What one search contributes to an audit. A state's id is its number, plus `FAR` times the runner that found it. */
export interface AuditSample {
  /** By id: the fingerprint, and the id of the parent or -1. */
  readonly states: ReadonlyMap<number, readonly [lo: number, hi: number, parent: number]>
  /** The properties that are decided, and the states whose steps decided one. */
  readonly decided: ReadonlyArray<string>
  readonly expanded: ReadonlyArray<number>
  /** The least depth on the frontier. Every shallower state has been expanded. */
  readonly depth: number
}

/** Chooses the sample of a search that has loaded a checkpoint. */
export class Sampler {
  readonly sample: AuditSample
  readonly #states = new Map<number, readonly [number, number, number]>()
  readonly #search: CheckpointedSearch
  readonly #writer: CheckpointWriter
  readonly #runner: number
  #foreign: Array<number> = []

  /** @param firstUses - for each action instance, the first state that it led to: some actions are rarely taken. */
  constructor(
    model: Model<any>,
    search: CheckpointedSearch,
    writer: CheckpointWriter,
    { firstUses, runner = 0, size = AUDITED }: {
      readonly firstUses: ReadonlyArray<number>
      readonly runner?: number
      readonly size?: number | undefined
    },
  ) {
    this.#search = search
    this.#writer = writer
    this.#runner = runner
    const { exploration: { checks: { found } }, frontier, traces: { count } } = search
    const addOwn = (state: number) => this.add(this.#idOf(state))
    for (const { state } of found.values()) addOwn(state)
    for (let state = 0; state < Math.min(size, count); state++) addOwn(state)
    for (let state = count - 1; state >= size; state -= Math.ceil(32 * count / size)) addOwn(state)
    for (const state of firstUses) if (this.#states.size < 4 * size) addOwn(state)
    this.sample = {
      states: this.#states,
      decided: [...found.keys()],
      expanded: [...found].filter(([name, { instance }]) => instance >= 0 || model.properties[name]?.about === "ends")
        .map(([, { state }]) => this.#idOf(state)),
      depth: frontier.depth,
    }
  }

  #idOf(state: number): number {
    if (state < 0) return -1
    if (state < FAR) return this.#runner * FAR + state
    const { origins } = this.#search.traces
    return (origins[2 * (state - FAR)] as number) * FAR + (origins[2 * (state - FAR) + 1] as number)
  }

  /** Adds a state and its ancestors, as far as this runner has found them. */
  add(id: number): void {
    while (id >= 0 && !this.#states.has(id)) {
      if (Math.floor(id / FAR) !== this.#runner) return void this.#foreign.push(id)
      const record = this.#writer.record(id % FAR)
      const parent = this.#idOf(record[Stored.parent] as number)
      this.#states.set(id, [record[Stored.lo] as number, record[Stored.hi] as number, parent])
      id = parent
    }
  }

  /** The ids that other runners must add, since the last call. */
  takeForeign(): ReadonlyArray<number> {
    return this.#foreign.splice(0)
  }
}

/** A frontier that drops the states which the checkpointed search had not expanded yet. */
class FilteredFrontier extends PagedFrontier {
  readonly #isExpanded: (state: number, depth: number) => boolean

  constructor(layout: Layout, isExpanded: (state: number, depth: number) => boolean) {
    super(layout, "bfs")
    this.#isExpanded = isExpanded
  }

  override take(): boolean {
    while (super.take()) {
      const { current, current: { count, words }, stride } = this
      current.count = 0
      for (let at = 0; at < count * stride; at += stride) {
        if (!this.#isExpanded(words[at + NUMBER] as number, words[at + DEPTH] as number)) continue
        words.copyWithin(current.count++ * stride, at, at + stride)
      }
      if (current.count > 0) return true
    }
    return false
  }
}

/** Explores the sampled states. Returns the decided properties, the successors outside, and whether all were reached. */
const explore = (
  model: Model<any>,
  { onCall, seed = 0, symmetry }: SearchOptions,
  { exploration }: CheckpointedSearch,
  samples: ReadonlyArray<AuditSample>,
) => {
  const all = samples.flatMap(({ states }) => [...states])
  const ids = new Map(all.map(([id, [lo, hi]]) => [`${lo} ${hi}`, id]))
  const expanded = new Set([...all.map(([, [, , parent]]) => parent), ...samples.flatMap(({ expanded }) => expanded)])
  const frontierDepth = Math.min(...samples.map(({ depth }) => depth))
  /** The ids, by the numbers that this search gives the states. */
  const reached: Array<number> = []
  const seen = new Set<string>()
  const outside: Array<number> = []
  const visited: VisitedSet = {
    get count() {
      return reached.length
    },
    insert: ({ count, found, hi, lo }) => {
      for (let index = 0; index < count; index++) {
        const fingerprint = `${lo[index]} ${hi[index]}`
        found[index] = KNOWN
        if (seen.has(fingerprint)) continue
        seen.add(fingerprint)
        const id = ids.get(fingerprint)
        if (id === undefined) outside.push(lo[index] as number, hi[index] as number)
        else {
          found[index] = FRESH
          reached.push(id)
        }
      }
    },
  }
  const isExpanded = (state: number, depth: number) => depth < frontierDepth || expanded.has(reached[state] as number)
  const search = new ExplicitSearch(
    model,
    { keepGoing: true, seed, ...(symmetry !== undefined && { symmetry }), ...(onCall && { onCall }) },
    {
      kernel: Infinity,
      stores: { ...inMemory, visited: () => visited, frontier: (layout) => new FilteredFrontier(layout, isExpanded) },
    },
  )
  for (const [key, areSets] of exploration.names?.areSets ?? []) search.exploration.names?.areSets.set(key, areSets)
  search.run(Infinity)
  if (search.stopped !== undefined) throw new LimitReached()
  return { decided: new Set(search.found.keys()), outside, isComplete: reached.length === ids.size }
}

/**
 * Audits the checkpoint that a search has loaded.
 *
 * @param samples - one for each runner.
 * @returns batches of successors: the caller looks each up in the visited set before it asks for the next one.
 * @throws CheckpointFailed if the model behaves differently; a ModelError; LimitReached.
 */
export function* audit(
  model: Model<any>,
  options: SearchOptions,
  search: CheckpointedSearch,
  folder: string,
  samples: ReadonlyArray<AuditSample>,
): Generator<Batch> {
  const differs = (how: string) => ofAnotherSearch(folder, `the model behaves differently now (${how})`)
  const { decided, isComplete, outside } = explore(model, options, search, samples)
  if (!isComplete) throw differs("it no longer reaches a stored state")
  for (let from = 0; from < outside.length; from += 2 * RESUME_BATCH) {
    const count = Math.min(RESUME_BATCH, (outside.length - from) / 2)
    const lane = (offset: number) => Int32Array.from({ length: count }, (_, at) => outside[from + 2 * at + offset] ?? 0)
    const batch = { count, lo: lane(0), hi: lane(1), found: new Int32Array(count) }
    yield batch
    if (batch.found.includes(FULL)) throw new LimitReached()
    if (batch.found.includes(FRESH)) throw differs("a stored state has a new successor")
  }
  const [changed] = decided.symmetricDifference(new Set(samples.flatMap(({ decided }) => decided)))
  if (changed !== undefined) throw differs(`the property ${changed} has a different result in a stored state`)
}
