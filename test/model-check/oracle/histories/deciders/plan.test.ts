/** Each decider, alone, against brute force. */
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  CONSISTENCIES,
  type Consistency,
  criterionOf,
  type JudgedObject,
} from "../../../../../model-check/oracle/histories/consistency.ts"
import { anyObject } from "../../../../../model-check/oracle/histories/deciders/decider.ts"
import type { Decider } from "../../../../../model-check/oracle/histories/deciders/inquiry.ts"
import { decide, PLAN } from "../../../../../model-check/oracle/histories/deciders/plan.ts"
import {
  completedAt,
  isCompleted,
  type Operations,
} from "../../../../../model-check/oracle/histories/recorded-operation.ts"
import {
  appendLog,
  bank,
  compareAndSetRegister,
  growOnlySet,
  independentObjects,
  judge,
  keyValueStore,
  mutex,
  queue,
  sharedCounter,
} from "../../../../../model-check/oracle/index.ts"
import { nextStates } from "../../../../../src/history/transitions.ts"
import { register } from "../../../../../src/index.ts"
import { reaching, sameCount } from "../../../../support/reaching.ts"
import { longRows } from "../../../../support/slow.ts"
import { type Lagging, laggingHistory } from "../lagging-history.ts"
import { bruteForce } from "../random-history.ts"

interface Workload {
  readonly object: JudgedObject
  /** The deterministic object that produces the results, if `object` is not one. */
  readonly system?: Lagging["object"]
  readonly operationOf: Lagging["operationOf"]
}

const store = (keys: number, tags: ReadonlyArray<string>, valueOf: Lagging["operationOf"]): Workload => ({
  object: keyValueStore({ k0: "" }),
  operationOf: (below, index, client) => {
    const [key, _tag] = [`k${below(keys)}`, tags[below(tags.length)]]
    return _tag === "Get" || _tag === "Delete" ? { _tag, key } : { _tag, key, value: valueOf(below, index, client) }
  },
})
const WITH_APPENDS = ["Get", "Get", "Get", "Append", "Append", "Append", "Put"]

const set = (valueOf: Lagging["operationOf"]): Workload => ({
  object: growOnlySet(),
  system: {
    initial: [],
    isQuery: ({ _tag }) => _tag === "Read",
    apply: (values, { _tag, value }) =>
      _tag === "Read" ? [values, { _tag: "ReadOk", values }] : [[...new Set([...values, value])], { _tag: "AddOk" }],
  },
  operationOf: (below, ...rest) => below(2) === 0 ? { _tag: "Read" } : { _tag: "Add", value: valueOf(below, ...rest) },
})

const log = (valueOf: Lagging["operationOf"]): Workload => ({
  object: appendLog(),
  operationOf: (below, ...rest) =>
    below(2) === 0 ? { _tag: "Read", from: below(5) - 2 } : { _tag: "Append", value: valueOf(below, ...rest) },
})

const counter = (least: number): Workload => ({
  object: sharedCounter(),
  operationOf: (below) =>
    below(2) === 0 ? { _tag: "Read" } : { _tag: below(3) ? "Add" : "AddAndGet", amount: least + below(4) },
})

const logs = log((_, index) => index)

const WORKLOADS: ReadonlyArray<Workload> = [
  { object: register(-1), operationOf: (below, value) => below(2) === 0 ? { _tag: "Read" } : { _tag: "Write", value } },
  {
    object: compareAndSetRegister(-1),
    operationOf: (below, value) =>
      [
        { _tag: "Read" },
        { _tag: "Write", value },
        { _tag: "CompareAndSet", expected: value - 1 - below(2), value },
      ][below(3)],
  },
  store(3, ["Get", "Put"], (_, index) => index),
  store(1, WITH_APPENDS, (_, index) => `${index};`),
  store(2, [...WITH_APPENDS, "Delete"], (_, index) => `${index};`),
  store(1, WITH_APPENDS, (below) => ["a", "b", "c", "ab"][below(4)]),
  set((_, index) => index),
  set((below) => below(3)),
  logs,
  log((below) => below(2)),
  {
    object: independentObjects(appendLog()),
    operationOf: (below, ...rest) => ({ ...Object(logs.operationOf(below, ...rest)), object: `k${below(2)}` }),
  },
  counter(0),
  counter(-2),
  {
    object: bank({ a: 2, b: 1 }),
    operationOf: (below) =>
      [
        { _tag: "Balances" },
        { _tag: "Transfer", from: "a", to: "b", amount: 1 },
        { _tag: "Transfer", from: "b", to: "a", amount: 2 },
      ][below(3)],
  },
  { object: queue(), operationOf: (below, value) => below(2) === 0 ? { _tag: "Dequeue" } : { _tag: "Enqueue", value } },
  {
    object: mutex(),
    system: {
      initial: null,
      apply: (holder, { _tag, owner }) =>
        _tag === "TryLock"
          ? [holder ?? owner, { _tag: "TryLockOk", locked: holder === null }]
          : [holder === owner ? null : holder, { _tag: "UnlockOk", unlocked: holder === owner }],
    },
    operationOf: (below, _, client) => ({ _tag: below(2) === 0 ? "TryLock" : "Unlock", owner: `p${client}` }),
  },
]

