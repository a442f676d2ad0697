/**
 * Reservations of limited resources, such as the goods in an inventory or the money on a card.
 *
 * This is a participant of two-phase commit, as a sequential object: `Prepare` is its vote, and `Commit` and `Abort`
 * are the decision. Votes are stored, so a repeated request gets the same result.
 *
 * @module
 */
import { Schema } from "effect"
import type { SequentialObject } from "../../history/sequential-object.ts"

/**
 * The condition for reserving an item: that some is `left`, that its `version` is unchanged, or none (`always`).
 *
 * @category Shop
 */
export const StockCondition = Schema.Union([
  Schema.Literals(["left", "always"]),
  Schema.Struct({ version: Schema.Int }),
])
/**
 * The type of {@link StockCondition}.
 *
 * @category Shop
 */
export type StockCondition = typeof StockCondition.Type

/**
 * An operation on {@link reservations}.
 *
 * @category Shop
 */
export const Reservation = Schema.TaggedUnion({
  /** Reads an item's quantity and version. */
  Look: { item: Schema.String },
  /** Reserves one unit of an item for a transaction. */
  Prepare: { transaction: Schema.String, item: Schema.String, condition: StockCondition },
  /** Votes no, unless the store has already voted. Unlike `Abort`, it never releases a reservation. */
  Veto: { transaction: Schema.String },
  /** Makes the reservation permanent. */
  Commit: { transaction: Schema.String },
  /** Releases the reservation, and rejects any later `Prepare` of the transaction. */
  Abort: { transaction: Schema.String },
})
/**
 * The type of {@link Reservation}.
 *
 * @category Shop
 */
export type Reservation = typeof Reservation.Type

/**
 * An item's remaining quantity, and a version that counts its changes.
 *
 * @category Shop
 */
export const Stock = Schema.Struct({ left: Schema.Int, version: Schema.Int })
/**
 * The type of {@link Stock}.
 *
 * @category Shop
 */
export type Stock = typeof Stock.Type

/**
 * The state of a transaction, and the item that it reserved.
 *
 * @category Shop
 */
export const StockTaken = Schema.Struct({
  item: Schema.NullOr(Schema.String),
  state: Schema.Literals(["prepared", "committed", "aborted"]),
})

/**
 * The items, and the transactions by their names.
 *
 * @category Shop
 */
export const Reservations = Schema.Struct({
  items: Schema.Record(Schema.String, Stock),
  transactions: Schema.Record(Schema.String, StockTaken),
})
/**
 * The type of {@link Reservations}.
 *
 * @category Shop
 */
export type Reservations = typeof Reservations.Type

/**
 * The result of an operation: the {@link Stock} for `Look`; otherwise whether the transaction holds its item.
 *
 * @category Shop
 */
export type ReservationResult = Stock | boolean

const isAllowed = ({ left, version }: Stock, condition: StockCondition): boolean =>
  condition === "always" || (condition === "left" ? left > 0 : condition.version === version)

/**
 * A sequential object that manages reservations, given the initial quantity of each item.
 *
 * @example
 * ```ts
 * import { reservations } from "touchstone/service"
 *
 * const { apply, initial } = reservations({ book: 1 })
 * const prepare = (transaction: string) => ({ _tag: "Prepare", transaction, item: "book", condition: "left" }) as const
 * const [after, first] = apply(initial, prepare("t1"))
 * first // => true
 * apply(after, prepare("t2"))[1] // => false
 * ```
 *
 * @category Shop
 */
export const reservations = (
  stock: { readonly [item: string]: number },
): SequentialObject<Reservations, Reservation, ReservationResult> => ({
  initial: {
    items: Object.fromEntries(Object.entries(stock).map(([item, left]) => [item, { left, version: 0 }])),
    transactions: {},
  },
  apply: ({ items, transactions }, operation) => {
    const of = (item: string | null): Stock =>
      (item !== null && Object.hasOwn(items, item) ? items[item] : undefined) ?? { left: 0, version: 0 }
    if (operation._tag === "Look") return [{ items, transactions }, of(operation.item)]
    const { transaction } = operation
    const known = Object.hasOwn(transactions, transaction) ? transactions[transaction] : undefined
    /** Moves the transaction to `state`, and adds `delta` to the item's quantity. */
    const transition = (
      state: "prepared" | "committed" | "aborted",
      item: string | null,
      delta: number,
    ): Reservations => ({
      items: item === null || delta === 0
        ? items
        : { ...items, [item]: { left: of(item).left + delta, version: of(item).version + 1 } },
      transactions: { ...transactions, [transaction]: { item, state } },
    })
    switch (operation._tag) {
      case "Prepare": {
        if (known !== undefined) return [{ items, transactions }, known.state !== "aborted"]
        const { condition, item } = operation
        return Object.hasOwn(items, item) && isAllowed(of(item), condition)
          ? [transition("prepared", item, -1), true]
          : [transition("aborted", null, 0), false]
      }
      case "Veto":
        return known === undefined
          ? [transition("aborted", null, 0), false]
          : [{ items, transactions }, known.state !== "aborted"]
      case "Commit":
        return known?.state === "prepared"
          ? [transition("committed", known.item, 0), true]
          : [{ items, transactions }, known?.state === "committed"]
      case "Abort":
        return known?.state === "committed" || known?.state === "aborted"
          ? [{ items, transactions }, known.state === "committed"]
          : [transition("aborted", known?.item ?? null, known === undefined ? 0 : 1), false]
    }
  },
})
