import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { criterionOf, type JudgedObject } from "../../../../../model-check/oracle/histories/consistency.ts"
import type { HistoryCheck } from "../../../../../model-check/oracle/histories/deciders/inquiry.ts"
import { orderWithLaggingReads } from "../../../../../model-check/oracle/histories/deciders/lagging-reads.ts"
import { partitionGroups } from "../../../../../model-check/oracle/histories/deciders/partition-groups.ts"
import { decide } from "../../../../../model-check/oracle/histories/deciders/plan.ts"
import { inRecordedTimes } from "../../../../../model-check/oracle/histories/deciders/program-order.ts"
import { registerConflict } from "../../../../../model-check/oracle/histories/deciders/register-conflict.ts"
import { isCompleted, type Operations } from "../../../../../model-check/oracle/histories/recorded-operation.ts"
import {
  compareAndSetRegister,
  consensus,
  independentObjects,
  judge,
  keyValueStore,
  mutex,
  setOfValues,
  sharedCounter,
} from "../../../../../model-check/oracle/index.ts"
import { isSameValue } from "../../../../../src/model/values/encoding.ts"
import { reaching } from "../../../../support/reaching.ts"
import { type Lagging, laggingHistory } from "../lagging-history.ts"
import { bruteForce } from "../random-history.ts"

type Level = "sequential" | "causal"
type Workload = Pick<Lagging, "object" | "operationOf">

const setUp = (object: JudgedObject, history: Operations, consistency: Level) => {
  const happened = history.filter(({ outcome }) => outcome._tag !== "Failed")
  const check: HistoryCheck = {
    object,
    operations: history,
    bytes: 2 ** 24,
    hasTime: () => true,
    atLimit: (reached) => ({ verdict: "unknown", reached }),
    linearize: () => judge(object, history),
    few: 0,
  }
  return [check, criterionOf(object, happened, consistency, 0), happened] as const
}

/** The verdict with all shortcuts, however short the history is. */
const verdictOf = (object: JudgedObject, history: Operations, consistency: Level) =>
  decide(...setUp(object, history, consistency))

const isConsistent = (object: JudgedObject, history: Operations, consistency: Level) =>
  bruteForce({ name: "", object, operations: [], results: [] }, history, { consistency })

/** Whether an order has each completed operation once, keeps program order, and explains all results. */
const isWitness = (object: Workload["object"], history: Operations, order: Operations): boolean => {
  const included = new Set(order)
  const programs = (some: Operations) => some.toSorted((one, other) => one.process.localeCompare(other.process))
  const expected = programs(history.filter((one) => isCompleted(one) || included.has(one)))
  const states = new Map<string | undefined, unknown>()
  return expected.length === order.length && programs(order).every((one, at) => one === expected[at]) &&
    order.every(({ operation, outcome }) => {
      const part = object.part?.(operation)
      const [state, result] = object.apply(states.getOrInsert(part, object.initial), operation)
      states.set(part, state)
      return outcome._tag === "Unknown" || (outcome._tag === "Ok" && isSameValue(result, outcome.result))
    })
}

/** The history with all other results made unknown. */
const knowing = (history: Operations, known: Operations): Operations =>
  history.map((one) => isCompleted(one) && !known.includes(one) ? { ...one, outcome: { _tag: "Unknown" } } : one)

/** Operations that run sequentially, from some time on. */
const inSequence = (calls: ReadonlyArray<readonly [string, object, object]>, from = 0): Operations =>
  calls.map(([process, operation, result], at) => ({
    process,
    operation,
    invoked: from + 2 * at,
    outcome: { _tag: "Ok", result, at: from + 2 * at + 1 },
  }))

const put = (process: string, key: string, value: unknown) =>
  [process, { _tag: "Put", key, value }, { _tag: "PutOk" }] as const
const get = (process: string, key: string, value: unknown) =>
  [process, { _tag: "Get", key }, { _tag: "GetOk", value }] as const

const store = (keys: number, values?: number): Workload => ({
  object: keyValueStore(),
  operationOf: (below, index) => {
    const key = `k${below(keys)}`
    return below(2) === 0 ? { _tag: "Get", key } : { _tag: "Put", key, value: values ? below(values) : index }
  },
})

const swaps = (keys: number): Workload => ({
  object: independentObjects(compareAndSetRegister(0)) as Workload["object"],
  operationOf: (below, index) => ({
    object: `k${below(keys)}`,
    ...[
      { _tag: "Read" },
      { _tag: "Write", value: index + 1 },
      { _tag: "CompareAndSet", expected: Math.max(0, index - below(3)), value: index + below(2) },
    ][below(3)],
  }),
})

