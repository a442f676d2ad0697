/**
 * Canonical counterexamples: shortest paths that do not depend on which thread found which state first.
 *
 * The path is chosen from the states of each level, which are the same in every run. The search tree that connects them
 * varies between runs, so it must not influence the choice.
 *
 * The path is built backwards, from the violating state with the least fingerprint. Each step goes to the predecessor
 * in the previous level that differs in the fewest fields. Ties go to the least fingerprint.
 *
 * Rebuilding the states of each level costs a fraction of a search. It follows the search tree, with one step per state
 * and no look-up in the visited set.
 *
 * Only a few of the rebuilt states must be expanded. A state's parent in the search tree is one predecessor, so any
 * candidate that differs in more fields than that parent can be skipped.
 *
 * Canonical paths are unavailable under symmetry reduction or a view, where a run may store any of several equivalent
 * states.
 *
 * @module
 */
import { DISABLED, FRESH } from "../abi.ts"
import type { Exploration } from "../explore/exploration.ts"
import type { Memory } from "../memory.ts"
import type { Layout } from "../state/layout.ts"
import { KNOWN, type VisitedSet } from "../state/visited-set.ts"
import { after } from "../step/outcomes.ts"
import { REBUILD_WORK } from "../thresholds.ts"
import { nameOf, NoSuchStep } from "../transfer/portable-trace.ts"
import { identify, parentOf, type SearchTree, type StateId } from "./search-tree.ts"
import { VectorStore } from "./vector-store.ts"

/** Work that yields regularly, so that it can be done in time slices. */
type Task<A = void> = Generator<undefined, A>

/** The index in `#scratch` of the target: the state whose predecessor is being chosen. */
const TARGET = 0
/** The index in `#scratch` of a temporary vector, such as the successor of a state that is being tested. */
const TEMPORARY = 1

/** A state with its sort key: first its distance from the target state, then its fingerprint. */
interface Ranked extends StateId {
  readonly distance: number
  readonly lo: number
  readonly hi: number
}

const precedes = (one: Ranked, other: Ranked): boolean =>
  (one.distance - other.distance || one.hi - other.hi || one.lo - other.lo) < 0

const keyOf = (lo: number, hi: number): string => `${lo} ${hi}`

/**
 * Creates a visited set that confines a search to some paths, by reporting every other state as already visited.
 * `paths` holds the fingerprints of the allowed states. A search inserts its initial states first, so the first
 * `initial` states are allowed too.
 */
export const confinedTo = (paths: ReadonlySet<string>, initial: number): VisitedSet => {
  const seen = new Set<string>()
  let lookUps = 0
  return {
    get count() {
      return seen.size
    },
    insert: ({ count, found, hi, lo }) => {
      for (let index = 0; index < count; index++) {
        const key = keyOf(lo[index], hi[index])
        const isNew = (lookUps++ < initial || paths.has(key)) && !seen.has(key)
        if (isNew) seen.add(key)
        found[index] = isNew ? FRESH : KNOWN
      }
    },
  }
}

/** Counts the fields in which two vectors differ, a word at a time. */
class Distance {
  /** For each word of a vector, a mask of the top bit of every field in that word. */
  readonly #top: Int32Array
  /** For each word of a vector, a mask of the bits that belong to a field, except each field's top bit. */
  readonly #rest: Int32Array

  constructor({ fieldCount, mask, shift, stride, word }: Layout) {
    this.#top = new Int32Array(stride)
    this.#rest = new Int32Array(stride)
    for (let field = 0; field < fieldCount; field++) {
      const [at, bits, by] = [word[field], mask[field], shift[field]]
      this.#top[at] |= (bits ^ (bits >>> 1)) << by
      this.#rest[at] |= (bits >>> 1) << by
    }
  }

  /** Counts the fields in which two vectors differ. It may stop counting once the count exceeds `limit`. */
  between(one: Int32Array, oneBase: number, other: Int32Array, otherBase: number, limit: number): number {
    let distance = 0
    for (let at = 0; at < this.#top.length && distance <= limit; at++) {
      const differing = one[oneBase + at] ^ other[otherBase + at]
      const rest = this.#rest[at]
      // Set the top bit of each field that differs. If only its lower bits differ, adding `rest` carries into that bit.
      let fields = (((differing & rest) + rest) | differing) & this.#top[at]
      for (; fields !== 0; fields &= fields - 1) distance++
    }
    return distance
  }
}

