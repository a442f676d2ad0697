/**
 * Runs the WebAssembly kernel for an exploration, and does the bookkeeping that the JavaScript loops do per state.
 *
 * The kernel stops at the first frontier state or successor that it cannot handle. `expand` and `discover` return that
 * position, and the caller handles the item there in JavaScript.
 *
 * @module
 */
import { DEPTH, FRESH, NUMBER, UNEXPANDED } from "../abi.ts"
import type { Accelerator } from "../kernel/accelerator.ts"
import type { Built, Relisted } from "../kernel/kernel.ts"
import type { LivenessChecker } from "../liveness/liveness.ts"
import type { Recent } from "../step/recent.ts"
import { BackOff } from "./back-off.ts"
import type { Components } from "./components.ts"

/** Expands states and builds their new successors in the kernel, as `Exploration` and `Discovery` do in JavaScript. */
export class KernelDriver {
  readonly #components: Components
  readonly #accelerator: Accelerator
  readonly #expanding = new BackOff()
  readonly #discovering = new BackOff()

  constructor(components: Components, accelerator: Accelerator) {
    this.#components = components
    this.#accelerator = accelerator
  }

  /** Whether the kernel is running. It starts after some states, and pauses when its heap is full. */
  get isOn(): boolean {
    return this.#accelerator.isOn
  }

  /** Lists the successors of at most `limit` states of the frontier's current page, starting at index `from`. */
  expand(from: number, limit: number, maxDepth: number): number {
    if (this.#expanding.skips()) return from
    const { batch, checks, counts, frontier, liveness, successors, transitions: { calls } } = this.#components
    const maxCount = Math.min(successors.statesUntilRebuild, limit)
    if (maxCount <= 0) return from
    const to = Math.min(frontier.current.count, from + maxCount)
    const depthLimit = Math.min(checks.stopDepth, maxDepth)
    const listed = this.#accelerator.run((kernel) => kernel.list(from, to, batch, depthLimit))
    if (listed === undefined) return from
    this.#expanding.attempted(listed.end > from)
    counts.generated += listed.generated
    counts.stuttering += listed.stuttering
    counts.outside += listed.outside
    calls.states += listed.end - from - listed.outside
    if (liveness !== undefined) {
      const { current: { words }, stride } = frontier
      for (let record = from; record < listed.end; record++) {
        const kinds = listed.kinds[record]
        if (kinds !== UNEXPANDED) liveness.hasSteps(words[record * stride + NUMBER], kinds)
      }
    }
    return listed.end
  }

  /**
   * Lists the successors of expanded states again, from index `from` of the page. Returns `undefined` if the kernel
   * made no progress.
   */
  relist(from: number, notesStutters: boolean): Relisted | undefined {
    const { batch, successors } = this.#components
    if (!this.isOn || successors.statesUntilRebuild <= 0 || this.#expanding.skips()) return undefined
    const listed = this.#accelerator.run((kernel) => kernel.relist(from, batch, notesStutters))
    const hasAdvanced = listed !== undefined && listed.end > from
    this.#expanding.attempted(hasAdvanced)
    return hasAdvanced ? listed : undefined
  }

  /** Drops the successors that were listed recently. Returns how many are left, or `undefined` if the heap is full. */
  drop(recent: Recent): number | undefined {
    return this.#accelerator.run((kernel) => kernel.drop(recent))
  }

  /** Builds the new states of the batch, starting at `from`, and puts them on the frontier. */
  discover(from: number, maxStates: number): number {
    if (this.#discovering.skips()) return from
    const { counts, covered, frontier, liveness, store } = this.#components
    const maxCount = Math.max(0, maxStates - counts.distinct)
    const built = this.#accelerator.run((kernel) => kernel.build(from, counts.distinct, maxCount))
    if (built === undefined) return from
    this.#discovering.attempted(built.count > 0 || built.end === this.#components.successors.count)
    const { count, end, records, steps } = built
    const { stride } = frontier
    for (let at = 0; at < count; at++) {
      const parent = steps[2 * at]
      const instance = steps[2 * at + 1]
      store.push(parent, instance)
      covered.found(counts.distinct++, parent, instance)
      counts.depth = Math.max(counts.depth, records[at * stride + DEPTH])
    }
    frontier.pushAll(records, count)
    if (liveness !== undefined) this.#label(liveness, from, built)
    return end
  }

  /**
   * Reports the kernel's successors to the liveness checker. They must be reported in batch order: the checker uses the
   * breadth-first levels found so far to decide whether a step may close a cycle.
   */
  #label(liveness: LivenessChecker, from: number, { labelResults, count, end }: Built): void {
    const { counts, frontier: { current: { words }, stride }, successors: { found, parents } } = this.#components
    const first = counts.distinct - count
    for (let index = from, built = 0; index < end; index++) {
      const parent = words[parents[index] * stride + NUMBER]
      if (found[index] !== FRESH) liveness.addEdge(parent, found[index])
      else {
        liveness.found(first + built, parent)
        liveness.labelled(labelResults, built++)
      }
    }
  }
}