const counter: Workload = {
  object: sharedCounter(),
  operationOf: (below) => below(2) === 0 ? { _tag: "Read" } : { _tag: "Add", amount: 1 },
}

const set = (values: number): Workload => ({
  object: setOfValues(),
  operationOf: (below) => ({ _tag: ["Add", "Remove", "Has", "Has"][below(4)], value: below(values) }),
})

const texts: Workload = {
  object: keyValueStore({ k0: "" }),
  operationOf: (below, index) => {
    const [key, _tag] = [`k${below(2)}`, ["Get", "Get", "Put", "Delete", "Append"][below(5)]]
    return _tag === "Get" || _tag === "Delete" ? { _tag, key } : { _tag, key, value: `${index}` }
  },
}

/** A lagging history in which some results are replaced by those of a state that another update leaves. */
const corrupted = (workloads: ReadonlyArray<Workload>, count: number) =>
  fc.record({
    workload: fc.constantFrom(...workloads),
    seed: fc.noBias(fc.integer({ min: 1, max: 2 ** 31 - 2 })),
    clients: fc.integer({ min: 2, max: 3 }),
    lies: fc.array(fc.tuple(fc.nat(count - 1), fc.nat(count)), { maxLength: 6, size: "max" }),
  }).map(({ clients, lies, seed, workload }) => {
    const { object } = workload
    const history = laggingHistory({ ...workload, count, clients, lag: 3, faults: 10, seed })
    for (const [liar, other] of lies) {
      const { operation, outcome } = history[liar]
      const state = other === count ? object.initial : object.apply(object.initial, history[other].operation)[0]
      if (outcome._tag !== "Ok") continue
      history[liar] = { ...history[liar], outcome: { ...outcome, result: object.apply(state, operation)[1] } }
    }
    return { object, history }
  })

describe.each([["sequential", 8], ["causal", 6]] as const)("%s consistency", (consistency, count) => {
  it("agrees with brute force, and has valid witnesses and minimal cores", async () => {
    const workloads = [store(1), store(2), store(3), store(2, 2), swaps(1), swaps(2), counter, set(2), texts]
    const seen = { lagging: 0, inconsistent: 0, conflicts: 0, split: 0 }
    await fc.assert(
      fc.property(corrupted(workloads, count), ({ history, object }) => {
        const verdict = verdictOf(object, history, consistency)
        expect(verdict.verdict).toBe(isConsistent(object, history, consistency) ? "consistent" : "inconsistent")
        const [check, criterion, happened] = setUp(object, history, consistency)
        if (partitionGroups(criterion, happened).length > 1) seen.split++
        if (verdict.verdict === "consistent") {
          if (judge(object, history).verdict === "inconsistent") seen.lagging++
          return consistency === "causal" || isWitness(object, history, verdict.witnesses[0])
        }
        seen.inconsistent++
        if (registerConflict(check, criterion, happened, "stretches") !== undefined) seen.conflicts++
        const { core, isCoreMinimal } = verdict as Extract<typeof verdict, { verdict: "inconsistent" }>
        const explains = (known: Operations) => isConsistent(object, knowing(history, known), consistency)
        const isMinimal = core.every((one) => explains(core.filter((other) => other !== one)))
        // Only the session of a counter is reported without shrinking.
        return !explains(core) && (isCoreMinimal ? isMinimal : object === counter.object)
      }),
      reaching(300, { lagging: 40, inconsistent: 40, conflicts: 20, split: 40 }, () => seen),
    )
  })

  it.each([
    { name: "one register", ...store(1), clients: 10 },
    { name: "many keys", ...store(20), clients: 30 },
    { name: "many keys with few values", ...store(20, 5), clients: 10 },
    { name: "compare-and-set registers", ...swaps(5), clients: 10 },
    { name: "a counter", ...counter, clients: 30 },
    { name: "a set", ...set(20), clients: 10 },
  ])("confirms lagging reads of $name", (workload) => {
    const history = laggingHistory({ ...workload, count: 1_000, lag: 5, faults: 100 })
    const [check, ...rest] = setUp(workload.object, history, consistency)
    const verdict = decide({ ...check, linearize: () => ({ verdict: "unknown", reached: "time" }) }, ...rest)
    expect(verdict.verdict === "consistent" && isWitness(workload.object, history, verdict.witnesses[0])).toBe(true)
  })

  it("explains a late violation across keys by its reads", () => {
    const { object } = store(20)
    const late = inSequence([
      put("p0", "k0", "old"),
      put("p0", "k0", "question"),
      get("p1", "k0", "question"),
      put("p1", "k1", "answer"),
      get("p2", "k1", "answer"),
      get("p2", "k0", "old"),
    ], 1e6)
    const history = [...laggingHistory({ ...store(20), clients: 10, count: 1_500, lag: 5 }), ...late]
    expect(verdictOf(object, history, consistency)).toMatchObject({
      core: [late[2], late[4], late[5]],
      isCoreMinimal: true,
    })
  })

  it("explains a count that misses its reader's own addition, starting with that count", () => {
    const history = laggingHistory({ ...counter, clients: 10, count: 500, lag: 5 })
    const value = history.filter(({ operation }) => operation._tag === "Add").length
    const read = ["p0", { _tag: "Read" }, { _tag: "ReadOk", value }] as const
    const late = inSequence([read, ["p0", { _tag: "Add", amount: 1 }, { _tag: "AddOk" }], read], 1e6)
    expect(verdictOf(counter.object, [...history, ...late], consistency)).toMatchObject({
      core: [late[2], late[0], late[1]],
    })
  })

  it("confirms reads that are too stale for the recorded times to help", () => {
    const { object, operationOf } = store(1, 3)
    const history = laggingHistory({ object, operationOf, clients: 5, count: 500, lag: 5 })
      .toSorted((one, other) => one.process.localeCompare(other.process))
    const byClient = inSequence(
      history.map(({ operation, outcome, process }) => [process, operation, Object(outcome).result]),
    )
    expect(verdictOf(object, byClient, consistency).verdict).toBe("consistent")
  })

  it("finds a violation within one of many partitions that share their clients", () => {
    const object = consensus()
    const operationOf: Workload["operationOf"] = (below, value) => ({
      _tag: "Propose",
      instance: `${below(50)}`,
      value,
    })
    const history = laggingHistory({ object, operationOf, clients: 10, count: 300, lag: 0 })
    const { operation, process } = history[0]
    const late = inSequence([[
      process,
      { _tag: "Learn", instance: operation.instance },
      { _tag: "LearnOk", value: null },
    ]], 1e6)
    const verdict = verdictOf(object, [...history, ...late], consistency)
    expect(verdict).toMatchObject({ core: expect.arrayContaining([...late]) })
    expect(verdict.verdict === "inconsistent" && verdict.core.length).toBeLessThan(5)
  })
})

