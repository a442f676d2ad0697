/**
 * # Reservations
 *
 * The properties of a reservation store under arbitrary requests, in any order and any number of times. As a
 * participant of two-phase commit, it must keep its vote and the decision.
 *
 * @module
 */
import { Schema } from "effect"
import { type Model, record, type RecordOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { type Reservation, Reservations, reservations, Stock, type StockCondition } from "../../src/service/index.ts"

/**
 * The variables of {@link AnyRequests}: the store, and each transaction's latest read and latest result.
 *
 * @category Shop
 */
export type AnyRequests = {
  readonly store: typeof Reservations
  readonly seen: RecordOf<string, Schema.NullOr<Schema.Struct<{ item: Schema.String; stock: typeof Stock }>>>
  readonly told: RecordOf<string, Schema.NullOr<Schema.Boolean>>
}

/**
 * A model of a {@link reservations} store, and transactions that send it arbitrary requests.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `neverNegative` | no quantity is negative | `∀ item : left[item] ≥ 0` |
 * | `nothingIsLost` | quantities are conserved | `∀ item : left[item] + prepared[item] + committed[item] = initial[item]` |
 * | `countsChanges` | the version counts reservations and releases | `∀ item : version[item] = reservations[item] + releases[item]` |
 * | `told` | a transaction's latest result is true exactly if it holds its item | `∀ t : told[t] ≠ null ⇒ (told[t] ⇔ state[t] ∈ {prepared, committed})` |
 * | `decided` | decisions are final, and only a prepared transaction commits | `∀ t : state′[t] ≠ state[t] ⇒ state[t] = prepared ∨ (state[t] = none ∧ state′[t] ≠ committed)` |
 * | `mayAllTake` | all transactions can commit | `∀ t : state[t] = committed` |
 *
 * @category Shop
 */
export const AnyRequests = (definition: {
  /** The initial stock of each item. */
  readonly stock: { readonly [item: string]: number }
  /** The items that transactions read. They need not exist. */
  readonly items: ReadonlyArray<string>
  /** The names of the transactions. */
  readonly transactions: ReadonlyArray<string>
}): Model<AnyRequests> => {
  const { items, stock, transactions } = knownOptions("AnyRequests", definition, ["stock", "items", "transactions"])
  const { action, always, model, reachable, step } = variables<AnyRequests>({
    store: Reservations,
    seen: record(transactions, Schema.NullOr(Schema.Struct({ item: Schema.String, stock: Stock }))),
    told: record(transactions, Schema.NullOr(Schema.Boolean)),
  })
  const { apply, initial } = reservations(stock)
  const execute = (before: Reservations, transaction: string, operation: Reservation) => {
    const [store, result] = apply(before, operation)
    return { store, told: { [transaction]: result as boolean } }
  }
  const transaction = { transaction: transactions }
  const stateOf = ({ transactions }: Reservations, transaction: string) =>
    Object.hasOwn(transactions, transaction) ? transactions[transaction]?.state : undefined
  const takenOf = ({ transactions }: Reservations, item: string) =>
    Object.values(transactions).filter((taken) => taken.item === item)

  return model({
    name: "a store under arbitrary requests",
    initial: { store: initial, seen: () => null, told: () => null },
    actions: {
      look: action({ ...transaction, item: items }, ({ store }, { item, transaction }) => {
        const [, stock] = apply(store, { _tag: "Look", item })
        return { seen: { [transaction]: { item, stock: stock as Stock } } }
      }),
      prepare: action({ ...transaction, sees: [true, false] }, ({ seen, store }, { sees, transaction }) => {
        const { [transaction]: known } = seen
        if (known == null) return false
        // A transaction that read an empty stock cannot reserve at that version, so it asks only for stock to be left.
        const condition: StockCondition = sees && known.stock.left > 0 ? { version: known.stock.version } : "left"
        return execute(store, transaction, { _tag: "Prepare", transaction, item: known.item, condition })
      }),
      commit: action(
        transaction,
        ({ store }, { transaction }) => execute(store, transaction, { _tag: "Commit", transaction }),
      ),
      abort: action(
        transaction,
        ({ store }, { transaction }) => execute(store, transaction, { _tag: "Abort", transaction }),
      ),
    },
    properties: {
      neverNegative: always(({ store }) => Object.values(store.items).every(({ left }) => left >= 0)),
      nothingIsLost: always({ item: Object.keys(stock) }, ({ store }, { item }) => {
        const reserved = takenOf(store, item).filter(({ state }) => state !== "aborted")
        return (store.items[item]?.left ?? 0) + reserved.length === stock[item]
      }),
      countsChanges: always({ item: Object.keys(stock) }, ({ store }, { item }) =>
        store.items[item]?.version ===
        takenOf(store, item).reduce((changes, { state }) => changes + (state === "aborted" ? 2 : 1), 0)),
      told: always(transaction, ({ store, told }, { transaction }) => {
        const state = stateOf(store, transaction)
        return told[transaction] === null || told[transaction] === (state === "prepared" || state === "committed")
      }),
      decided: step(transaction, (before, after, { transaction }) => {
        const [oldState, newState] = [stateOf(before.store, transaction), stateOf(after.store, transaction)]
        return oldState === newState ||
          (oldState === "prepared" ? newState !== undefined : oldState === undefined && newState !== "committed")
      }),
      mayAllTake: reachable(({ store }) =>
        transactions.every((transaction) => stateOf(store, transaction) === "committed")
      ),
    },
  })
}
