import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import "../../../../model-check/testing/vitest.ts"
import {
  assertConsistent,
  atomicCommit,
  backendPool,
  compareAndSetRegister,
  explain,
  judge,
  type JudgedObject,
  keyValueStore,
  mutex,
  NotConsistent,
  OnlineJudge,
  recorded,
  type RecordedOperation,
} from "../../../../model-check/oracle/index.ts"
import { register } from "../../../../src/index.ts"

/** A store that reads from a replica, which catches up only when `copy` is called. */
const replicated = () => {
  let [written, copied]: [unknown, unknown] = [0, 0]
  const store = recorded(register(0), {
    Write: ({ value }) => {
      written = value
      return { _tag: "WriteOk" }
    },
    Read: async () => {
      if (copied === "lost") throw new Error("the connection is lost")
      return { _tag: "ReadOk", value: copied }
    },
  })
  return {
    store,
    copy: (value = written) => {
      copied = value
    },
  }
}

const STALE = `No order of the operations explains the results.
These results conflict, whatever the others were:
  a  Write 1 → ok
  b  Read → 0
The longest valid order found:
  a  Write 1 → ok
None of these can come next:
  b  Read → 0, but expected 1`

it("records the calls to a system and checks them against its specification", async () => {
  const { copy, store } = replicated()
  expect(await store.call("a", { _tag: "Write", value: 1 })).toEqual({ _tag: "WriteOk" })
  copy()
  expect(await store.call("b", { _tag: "Read" })).toEqual({ _tag: "ReadOk", value: 1 })
  expect(store.operations.map(({ invoked, process }) => [process, invoked])).toEqual([["a", 0], ["b", 2]])
  expect(assertConsistent(store.object, store).witnesses).toEqual([store.operations])
  expect(assertConsistent(register(0), store.operations).verdict).toBe("consistent")
  expect(store).toBeLinearizable(register(0))
  expect(store.operations).toBeConsistent(register(0), { consistency: "causal" })
})

it("explains a stale read, and accepts it under weaker consistency models", async () => {
  const { store } = replicated()
  await store.call("a", { _tag: "Write", value: 1 })
  await store.call("b", { _tag: "Read" })
  let failure = new NotConsistent({ verdict: "unknown", message: "" })
  try {
    assertConsistent(register(0), store)
  } catch (error) {
    failure = error as NotConsistent
  }
  const [, why, file = ""] = /^([^]*)\n {2}diagram: (.+)$/.exec(failure.message) ?? []
  expect([failure.verdict, why]).toEqual(["inconsistent", STALE])
  expect(readFileSync(file, "utf8")).toContain("<g class=\"op ok core stuck\"><title>b: Read → 0\n")
  expect(() => expect(store).toBeLinearizable(register(0))).toThrow(STALE)
  expect(store).not.toBeLinearizable(register(0))
  expect(store).toBeLinearizable(register(0), { staleness: { versions: 2 } })
  expect(store).toBeConsistent(register(0), { consistency: "sequential" })
  expect(() => expect(store).not.toBeConsistent(register(0), { consistency: "sequential" }))
    .toThrow("Some order of the operations explains all results.")
})

it("records an operation that throws as indeterminate", async () => {
  const { copy, store } = replicated()
  copy("lost")
  await expect(store.call("a", { _tag: "Read" })).rejects.toThrow("the connection is lost")
  expect(store.operations).toMatchObject([{ outcome: { _tag: "Unknown" } }])
})

it("fails on an unknown verdict, even if the matcher is negated", () => {
  const at = (invoked: number, operation: object, result: object) => ({
    process: `p${invoked}`,
    operation,
    invoked: invoked / 100,
    outcome: { _tag: "Ok", result, at: 1 },
  } as const)
  const history = [
    // The values that are read have two writers each, so that no read identifies its write.
    ...Array.from({ length: 40 }, (_, n) => at(n, { _tag: "Write", value: n % 37 }, { _tag: "WriteOk" })),
    // These make each written value a state of its own.
    ...Array.from(
      { length: 40 },
      (_, n) =>
        at(50 + n, { _tag: "CompareAndSet", expected: n, value: 0 }, { _tag: "CompareAndSetOk", written: false }),
    ),
    {
      ...at(98, { _tag: "Read" }, { _tag: "ReadOk", value: 1 }),
      invoked: 2,
      outcome: { _tag: "Ok", result: { _tag: "ReadOk", value: 1 }, at: 3 },
    },
    {
      ...at(99, { _tag: "Read" }, { _tag: "ReadOk", value: 2 }),
      invoked: 2,
      outcome: { _tag: "Ok", result: { _tag: "ReadOk", value: 2 }, at: 3 },
    },
  ] as const
  const failure = "No verdict: the memory limit was reached"
  const limits = { bytes: 100_000 }
  expect(() => assertConsistent<any, any>(compareAndSetRegister(0), history, limits)).toThrow(failure)
  expect(() => expect(history).toBeLinearizable(compareAndSetRegister(0), limits)).toThrow(failure)
  expect(() => expect(history).not.toBeLinearizable(compareAndSetRegister(0), limits)).toThrow(failure)
  expect(() => expect(3).toBeLinearizable(register(0))).toThrow("expect(…) was not given a history")
})

