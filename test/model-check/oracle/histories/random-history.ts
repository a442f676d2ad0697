/**
 * Generators of random histories for each object, and a brute-force checker.
 *
 * @module
 */
import * as fc from "fast-check"
import {
  appendLog,
  atLeastOnceQueue,
  atomicCommit,
  backendPool,
  balanced,
  bank,
  compareAndSetRegister,
  consensus,
  type Consistency,
  countingSemaphore,
  fencedLock,
  fencedResource,
  growOnlySet,
  idGenerator,
  independentObjects,
  keyValueStore,
  mutex,
  queue,
  type RecordedOperation,
  setOfValues,
  sharedCounter,
} from "../../../../model-check/oracle/index.ts"
import { roundRobin } from "../../../../src/balance/index.ts"
import type { NondeterministicObject, SequentialObject } from "../../../../src/history/sequential-object.ts"
import { encode, register } from "../../../../src/index.ts"

interface Tagged {
  readonly _tag: string
  readonly [field: string]: unknown
}

/** A specification, with the operations and results from which histories are generated. */
export interface Subject {
  readonly name: string
  readonly object: SequentialObject<any, any, any> | NondeterministicObject<any, any, any>
  readonly operations: ReadonlyArray<Tagged>
  readonly results: ReadonlyArray<Tagged>
}

const owners = ["a", "b"]
const small = [0, 1, 2]
const booleans = [false, true]

