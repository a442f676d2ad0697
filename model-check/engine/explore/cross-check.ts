/**
 * The sampled purity check: at growing intervals, a function of the model is called again and compared with its cached
 * result.
 *
 * @module
 */
import { HEADER, NUMBER } from "../abi.ts"
import type { Components } from "./components.ts"

/** The growth factor of the interval between cross-checks. */
const FACTOR = 1.25

/** Decides when to cross-check, and goes through the functions round-robin. */
export class CrossCheck {
  readonly #components: Components
  #at = 1
  #turn = 0

  constructor(components: Components) {
    this.#components = components
  }

  /** How many more states are expanded until a cross-check is due. */
  get remaining(): number {
    return this.#at - this.#components.transitions.calls.states
  }

  /** Cross-checks the next function on a record of the current page. */
  run(record: number): void {
    const { checks, frontier: { current, stride }, successors, transitions: { instances, calls } } = this.#components
    this.#at = Math.ceil(this.#at * FACTOR) + 1
    const at = record * stride
    const { memoizedCalls } = checks
    const turn = this.#turn++ % (instances.length + memoizedCalls.length)
    const call = turn < instances.length
      ? successors.table.groups.deciding(turn, current.words, at + HEADER)
      : memoizedCalls[turn - instances.length]?.call
    if (call === undefined) return
    calls.about(current.words[at + NUMBER], -1)
    calls.crossCheck(call, current.words, at + HEADER)
  }
}
