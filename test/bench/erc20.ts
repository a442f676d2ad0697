/**
 * A token with allowances behind a pool of pending transactions. A spender can run ahead of a lowered allowance.
 *
 * It is a model-labelled translation of `erc20.qnt`, from the examples of quint-co/quint at 803bd689.
 *
 * @module
 */
import { Schema } from "effect"
import { add, range, record, remove, set, variables } from "../../src/index.ts"

const accounts = ["zero", "alice", "bob", "eve"] as const
const Account = Schema.Literals(accounts)
const MAX = 2n ** 256n - 1n
const Tx = Schema.TaggedUnion({
  Transfer: { sender: Account, to: Account, amount: Schema.BigInt },
  Approve: { sender: Account, spender: Account, amount: Schema.BigInt },
  Pull: { sender: Account, from: Account, to: Account, amount: Schema.BigInt },
})
const { action, always, each, model } = variables({
  balance: record(accounts, Schema.BigInt),
  allowance: record(accounts, record(accounts, Schema.BigInt)),
  pool: set(Tx),
  last: Schema.NullOr(Schema.Struct({ tx: Tx, status: Schema.Literals(["pending", "done", "failed"]) })),
})
const submit = (tx: typeof Tx.Type) => ({ pool: add(tx), last: { tx, status: "pending" as const } })

/** The source draws from all amounts up to `MAX`. These are its boundaries, and the amounts of its other tests. */
const AMOUNTS = { boundaries: [0n, 1n, 2n, MAX / 2n, MAX - 1n, MAX], hundred: range(0, 100).map(BigInt) }

/** @param isCorrect - whether to check a property that holds, instead of the one about front running. */
export const erc20 = (kind: keyof typeof AMOUNTS, isCorrect = false) => {
  const amounts = AMOUNTS[kind]
  return model({
    name: "A token",
    initial: accounts.slice(1).flatMap((owner) =>
      amounts.map((supply) => ({
        balance: (a: string) => a === owner ? supply : 0n,
        allowance: () => () => 0n,
        pool: [],
        last: null,
      }))
    ),
    actions: {
      transfer: action(
        { sender: accounts, to: accounts, amount: amounts },
        (_, a) => submit({ _tag: "Transfer", ...a }),
      ),
      approve: action(
        { sender: accounts, spender: accounts, amount: amounts },
        (_, a) => submit({ _tag: "Approve", ...a }),
      ),
      pull: action(
        { sender: accounts, from: accounts, to: accounts, amount: amounts },
        (_, a) => submit({ _tag: "Pull", ...a }),
      ),
      commit: action({ tx: each("pool") }, (s, { tx }) => {
        const failed = { pool: remove(tx), last: { tx, status: "failed" as const } }
        const done = { pool: remove(tx), last: { tx, status: "done" as const } }
        if (tx._tag === "Approve") {
          return tx.sender === "zero" || tx.spender === "zero"
            ? failed
            : { ...done, allowance: { [tx.sender]: { [tx.spender]: tx.amount } } }
        }
        const from = tx._tag === "Pull" ? tx.from : tx.sender
        if (from === "zero" || tx.to === "zero" || s.balance[from] < tx.amount) return failed
        const balance = from === tx.to
          ? {}
          : { [from]: s.balance[from] - tx.amount, [tx.to]: s.balance[tx.to] + tx.amount }
        if (tx._tag === "Transfer") return { ...done, balance }
        const allowed = s.allowance[from][tx.sender]
        if (allowed < tx.amount) return failed
        return { ...done, balance, allowance: { [from]: { [tx.sender]: allowed === MAX ? MAX : allowed - tx.amount } } }
      }),
    },
    properties: isCorrect ? { noDebts: always((s) => accounts.every((account) => s.balance[account] >= 0n)) } : {
      noFrontRunning: always(({ last, pool }) => {
        if (last?.status !== "done" || last.tx._tag !== "Pull") return true
        const { amount, from, sender } = last.tx
        return ![...pool].some((tx) =>
          tx._tag === "Approve" && tx.sender === from && tx.spender === sender && 0n < tx.amount && tx.amount < amount
        )
      }),
    },
  })
}