export const subjects: ReadonlyArray<Subject> = [
  {
    name: "register",
    object: register(0),
    operations: [{ _tag: "Read" }, ...small.map((value) => ({ _tag: "Write", value }))],
    results: [{ _tag: "WriteOk" }, ...small.map((value) => ({ _tag: "ReadOk", value }))],
  },
  {
    name: "compareAndSetRegister",
    object: compareAndSetRegister(0),
    operations: [
      { _tag: "Read" },
      { _tag: "Write", value: 1 },
      { _tag: "CompareAndSet", expected: 0, value: 1 },
      { _tag: "CompareAndSet", expected: 1, value: 2 },
    ],
    results: [
      { _tag: "WriteOk" },
      ...small.map((value) => ({ _tag: "ReadOk", value })),
      ...booleans.map((written) => ({ _tag: "CompareAndSetOk", written })),
    ],
  },
  {
    name: "keyValueStore",
    object: keyValueStore({ x: "0" }),
    operations: ["x", "y"].flatMap((key) => [
      { _tag: "Get", key },
      { _tag: "Put", key, value: "1" },
      { _tag: "Append", key, value: "2" },
      { _tag: "Delete", key },
    ]),
    results: [
      { _tag: "PutOk" },
      { _tag: "AppendOk" },
      { _tag: "DeleteOk" },
      ...[null, "0", "1", "12", "2"].map((value) => ({ _tag: "GetOk", value })),
    ],
  },
  {
    name: "sharedCounter",
    object: sharedCounter(),
    operations: [{ _tag: "Read" }, { _tag: "Add", amount: 1 }, { _tag: "AddAndGet", amount: 1 }],
    results: [
      { _tag: "AddOk" },
      ...small.flatMap((value) => [{ _tag: "ReadOk", value }, { _tag: "AddAndGetOk", value }]),
    ],
  },
  {
    name: "queue",
    object: queue(),
    operations: [{ _tag: "Dequeue" }, ...small.map((value) => ({ _tag: "Enqueue", value }))],
    results: [{ _tag: "EnqueueOk" }, { _tag: "Empty" }, ...small.map((value) => ({ _tag: "DequeueOk", value }))],
  },
  {
    name: "setOfValues",
    object: setOfValues(),
    operations: [0, 1].flatMap((value) => ["Add", "Remove", "Has"].map((_tag) => ({ _tag, value }))),
    results: booleans.flatMap((yes) => [
      { _tag: "AddOk", added: yes },
      { _tag: "RemoveOk", removed: yes },
      { _tag: "HasOk", has: yes },
    ]),
  },
  {
    name: "growOnlySet",
    object: growOnlySet(),
    operations: [{ _tag: "Read" }, ...small.map((value) => ({ _tag: "Add", value }))],
    results: [
      { _tag: "AddOk" },
      ...[[], [0], [1], [1, 0], [1, 2], [1, 1]].map((values) => ({ _tag: "ReadOk", values })),
    ],
  },
  {
    name: "atLeastOnceQueue",
    // A copy is checked by its specification alone, which lets a dequeue with an unknown outcome deliver.
    object: { ...atLeastOnceQueue() },
    operations: [{ _tag: "Dequeue" }, { _tag: "Drained" }, ...small.map((value) => ({ _tag: "Enqueue", value }))],
    results: [
      ...["EnqueueOk", "Empty", "DrainedOk"].map((_tag) => ({ _tag })),
      ...small.map((value) => ({ _tag: "DequeueOk", value })),
    ],
  },
  {
    name: "idGenerator",
    object: idGenerator(),
    operations: [{ _tag: "Generate" }],
    results: Array.from({ length: 12 }, (_, id) => ({ _tag: "GenerateOk", id })),
  },
  ...[register(0), countingSemaphore(1)].map((one, index): Subject => ({
    name: `independentObjects of ${index === 0 ? "registers" : "semaphores"}`,
    object: independentObjects<any, any, any>(one),
    operations: ["x", "y"].flatMap((object) =>
      index === 0
        ? [{ _tag: "Read", object }, ...[1, 2].map((value) => ({ _tag: "Write", value, object }))]
        : ["TryAcquire", "Release"].map((_tag) => ({ _tag, permits: 1, object }))
    ),
    results: [
      { _tag: "WriteOk" },
      ...small.map((value) => ({ _tag: "ReadOk", value })),
      { _tag: "ReleaseOk" },
      ...booleans.map((acquired) => ({ _tag: "TryAcquireOk", acquired })),
    ],
  })),
  {
    name: "appendLog",
    object: appendLog(),
    operations: [
      { _tag: "Append", value: 1 },
      { _tag: "Append", value: 2 },
      ...[0, 1, -1].map((from) => ({ _tag: "Read", from })),
    ],
    results: [
      ...small.map((offset) => ({ _tag: "AppendOk", offset })),
      ...[[], [1], [2], [1, 2], [2, 1]].map((values) => ({ _tag: "ReadOk", values })),
    ],
  },
  {
    name: "bank",
    object: bank({ a: 2, b: 0 }),
    operations: [
      { _tag: "Balances" },
      { _tag: "Transfer", from: "a", to: "b", amount: 1 },
      { _tag: "Transfer", from: "b", to: "a", amount: 2 },
    ],
    results: [
      ...booleans.map((moved) => ({ _tag: "TransferOk", moved })),
      ...small.map((b) => ({ _tag: "BalancesOk", balances: { a: 2 - b, b } })),
    ],
  },
  ...booleans.map((reentrant): Subject => ({
    name: reentrant ? "mutex that is reentrant" : "mutex",
    object: mutex({ reentrant }),
    operations: owners.flatMap((owner) => ["Lock", "TryLock", "Unlock"].map((_tag) => ({ _tag, owner }))),
    results: [
      { _tag: "LockOk" },
      ...booleans.flatMap((yes) => [{ _tag: "TryLockOk", locked: yes }, { _tag: "UnlockOk", unlocked: yes }]),
    ],
  })),
  {
    name: "countingSemaphore",
    object: countingSemaphore(2),
    operations: [1, 2].flatMap((permits) => ["Acquire", "TryAcquire", "Release"].map((_tag) => ({ _tag, permits }))),
    results: [
      { _tag: "AcquireOk" },
      { _tag: "ReleaseOk" },
      ...booleans.map((acquired) => ({ _tag: "TryAcquireOk", acquired })),
    ],
  },
  {
    name: "fencedLock",
    object: fencedLock(),
    operations: owners.flatMap((owner) => ["Lock", "Unlock"].map((_tag) => ({ _tag, owner }))),
    results: [
      ...[1, 2, 3].map((token) => ({ _tag: "LockOk", token })),
      ...booleans.map((unlocked) => ({ _tag: "UnlockOk", unlocked })),
    ],
  },
  {
    name: "fencedResource",
    object: fencedResource(),
    operations: [1, 2, 3].map((token) => ({ _tag: "Access", token })),
    results: booleans.map((accepted) => ({ _tag: "AccessOk", accepted })),
  },
  {
    name: "backendPool",
    object: backendPool(["a"]),
    operations: [
      ...owners.flatMap((backend) => booleans.map((healthy) => ({ _tag: "SetHealth", backend, healthy }))),
      { _tag: "Choose" },
      { _tag: "Choose" },
    ],
    results: [{ _tag: "SetHealthOk" }, ...[...owners, null].map((backend) => ({ _tag: "ChooseOk", backend }))],
  },
  {
    name: "balanced round robin",
    object: balanced(roundRobin, { a: 1, b: 1 }),
    operations: [
      ...booleans.map((healthy) => ({ _tag: "SetHealth", backend: "a", healthy })),
      { _tag: "Choose" },
      { _tag: "Choose" },
      { _tag: "Choose" },
    ],
    results: [{ _tag: "SetHealthOk" }, ...[...owners, null].map((backend) => ({ _tag: "ChooseOk", backend }))],
  },
  {
    name: "consensus in two instances",
    object: consensus(),
    operations: ["i", "j"].flatMap((instance) => [
      { _tag: "Propose", instance, value: 1 },
      { _tag: "Propose", instance, value: 2 },
      { _tag: "Learn", instance },
    ]),
    results: [null, 1, 2].flatMap((value) => [{ _tag: "LearnOk", value }, { _tag: "ProposeOk", value }]),
  },
  ...[["a"], owners].map((participants): Subject => ({
    name: `atomicCommit of two transactions by ${participants.join(" and ")}`,
    object: atomicCommit(participants),
    operations: ["t", "u"].flatMap((transaction) =>
      participants.flatMap((participant) => [
        ...booleans.map((yes) => ({ _tag: "Vote", transaction, participant, yes })),
        { _tag: "Decide", transaction, participant },
      ])
    ),
    results: [{ _tag: "VoteOk" }, ...booleans.map((committed) => ({ _tag: "DecideOk", committed }))],
  })),
]

