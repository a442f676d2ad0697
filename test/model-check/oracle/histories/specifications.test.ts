import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  atomicCommit,
  backendPool,
  consensus,
  countingSemaphore,
  fencedLock,
  fencedResource,
  type HistoryEvent,
  HistoryReader,
  judge,
  type JudgedObject,
  mutex,
  type MutexOperation,
  type MutexResult,
  operationsOf,
  queue,
  type RecordableName,
  recordableObjects,
  type RecordedOperation,
  unfairness,
} from "../../../../model-check/oracle/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { models, replay } from "../../../support/replay.ts"
import { bruteForce, randomHistory, type Subject } from "./random-history.ts"

type History = ReadonlyArray<RecordedOperation<any, any>>

const booleans = [false, true]
const participants = ["p", "q"]

/** The completion time of an operation; `Infinity` if it is indeterminate. */
const completedAt = ({ outcome }: RecordedOperation): number => outcome._tag === "Unknown" ? Infinity : outcome.at
const answers = (history: History, tag: string): History =>
  history.filter(({ operation, outcome }) => operation._tag === tag && outcome._tag === "Ok")
const resultOf = ({ outcome }: RecordedOperation<any, any>) => outcome._tag === "Ok" ? outcome.result : undefined

interface Specification extends Subject {
  readonly recordedAs: RecordableName
  readonly settings?: { readonly [name: string]: unknown }
  /** The guarantee, as a predicate on the history of one partition. */
  readonly definition?: (history: History) => boolean
}

const specifications: ReadonlyArray<Specification> = [
  {
    name: "atomicCommit",
    recordedAs: "atomic-commit",
    settings: { participants },
    object: atomicCommit(participants),
    operations: participants.flatMap((participant) => [
      ...booleans.map((no) => ({ _tag: "Vote", transaction: "t", participant, yes: !no })),
      { _tag: "Vote", transaction: "t", participant, yes: true },
      { _tag: "Decide", transaction: "t", participant },
    ]),
    results: [{ _tag: "VoteOk" }, ...booleans.map((committed) => ({ _tag: "DecideOk", committed }))],
    definition: (history) => {
      const votes = (participant: string, yes: boolean) =>
        history.filter(({ operation }) => operation.participant === participant && operation.yes === yes)
      const isSure = ({ outcome }: RecordedOperation) => outcome._tag === "Ok"
      const decisions = answers(history, "Decide")
      const commits = decisions.filter((decision) => resultOf(decision).committed)
      return participants.every((one) => !booleans.every((yes) => votes(one, yes).some(isSure))) &&
        (commits.length === 0 || commits.length === decisions.length) &&
        commits.every((commit) =>
          participants.every((one) =>
            votes(one, true).some(({ invoked }) => invoked <= completedAt(commit)) && !votes(one, false).some(isSure)
          )
        )
    },
  },
  {
    name: "consensus",
    recordedAs: "consensus",
    object: consensus(),
    operations: [
      ...[1, 2].map((value) => ({ _tag: "Propose", instance: "i", value })),
      { _tag: "Learn", instance: "i" },
    ],
    results: [
      ...[1, 2].map((value) => ({ _tag: "ProposeOk", value })),
      ...[null, 1, 2].map((value) => ({ _tag: "LearnOk", value })),
    ],
    definition: (history) => {
      const early = answers(history, "Learn").filter((one) => resultOf(one).value === null)
      const decided = [...answers(history, "Propose"), ...answers(history, "Learn")].filter((one) =>
        !early.includes(one)
      )
      const first = Math.min(...decided.map(completedAt))
      const [value, ...others] = new Set(decided.map((one) => resultOf(one).value))
      return others.length === 0 && early.every(({ invoked }) => invoked <= first) &&
        (decided.length === 0 ||
          history.some(({ invoked, operation }) =>
            operation._tag === "Propose" && operation.value === value && invoked <= first
          ))
    },
  },
  {
    name: "fencedResource",
    recordedAs: "fenced-resource",
    object: fencedResource(),
    operations: [1, 2, 3].map((token) => ({ _tag: "Access", token })),
    results: booleans.map((accepted) => ({ _tag: "AccessOk", accepted })),
  },
  {
    name: "backendPool",
    recordedAs: "backend-pool",
    settings: { healthy: ["a"] },
    object: backendPool(["a"]),
    operations: [
      ...["a", "b"].flatMap((backend) => booleans.map((healthy) => ({ _tag: "SetHealth", backend, healthy }))),
      { _tag: "Choose" },
      { _tag: "Choose" },
    ],
    results: [{ _tag: "SetHealthOk" }, ...["a", "b", null].map((backend) => ({ _tag: "ChooseOk", backend }))],
  },
]

