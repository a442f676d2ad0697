/**
 * Partial expansion: in some states, only the steps chosen by a {@link Selection} are taken. If they reach no new
 * state, the state is requeued and expanded fully, so that no step is postponed forever. This is the *proviso* of
 * Godefroid, *Partial-Order Methods for the Verification of Concurrent Systems* (LNCS 1032, 1996).
 *
 * @module
 */
import { HEADER, NUMBER } from "../abi.ts"
import type { Frontier } from "../state/frontier.ts"
import type { Successors } from "../step/successors.ts"
import type { Selection } from "./parts.ts"

/** Tracks the partially expanded states of one search. */
export class PartialExpansion {
  readonly #frontier: Frontier
  readonly #selection: Selection
  readonly #successors: Successors
  /** Partially expanded records of the current page that have not yet led to a new state. */
  readonly #records = new Set<number>()
  /** The numbers of the requeued states. */
  readonly #requeued = new Set<number>()

  constructor(selection: Selection, frontier: Frontier, successors: Successors) {
    this.#selection = selection
    this.#frontier = frontier
    this.#successors = successors
  }

  /** Whether a state is expanded for the second time, and so is not counted again. */
  isRequeued(state: number): boolean {
    return this.#requeued.has(state)
  }

  /** Applies the selection to a record's successors, which start at `before` in the batch. */
  select(record: number, before: number): void {
    const { current: { words }, stride } = this.#frontier
    if (this.#requeued.has(words[record * stride + NUMBER] as number)) return
    const instances = this.#successors.instances.slice(before, this.#successors.count)
    const selected = this.#selection([...instances], words, record * stride + HEADER)
    if (instances.every((instance) => selected.has(instance))) return
    this.#successors.keep(before, selected)
    this.#records.add(record)
  }

  /** Notes that a record has led to a new state. */
  markProductive(record: number): void {
    this.#records.delete(record)
  }

  /** Requeues the records that led to no new state. Called after the batch has been looked up. */
  requeue(): void {
    const { current, stride } = this.#frontier
    for (const record of this.#records) {
      const at = record * stride
      this.#requeued.add(current.words[at + NUMBER] as number)
      const page = this.#frontier.push()
      page.words.set(current.words.subarray(at, at + stride), (page.count - 1) * stride)
    }
    this.#records.clear()
  }
}
