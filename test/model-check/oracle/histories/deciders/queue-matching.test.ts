import * as fc from "fast-check"
import { expect, it } from "vitest"
import { checkByMatching } from "../../../../../model-check/oracle/histories/deciders/queue-matching.ts"
import { judge, operationsOf, queue } from "../../../../../model-check/oracle/index.ts"
import type { Entry } from "../../../../../src/history/entry-table.ts"
import { encode } from "../../../../../src/index.ts"
import { workloadEvents, WORKLOADS } from "../../../../bench/growth-workloads.ts"
import { reaching } from "../../../../support/reaching.ts"
import { slow } from "../../../../support/slow.ts"
import { historyOf, type Spec, type Subject } from "../register-histories.ts"

const { apply, initial } = queue() as Spec

/** The state after an entry, if real time lets it precede the others and its result is right. */
const after = (state: unknown, { answer, invoked, operation }: Entry, others: ReadonlyArray<Entry>): unknown => {
  const [next, result] = apply(state, operation)
  const isRight = answer === undefined || encode(result) === encode(answer.result)
  return isRight && others.every(({ returned }) => returned >= invoked) ? next : undefined
}
const areOptional = (entries: ReadonlyArray<Entry>): boolean => entries.every(({ answer }) => answer === undefined)

/** Tries all orders. */
const hasOrder = (left: ReadonlyArray<Entry>, state: unknown = initial): boolean =>
  areOptional(left) || left.some((entry, at) => {
    const next = after(state, entry, left)
    return next !== undefined && hasOrder(left.toSpliced(at, 1), next)
  })

const isWitness = ([first, ...rest]: ReadonlyArray<Entry>, left: ReadonlyArray<Entry>, state = initial): boolean => {
  if (first === undefined) return areOptional(left)
  const next = left.includes(first) ? after(state, first, left) : undefined
  return next !== undefined && isWitness(rest, left.filter((entry) => entry !== first), next)
}

/** A sequential run, whose operations get overlapping intervals with ties. Some of these miss their place in the run. */
const runs = fc.array(
  fc.record({
    value: fc.constantFrom(0, 0, "0", undefined, undefined, undefined, undefined),
    before: fc.constantFrom(-2, 0, 0, 1, 2, 4),
    lasts: fc.constantFrom(0, 0, 1, 2, 4, 7),
    isPending: fc.nat(9).map((chance) => chance === 0),
  }),
  { minLength: 3, maxLength: 9, size: "max" },
).map((steps) => {
  let state = initial
  return steps.map(({ before, isPending, lasts, value }, at): Entry => {
    const operation = value === undefined ? { _tag: "Dequeue" } : { _tag: "Enqueue", value }
    const [next, result] = apply(state, operation)
    state = next
    const invoked = at - before
    return {
      operation,
      answer: isPending ? undefined : { result },
      invoked,
      returned: isPending ? Infinity : invoked + lasts,
    }
  })
})

it("matching agrees with trying all orders, and returns a linearization", async () => {
  const seen = { yes: 0, no: 0, usesPending: 0 }
  const property = fc.property(fc.noBias(runs), (entries) => {
    const found = checkByMatching(queue(), entries, Infinity)!
    const order = "order" in found ? found.order.map((entry) => entries[entry]) : undefined
    expect(order === undefined ? !hasOrder(entries) : isWitness(order, entries)).toBe(true)
    seen[order === undefined ? "no" : "yes"]++
    if (order?.some(({ answer }) => answer === undefined)) seen.usesPending++
  })
  await fc.assert(property, reaching(4_000, { yes: 1_000, no: 400, usesPending: 200 }, () => seen))
})

const entry = (operation: object, result: object, invoked: number, returned: number): Entry => (
  { operation, answer: { result }, invoked, returned }
)
const put = (...times: [number, number]) => entry({ _tag: "Enqueue", value: 0 }, { _tag: "EnqueueOk" }, ...times)
const take = (...times: [number, number]) => entry({ _tag: "Dequeue" }, { _tag: "DequeueOk", value: 0 }, ...times)

it("lets the later of two equal dequeues go first if an empty one must fit between them", () => {
  const entries = [put(0, 0), take(1, 9), entry({ _tag: "Dequeue" }, { _tag: "Empty" }, 2, 8), put(3, 4), take(5, 6)]
  expect(checkByMatching(queue(), [...entries, put(4, 4)], Infinity)).toEqual({ order: [0, 1, 2, 3, 5, 4] })
})

it("does not take a result at an infinite time for an unknown outcome", () => {
  expect(checkByMatching(queue(), [take(0, Infinity)], 100)).toBeUndefined()
})

it("leaves a malformed result, a user's queue and a search beyond its limit undecided", () => {
  const entries = [put(0, 0), take(1, 1)]
  expect(checkByMatching(queue(), entries, 100)).toEqual({ order: [0, 1] })
  expect(checkByMatching(queue(), entries, 1)).toBeUndefined()
  expect(checkByMatching({ ...queue() }, entries, 100)).toBeUndefined()
  for (const [at, result] of [[0, { _tag: "Empty" }], [1, { _tag: "DequeueOk", value: 0, id: 7 }]] as const) {
    expect(checkByMatching(queue(), entries.with(at, { ...entries[at], answer: { result } }), 100)).toBeUndefined()
  }
})

it.each([false, true])("decides a backlog of repeated values from concurrent clients; violated: %s", (isViolated) => {
  const events = workloadEvents(WORKLOADS["queue, backlog, 5 values"], { count: 1_000, clients: 3, isViolated })
  expect(judge(queue() as Spec, operationsOf(events), { bytes: 2 ** 23 }).verdict).toBe(
    isViolated ? "inconsistent" : "consistent",
  )
})

slow("a witness of a backlog keeps program order although the clock is coarse", () => {
  const subject: Subject = {
    object: queue() as Spec,
    operations: (_, value) => [{ _tag: "Enqueue", value }, { _tag: "Enqueue", value }, { _tag: "Dequeue" }],
  }
  for (let seed = 0; seed < 5; seed++) {
    const history = historyOf(subject, { seed, count: 400, clients: 3, values: 3, tick: 4 })
    const verdict = judge(subject.object, history, { bytes: 2 ** 23 })
    const byProcess = (operations: typeof history) => Map.groupBy(operations, ({ process }) => process)
    expect(verdict.verdict === "consistent" && byProcess(verdict.witnesses[0])).toEqual(byProcess(history))
  }
})
