/**
 * The sampled purity check: at growing intervals, a function of the model is called again and compared with its cached
 * result.
 *
 * @module
 */
import { HEADER, NUMBER } from "../abi.ts"
import type { Checks } from "../check/checks.ts"
import type { Components } from "./components.ts"

/** The interval between two purity checks grows by this factor after each check. */
const FACTOR = 1.25

/** The number of states at which a purity check is due, if the last was at this number. */
export const nextCrossCheck = (states: number): number => Math.ceil(states * FACTOR) + 1

type Checked = Pick<Components, "frontier" | "successors" | "transitions"> & { checks: Pick<Checks, "memoizedCalls"> }

/** Decides when to call a model function again to check its cached result. The functions take turns. */
export class CrossCheck {
  readonly #components: Checked
  #at = 1
  #turn = 0

  constructor(components: Checked) {
    this.#components = components
  }

  /** How many more states are expanded until a cross-check is due. */
  get remaining(): number {
    return this.#at - this.#components.transitions.calls.states
  }

  /**
   * Calls the next function in the rotation, and compares the result with the cached one. `record` is the index of the
   * input state in the frontier's current page.
   */
  run(record: number): void {
    const { checks, frontier: { current, stride }, successors, transitions: { instances, calls } } = this.#components
    this.#at = nextCrossCheck(this.#at)
    const at = record * stride
    const { memoizedCalls } = checks
    const turn = this.#turn++ % (instances.length + memoizedCalls.length)
    const call = turn < instances.length
      ? successors.table.groups.deciding(turn, current.words, at + HEADER)
      : memoizedCalls.at(turn - instances.length)
    if (call === undefined) return
    calls.about(current.words[at + NUMBER], -1)
    calls.crossCheck(call, current.words, at + HEADER)
  }
}