it("repairs its guesses of lagging reads into valid witnesses, in histories too long for brute force", async () => {
  const seen = { lagging: 0 }
  await fc.assert(
    fc.property(corrupted([store(2), store(3, 3), swaps(2), counter, set(3)], 40), ({ history, object }) => {
      const [, { threadsOf }, happened] = setUp(object, history, "sequential")
      const { recorded, threads } = threadsOf(happened, { has: isCompleted }, undefined)
      const order = orderWithLaggingReads(object, inRecordedTimes({ recorded, threads }), Infinity, () => true)
      if (order !== undefined && judge(object, history).verdict === "inconsistent") seen.lagging++
      return order === undefined || isWitness(object, history, order.map((entry) => recorded[entry]))
    }),
    reaching(200, { lagging: 20 }, () => seen),
  )
})

describe("a history whose keys are each consistent", () => {
  const missed = [put("p0", "x", 1), put("p1", "y", 1), get("p0", "y", null), get("p1", "x", null)]

  it("is not sequentially consistent if two clients miss each other's writes, however far apart", () => {
    const [early, late] = [inSequence(missed.slice(0, 2), -10), inSequence(missed.slice(2), 1e6)]
    const history = [...early, ...laggingHistory({ ...store(5), clients: 4, count: 1_500, lag: 2 }), ...late]
    const verdict = verdictOf(keyValueStore(), history, "sequential")
    expect(verdict.verdict === "inconsistent" && verdict.core.length).toBeLessThan(8)
    expect(verdictOf(keyValueStore(), inSequence(missed), "causal").verdict).toBe("consistent")
  })

  it("is split where no client returns to an earlier key", () => {
    const history = inSequence([
      put("a", "y", 1),
      put("b", "x", 1),
      put("b", "y", 2),
      put("b", "z", 1),
      get("b", "y", 2),
    ])
    const [, criterion] = setUp(keyValueStore(), history, "sequential")
    expect(partitionGroups(criterion, history)).toEqual([[history[1]], history.toSpliced(1, 1)])
  })

  it("is not causal if a replica would have to apply a lock that it holds itself", () => {
    const lock = (owner: string) => [owner, { _tag: "Lock", object: "x", owner }, { _tag: "LockOk" }] as const
    const attempt = (owner: string, locked: boolean) =>
      [owner, { _tag: "TryLock", object: "y", owner }, { _tag: "TryLockOk", locked }] as const
    const history = inSequence([lock("a"), lock("b"), attempt("a", true), attempt("b", false)])
    expect(verdictOf(independentObjects(mutex()), history, "causal").verdict).toBe("inconsistent")
  })
})