/** The states of the partitions used so far. Each starts in the object's initial state. */
type States = { readonly [part: string]: unknown }

/** The possible states after an operation with this result, or with any result if none is given. */
const after = (
  { object }: Subject,
  states: States,
  operation: unknown,
  answer?: { readonly result: unknown },
): ReadonlyArray<States> => {
  const part = object.part?.(operation) ?? ""
  const state = part in states ? states[part] : object.initial
  if ("step" in object) return object.step(state, operation, answer).map((next) => ({ ...states, [part]: next }))
  const [next, result] = object.apply(state, operation)
  return answer === undefined || encode(result) === encode(answer.result) ? [{ ...states, [part]: next }] : []
}

const fits = (operation: Tagged, result: Tagged): boolean =>
  result._tag === `${operation._tag}Ok` || (operation._tag === "Dequeue" && result._tag === "Empty")

/**
 * Generates concurrent histories by running the object, then corrupts up to two results or operations. Some operations
 * are indeterminate, and some fail.
 */
export const randomHistory = (subject: Subject): fc.Arbitrary<ReadonlyArray<RecordedOperation<any, any>>> => {
  const choice = fc.nat(1_000)
  return fc.record({
    steps: fc.array(fc.record({ process: fc.nat(2), choice }), { maxLength: 18, size: "max" }),
    lies: fc.array(fc.record({ which: choice, result: choice }), { maxLength: 2, size: "max" }),
    /** Whether each owner is tied to one process, so that its operations are sequential. */
    isOwn: fc.boolean(),
  }).map(({ isOwn, lies, steps }) => {
    type Open = { readonly at: number; readonly operation: Tagged; result?: unknown }
    const open = new Map<string, Open>()
    const operations: Array<RecordedOperation<any, any>> = []
    let state: States = {}
    let invoked = 0
    steps.forEach(({ choice, process: number }, at) => {
      const process = `p${number}`
      const own = open.get(process)
      if (own === undefined) {
        // Brute force is too slow for more operations.
        if (invoked++ === 5) return
        const own = subject.operations.filter((operation) => {
          const owner = operation["owner"] ?? operation["participant"]
          return owner === undefined || owner === owners[number]
        })
        const possible = isOwn && own.length > 0 ? own : subject.operations
        open.set(process, { at, operation: possible[choice % possible.length] })
      } else if ("result" in own) {
        open.delete(process)
        operations.push({
          process,
          operation: own.operation,
          invoked: own.at,
          outcome: { _tag: "Ok", result: own.result, at },
        })
      } else if (choice % 7 < 2) {
        open.delete(process)
        operations.push({
          process,
          operation: own.operation,
          invoked: own.at,
          outcome: choice % 7 === 0 ? { _tag: "Failed", at } : { _tag: "Unknown" },
        })
        if (choice % 7 === 1 && choice % 2 === 0) state = after(subject, state, own.operation)[0] ?? state
      } else {
        const possible = subject.results.filter((result) =>
          fits(own.operation, result) && after(subject, state, own.operation, { result }).length > 0
        )
        const result = possible[choice % Math.max(1, possible.length)]
        if (result === undefined) return
        state = after(subject, state, own.operation, { result })[0]
        open.set(process, { ...own, result })
      }
    })
    for (const [process, { at, operation }] of open) {
      operations.push({ process, operation, invoked: at, outcome: { _tag: "Unknown" } })
    }
    const answered = operations.filter(({ outcome }) => outcome._tag === "Ok")
    const corrupted = new Map(lies.map(({ result, which }) => [answered[which % Math.max(1, answered.length)], result]))
    return operations.map((recorded) => {
      const lie = corrupted.get(recorded)
      if (lie === undefined || recorded.outcome._tag !== "Ok") return recorded
      const resultsOf = (operation: Tagged) => subject.results.filter((result) => fits(operation, result))
      const operation = resultsOf(recorded.operation).length > 1
        ? recorded.operation
        : subject.operations[lie % subject.operations.length]
      const possible = resultsOf(operation)
      return { ...recorded, operation, outcome: { ...recorded.outcome, result: possible[lie % possible.length] } }
    })
  })
}