/** Histories with timeouts, failures and equal times, in which a few results come from other sequences of the updates. */
const histories = (count: number) =>
  fc.noBias(fc.record({
    workload: fc.constantFrom(...WORKLOADS),
    seed: fc.integer({ min: 1, max: 2 ** 31 - 2 }),
    clients: fc.integer({ min: 2, max: 3 }),
    lag: fc.constantFrom(0, 3),
    faults: fc.constantFrom(4, 12),
    tick: fc.constantFrom(1, 1, 3, 8),
    lies: fc.array(fc.tuple(fc.nat(count - 1), fc.array(fc.nat(count - 1), { maxLength: 4 })), { maxLength: 3 }),
  })).map(({ lies, tick, workload: { object, operationOf, system = object as Lagging["object"] }, ...shape }) => {
    const history = laggingHistory({ ...shape, count, object: system, operationOf })
    for (const [liar, seen] of lies) {
      const { operation, outcome } = history[liar]
      const state = seen.reduce((state, at) => system.apply(state, history[at].operation)[0], system.initial)
      // Only a bank has this account, which makes its total wrong.
      const result = system.apply(seen.length === 1 && state?.a ? { ...state, a: 0 } : state, operation)[1]
      if (outcome._tag === "Ok") history[liar] = { ...history[liar], outcome: { ...outcome, result } }
    }
    const coarse = history.map(({ invoked, outcome, ...rest }) => ({
      ...rest,
      invoked: Math.floor(invoked / tick),
      outcome: "at" in outcome ? { ...outcome, at: Math.floor(outcome.at / tick) } : outcome,
    }))
    return { object, history: coarse }
  })

const givingUp: Decider = {
  levels: CONSISTENCIES,
  objects: anyObject,
  can: "both",
  decide: () => ({ verdict: "unknown", reached: "time" }),
}

const verdictBy = (decider: Decider, object: JudgedObject, history: Operations, consistency: Consistency) => {
  const happened = history.filter(({ outcome }) => outcome._tag !== "Failed")
  return decide(
    {
      object,
      operations: history,
      bytes: 2 ** 26,
      hasTime: () => true,
      atLimit: (reached) => ({ verdict: "unknown", reached }),
      linearize: () => judge(object, history),
      few: 0,
      // The search for the longest order would correct a wrong refutation of so short a history.
      isExplained: false,
    },
    criterionOf(object, happened, consistency, 0),
    happened,
    [decider, givingUp],
  )
}

/** Whether orders have each completed operation once, keep the order that the level requires, and explain all results. */
const areWitnesses = (
  object: JudgedObject,
  history: Operations,
  orders: ReadonlyArray<Operations>,
  isRealTime: boolean,
) =>
  history.filter(isCompleted).every((one) => orders.flat().filter((other) => other === one).length === 1) &&
  orders.every((order) => {
    const states = new Map<string | undefined, unknown>()
    return order.every((one, at) => {
      const { operation, outcome } = one
      const part = object.part?.(operation)
      const after = nextStates(
        object,
        states.getOrInsert(part, object.initial),
        operation,
        outcome._tag === "Ok" ? outcome : undefined,
      )
      states.set(part, after[0])
      return after.length > 0 && order.slice(at + 1).every((later) => {
        const isEarlier = later.process === one.process && history.indexOf(later) < history.indexOf(one)
        return isRealTime ? completedAt(later) >= one.invoked && !(isEarlier && isCompleted(later)) : !isEarlier
      })
    })
  })

