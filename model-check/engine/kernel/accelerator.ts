/**
 * The accelerator: starts the kernel once a search is large enough to benefit, and replaces it when its heap is full.
 *
 * @module
 */
import type { StepScanner } from "../check/checks.ts"
import type { Refinement } from "../check/refinement.ts"
import type { StepTable } from "../check/step-table.ts"
import { HeapFull } from "../heap.ts"
import { HEAP_BYTES_PER_STATE, HEAP_SHARE, LARGEST_HEAP, SMALLEST_HEAP } from "../thresholds.ts"
import { instantiate } from "./instance.ts"
import { Kernel, type KernelContext } from "./kernel.ts"

/** Owns the kernel of one search, and replaces it whenever its heap is full. */
export class Accelerator implements StepScanner {
  readonly #context: KernelContext
  #kernel: Kernel | undefined
  /**
   * How many states had been expanded when the running kernel started. If none is running, the next kernel may start
   * once this many states have been expanded.
   */
  #from: number
  #bytes = SMALLEST_HEAP

  /** @param after - the number of states to expand before the kernel starts. */
  constructor(context: KernelContext, after: number) {
    this.#context = context
    this.#from = after
  }

  get isOn(): boolean {
    return this.#kernel !== undefined
  }

  /** Called when the search moves to another frontier page. Starts the kernel if it is due. */
  onNextPage(): void {
    const { layout: { memory }, calls: { states } } = this.#context.transitions
    this.#kernel?.onNextPage()
    // Wait until enough states have been expanded, because starting a kernel costs more than a whole small search.
    if (this.#kernel !== undefined || states < this.#from) return
    const instance = this.#bytes <= LARGEST_HEAP && memory.fits(this.#bytes / HEAP_SHARE)
      ? instantiate(this.#bytes)
      : undefined
    // Starting fails if memory is short or WebAssembly is unavailable. In that case, never try again.
    this.#from = instance === undefined ? Infinity : states
    if (instance === undefined) return
    memory.take(this.#bytes)
    this.#kernel = new Kernel(instance, this.#context)
  }

  /** Runs `work` on the kernel. Returns undefined if there is no kernel, or if its heap fills up. */
  run<A>(work: (kernel: Kernel) => A): A | undefined {
    try {
      return this.#kernel && work(this.#kernel)
    } catch (error) {
      if (!(error instanceof HeapFull)) throw error
      const { layout: { memory }, calls: { states } } = this.#context.transitions
      memory.give(this.#bytes)
      // A full heap also holds outdated copies of tables, so a fresh heap of the same size usually suffices. Double the
      // size only if this heap filled quickly.
      if (HEAP_BYTES_PER_STATE * (states - this.#from) < this.#bytes) this.#bytes *= 2
      // The caller continues in JavaScript, and the next `onNextPage` starts a new kernel.
      return this.#kernel = undefined
    }
  }

  firstUnknownStep(table: StepTable, from: number): number | undefined {
    return this.run((kernel) => kernel.firstUnknownStep(table, from))
  }

  firstUnknownRefined(refinement: Refinement, from: number): number | undefined {
    return this.run((kernel) => kernel.firstUnknownRefined(refinement, from))
  }
}
