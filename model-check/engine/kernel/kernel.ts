/**
 * The kernel: the inner loops of a search, in WebAssembly. It handles the states and steps whose results are already
 * cached in tables.
 *
 * The kernel never calls the model and decides no property. Each loop stops before the first state or step that misses
 * a table; JavaScript handles that one and fills in the table. A search therefore gives the same results in the same
 * order with and without the kernel.
 *
 * @module
 */
import { FAIR_STEP, NUMBER, offsetsOf, RELISTED } from "../abi.ts"
import { assertInvariant } from "../assert-invariant.ts"
import type { Checks, StepScanner } from "../check/checks.ts"
import type { Refinement } from "../check/refinement.ts"
import type { StepTable } from "../check/step-table.ts"
import { type Address, type Heap, NONE, type OutcomeMarshaller } from "../heap.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import type { MessageRemoval } from "../reduce/dead-messages/message-removal.ts"
import type { Frontier } from "../state/frontier.ts"
import type { Recent } from "../step/recent.ts"
import type { Successors } from "../step/successors.ts"
import type { Transitions } from "../step/transitions.ts"
import { BUILT, RECENT } from "../thresholds.ts"
import type { Functions } from "./instance.ts"
import { Marshalled, OutcomeAddresses } from "./marshalled.ts"

/** The parts of a search whose tables the kernel reads. */
export interface KernelContext {
  readonly transitions: Transitions
  readonly frontier: Frontier
  readonly successors: Successors
  readonly checks: Checks
  /**
   * The liveness checker; absent without liveness properties. `memoizedCalls` are the functions that it evaluates on
   * every state. `classOf` returns the same ID for states whose liveness labels are equal.
   */
  readonly labeller: { readonly memoizedCalls: ReadonlyArray<MemoizedCall>; classOf(state: number): number } | undefined
}

/** The result of {@link Kernel.list}: totals over the frontier states whose successors were listed. */
export interface Listed {
  /** The index of the first unprocessed state in the frontier page. */
  readonly end: number
  readonly generated: number
  readonly stuttering: number
  readonly outside: number
  /** For each state of the page: the kinds of its steps, or `UNEXPANDED` if it is outside the constraint. */
  readonly kinds: Int32Array
}

/** The result of {@link Kernel.relist}. */
export interface Relisted {
  /** The index of the first unprocessed state in the frontier page. */
  readonly end: number
  /** The stuttering steps of the listed states. Each step occupies `RELISTED` words. */
  readonly stutters: ArrayLike<number>
}

/**
 * The result of {@link Kernel.build}: the frontier entries of new states. Its arrays are overwritten by the next call.
 */
export interface Built {
  /** The batch index of the first unprocessed successor. */
  readonly end: number
  readonly count: number
  readonly records: Int32Array
  /** Two words for each built state: its parent's ID, and the action instance that leads to it. */
  readonly steps: Int32Array
  /** For each built state, the results of the functions that the liveness checker evaluates on every state. */
  readonly labelResults: Int32Array
}

/** How to remove dead messages from a batch. */
export interface RemovalTask {
  readonly removal: MessageRemoval
  readonly recent: Recent
  /**
   * Keeps only one in this many successors; 1 keeps them all. Dead messages are inferred from the local steps of the
   * processes, and sampling is a cheap way to discover more of those. A successor is always kept if it adds an entry to
   * the tables of `removal`.
   */
  readonly sample: number
  /**
   * The kinds of steps that every state is assumed to have, as a bit mask. It is normally `CHANGE`, so that no state is
   * checked for deadlock a second time.
   *
   * It is 0 if the network is a set and a property checks terminal states. A step that only sends dead messages may
   * then be a stutter, so assuming a change could mask a deadlock.
   */
  readonly assumed: number
}

/** How far the removal of dead messages has progressed through a batch. */
export interface Reduced {
  /** The batch index of the first unprocessed successor. */
  readonly end: number
  /** The number of processed successors that remain. They have moved to the start of the batch. */
  readonly remaining: number
  /**
   * Removal may stop among the successors of one state. This bit mask holds the kinds of that state's steps so far,
   * such as `CHANGE`. It includes `RemovalTask.assumed`.
   */
  readonly kinds: number
}

