/**
 * Describes the numbers that a view abstracts, as far as fairness depends on them.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { canRenumberTo } from "../../../src/model/reduction/counter-abstraction.ts"
import { type CounterAbstraction, NO_OWNER, Scope } from "../../../src/model/reduction/counter-scope.ts"
import { someNumber } from "../../../src/model/reduction/renumbering.ts"
import type { Renumbered } from "../step/representation.ts"

/** Determines which values a view renumbers. */
export class ViewedNumbers {
  /** Whether the view lowers numbers. */
  readonly renumbers: boolean
  /** Whether the view erases some numbers entirely: the counters of the kind `nothing`. */
  readonly hasCounters: boolean
  /** Whether renumbering can turn one value into another. */
  readonly becomes: (before: unknown, after: unknown) => boolean

  readonly #root: Scope

  constructor(model: AnyModel, numbers: CounterAbstraction) {
    const { difference = [], nothing = [], order = [] } = numbers
    this.renumbers = difference.length + order.length > 0
    this.hasCounters = nothing.length > 0
    this.becomes = canRenumberTo(model)
    this.#root = new Scope(numbers)
  }

  /** Whether the view erases the variable at this path. */
  isCounter(path: ReadonlyArray<string | number>): boolean {
    return path.some((name) => this.#root.below(String(name)).kind === "nothing")
  }

  /** Whether a value contains a number that the view may lower. */
  hasRenumberable(value: unknown): boolean {
    return someNumber(value, (_, { kind }) => kind !== "nothing", this.#root)
  }

  /**
   * Whether a value contains one of the numbers that `renumbered` lists as changed. A number that has no owner in the
   * value matches the entries of every owner.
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