/** Generates sequential histories of two processes, whose queries may read stale states. */
export const staleHistory = (subject: Subject): fc.Arbitrary<ReadonlyArray<RecordedOperation<any, any>>> =>
  fc.array(fc.record({ process: fc.nat(1), choice: fc.nat(1_000), age: fc.nat(2) }), { maxLength: 5 }).map((steps) => {
    const states: Array<States> = [{}]
    return steps.flatMap(({ age, choice, process }, index) => {
      const operation = subject.operations[choice % subject.operations.length]
      const isReadOnly = subject.object.isQuery?.(operation) === true
      const state = isReadOnly ? (states[Math.max(0, states.length - 1 - age)] ?? {}) : (states.at(-1) ?? {})
      const possible = subject.results.filter((result) =>
        fits(operation, result) && after(subject, state, operation, { result }).length > 0
      )
      const result = possible[choice % Math.max(1, possible.length)]
      if (result === undefined) return []
      if (!isReadOnly) states.push(after(subject, state, operation, { result })[0])
      return [{
        process: `p${process}`,
        operation,
        invoked: 2 * index,
        outcome: { _tag: "Ok" as const, result, at: 2 * index + 1 },
      }]
    })
  })

/** Generates histories with arbitrary results of the right type. Most are inconsistent. */
export const wildHistory = (subject: Subject): fc.Arbitrary<ReadonlyArray<RecordedOperation<any, any>>> => {
  const choice = fc.nat(1_000)
  const step = fc.record({ process: fc.nat(2), choice, result: choice, lasts: fc.nat(4) })
  return fc.array(step, { minLength: 1, maxLength: 4, size: "max" }).map((steps) => {
    const over = [0, 0, 0]
    return steps.map(({ choice, lasts, process, result }, index) => {
      const operation = subject.operations[choice % subject.operations.length]
      const possible = subject.results.filter((result) => fits(operation, result))
      const invoked = Math.max(index, over[process]) + 0.25
      const at = invoked + lasts + 0.5
      over[process] = at
      return {
        process: `p${process}`,
        operation,
        invoked,
        outcome: { _tag: "Ok" as const, result: possible[result % possible.length], at },
      }
    })
  })
}