const RESULTS = offsetsOf("Results")
const RESULT_WORDS = Object.keys(RESULTS).length

/** The depth limit that stands for "no limit": the largest integer that the kernel can represent. */
const MAX_DEPTH = 2 ** 31 - 1

/** The kernel of one search, bound to one heap. If the heap is full, a method throws `HeapFull` and has no effect. */
export class Kernel implements StepScanner {
  readonly #functions: Functions
  readonly #heap: Heap
  readonly #context: KernelContext
  readonly #search: Marshalled
  readonly #table: Marshalled
  readonly #ends: Marshalled
  readonly #fair: Marshalled
  readonly #labels: ReadonlyArray<MemoizedCall>
  readonly #byOutcome = new Map<OutcomeMarshaller, OutcomeAddresses>()
  readonly #tables = new Map<StepTable | Refinement | MessageRemoval, Marshalled>()
  /** A copy of the current frontier page in the heap. */
  #page = new Int32Array(0)
  /** The layout's version (`layout.settled`) when `#page` was copied, or -1 if `#page` holds an earlier page. */
  #copied = -1
  #records = new Int32Array(0)
  #steps = new Int32Array(0)
  #kinds = new Int32Array(0)
  #classes = new Int32Array(0)
  /** The decision trees that the liveness checker evaluates on every state: first their count, then their roots. */
  #roots = new Int32Array(0)
  #labelResults = new Int32Array(0)
  #stutters = new Int32Array(0)

