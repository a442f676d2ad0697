/**
 * Discovery: looks up initial states and successors in the visited set, checks the new ones, and puts them on the
 * frontier.
 *
 * Checking a state may throw `Paused`. So `Discovery` remembers its position in the initial states and in the batch,
 * and the next call continues there without counting the state twice.
 *
 * @module
 */
import { DEPTH, FRESH, HEADER, HI, LO, NUMBER } from "../abi.ts"
import type { Page } from "../state/frontier.ts"
import { allocateBatch, FULL } from "../state/visited-set.ts"
import type { Components } from "./components.ts"
import type { KernelDriver } from "./kernel-driver.ts"
import { representSuccessors } from "./representatives.ts"
import type { SearchOptions } from "./search-options.ts"

/** Finds the new states among the initial states and successors, and gives each an ID. */
export class Discovery {
  readonly #components: Components
  readonly #options: SearchOptions
  readonly #kernel: KernelDriver | undefined
  /** The index of the next initial state to discover. */
  #initial = 0
  /** The index after the last initial state to discover. */
  #end: number
  /** The next successor in the batch, or -1 if the batch has not been looked up. */
  #successor = -1
  /**
   * The depth of the new state that is being checked, or 0 if there is none. When a paused check resumes, a non-zero
   * value shows that the state has been counted already.
   */
  #found = 0
  /** Scratch space for looking up one initial state. */
  readonly #single = { batch: allocateBatch(1), fingerprint: new Int32Array(2) }

  /** @param initial - the number of initial states. */
  constructor(components: Components, options: SearchOptions, kernel: KernelDriver | undefined, initial: number) {
    this.#components = components
    this.#options = options
    this.#kernel = kernel
    this.#end = initial
  }

  /** Whether a batch was interrupted, and must be flushed before anything is added to it. */
  get isPaused(): boolean {
    return this.#successor >= 0
  }

  /** Restricts the next call of `seed` to one initial state. */
  restart(index: number): void {
    this.#initial = index
    this.#end = index + 1
    this.#found = 0
  }

  /** Forgets the position in an interrupted batch. */
  rewind(): void {
    this.#successor = -1
  }

