/**
 * The specification of bank accounts with transfers.
 *
 * @module
 */
import { Schema } from "effect"
import { knownOptions } from "../../model/validation/options.ts"
import { withOperationSchemas } from "../operation-schemas.ts"
import type { SequentialObject } from "../sequential-object.ts"

/**
 * The operations of a {@link bank}.
 *
 * @category Data types
 */
export const BankOperation = Schema.TaggedUnion({
  Transfer: { from: Schema.String, to: Schema.String, amount: Schema.Number },
  Balances: {},
})
/**
 * The type of {@link BankOperation}.
 *
 * @category Data types
 */
export type BankOperation = typeof BankOperation.Type

/**
 * The results of a {@link bank}.
 *
 * @category Data types
 */
export const BankResult = Schema.TaggedUnion({
  /** `moved` is false if the source account had insufficient funds. */
  TransferOk: { moved: Schema.Boolean },
  BalancesOk: { balances: Schema.Record(Schema.String, Schema.Number) },
})
/**
 * The type of {@link BankResult}.
 *
 * @category Data types
 */
export type BankResult = typeof BankResult.Type

/**
 * The balance of each account.
 *
 * @category Data types
 */
export type Balances = { readonly [account: string]: number }

/**
 * The specification of bank accounts with transfers, as in Jepsen's bank test. An unknown account has a balance of 0, and
 * is created by the first transfer to it.
 *
 * @param options - `overdrafts`: whether every transfer succeeds, even if it leaves a negative balance, as with Jepsen's
 *   `:negative-balances?`; false by default.
 *
 * @example
 * ```ts
 * import { bank } from "touchstone/oracle"
 *
 * const { apply, initial } = bank({ a: 10, b: 0 })
 * apply(initial, { _tag: "Transfer", from: "a", to: "b", amount: 4 }) // => [{ a: 6, b: 4 }, { _tag: "TransferOk", moved: true }]
 * apply(initial, { _tag: "Transfer", from: "b", to: "a", amount: 4 })[1] // => { _tag: "TransferOk", moved: false }
 * ```
 *
 * @category Data types
 */
export const bank = (
  initial: Balances,
  options: { readonly overdrafts?: boolean } = {},
): SequentialObject<Balances, BankOperation, BankResult> => {
  knownOptions("bank", options, ["overdrafts"])
  const { overdrafts = false } = options
  return withOperationSchemas(
    { operations: BankOperation.cases, results: BankResult.cases },
    {
      initial,
      isQuery: ({ _tag }) => _tag === "Balances",
      apply: (state, operation) => {
        if (operation._tag === "Balances") return [state, { _tag: "BalancesOk", balances: state }]
        const { amount, from, to } = operation
        if (!overdrafts && (state[from] ?? 0) < amount) return [state, { _tag: "TransferOk", moved: false }]
        const taken = { ...state, [from]: (state[from] ?? 0) - amount }
        return [{ ...taken, [to]: (taken[to] ?? 0) + amount }, { _tag: "TransferOk", moved: true }]
      },
    },
  )
}