const completedAt = ({ outcome }: RecordedOperation): number => outcome._tag === "Unknown" ? Infinity : outcome.at

/** The consistency model and the staleness bounds to check. */
export interface BruteForceOptions {
  readonly consistency: Consistency
  readonly versions?: number
  readonly time?: number
  /** For session guarantees, the process whose results are checked; all by default. */
  readonly process?: string | undefined
}

/** Searches for a valid order of all the operations in `must` and any of those in `may`. */
const hasOrder = (
  subject: Subject,
  must: ReadonlyArray<RecordedOperation<any, any>>,
  may: ReadonlyArray<RecordedOperation<any, any>>,
  options: {
    /** Whether `one` can no longer take effect once `other` has. */
    readonly precedes: (one: RecordedOperation, other: RecordedOperation) => boolean
    readonly isJudged?: (recorded: RecordedOperation) => boolean
    readonly versions?: number
  },
): boolean => {
  const { isJudged = () => true, precedes, versions = 1 } = options
  const partOf = (operation: unknown): string | undefined => subject.object.part?.(operation)
  /** The states so far, oldest first, each with the partition that changed. */
  type Run = ReadonlyArray<{ readonly state: States; readonly part: string | undefined }>
  const search = (
    runs: ReadonlyArray<Run>,
    must: ReadonlyArray<RecordedOperation<any, any>>,
    may: ReadonlyArray<RecordedOperation<any, any>>,
  ): boolean =>
    runs.length > 0 && (must.length === 0 || [...must, ...may].some((next) => {
      const others = must.filter((other) => other !== next)
      if (others.some((other) => precedes(other, next))) return false
      const { operation, outcome } = next
      const answer = must.includes(next) && isJudged(next) && outcome._tag === "Ok"
        ? { result: outcome.result }
        : undefined
      const states = isQuery(subject, next)
        ? runs.filter((run) =>
          run.filter(({ part }, at) => at === 0 || part === partOf(operation)).slice(-versions)
            .some(({ state }) => after(subject, state, operation, answer).length > 0)
        )
        : runs.flatMap((run) =>
          after(subject, run.at(-1)?.state ?? {}, operation, answer).map((state) => [
            ...run,
            { state, part: partOf(operation) },
          ])
        )
      return search(states, others, may.filter((other) => other !== next && !precedes(other, next)))
    }))
  return search([[{ state: {}, part: undefined }]], must, may)
}

/** The operations that a replica has applied, in order, up to the last of its own process. */
type Applied = ReadonlyArray<RecordedOperation<any, any>>

/** All interleavings of a process's operations with remote updates that explain its results. */
const replicasOf = (subject: Subject, history: Applied, process: string): ReadonlyArray<Applied> => {
  const found: Array<Applied> = []
  const search = (states: ReadonlyArray<States>, taken: Applied, own: Applied, others: Applied): void => {
    if (states.length === 0) return
    if (own.every(({ outcome }) => outcome._tag !== "Ok") && (taken.at(-1)?.process ?? process) === process) {
      found.push(taken)
    }
    const [next, ...rest] = own
    if (next === undefined) return
    const { operation, outcome } = next
    const answer = outcome._tag === "Ok" ? { result: outcome.result } : undefined
    search(states.flatMap((state) => after(subject, state, operation, answer)), [...taken, next], rest, others)
    if (outcome._tag !== "Ok") search(states, taken, rest, others)
    for (const other of others) {
      const reached = states.flatMap((state) => after(subject, state, other.operation))
      search(reached, [...taken, other], own, others.filter((one) => one !== other))
    }
  }
  const own = history.filter((one) => one.process === process)
  search(
    [{}],
    [],
    own,
    history.filter((one) => one.process !== process && !isQuery(subject, one)),
  )
  return found
}

/**
 * Whether replica `one` applies each update of `process` only after the updates that precede it at its origin, `other`.
 */