/** The history with all other results made unknown. */
const knowing = (history: Operations, known: Operations): Operations =>
  history.map((one) => isCompleted(one) && !known.includes(one) ? { ...one, outcome: { _tag: "Unknown" } } : one)

/** Compares each decider with a reference, and counts its verdicts. */
const agreesWith =
  (
    isConsistent: (object: JudgedObject, history: Operations) => boolean | undefined,
    consistency: Consistency,
    seen: { [verdict: string]: number },
  ) =>
  ({ history, object }: { readonly history: Operations; readonly object: JudgedObject }): void => {
    const expected = isConsistent(object, history)
    if (expected === undefined || !history.some(isCompleted)) return
    const isTotal = consistency === "linearizable" || consistency === "sequential"
    for (const [name, decider] of Object.entries(PLAN)) {
      const found = verdictBy(decider, object, history, consistency)
      if (found.verdict === "unknown") continue
      expect([name, found.verdict]).toEqual([name, expected ? "consistent" : "inconsistent"])
      const can = expected ? "confirm" : "refute"
      expect(["both", can]).toContain(decider.can)
      seen[`${name} ${can}s`] = (seen[`${name} ${can}s`] ?? 0) + 1
      const isExplained = found.verdict === "consistent"
        ? !isTotal || areWitnesses(object, history, found.witnesses, consistency === "linearizable")
        : !["sequential", "causal"].includes(consistency) || !isConsistent(object, knowing(history, found.core))
      expect([name, isExplained]).toEqual([name, true])
    }
  }

const naiveFor = (consistency: Consistency) => (object: JudgedObject, history: Operations) =>
  bruteForce({ name: "", object, operations: [], results: [] }, history, { consistency })

const both = (name: string) => [`${name} confirms`, `${name} refutes`]
const IN_TIME = [...both("versionsInTime"), "counterBounds refutes"]
const IN_PROGRAM_ORDER = [
  ...both("versionsInProgramOrder"),
  "ownSession refutes",
  "counterSession refutes",
  "laggingReads confirms",
]

describe.each([1, ...longRows([60])])("with %i times the runs", (times) => {
  it.each<[Consistency, number, ReadonlyArray<string>]>([
    ["linearizable", 7, [...IN_TIME, "bankTotal refutes", "expiringTimeouts confirms"]],
    ["sequential", 7, IN_PROGRAM_ORDER],
    ["causal", 5, IN_PROGRAM_ORDER],
    ["convergent", 6, IN_TIME],
    ["monotonic-reads", 5, IN_TIME],
    ["read-your-writes", 5, IN_TIME],
  ])("each decider agrees with brute force: %s", async (consistency, count, cases) => {
    const seen = {}
    await fc.assert(
      fc.property(histories(count), agreesWith(naiveFor(consistency), consistency, seen)),
      reaching(300 * times, sameCount(cases, 1), () => seen),
    )
  }, 900_000)

  it.each(["linearizable", "sequential"] as const)(
    "each agrees with the general search on longer histories: %s",
    async (consistency) => {
      const seen = {}
      const searched = (object: JudgedObject, history: Operations) => {
        const { verdict } = verdictBy(PLAN["generalSearch"], { ...object }, history, consistency)
        return verdict === "unknown" ? undefined : verdict === "consistent"
      }
      await fc.assert(
        fc.property(histories(16), agreesWith(searched, consistency, seen)),
        reaching(40 * times, sameCount(both("generalSearch"), 1), () => seen),
      )
    },
    900_000,
  )
})

it("orders the versions of several keys although the times mislead its guesses", () => {
  const { object, operationOf } = store(8, ["Get", "Put"], (_, index) => index)
  for (let seed = 1; seed <= 20; seed++) {
    // The clients run one after another, which leaves the history sequentially consistent.
    const history = laggingHistory({
      object: object as Lagging["object"],
      operationOf,
      count: 200,
      clients: 20,
      lag: 0,
      seed,
    })
      .toSorted((one, other) => one.process.localeCompare(other.process))
      .map((one, at) => ({ ...one, invoked: 2 * at, outcome: { ...one.outcome, at: 2 * at + 1 } }))
    expect(verdictBy(PLAN["versionsInProgramOrder"], object, history, "sequential").verdict).toBe("consistent")
  }
})