describe.each(specifications)("the specification $name", (subject) => {
  it("agrees with brute force and with its declarative definition", async () => {
    let [consistent, inconsistent] = [0, 0]
    await fc.assert(
      fc.property(randomHistory(subject), (history) => {
        const isConsistent = judge(subject.object, history).verdict === "consistent"
        if (isConsistent) consistent++
        else inconsistent++
        expect(isConsistent).toBe(bruteForce(subject, history, { consistency: "linearizable" }))
        const happened = history.filter(({ outcome }) => outcome._tag !== "Failed")
        expect(isConsistent).toBe(subject.definition?.(happened) ?? isConsistent)
      }),
      reaching(600, { consistent: 50, inconsistent: 50 }, () => ({ consistent, inconsistent })),
    )
  })

  it("checks histories that are read from a file", async () => {
    const { make } = recordableObjects[subject.recordedAs]
    await fc.assert(
      fc.property(randomHistory(subject).filter(({ length }) => length > 0), (history) => {
        const reader = new HistoryReader(subject.recordedAs)
        for (const operation of history) reader.read(JSON.stringify(operation))
        const read = reader.end()
        expect(read).toEqual(history)
        expect(judge(make(subject.settings ?? {}), read).verdict).toBe(judge(subject.object, history).verdict)
      }),
      { numRuns: models(200), ...replay },
    )
  })
})

it.each<readonly [string, JudgedObject, operation: unknown, result: unknown]>([
  ["decision", atomicCommit(["p"]), { _tag: "Decide", transaction: "t", participant: "p" }, { _tag: "VoteOk" }],
  ["choice", backendPool(["a"]), { _tag: "Choose" }, { _tag: "SetHealthOk" }],
  ["try to lock", mutex(), { _tag: "TryLock", owner: "a" }, { _tag: "LockOk" }],
  ["fenced lock", fencedLock(), { _tag: "Lock", owner: "a" }, { _tag: "UnlockOk", unlocked: true }],
  ["try to acquire", countingSemaphore(1), { _tag: "TryAcquire", permits: 1 }, { _tag: "AcquireOk" }],
  ["lock without an answer", mutex(), { _tag: "Lock", owner: "a" }, undefined],
  ["dequeue without an answer", queue(), { _tag: "Dequeue" }, undefined],
  ["dequeue that says more", queue(), { _tag: "Dequeue" }, { _tag: "Empty", value: 1 }],
  ["enqueue", queue(), { _tag: "Enqueue", value: 1 }, { _tag: "Empty" }],
])("rejects a mismatched result: %s", (_, object, operation, result) => {
  const history = operationsOf([{ process: "a", _tag: "Invoked", operation }, { process: "a", _tag: "Ok", result }])
  expect(judge(object, history).verdict).toBe("inconsistent")
})

it("models lease expiry as a pending unlock, which frees the lock only after its invocation", () => {
  const taken = (owner: string): ReadonlyArray<HistoryEvent<MutexOperation, MutexResult>> => [
    { process: owner, _tag: "Invoked", operation: { _tag: "Lock", owner } },
    { process: owner, _tag: "Ok", result: { _tag: "LockOk" } },
  ]
  const over: HistoryEvent<MutexOperation> = {
    process: "the lease of a",
    _tag: "Invoked",
    operation: { _tag: "Unlock", owner: "a" },
  }
  const verdict = (...events: ReadonlyArray<HistoryEvent<MutexOperation, MutexResult>>) =>
    judge(mutex(), operationsOf(events)).verdict
  expect(verdict(...taken("a"), over, ...taken("b"))).toBe("consistent")
  expect(verdict(...taken("a"), ...taken("b"), over)).toBe("inconsistent")
})

describe("unfairness", () => {
  it("is the largest excess over all windows", async () => {
    const weights = { a: 2, b: 1, c: 0 }
    const excesses = (choices: ReadonlyArray<string>) =>
      choices.flatMap((_, from) =>
        choices.slice(from).flatMap((_, length) => {
          const window = choices.slice(from, from + length + 1)
          return Object.entries(weights).map(([backend, weight]) => ({
            backend,
            excess: window.filter((choice) => choice === backend).length - window.length * weight / 3,
            from,
            to: from + window.length,
          }))
        })
      )
    await fc.assert(
      fc.property(fc.array(fc.constantFrom("a", "b", "c"), { maxLength: 12 }), (choices) => {
        const worst = unfairness(choices, weights)
        const all = excesses(choices)
        expect(Math.abs(worst.excess)).toBeCloseTo(Math.max(0, ...all.map(({ excess }) => Math.abs(excess))))
        const same = all.find(({ backend, from, to }) =>
          backend === worst.backend && from === worst.from && to === worst.to
        )
        expect(same?.excess ?? 0).toBeCloseTo(worst.excess)
      }),
      { numRuns: models(500), ...replay },
    )
  })

  it("rejects negative and NaN weights", () => {
    expect(() => unfairness(["a", "a"], { a: NaN, b: 1 })).toThrow(
      "the weight of a is NaN; expected a non-negative number",
    )
    expect(() => unfairness(["a", "a"], { a: -1, b: 1 })).toThrow("the weight of a is -1")
  })

  it("gives a backend without a weight a share of zero", () => {
    expect(unfairness([], { a: 1 })).toEqual({ backend: "a", excess: 0, from: 0, to: 0 })
    expect(unfairness(["a", "constructor"], { a: 1 })).toEqual({ backend: "a", excess: -1, from: 0, to: 2 })
    expect(unfairness(["x"], {})).toEqual({ backend: "x", excess: 1, from: 0, to: 1 })
  })
})
