/**
 * The numbers that a view abstracts, as far as fairness depends on them.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import { becomes } from "../../../src/model/numbers.ts"
import { type Kind, type KindOf, type Numbers, someNumber } from "../../../src/model/renumbering.ts"
import type { PlainState } from "../../../src/model/trace.ts"

/**
 * The numbers that mean something else after a step: those of the kind `order` that the view has replaced or reused, or
 * all of the kind `difference`.
 */
export type Renumbered = ReadonlyArray<number | "difference">

/** Tells which values a view renumbers. */
export class ViewedNumbers {
  /** Whether the view lowers numbers. */
  readonly renumbers: boolean
  /** Whether it erases some. */
  readonly hasCounters: boolean
  /** Whether renumbering can turn one value into another. */
  readonly becomes: (before: unknown, after: unknown) => boolean

  readonly #kindOf: KindOf

  constructor(model: Model<any>, numbers: Numbers) {
    const { difference = [], nothing = [], order = [] } = numbers
    this.renumbers = difference.length + order.length > 0
    this.hasCounters = nothing.length > 0
    this.becomes = becomes(model)
    this.#kindOf = (name) => (["order", "difference", "nothing"] as const).find((kind) => numbers[kind]?.includes(name))
  }

  /** Whether the view erases the variable at this path. */
  isCounter(path: ReadonlyArray<string | number>): boolean {
    return path.some((name) => this.#kindOf(String(name)) === "nothing")
  }

  /** Whether a value contains a number that the view may lower. */
  hasRenumberable(value: unknown): boolean {
    return someNumber(value, (_, kind) => kind !== "nothing", this.#kindOf)
  }

  /** Whether a value contains a number that was changed. */
  isAffected(value: unknown, renumbered: Renumbered): boolean {
    return someNumber(
      value,
      (number, kind) => kind !== "nothing" && renumbered.includes(kind === "order" ? number : kind),
      this.#kindOf,
    )
  }

  /** What differs between a state and its representative. Renumbering preserves order, so sorted numbers pair up. */
  between(state: PlainState, representative: PlainState): Renumbered {
    const changed = (kind: Kind) => {
      const after = this.#sorted(representative, kind)
      return this.#sorted(state, kind).flatMap((number, index) =>
        number === after[index] ? [] : [number, after[index] as number]
      )
    }
    return [...changed("order"), ...changed("difference").length > 0 ? ["difference" as const] : []]
  }

  #sorted(state: PlainState, wanted: Kind): ReadonlyArray<number> {
    const all = new Set<number>()
    someNumber(state, (number, kind) => {
      if (kind === wanted) all.add(number)
      return false
    }, this.#kindOf)
    return [...all].toSorted((one, other) => one - other)
  }
}