  /** Discovers the remaining initial states. */
  seed(): void {
    const { checks, counts, facts, initial, transitions: { calls } } = this.#components
    initial.pack(checks.predicates)
    if (counts.distinct === 0 && facts !== undefined) initial.assertSymmetric(facts)
    while (this.#initial < this.#end) {
      const index = this.#initial
      const words = initial.vector(index)
      calls.about(-1, index)
      if (this.#found === 0) this.#discoverInitial(index, words)
      if (this.#found > 0) checks.initial(words, counts.distinct - 1)
      this.#found = 0
      this.#initial++
      if (this.#initial === this.#end) this.#limitMemory()
      calls.slice.done(checks.work)
    }
  }

  /** Looks up the batch of successors, and puts the new states on the frontier. */
  flush(): void {
    const {
      accelerator,
      observers,
      checks,
      counts,
      depths,
      frontier,
      recent,
      successors: batch,
      transitions,
      visited,
    } = this.#components
    const kernel = this.#kernel?.isOn === true ? this.#kernel : undefined
    if (this.#successor < 0) {
      checks.steps(kernel && accelerator)
      this.#components.reduction?.steps(kernel && accelerator)
      if (recent !== undefined) batch.count = kernel?.drop(recent) ?? recent.drop(batch, frontier)
      representSuccessors(transitions, batch)
      // Mark the batch as looked up before calling `insert`. In a cluster, `insert` throws `Paused` to wait for the
      // other runners, and the batch's results are filled in before this method is called again.
      this.#successor = 0
      visited.insert(batch, (index) => batch.vector(index))
    }
    const { count, found } = batch
    const { maxStates = Infinity } = this.#options
    for (let index = this.#successor; index < count; index++) {
      if (kernel !== undefined && this.#found === 0) {
        const before = counts.distinct
        index = this.#successor = kernel.discover(index, maxStates)
        if (counts.distinct > before) transitions.calls.slice.done((counts.distinct - before) * checks.work)
        if (index === count) break
      }
      const known = found[index]
      if (known === FRESH) {
        if (counts.distinct < maxStates || this.#found > 0) this.#discover(index)
        else counts.stopped ??= "max-states"
      } else if (known === FULL) counts.stopped ??= "memory"
      else if (observers.hasAny || depths !== undefined) this.#revisit(index, known)
    }
    batch.count = 0
    this.#successor = -1
  }

  #limitMemory(): void {
    const { counts, memory } = this.#components
    memory.limit = this.#options.memory ?? Infinity
    if (!memory.fits(0)) counts.stopped ??= "memory"
  }

  #discoverInitial(index: number, words: Int32Array): void {
    const { observers, counts, depths, frontier, store, transitions: { layout }, visited } = this.#components
    const { batch, fingerprint } = this.#single
    layout.fingerprint(words, 0, fingerprint)
    const lo = batch.lo[0] = fingerprint[LO]
    const hi = batch.hi[0] = fingerprint[HI]
    batch.found[0] = 0
    counts.generated++
    visited.insert(batch, () => words)
    if (batch.found[0] === FULL) counts.stopped = "memory"
    if (batch.found[0] !== FRESH) return
    const number = counts.distinct++
    store.push(-1, index)
    observers.found(number, -1, index, words, 0)
    counts.depth = 1
    depths?.found(number, 1)
    const page = frontier.push()
    const base = (page.count - 1) * frontier.stride
    page.words[base + LO] = lo
    page.words[base + HI] = hi
    page.words[base + NUMBER] = number
    page.words[base + DEPTH] = 1
    page.words.set(words, base + HEADER)
    this.#found = 1
  }

  /** Returns the parent's state ID for the successor at `index` in the batch. */
  #parent(index: number): number {
    const { frontier: { current, stride }, successors } = this.#components
    return current.words[successors.parents[index] * stride + NUMBER]
  }

  /** Handles a successor that is a new state. */
  #discover(index: number): void {
    const { observers, checks, counts, covered, depths, frontier, store, successors, transitions } = this.#components
    this.#successor = index
    const outcome = successors.outcomes[index]
    if (this.#found === 0) {
      const instance = successors.instances[index]
      const parent = this.#parent(index)
      const number = counts.distinct++
      store.push(parent, instance)
      const { count, words } = this.#push(index, number)
      const at = (count - 1) * frontier.stride
      this.#found = words[at + DEPTH]
      depths?.found(number, this.#found)
      covered.found(number, parent, instance)
      if (observers.hasAny) observers.found(number, parent, instance, words, at + HEADER)
      checks.state(outcome, words, at + HEADER, number, this.#found)
    } else checks.state(outcome, successors.vector(index), 0, counts.distinct - 1, this.#found)
    if (observers.observesSteps) observers.step(successors, index, this.#parent(index), counts.distinct - 1)
    this.#found = 0
    this.#successor = index + 1
    transitions.calls.slice.done(checks.work)
  }

  /** Handles a successor that is a known state. */
  #revisit(index: number, known: number): void {
    const { observers, liveness, successors } = this.#components
    if (observers.observesSteps) observers.step(successors, index, this.#parent(index), known)
    liveness?.addEdge(this.#parent(index), known)
    this.#reopen(index, known)
  }

  /** Expands a state again if this path to it is shorter: its successors may now be within the depth bound. */
  #reopen(index: number, number: number): void {
    const { depths, findings, frontier: { current, stride }, store, successors } = this.#components
    const at = successors.parents[index] * stride
    if (depths?.relax(number, current.words[at + DEPTH] + 1) !== true) return
    findings.forgetTraces()
    store.set(number, current.words[at + NUMBER], successors.instances[index])
    this.#push(index, number)
  }

  /** Appends a successor to the frontier, and returns the page to which it was appended. */
  #push(index: number, number: number): Page {
    const { counts, frontier, successors, transitions } = this.#components
    const page = frontier.push()
    const { stride } = frontier
    const from = frontier.current.words
    const parentAt = successors.parents[index] * stride
    const depth = from[parentAt + DEPTH] + 1
    if (depth > counts.depth) counts.depth = depth
    const { words } = page
    const at = (page.count - 1) * stride
    words[at + LO] = successors.lo[index]
    words[at + HI] = successors.hi[index]
    words[at + NUMBER] = number
    words[at + DEPTH] = depth
    for (let word = HEADER; word < stride; word++) words[at + word] = from[parentAt + word]
    transitions.apply(successors.outcomes[index], words, at + HEADER)
    return page
  }
}