describe("an inconclusive history fails, even if the matcher is negated", () => {
  const down = recorded(keyValueStore(), {
    Get: async () => {
      throw new Error("connect ECONNREFUSED")
    },
  })

  it.each<readonly [string, () => Promise<ReadonlyArray<RecordedOperation<any, any>>>, string]>([
    ["nothing was recorded", async () => [], "no operations were recorded, so the check is vacuous"],
    [
      "no operation completed",
      async () => {
        for (const key of ["x", "y"]) await down.call("a", { _tag: "Get", key }).catch(() => {})
        return down.operations
      },
      "none of the 2 operations completed, so the check is vacuous",
    ],
  ])("%s", async (_, record, reason) => {
    const history = await record()
    const failure = `${reason}; to accept that, pass { allowEmpty: true }`
    expect(() => assertConsistent(keyValueStore(), history)).toThrow(failure)
    expect(() => expect(history).toBeLinearizable(keyValueStore())).toThrow(failure)
    expect(() => expect(history).not.toBeLinearizable(keyValueStore())).toThrow(failure)
    expect(assertConsistent(keyValueStore(), history, { allowEmpty: true }).verdict).toBe("consistent")
    expect(history).toBeLinearizable(keyValueStore(), { allowEmpty: true })
    expect(history).toBeConsistent(keyValueStore(), { consistency: "causal", allowEmpty: true })
  })

  it.each<readonly [string, JudgedObject, operation: object, result: unknown, said: string]>([
    [
      "a result with a misspelt tag",
      keyValueStore(),
      { _tag: "Get", key: "a" },
      { _tag: "GetOK", value: null },
      "unknown tag GetOK; did you mean GetOk?",
    ],
    [
      "a result without its value",
      keyValueStore(),
      { _tag: "Get", key: "a" },
      { _tag: "GetOk", vaule: 1 },
      "GetOk has no field value (it has vaule)",
    ],
    [
      "a function that returns nothing",
      keyValueStore(),
      { _tag: "Get", key: "a" },
      undefined,
      "Get has no result; does its function return one?",
    ],
    [
      "an answer to something else",
      mutex(),
      { _tag: "TryLock", owner: "a" },
      { _tag: "LockOk" },
      "LockOk is not a result of TryLock; expected TryLockOk",
    ],
    [
      "a value that cannot be",
      mutex(),
      { _tag: "TryLock", owner: "a" },
      { _tag: "TryLockOk", locked: "no" },
      "the locked of TryLockOk cannot be \"no\"",
    ],
    [
      "an unknown participant",
      atomicCommit(["db1", "db2"]),
      { _tag: "Decide", transaction: "t", participant: "coordinator" },
      { _tag: "DecideOk", committed: false },
      "coordinator is not one of db1, db2; either the recording or the result is wrong",
    ],
    [
      "an unknown backend",
      backendPool(["b1"]),
      { _tag: "Choose" },
      { _tag: "ChooseOk", backend: "b2" },
      "b2 is not one of b1; either the recording or the result is wrong",
    ],
  ])("%s", (_, object, operation, result, failure) => {
    const history = [{ process: "a", operation, invoked: 0, outcome: { _tag: "Ok", result, at: 1 } as const }]
    // `judge` gives the same hint, since its caller might otherwise blame the system.
    expect(explain(judge(object, history))).toContain(`The recording may be at fault, rather than the system:\n  a  `)
    expect(judge(object, history).verdict).toBe("inconsistent")
    expect(() => expect(history).toBeLinearizable(object)).toThrow(failure)
    expect(() => expect(history).not.toBeLinearizable(object)).toThrow(failure)
    expect(() => assertConsistent(object, history)).toThrow(failure)
  })

  it("an operation that the object does not have", () => {
    const history = (
      operation: object,
    ) => [{ process: "a", operation, invoked: 0, outcome: { _tag: "Unknown" } as const }]
    const checking = (operation: object) => () => judge<any, any>(keyValueStore(), history(operation))
    expect(checking({ _tag: "get", key: "a" })).toThrow("operation 0: unknown tag get; did you mean Get?")
    expect(checking({ _tag: "Get", kye: "a" })).toThrow(
      "operation 0: Get has no field key (it has kye): {\"_tag\":\"Get\",\"kye\":\"a\"}",
    )
    expect(checking({ _tag: "Increment" })).toThrow("unknown tag Increment; expected one of: Get, Put, Append, Delete")
    const online = new OnlineJudge<any, any>(register(0))
    expect(() => online.record({ process: "a", _tag: "Invoked", operation: { _tag: "read" } })).toThrow(
      "event 0: unknown tag read; did you mean Read?",
    )
    // A custom object has no schemas, so the error comes from the result of its `apply`.
    const own = {
      initial: 0,
      apply: (state: number, { _tag }: { readonly _tag: string }) =>
        _tag === "Read" ? [state, state] as const : undefined as never,
    }
    const invocation = { process: "a", operation: { _tag: "read" }, invoked: 0 }
    expect(() => judge(own, [{ ...invocation, outcome: { _tag: "Ok", result: 0, at: 1 } }])).toThrow(
      "the object's apply returns undefined for {\"_tag\":\"read\"}; it must return [state, result]",
    )
  })
})

it("says in which order to pass the arguments", () => {
  const { store } = replicated()
  const mistakes: ReadonlyArray<readonly [any, any]> = [
    [store.operations, mutex()],
    [store, mutex()],
    [store, undefined],
    [mutex, store.operations],
    ["serializable", store.operations],
  ]
  for (const [first, second] of mistakes) {
    expect(() => judge(first, second))
      .toThrow(/^pass a sequential object and then an array, as in judge\(mutex\(\), history.operations\)$/)
    expect(() => assertConsistent(first, second))
      .toThrow(/^pass a sequential object and then a history, as in assertConsistent\(mutex\(\), history\)$/)
  }
  expect(() => judge(mutex(), store as any)).toThrow("history.operations")
})