const respects = (subject: Subject, one: Applied, other: Applied, process: string): boolean =>
  one.every((change, at) => {
    if (change.process !== process) return true
    const made = other.indexOf(change)
    const before = new Set(one.slice(0, at))
    return made >= 0 &&
      other.slice(0, made).every((earlier) => isQuery(subject, earlier) || before.has(earlier))
  })

/** Whether an interleaving can be chosen for each process so that all respect causality. */
const agree = (
  subject: Subject,
  left: ReadonlyArray<readonly [string, ReadonlyArray<Applied>]>,
  chosen: ReadonlyArray<readonly [string, Applied]>,
): boolean => {
  const [next, ...others] = left
  if (next === undefined) return true
  const [process, replicas] = next
  return replicas.some((replica) =>
    chosen.every(([other, taken]) =>
      respects(subject, replica, taken, other) && respects(subject, taken, replica, process)
    ) && agree(subject, others, [...chosen, [process, replica]])
  )
}

const isQuery = ({ object }: Subject, { operation }: RecordedOperation): boolean => object.isQuery?.(operation) === true

/**
 * Checks a history by trying all orders, straight from the definitions. Returns `undefined` if the check is vacuous.
 */
export const bruteForce = (
  subject: Subject,
  history: ReadonlyArray<RecordedOperation<any, any>>,
  { consistency, process, time = 0, versions = 1 }: BruteForceOptions,
): boolean | undefined => {
  const isReadOnly = (one: RecordedOperation): boolean => isQuery(subject, one)
  const answered = history.filter(({ outcome }) => outcome._tag === "Ok")
  const unknown = history.filter(({ outcome }) => outcome._tag === "Unknown")
  const inProgramOrder = (one: RecordedOperation, other: RecordedOperation): boolean =>
    one.process === other.process &&
    (one.invoked - other.invoked || history.indexOf(one) - history.indexOf(other)) < 0
  switch (consistency) {
    case "linearizable":
      return hasOrder(subject, answered, unknown, {
        versions,
        precedes: (one, other) =>
          completedAt(one) < other.invoked - (isReadOnly(other) ? time : 0) ||
          (one.outcome._tag === "Ok" && inProgramOrder(one, other) && !(isReadOnly(other) && time > 0)),
      })
    case "causal": {
      const happened = history.filter(({ outcome }) => outcome._tag !== "Failed").toSorted((one, other) =>
        one.invoked - other.invoked
      )
      const processes = [...new Set(happened.map(({ process }) => process))]
      return agree(subject, processes.map((process) => [process, replicasOf(subject, happened, process)]), [])
    }
    case "sequential":
      return hasOrder(subject, answered, unknown, { precedes: inProgramOrder })
    case "convergent": {
      const last = Math.max(-Infinity, ...answered.filter((one) => !isReadOnly(one)).map(completedAt))
      const must = answered.filter((one) => !isReadOnly(one) || one.invoked > last)
      if (!must.some(isReadOnly)) return undefined
      return hasOrder(subject, must, unknown, {
        isJudged: isReadOnly,
        precedes: (one, other) => !isReadOnly(one) && isReadOnly(other) && one.outcome._tag === "Ok",
      })
    }
    default:
      return (process === undefined ? [...new Set(history.map(({ process }) => process))] : [process]).every(
        (process) => {
          const isOwn = (one: RecordedOperation): boolean => one.process === process
          const changes = (some: typeof history) => some.filter((one) => isOwn(one) || !isReadOnly(one))
          const writes = consistency === "monotonic-writes"
          const must = changes(answered).filter((one) => isOwn(one) || writes)
          return hasOrder(
            subject,
            must,
            changes(history).filter((one) => one.outcome._tag !== "Failed" && !must.includes(one)),
            {
              isJudged: isOwn,
              precedes: (one, other) => {
                if (!inProgramOrder(one, other)) return false
                if (writes && !isReadOnly(one) && !isReadOnly(other)) return true
                if (!isOwn(one)) return false
                // No query sees a later update of its own process.
                if (isReadOnly(one)) return !isReadOnly(other) || consistency === "monotonic-reads"
                return consistency === "read-your-writes" && one.outcome._tag === "Ok"
              },
            },
          )
        },
      )
  }
}
