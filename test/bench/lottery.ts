/**
 * A lottery behind a pool of pending transactions. Buying several tickets together ignores the drawing phase.
 *
 * It is a model-labelled translation of `lottery.qnt`, from the examples of quint-co/quint at 803bd689.
 *
 * @module
 */
import { Schema } from "effect"
import { add, byName, range, record, remove, set, variables } from "../../src/index.ts"

const users = ["alice", "bob", "eve"] as const
const User = Schema.Literals(users)
const ids = range(1, 5)
const amounts = range(0, 10)
const Ticket = Schema.Struct({ id: Schema.Int, amount: Schema.Int })
const Tx = Schema.TaggedUnion({
  Reset: { sender: User },
  Close: { sender: User },
  Claim: { sender: User },
  Draw: { sender: User, id: Schema.Int },
  Buy: { sender: User, id: Schema.Int, amount: Schema.Int },
  BuyMany: { sender: User, tickets: Schema.Array(Ticket) },
})
const { action, always, each, model } = variables({
  owner: users,
  tickets: record(users, record(ids, Schema.Int)),
  winner: Schema.Int,
  drawing: Schema.Boolean,
  pool: set(Tx),
  last: Schema.NullOr(Schema.Struct({ tx: Tx, status: Schema.Literals(["pending", "done", "failed"]) })),
})
const submit = (tx: typeof Tx.Type) => ({ pool: add(tx), last: { tx, status: "pending" as const } })
const lists = <A>(items: ReadonlyArray<A>, most: number): Array<Array<A>> =>
  most === 0 ? [[]] : [[], ...items.flatMap((first) => lists(items, most - 1).map((rest) => [first, ...rest]))]

/** @param maxTickets - the number of tickets that can be bought together. The source has 3. */
export const lottery = (maxTickets: number, isCorrect = false) =>
  model({
    name: "A lottery",
    initial: users.map((owner) => ({ owner, tickets: () => () => 0, winner: 0, drawing: false, pool: [], last: null })),
    actions: {
      reset: action({ sender: users }, (_, a) => submit({ _tag: "Reset", ...a })),
      close: action({ sender: users }, (_, a) => submit({ _tag: "Close", ...a })),
      claim: action({ sender: users }, (_, a) => submit({ _tag: "Claim", ...a })),
      draw: action({ sender: users, id: ids }, (_, a) => submit({ _tag: "Draw", ...a })),
      buy: action({ sender: users, id: ids, amount: amounts }, (_, a) => submit({ _tag: "Buy", ...a })),
      buyMany: action(
        { sender: users, tickets: lists(ids.flatMap((id) => amounts.map((amount) => ({ id, amount }))), maxTickets) },
        (_, a) => submit({ _tag: "BuyMany", ...a }),
      ),
      commit: action({ tx: each("pool") }, (s, { tx }) => {
        const failed = { pool: remove(tx), last: { tx, status: "failed" as const } }
        const done = { pool: remove(tx), last: { tx, status: "done" as const } }
        switch (tx._tag) {
          case "Reset":
            if (tx.sender !== s.owner) return failed
            return { ...done, tickets: byName(users, () => byName(ids, () => 0)), winner: 0, drawing: false }
          case "Close":
            return tx.sender === s.owner ? { ...done, drawing: true } : failed
          case "Claim":
            return s.winner === 0 ? failed : done
          case "Draw":
            return s.winner === 0 && s.drawing ? { ...done, winner: tx.id } : failed
          case "Buy":
            if (s.winner !== 0 || s.drawing) return failed
            return { ...done, tickets: { [tx.sender]: { [tx.id]: s.tickets[tx.sender][tx.id] || tx.amount } } }
          case "BuyMany": {
            if (s.winner !== 0 || (isCorrect && s.drawing)) return failed
            const own: Record<number, number> = {}
            for (const { id, amount } of tx.tickets) own[id] = (own[id] ?? s.tickets[tx.sender][id]) + amount
            return { ...done, tickets: { [tx.sender]: own } }
          }
        }
      }),
    },
    properties: {
      noLateBuy: always(({ drawing, last, owner, pool }) =>
        !drawing || last?.status !== "done" || last.tx._tag !== "BuyMany" ||
        !last.tx.tickets.some(({ id }) => pool.has({ _tag: "Draw", sender: owner, id }))
      ),
    },
  })