/** Finds the canonical counterexample path of each violated property. It replays steps on the main thread's model. */
export class CanonicalPaths {
  readonly #exploration: Exploration
  readonly #layout: Layout
  readonly #trees: ReadonlyArray<SearchTree>
  /** The state vectors that have been recomputed so far, with one store per thread. */
  readonly #vectors: ReadonlyArray<VectorStore>
  /**
   * Each thread has its own IDs for the action instances. `#instances[thread][id]` is the main thread's ID for that
   * thread's instance `id`, or -1 until it is first needed.
   */
  readonly #instances: ReadonlyArray<Int32Array>
  readonly #scratch: VectorStore
  readonly #numbers = new Map<string, number>()
  #named = 0
  /**
   * `#ends[depth][thread]` counts the states that the thread has found up to that depth. Initial states have depth 1.
   */
  readonly #ends: Array<ReadonlyArray<number>>
  readonly #fingerprint = new Int32Array(2)
  #distance: { readonly settled: number; readonly metric: Distance } | undefined

  /** @param trees - the search tree of each thread, indexed by thread ID. */
  constructor(exploration: Exploration, trees: ReadonlyArray<SearchTree>, memory: Memory) {
    const { layout } = exploration.transitions
    this.#exploration = exploration
    this.#layout = layout
    this.#trees = trees
    this.#vectors = trees.map(() => new VectorStore(layout, memory))
    this.#instances = trees.map(({ names }) => new Int32Array(names.length).fill(-1))
    this.#scratch = new VectorStore(layout, memory)
    this.#ends = [trees.map(() => 0)]
  }

