import * as fc from "fast-check"
import { expect, it } from "vitest"
import {
  checkQueueHistory,
  unmatchedDequeues,
} from "../../../../../model-check/oracle/histories/deciders/queue-linearizability.ts"
import { judge, operationsOf, queue } from "../../../../../model-check/oracle/index.ts"
import type { Entry } from "../../../../../src/history/entry-table.ts"
import { Transitions } from "../../../../../src/history/transitions.ts"
import { WitnessSearch } from "../../../../../src/history/witness.ts"
import { reaching } from "../../../../support/reaching.ts"

const when = fc.record({ invoked: fc.nat(20), lasts: fc.nat(8) })
const entries = fc.record({
  /** The interval of each enqueue, and whether it completed. */
  puts: fc.array(fc.record({ when, isAnswered: fc.nat(5).map((chance) => chance > 0) }), { maxLength: 5 }),
  /** Whether the last enqueue repeats the first value. */
  isTwice: fc.nat(5).map((chance) => chance === 0),
  /** The values that are dequeued. */
  taken: fc.shuffledSubarray([0, 1, 2, 3, 4]),
  takes: fc.array(when, { minLength: 5, maxLength: 5 }),
  empty: fc.array(when, { maxLength: 2 }),
  unknown: fc.array(when, { maxLength: 3 }),
}).map(({ empty, isTwice, puts, taken, takes, unknown }): ReadonlyArray<Entry> => {
  const entry = (
    operation: unknown,
    { invoked, lasts }: { invoked: number; lasts: number },
    result: unknown,
  ): Entry => ({
    operation,
    answer: result === undefined ? undefined : { result },
    invoked,
    returned: result === undefined ? Infinity : invoked + lasts,
  })
  return [
    ...puts.map(({ isAnswered, when }, value) =>
      entry(
        { _tag: "Enqueue", value: isTwice && value === puts.length - 1 ? 0 : value },
        when,
        isAnswered ? { _tag: "EnqueueOk" } : undefined,
      )
    ),
    ...taken.filter((value) => value < puts.length).map((value, index) => {
      // Most values are dequeued soon after their enqueue, so that many histories are linearizable.
      const { invoked = 0, lasts = 0 } = takes[index] ?? {}
      const since = index % 2 === 0 ? (puts[value]?.when.invoked) + (invoked >> 2) : invoked
      return entry({ _tag: "Dequeue" }, { invoked: since, lasts }, { _tag: "DequeueOk", value })
    }),
    ...empty.map((when) => entry({ _tag: "Dequeue" }, when, { _tag: "Empty" })),
    ...unknown.map((when) => entry({ _tag: "Dequeue" }, when, undefined)),
  ]
})

it("the queue fast path agrees with the search, and returns a linearization or a self-contained conflict", async () => {
  let [yes, no, needsPending] = [0, 0, 0]
  const hasWitness = (entries: ReadonlyArray<ReadonlyArray<Entry>>) => {
    const search = new WitnessSearch(new Transitions(queue()), entries)
    search.run()
    return search.ending === "found"
  }
  await fc.assert(
    fc.property(entries, (entries) => {
      const unmatched = unmatchedDequeues(queue(), entries.map((entry) => [entry]), true)
      const found = unmatched === undefined ? checkQueueHistory(queue(), entries) : { wrong: unmatched }
      if (found === undefined) return true
      const isLinearizable = hasWitness(entries.map((entry) => [entry]))
      if ("wrong" in found) {
        no++
        const known = entries.map((entry, index): Entry =>
          found.wrong.includes(index) ? entry : { ...entry, answer: undefined, returned: Infinity }
        )
        return !isLinearizable && !hasWitness(known.map((entry) => [entry]))
      }
      yes++
      const certain = entries.filter(({ answer, operation }) => answer || Object(operation)._tag === "Enqueue")
      if (!hasWitness(certain.map((entry) => [entry]))) needsPending++
      // The order must respect real time, and be a valid sequential history.
      const inOrder = found.order.map((index) => entries[index])
      const inTime = inOrder.every((one, at) =>
        inOrder.slice(at + 1).every(({ answer, returned }) => answer === undefined || returned >= one.invoked)
      )
      const isComplete = entries.every(({ answer }, index) => answer === undefined || found.order.includes(index))
      return isLinearizable && inTime && isComplete &&
        hasWitness([inOrder.map((entry) => ({ ...entry, invoked: 0, returned: 0 }))])
    }),
    reaching(1_000, { yes: 50, no: 50, needsPending: 20 }, () => ({ yes, no, needsPending })),
  )
})

it("does not let a pending dequeue of a user's queue take an item that its specification leaves", () => {
  const plain = queue()
  const apply = (state: ReadonlyArray<unknown>, operation: any) =>
    "only" in operation && state[0] !== operation.only
      ? [state, { _tag: "Empty" }] as const
      : plain.apply(state, operation)
  const history = operationsOf<any, any>([
    { process: "a", _tag: "Invoked", operation: { _tag: "Enqueue", value: 1 } },
    { process: "a", _tag: "Ok", result: { _tag: "EnqueueOk" } },
    { process: "b", _tag: "Invoked", operation: { _tag: "Dequeue", only: 2 } },
    { process: "a", _tag: "Invoked", operation: { _tag: "Dequeue" } },
    { process: "a", _tag: "Ok", result: { _tag: "Empty" } },
  ])
  expect(judge({ ...plain, apply }, history).verdict).toBe("inconsistent")
})