  constructor({ functions, heap }: { readonly functions: Functions; readonly heap: Heap }, context: KernelContext) {
    const { checks, frontier, labeller, successors, transitions: { instances, layout, calls } } = context
    this.#functions = functions
    this.#heap = heap
    this.#context = context
    this.#table = new Marshalled(() => successors.table.marshal(heap))
    this.#ends = new Marshalled(() => checks.predicates.marshalEnds(heap))
    this.#fair = new Marshalled(() =>
      labeller ? heap.copy(instances.map(({ isFair }) => isFair ? FAIR_STEP : 0)) : NONE
    )
    this.#labels = labeller?.memoizedCalls ?? []
    this.#search = new Marshalled(() => {
      const room = frontier.current.words.length / frontier.stride
      this.#kinds = this.#atLeast(this.#kinds, room)
      this.#classes = this.#atLeast(this.#classes, room)
      this.#roots = this.#atLeast(this.#roots, 1 + this.#labels.length)
      this.#labelResults = this.#atLeast(this.#labelResults, BUILT * this.#labels.length)
      this.#page = this.#atLeast(this.#page, frontier.current.words.length)
      this.#records = this.#atLeast(this.#records, BUILT * frontier.stride)
      this.#steps = this.#atLeast(this.#steps, 2 * BUILT)
      return heap.struct("Search", {
        layout: layout.marshal(heap),
        trees: calls.trees.marshal(heap),
        page: this.#page.byteOffset,
        stride: frontier.stride,
        kinds: this.#kinds.byteOffset,
        classes: this.#classes.byteOffset,
        ...successors.addresses(heap),
      })
    })
  }

  /** Called when the search moves to another frontier page. */
  onNextPage(): void {
    this.#copied = -1
  }

  /**
   * Lists the successors of frontier states, as {@link Successors.list} would, until the batch has enough of them. Call
   * `Layout.settle` first.
   *
   * @param depthLimit - listing stops before a state of this depth.
   */
  list(from: number, to: number, batchSize: number, depthLimit: number): Listed {
    const { checks, successors, transitions } = this.#context
    this.#assertCanList(batchSize)
    const { joint, unclustered, version } = successors.table
    const results = this.#heap.words
    const search = this.#current()
    // Copy the table again if any array has been freed (`released`), because the copy holds the addresses of arrays.
    const table = this.#table.at(version + transitions.layout.memory.released)
    const tables = [table, joint.root(unclustered), this.#ends.at(checks.predicates.version)]
    const outcomes = this.#addressesOf(transitions)
    const fair = this.#fair.at(transitions.instances.length)
    const deepest = Math.min(depthLimit, MAX_DEPTH)
    let end: number
    // The kernel stops at an outcome that is not in its heap yet. Copy that outcome and retry, but only if no state has
    // been listed yet. Copying can throw `HeapFull`, which would lose the counts of the listed states.
    do {
      results.fill(0, 0, RESULT_WORDS)[RESULTS.count] = successors.count
      end = this.#functions.list(search, ...tables, outcomes.address, fair, from, to, batchSize, deepest)
    } while (end === from && this.#addMissingOutcome(outcomes))
    const of = (index: number) => results[index]
    successors.count = of(RESULTS.count)
    return {
      end,
      generated: of(RESULTS.generated),
      stuttering: of(RESULTS.stuttering),
      outside: of(RESULTS.outside),
      kinds: this.#kinds,
    }
  }

  /**
   * Lists the successors of expanded states again, without adding to the search's statistics. Call `Layout.settle`
   * first.
   */
  relist(from: number, batchSize: number, recordsStutters: boolean): Relisted {
    const { frontier, successors, transitions } = this.#context
    this.#assertCanList(batchSize)
    const { joint, unclustered, version } = successors.table
    const results = this.#heap.words
    const search = this.#current()
    const tables = [this.#table.at(version + transitions.layout.memory.released), joint.root(unclustered)]
    const outcomes = this.#addressesOf(transitions)
    if (recordsStutters) {
      // Leave room for the steps of one extra state, because the kernel checks for a full buffer only between states.
      this.#stutters = this.#atLeast(this.#stutters, RELISTED * (batchSize + transitions.instances.length))
    }
    const idle = recordsStutters ? this.#stutters.byteOffset : NONE
    let end: number
    do {
      results.fill(0, 0, RESULT_WORDS)[RESULTS.count] = successors.count
      end = this.#functions.relist(search, ...tables, outcomes.address, idle, from, frontier.current.count, batchSize)
    } while (end === from && this.#addMissingOutcome(outcomes))
    successors.count = results[RESULTS.count]
    return { end, stutters: this.#stutters.subarray(0, results[RESULTS.stutters]) }
  }

  firstUnknownStep(table: StepTable, from: number): number {
    return this.#firstUnknown(this.#functions.firstUnknownStep, table, from)
  }

  firstUnknownRefined(refinement: Refinement, from: number): number {
    return this.#firstUnknown(this.#functions.firstUnknownRefined, refinement, from)
  }

  /** Removes dead messages from the batch. It stops at a successor whose dead messages are not cached yet. */
  removeDead({ assumed, recent, removal, sample }: RemovalTask, { end, remaining }: Reduced): Reduced {
    const { successors: { count }, transitions: { layout } } = this.#context
    const results = this.#heap.words
    const fingerprints = recent.address(this.#heap)
    const tables = this.#marshalled(removal).at(layout.settled + layout.memory.released)
    const search = this.#current()
    results[RESULTS.count] = remaining
    return {
      end: this.#functions.removeDead(search, tables, fingerprints, RECENT, sample, assumed, end, count),
      remaining: results[RESULTS.count],
      kinds: results[RESULTS.kinds],
    }
  }

  /** Does the work of {@link Recent.drop} in the kernel, and returns the number of successors that remain. */
  drop(recent: Recent): number {
    const { frontier: { current, stride }, labeller, successors } = this.#context
    const search = this.#current()
    const { count, parents } = successors
    // Give the kernel the liveness labels of every parent in the batch. The batch is sorted by parent, so its first and
    // last entries give the range.
    if (labeller !== undefined && count > 0) {
      for (let record = parents[0]; record <= parents[count - 1]; record++) {
        this.#classes[record] = labeller.classOf(current.words[record * stride + NUMBER])
      }
    }
    return this.#functions.dropRecent(search, recent.address(this.#heap), RECENT, count, labeller ? 1 : 0)
  }

  /**
   * Builds the frontier entries of the batch's new states, starting at index `from`. It stops before a state that may
   * be a counterexample or a witness of a property.
   *
   * @param first - the ID of the first new state.
   */
  build(from: number, first: number, maxCount: number): Built {
    const { checks, successors, transitions } = this.#context
    const results = this.#heap.words.fill(0, 0, RESULT_WORDS)
    const search = this.#current()
    const [outcomes, affected] = [this.#addressesOf(transitions), this.#addressesOf(checks.predicates)]
    const [records, steps, roots, labelResults] = [this.#records, this.#steps, this.#roots, this.#labelResults]
    roots[0] = this.#labels.length
    // A direct call has no decision tree, so it gets root 0. That root misses in every state, so the kernel leaves the
    // state to JavaScript.
    this.#labels.forEach(({ direct, tree }, at) => roots[1 + at] = direct ? 0 : transitions.calls.trees.root(tree))
    let end = from
    do {
      results[RESULTS.wanted] = 0
      end = this.#functions.build(
        search,
        outcomes.address,
        affected.address,
        records.byteOffset,
        Math.min(maxCount, BUILT),
        steps.byteOffset,
        roots.byteOffset,
        labelResults.byteOffset,
        first,
        end,
        successors.count,
      )
      // Add a missing outcome to both `outcomes` and `affected`, because the kernel does not say which lacks it.
    } while (this.#addMissingOutcome(outcomes) && this.#addMissingOutcome(affected))
    return { end, count: results[RESULTS.count], records, steps, labelResults }
  }

  /** Asserts the preconditions of listing. The kernel checks no bounds, so it would silently corrupt the heap. */
  #assertCanList(batchSize: number): void {
    const { successors, transitions: { instances, layout } } = this.#context
    assertInvariant(layout.isSettled, "every field has its position and width when the kernel lists successors")
    assertInvariant(
      batchSize + instances.length <= successors.instances.length,
      "a nearly full batch has room for all successors of one more state",
    )
  }

  #firstUnknown(run: Functions["firstUnknownStep"], source: StepTable | Refinement, from: number): number {
    const { successors, transitions: { layout } } = this.#context
    const search = this.#current()
    const address = this.#marshalled(source).at(source.version + layout.memory.released)
    const addresses = this.#addressesOf(source)
    let index = from
    do {
      this.#heap.words[RESULTS.wanted] = 0
      index = run(search, address, addresses.address, index, successors.count)
    } while (this.#addMissingOutcome(addresses))
    return index
  }

  /** If the kernel stopped at an unknown outcome, adds that outcome to `addresses` and returns true. */
  #addMissingOutcome(addresses: OutcomeAddresses): boolean {
    const wanted = this.#heap.words[RESULTS.wanted]
    if (wanted > 0) addresses.add(wanted)
    return wanted > 0
  }

  #marshalled(source: StepTable | Refinement | MessageRemoval): Marshalled {
    let table = this.#tables.get(source)
    if (table === undefined) this.#tables.set(source, table = new Marshalled(() => source.marshal(this.#heap)))
    return table
  }

  #addressesOf(source: OutcomeMarshaller): OutcomeAddresses {
    let addresses = this.#byOutcome.get(source)
    if (addresses === undefined) this.#byOutcome.set(source, addresses = new OutcomeAddresses(this.#heap, source))
    return addresses
  }

  /**
   * Brings the heap's `Search` struct and its copy of the current frontier page up to date. Returns the struct's
   * address.
   */
  #current(): Address {
    const { frontier: { current, stride }, transitions: { layout: { memory, settled } } } = this.#context
    const search = this.#search.at(settled + memory.released)
    // Copy the page again if the layout has changed since the last copy, because its vectors may have been repacked.
    if (this.#copied !== settled) this.#page.set(current.words.subarray(0, current.count * stride))
    this.#copied = settled
    return search
  }

  /** Returns the buffer if it holds at least `length` words; otherwise allocates a larger one. */
  #atLeast(room: Int32Array<ArrayBuffer>, length: number): Int32Array<ArrayBuffer> {
    return length <= room.length
      ? room
      // Heap space is never reused, so buffers grow geometrically.
      : new Int32Array(this.#heap.words.buffer, this.#heap.allocate(2 * length), 2 * length)
  }
}