  /**
   * Finds the canonical path to a violation of each of these properties.
   *
   * @returns the fingerprints of the states on the paths, for {@link confinedTo}.
   * @throws LimitReached
   */
  *find(properties: ReadonlyArray<string>): Task<ReadonlySet<string>> {
    const keys = new Set<string>()
    try {
      for (const property of properties) {
        const violators = this.#trees.flatMap(({ violators }, thread) =>
          (violators.get(property) ?? []).map((state) => identify(this.#trees, thread, state))
        )
        let depth = 0
        for (let at: StateId | undefined = violators[0]; at !== undefined; at = parentOf(this.#trees, at)) depth++
        while (this.#ends.length < depth) yield* this.#rebuildLevel()
        for (let at = yield* this.#minimum(violators); at !== undefined; at = yield* this.#predecessor(at, --depth)) {
          keys.add(keyOf(at.lo, at.hi))
        }
      }
      return keys
    } finally {
      for (const store of [...this.#vectors, this.#scratch]) store.clear()
    }
  }

  *#rebuildLevel(): Task {
    const before = this.#ends.at(-1) as ReadonlyArray<number>
    const ends = [...before]
    for (const thread of ends.keys()) {
      for (let from = -1; from < ends[thread]; yield) {
        from = ends[thread]
        ends[thread] = this.#rebuildRun(thread, from, before)
      }
    }
    this.#ends.push(ends)
  }

  /**
   * Recomputes the vectors of a batch of one thread's states, starting at state `from`. Returns the ID of the next
   * state to recompute.
   *
   * @param known - how many states each thread has in earlier levels. The batch stops at the first state whose parent
   * is not in an earlier level, because that state belongs to the next level.
   */
  #rebuildRun(thread: number, from: number, known: ReadonlyArray<number>): number {
    const end = Math.min(from + REBUILD_WORK, this.#trees[thread].steps.length / 2)
    const store = this.#vectors[thread]
    for (let state = from; state < end; state++) {
      const parent = parentOf(this.#trees, { thread, state })
      if (parent !== undefined && parent.state >= known[parent.thread]) return state
      this.#rebuild(thread, state, parent, store, state)
    }
    return end
  }

  /** Computes the vector of a state from that of its parent. */
  #rebuild(thread: number, state: number, parent: StateId | undefined, store: VectorStore, vector: number): void {
    const taken = this.#trees[thread].steps[2 * state + 1]
    if (parent === undefined) store.chunk(vector).set(this.#exploration.initial.vector(taken), store.base(vector))
    else if (!this.#step(parent, this.#instanceOf(thread, taken), store, vector)) {
      throw new NoSuchStep("internal error: a thread took a step that is not enabled")
    }
  }

  /**
   * Translates another thread's ID for an action instance to the main thread's ID. The main thread creates instances
   * lazily, so it must already have rebuilt a state that enables this one.
   */
  #instanceOf(thread: number, there: number): number {
    const known = this.#instances[thread]
    if (thread === 0) return there
    if (known[there] === -1) {
      for (; this.#named < this.#exploration.transitions.instances.length; this.#named++) {
        this.#numbers.set(nameOf(this.#exploration, this.#named), this.#named)
      }
      const here = this.#numbers.get(this.#trees[thread].names[there])
      if (here === undefined) throw new NoSuchStep("internal error: a thread took a step that does not exist")
      known[there] = here
    }
    return known[there]
  }

  /**
   * Takes a step from a rebuilt state, and writes the successor to position `vector` of `store`. Returns false if the
   * action instance is disabled. The step may widen and move the layout's fields.
   */
  #step({ state, thread }: StateId, instance: number, store: VectorStore, vector: number): boolean {
    const { calls, transitions } = this.#exploration
    const layout = this.#layout
    const source = this.#vectors[thread]
    // Call `slice.done` to drop the cached results of the functions that have no decision tree. Such a function would
    // otherwise reuse its last result, which may belong to another state.
    calls.slice.done(0)
    const outcome = transitions.outcome(instance, source.chunk(state), source.base(state))
    layout.settle()
    if (outcome === DISABLED) return false
    const writes = transitions.outcomes[outcome]
    for (let at = 0; at < writes.length; at += 2) {
      const field = writes[at]
      const number = writes[at + 1]
      // Adding to a bag may produce a count that needs a wider field.
      if (number < 0) layout.count(field, after(layout.get(source.chunk(state), source.base(state), field), number))
    }
    layout.settle()
    const from = source.chunk(state)
    const fromBase = source.base(state)
    const to = store.chunk(vector)
    const base = store.base(vector)
    for (let word = 0; word < layout.stride; word++) to[base + word] = from[fromBase + word]
    transitions.apply(outcome, to, base)
    return true
  }

  #ranked({ state, thread }: StateId, distance: number, store: VectorStore, vector: number): Ranked {
    this.#layout.fingerprint(store.chunk(vector), store.base(vector), this.#fingerprint)
    return { thread, state, distance, lo: this.#fingerprint[0], hi: this.#fingerprint[1] }
  }

  /** Returns the state with the least fingerprint. The vectors of the states' parents must already be recomputed. */
  *#minimum(states: ReadonlyArray<StateId>): Task<Ranked | undefined> {
    let minimum: Ranked | undefined
    for (const [index, id] of states.entries()) {
      this.#rebuild(id.thread, id.state, parentOf(this.#trees, id), this.#scratch, TEMPORARY)
      const ranked = this.#ranked(id, 0, this.#scratch, TEMPORARY)
      if (minimum === undefined || precedes(ranked, minimum)) minimum = ranked
      if (index % REBUILD_WORK === 0) yield
    }
    return minimum
  }

  /** The canonical predecessor of `target` among the states at `depth`; `undefined` if `target` is an initial state. */
  *#predecessor(target: StateId, depth: number): Task<Ranked | undefined> {
    const parent = parentOf(this.#trees, target)
    if (parent === undefined) return undefined
    this.#rebuild(target.thread, target.state, parent, this.#scratch, TARGET)
    let best = this.#nextCandidate(parent.thread, parent.state, parent.state + 1, Infinity) as Ranked
    for (const [thread, end] of this.#ends[depth].entries()) {
      for (let from = this.#ends[depth - 1]?.[thread]; from < end; yield) {
        const to = Math.min(end, from + 16 * REBUILD_WORK)
        const candidate = this.#nextCandidate(thread, from, to, best.distance)
        from = candidate === undefined ? to : candidate.state + 1
        if (candidate !== undefined && precedes(candidate, best) && this.#leadsToTarget(candidate)) best = candidate
      }
    }
    return best
  }

  /** The `Distance` for the current layout. It is rebuilt whenever the layout has changed. */
  get #metric(): Distance {
    const { settled } = this.#layout
    if (this.#distance?.settled !== settled) this.#distance = { settled, metric: new Distance(this.#layout) }
    return this.#distance.metric
  }

  /** Scans a thread's states in [`from`, `to`) for the first that differs from the target in at most `limit` fields. */
  #nextCandidate(thread: number, from: number, to: number, limit: number): Ranked | undefined {
    const [store, metric, target] = [this.#vectors[thread], this.#metric, this.#scratch.chunk(TARGET)]
    const base = this.#scratch.base(TARGET)
    for (let state = from; state < to; state++) {
      const distance = metric.between(store.chunk(state), store.base(state), target, base, limit)
      if (distance <= limit) return this.#ranked({ thread, state }, distance, store, state)
    }
    return undefined
  }

  #leadsToTarget(id: StateId): boolean {
    const { checks: { predicates }, calls, transitions } = this.#exploration
    const [store, scratch] = [this.#vectors[id.thread], this.#scratch]
    calls.slice.done(0)
    // The search never expands a state outside the constraint, so such a state cannot be a predecessor.
    if (predicates.constraint !== undefined && !predicates.isWithin(store.chunk(id.state), store.base(id.state))) {
      return false
    }
    for (let instance = 0; instance < transitions.instances.length; instance++) {
      if (!this.#step(id, instance, scratch, TEMPORARY)) continue
      const words = scratch.chunk(TARGET)
      if (this.#metric.between(words, scratch.base(TEMPORARY), words, scratch.base(TARGET), 0) === 0) return true
    }
    return false
  }
}