/** An operation of a process of its own, between two times, with the fields of its result. */
type Call = readonly [invoked: number, at: number, operation: { readonly _tag: string }, result?: object]

const on = (_tag: string, value?: unknown) => ({ _tag, key: "k", ...value !== undefined && { value } })
const add = (value: number) => ({ _tag: "Add", value })
const transfer = { _tag: "Transfer", from: "a", to: "b", amount: 0.1 }

it.each<[title: string, object: JudgedObject, calls: ReadonlyArray<Call>]>([
  ["a text can be split into appends in two ways", keyValueStore(), [
    [0, 1, on("Append", "ab")],
    [2, 3, on("Get"), { value: "ab" }],
    [4, 5, on("Append", "a")],
    [6, 7, on("Append", "b")],
  ]],
  ["two reads continue a text differently", keyValueStore(), [
    ...["x", "y", "z"].map((value): Call => [0, 9, on("Append", value)]),
    ...["xy", "xz"].map((value): Call => [0, 9, on("Get"), { value }]),
  ]],
  ["a text has one append twice", keyValueStore(), [[0, 1, on("Append", "x")], [2, 3, on("Get"), { value: "xx" }]]],
  ["a number is read as a text", keyValueStore(), [
    [0, 1, on("Put", 1)],
    [2, 3, on("Get"), { value: "1" }],
    [4, 5, on("Append", "x")],
  ]],
  ["a repeated value returns just as another write starts", keyValueStore(), [
    [0, 1, on("Put", "a")],
    [1, 2, on("Put", "b")],
    [3, 4, on("Get"), { value: "a" }],
    [5, 6, on("Put", "a")],
    [7, 8, on("Append", "x")],
  ]],
  ["a read returns just as its write starts", keyValueStore(), [
    [0, 1, on("Get"), { value: "a" }],
    [1, 2, on("Put", "a")],
  ]],
  ["neither of two reads of a set contains the other", growOnlySet(), [
    ...[1, 2, 3].map((value): Call => [0, 9, add(value)]),
    ...[[1], [2, 3]].map((values): Call => [0, 9, { _tag: "Read" }, { values }]),
  ]],
  ["rounding changes the total of a bank", bank({ a: 0.7, b: 0.2 }), [
    [0, 1, transfer, { moved: true }],
    [2, 3, { _tag: "Balances" }, { balances: { a: 0.7 - 0.1, b: 0.2 + 0.1 } }],
  ]],
])("each decider agrees with brute force if %s", (_, object, calls) => {
  const history = calls.map(([invoked, at, operation, fields], index): Operations[number] => ({
    process: `p${index}`,
    operation,
    invoked,
    outcome: { _tag: "Ok", at, result: { _tag: `${operation._tag}Ok`, ...fields } },
  }))
  for (const consistency of ["linearizable", "sequential"] as const) {
    const seen = {}
    agreesWith(naiveFor(consistency), consistency, seen)({ history, object })
    expect(seen).not.toEqual({})
  }
})

const append = (value: number, offset?: number) =>
  [{ _tag: "Append", value }, offset === undefined ? undefined : { _tag: "AppendOk", offset }] as const
const read = (from: number, ...values: Array<number>) => [{ _tag: "Read", from }, { _tag: "ReadOk", values }] as const

it.each(
  [
    ["starts at the first entry", [["a", append(0, 0)], ["b", append(1, 1)], ["c", append(2, 2)], ["b", read(-1, 0)]]],
    ["shows the offset of another append", [
      ["a", append(0, 1)],
      ["b", append(1, 2)],
      ["b", append(2)],
      ["c", append(3, 3)],
      ["c", append(4, 4)],
      ["d", read(-2, 2, 0)],
    ]],
  ] as const,
)("a core has the result that locates a read from the end of a log, if that read %s", (_, calls) => {
  const history = calls.map(([process, [operation, result]], at): Operations[number] => ({
    process,
    operation,
    invoked: 2 * at,
    outcome: result === undefined ? { _tag: "Unknown" } : { _tag: "Ok", at: 2 * at + 1, result },
  }))
  const seen = {}
  agreesWith(naiveFor("sequential"), "sequential", seen)({ history, object: appendLog() })
  expect(seen).toHaveProperty(["versionsInProgramOrder refutes"])
})
