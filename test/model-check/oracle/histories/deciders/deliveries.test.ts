import * as fc from "fast-check"
import { expect, it } from "vitest"
import {
  assertConsistent,
  atLeastOnceQueue,
  explain,
  judge,
  OnlineJudge,
  operationsOf,
  type RecordedOperation,
} from "../../../../../model-check/oracle/index.ts"
import { reaching } from "../../../../support/reaching.ts"

type Recorded = RecordedOperation<any, any>

/** An operation of a process of its own. Without a result, it times out. */
const call = (process: number, operation: object, invoked: number, at: number, result?: object): Recorded => ({
  process: `p${process}`,
  operation,
  invoked,
  outcome: result === undefined ? { _tag: "Unknown" } : { _tag: "Ok", result, at },
})

const enqueue = (value: number) => [{ _tag: "Enqueue", value }, { _tag: "EnqueueOk" }] as const
const dequeue = (value: number) => [{ _tag: "Dequeue" }, { _tag: "DequeueOk", value }] as const
const drained = [{ _tag: "Drained" }, { _tag: "DrainedOk" }] as const

it("agrees with the general search, with timeouts and equal times", async () => {
  const step = fc.record({ kind: fc.nat(5), choice: fc.nat(9), shift: fc.nat(3), lasts: fc.nat(3), fate: fc.nat(4) })
  const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
  await fc.assert(
    fc.property(fc.noBias(fc.array(step, { minLength: 3, maxLength: 9 })), (steps) => {
      let values = 0
      const history = steps.map(({ choice, fate, kind, lasts, shift }, index) => {
        const [operation, result] = kind < 2 || values === 0
          ? enqueue(values++)
          : kind < 4
          ? dequeue(choice % values + Number(choice === 9))
          : drained
        return call(index, operation, index + shift, index + shift + lasts, fate > 0 ? result : undefined)
      })
      const { verdict } = judge(atLeastOnceQueue(), history)
      // The fast path does not apply to a copy.
      const received = history.filter(({ operation, outcome }) => operation._tag !== "Dequeue" || outcome._tag === "Ok")
      expect(verdict).toBe(judge({ ...atLeastOnceQueue() }, received).verdict)
      seen[verdict]++
    }),
    reaching(1_000, { consistent: 100, inconsistent: 100 }, () => seen),
  )
})

it.each([["Unknown", "inconsistent"], ["Ok", "consistent"]] as const)(
  "finds a message lost unless a dequeue has returned it, if that ends as %s after the drain",
  (_tag, expected) => {
    const events: Array<any> = [
      { process: "producer", _tag: "Invoked", operation: enqueue(1)[0] },
      { process: "producer", _tag: "Ok", result: enqueue(1)[1] },
      { process: "consumer", _tag: "Invoked", operation: dequeue(1)[0] },
      { process: "test", _tag: "Invoked", operation: drained[0] },
      { process: "test", _tag: "Ok", result: drained[1] },
      { process: "consumer", _tag, ..._tag === "Ok" && { result: dequeue(1)[1] } },
    ]
    const verdict = judge(atLeastOnceQueue(), operationsOf(events))
    expect(verdict.verdict).toBe(expected)
    expect(explain(verdict, () => "").includes("Enqueue 1")).toBe(expected === "inconsistent")
    const online = new OnlineJudge(atLeastOnceQueue())
    expect(events.map((event) => online.record(event).verdict).at(-1)).toBe(expected)
  },
)

/** 3,000 messages, which are delivered in reverse order, and twice. Twenty calls overlap. */
const backlog = (lost?: number): ReadonlyArray<Recorded> => {
  const values = Array.from({ length: 3_000 }, (_, value) => value)
  const delivered = values.filter((value) => value !== lost).toReversed()
  return [...values.map(enqueue), ...[...delivered, ...delivered].map(dequeue), drained]
    .map(([operation, result], index) => call(index % 30, operation, index, index + 20, result))
}

it("decides a long history without a search, and names the lost message", () => {
  const limits = { bytes: 2 ** 20 }
  expect(judge(atLeastOnceQueue(), backlog(), limits).verdict).toBe("consistent")
  expect(explain(judge(atLeastOnceQueue(), backlog(77), limits), () => "").split("\n").slice(2))
    .toEqual(["  p17  Enqueue 77 → ok", "  p28  Drained → ok"])
})

it("does not assert that a queue has lost nothing, unless it was drained after its last enqueue", () => {
  const undrained = backlog(77).slice(0, -1)
  const drainedEarly = [-1, 100_000].map((end) => [call(99, drained[0], -2, end, drained[1]), ...undrained])
  const overlapping = [call(0, enqueue(1)[0], 0, 2, enqueue(1)[1]), call(1, drained[0], 1, 3, drained[1])]
  for (const history of [undrained, overlapping, ...drainedEarly]) {
    expect(() => assertConsistent(atLeastOnceQueue(), history)).toThrow("not drained at the end")
  }
  expect(assertConsistent(atLeastOnceQueue(), backlog()).verdict).toBe("consistent")
})
