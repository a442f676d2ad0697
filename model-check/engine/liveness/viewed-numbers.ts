/**
 * A model's view may renumber or erase counters, such as ballots. This module tells the fairness code which values are
 * affected.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { canRenumberTo } from "../../../src/model/reduction/counter-abstraction.ts"
import { type CounterAbstraction, NO_OWNER, Scope } from "../../../src/model/reduction/counter-scope.ts"
import { someNumber } from "../../../src/model/reduction/renumbering.ts"
import type { Renumbered } from "../step/representation.ts"

/** Tells whether a value, such as an action's arguments, contains a counter that the model's view lowers or erases. */
export class ViewedNumbers {
  /** Whether the view renumbers some counters, which replaces their values with lower ones. */
  readonly renumbers: boolean
  /** Whether the view erases some counters entirely. These are the counters that it lists under `nothing`. */
  readonly erases: boolean
  /** Whether renumbering can turn one value into another. */
  readonly becomes: (before: unknown, after: unknown) => boolean

  readonly #root: Scope

  constructor(model: AnyModel, numbers: CounterAbstraction) {
    const { difference = [], nothing = [], order = [] } = numbers
    this.renumbers = difference.length + order.length > 0
    this.erases = nothing.length > 0
    this.becomes = canRenumberTo(model)
    this.#root = new Scope(numbers)
  }

  /** Whether the view erases the variable at this path. */
  isErased(path: ReadonlyArray<string | number>): boolean {
    return path.some((name) => this.#root.below(String(name)).kind === "nothing")
  }

  /** Whether a value contains a counter, such as a ballot, that the view may replace with a lower one. */
  hasRenumberable(value: unknown): boolean {
    return someNumber(value, (_, { kind }) => kind !== "nothing", this.#root)
  }

  /**
   * Whether a renumbering changes some counter in `value`. Each entry of `renumbered` applies to the counters of one
   * owner. If `value` does not name a counter's owner, every entry applies to that counter.
   */
  isAffected(value: unknown, renumbered: Renumbered): boolean {
    return someNumber(
      value,
      (number, { kind, owner }) =>
        renumbered.some(([whose, changed]) =>
          (owner === whose || owner === NO_OWNER) && changed === (kind === "order" ? number : kind)
        ),
      this.#root,
    )
  }
}
