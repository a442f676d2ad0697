import { describe, expect, it } from "vitest"
import "../../../model-check/testing/vitest.ts"
import {
  assertConsistent,
  explain,
  judge,
  judgeTransactions,
  keyValueStore,
  type RecordedOperation,
  type RecordedTransaction,
  setOfValues,
} from "../../../model-check/oracle/index.ts"

const sequential = (...calls: ReadonlyArray<readonly [object, object]>): ReadonlyArray<RecordedOperation<any, any>> =>
  calls.map(([operation, result], at) => ({
    process: "a",
    operation,
    invoked: 2 * at,
    outcome: { _tag: "Ok", result, at: 2 * at + 1 },
  }))

describe("the verdict on transactions", () => {
  const transaction = <Key extends string | number>(
    process: string,
    read: Key,
    written: Key,
  ): RecordedTransaction<Key> => ({
    process,
    steps: [{ _tag: "Read", key: read, value: null }, { _tag: "Write", key: written, value: 1 }],
    invoked: 0,
    outcome: { _tag: "Ok", at: 1 },
  })
  const history = [transaction("c", "z", "z"), transaction("a", "x", "y"), transaction("b", "y", "x")]

  it("lists each anomaly with its transactions", () => {
    expect(explain(judgeTransactions("serializable", history)).split("\n")).toEqual([
      "write skew (G2): T1 read null from x, to which T2 wrote 1, so T1 precedes T2; " +
      "T2 read null from y, to which T1 wrote 1, so T2 precedes T1",
      "  T1  a  read null from x, write 1 to y",
      "  T2  b  read null from y, write 1 to x",
    ])
  })

  it("has the caller's own transactions if their keys are integers", () => {
    const numbered = [transaction("c", "z", "z"), transaction("a", 8, 9), transaction("b", 9, 8)]
    const verdict = judgeTransactions("serializable", numbered)
    expect(verdict).toMatchObject({ anomalies: [{ indices: [1, 2], transactions: numbered.slice(1) }] })
    expect(explain(verdict)).toContain("T1  a  read null from 8, write 1 to 9")
  })

  it("claims no serial order for a weaker level", () => {
    expect(explain(judgeTransactions("snapshot-isolation", history)))
      .toBe("The history has no anomaly that the isolation level forbids.")
  })
})

describe("an operation of a long history", () => {
  const puts = Array.from(
    { length: 30 },
    (_, value) => [{ _tag: "Put", key: `k${value % 3}`, value }, { _tag: "PutOk" }] as const,
  )
  // The index counts the operations on other keys, and does not depend on the times.
  const history = sequential(...puts, [{ _tag: "Get", key: "k0" }, { _tag: "GetOk", value: 0 }], ...puts.slice(0, 2))
    .toReversed()
  const stale = `a  Get "k0" → 0   (index 2), but expected 27`

  it("is shown with its index", () => {
    expect(explain(judge(keyValueStore(), history))).toContain(stale)
    expect(() => assertConsistent(keyValueStore(), { operations: history })).toThrow(stale)
    expect(() => expect(history).toBeLinearizable(keyValueStore())).toThrow(stale)
  })

  it("is shown with the caller's position instead, if there is one", () => {
    expect(explain(judge(keyValueStore(), history), ({ invoked }) => ` at ${invoked}`))
      .toContain(`Get "k0" → 0 at 60, but expected 27`)
  })
})

describe("the member of a set", () => {
  const missing = (value: unknown) =>
    judge(
      setOfValues(),
      sequential(
        [{ _tag: "Add", value }, { _tag: "AddOk", added: true }],
        [{ _tag: "Has", value }, { _tag: "HasOk", has: false }],
      ),
    )

  it.each([[99, "99"], ["x", `"x"`]])(
    "is named as it was written: %j",
    (value, name) => {
      expect(explain(missing(value))).toContain(`No order of the operations on ${name} explains`)
    },
  )

  it("keeps its encoding in the verdict", () => {
    expect(missing(99)).toMatchObject({ part: "n99;" })
  })
})

it("explains a history whose processes are numbers", () => {
  const outcome = { _tag: "Ok", result: { _tag: "GetOk", value: 1 }, at: 1 } as const
  const verdict = judge(keyValueStore(), [{
    process: 7 as never,
    operation: { _tag: "Get", key: "x" },
    invoked: 0,
    outcome,
  }])
  expect(explain(verdict)).toMatch(/^ {2}7 {2}Get/m)
})
