/**
 * Histories as model state: the operations that clients invoked on a concurrent object, their results, and tests for
 * linearizability and sequential consistency.
 *
 * A history stores no timestamps. It has only each client's order of operations and, for each operation, how many
 * operations of every other client had completed when it was invoked. So runs that no consistency check can distinguish
 * have the same history, which keeps state spaces small.
 *
 * @module
 */
import type { Entry } from "./entry-table.ts"
import { withGuardedObject } from "./guarded-object.ts"
import type { SequentialObject } from "./sequential-object.ts"
import { Transitions } from "./transitions.ts"
import { WitnessSearch } from "./witness.ts"

/**
 * The number of completed operations of each client.
 *
 * @category Histories
 */
export type CompletedCounts = { readonly [client: string]: number }

/**
 * An operation that was invoked and has not returned.
 *
 * @category Histories
 */
export interface Pending {
  readonly operation: unknown
  /** Its real-time predecessors: for each other client, the number of operations completed at the invocation. */
  readonly after: CompletedCounts
}

/**
 * An operation that has returned, with its result.
 *
 * @category Histories
 */
export interface Completed extends Pending {
  readonly result: unknown
}

/**
 * The operations of one client, which has at most one pending at a time.
 *
 * @category Histories
 */
export interface ClientHistory {
  readonly completed: ReadonlyArray<Completed>
  readonly pending: Pending | null
  /**
   * The operations that it stopped waiting for, in invocation order. The `after` of each also counts the client's own
   * completed operations, which gives its position among them.
   */
  readonly abandoned?: ReadonlyArray<Pending>
}

/**
 * A concurrent history: the operations of each client.
 *
 * @category Histories
 */
export type History = { readonly [client: string]: ClientHistory }

/**
 * The history without operations.
 *
 * @category Histories
 */
export const emptyHistory: History = {}

const clientOf = (history: History, client: string): ClientHistory =>
  Object.hasOwn(history, client) ? history[client] : { completed: [], pending: null }

/**
 * Adds an invocation to a history. If the client already has a pending operation, that one is abandoned and stays
 * pending forever.
 *
 * @example
 * ```ts
 * import { emptyHistory, invoked } from "touchstone"
 *
 * invoked(emptyHistory, "c1", { _tag: "Read" })["c1"]?.pending?.operation // => { _tag: "Read" }
 * ```
 *
 * @category Histories
 */
export const invoked = (history: History, client: string, operation: unknown): History => {
  const { abandoned = [], pending, ...rest } = clientOf(history, client)
  const own = rest.completed.length
  const allAbandoned = pending === null
    ? abandoned
    : [...abandoned, { ...pending, after: { ...pending.after, ...(own > 0 && { [client]: own }) } }]
  const after = Object.fromEntries(
    Object.entries(history)
      .filter(([other, { completed }]) => other !== client && completed.length > 0)
      .map(([other, { completed }]) => [other, completed.length]),
  )
  return {
    ...history,
    [client]: {
      ...rest,
      pending: { operation, after },
      ...(allAbandoned.length > 0 && { abandoned: allAbandoned }),
    },
  }
}

/**
 * Adds a response to a history, which completes the client's pending operation. If there is none, the history is
 * unchanged.
 *
 * @example
 * ```ts
 * import { emptyHistory, invoked, returned } from "touchstone"
 *
 * const pending = invoked(emptyHistory, "c1", { _tag: "Read" })
 * returned(pending, "c1", { _tag: "ReadOk", value: 0 })["c1"]?.completed.length // => 1
 * ```
 *
 * @category Histories
 */
export const returned = (history: History, client: string, result: unknown): History => {
  const { completed, pending, ...rest } = clientOf(history, client)
  if (pending === null) return history
  return { ...history, [client]: { ...rest, completed: [...completed, { ...pending, result }], pending: null } }
}

type Operation = Pending | Completed

const isCompleted = (operation: Operation): operation is Completed => "result" in operation

/** An operation, with the number of its own client's operations that had completed when it was invoked. */
type IndexedOperation = readonly [operation: Operation, own: number]

const placed = (client: string, { abandoned = [], completed, pending }: ClientHistory) => ({
  completed: completed.map((operation, index): IndexedOperation => [operation, index]),
  pending: pending === null ? [] : [[pending, completed.length] as IndexedOperation],
  abandoned: abandoned.map((operation): IndexedOperation => [operation, operation.after[client] ?? 0]),
})

/** The logical time of an invocation: the number of operations completed before it. */
const invokedAt = ([{ after }, own]: IndexedOperation, client: string): number =>
  Object.entries(after).reduce((sum, [other, answers]) => other === client ? sum : sum + answers, own)

/**
 * The latest possible response time of each client's operations, on the scale of `invokedAt`. An invocation that
 * follows n responses bounds their times by n - 1; a response that no invocation follows gets `Infinity`.
 */
const responseTimes = (history: History): ReadonlyMap<string, ReadonlyArray<number>> => {
  const clients = Object.entries(history)
  const latest = new Map(clients.map(([client, { completed }]) => [client, completed.map(() => Infinity)]))
  for (const [client, own] of clients) {
    const { completed, abandoned, pending } = placed(client, own)
    for (const operation of [...completed, ...abandoned, ...pending]) {
      const before = invokedAt(operation, client) - 1
      for (const [other, answers] of Object.entries({ ...operation[0].after, [client]: operation[1] })) {
        const times = latest.get(other) ?? []
        if (answers > 0) times[answers - 1] = Math.min(times[answers - 1], before)
      }
    }
  }
  for (const times of latest.values()) {
    for (let index = times.length - 2; index >= 0; index--) {
      times[index] = Math.min(times[index], times[index + 1])
    }
  }
  return latest
}

/**
 * Splits a history into threads, each of which takes effect in order. Under real-time order, an abandoned operation
 * gets its own thread, because it may take effect at any time after its invocation. Otherwise it keeps its position in
 * program order.
 */
const threadsOf = (history: History, realTime: boolean): ReadonlyArray<ReadonlyArray<Entry>> => {
  const times = realTime ? responseTimes(history) : undefined
  return Object.entries(history).flatMap(([client, own]) => {
    const { completed, abandoned, pending } = placed(client, own)
    const entry = (operation: IndexedOperation, returned = Infinity): Entry => ({
      operation: operation[0].operation,
      answer: isCompleted(operation[0]) ? { result: operation[0].result } : undefined,
      invoked: realTime ? invokedAt(operation, client) : 0,
      returned,
    })
    if (times === undefined) {
      // The sort is stable, so an abandoned operation precedes the later operation that has the same index.
      return [
        [...abandoned, ...completed, ...pending].toSorted(([, one], [, other]) => one - other).map((placed) =>
          entry(placed)
        ),
      ]
    }
    return [
      [
        ...completed.map((operation, index) => entry(operation, times.get(client)?.[index])),
        ...pending.map((operation) => entry(operation)),
      ],
      ...abandoned.map((operation) => [entry(operation)]),
    ]
  })
}

/** @param realTime - whether an operation that returned before another was invoked must precede it. */
const hasWitness = <S>(object: SequentialObject<S, any, any>, history: History, realTime: boolean): boolean =>
  withGuardedObject(object, (guarded) => {
    const search = new WitnessSearch(new Transitions(guarded), threadsOf(history, realTime))
    search.run()
    return search.ending === "found"
  })

/**
 * Tests a history for linearizability: every operation appears to take effect atomically at some point between its
 * invocation and its response (Herlihy and Wing, *Linearizability: a correctness condition for concurrent objects*, ACM
 * TOPLAS 12(3), 1990). A pending operation may or may not have taken effect.
 *
 * @param object - the sequential specification.
 *
 * @example
 * ```ts
 * import { emptyHistory, invoked, isLinearizable, register, returned } from "touchstone"
 *
 * const written = invoked(emptyHistory, "c1", { _tag: "Write", value: 1 })
 * const stale = returned(invoked(returned(written, "c1", { _tag: "WriteOk" }), "c2", { _tag: "Read" }), "c2", {
 *   _tag: "ReadOk",
 *   value: 0,
 * })
 * isLinearizable(register(0), stale) // => false
 * ```
 *
 * @category Histories
 */
export const isLinearizable = <S>(object: SequentialObject<S, any, any>, history: History): boolean =>
  hasWitness(object, history, true)

/**
 * Tests a history for sequential consistency: some total order that respects each client's program order explains all
 * results (Lamport, *How to make a multiprocessor computer that correctly executes multiprocess programs*, 1979). A
 * pending operation may be omitted. Unless a client abandoned an operation, this is weaker than {@link isLinearizable}:
 * it allows stale reads.
 *
 * @param object - the sequential specification.
 *
 * @example
 * ```ts
 * import { emptyHistory, invoked, isSequentiallyConsistent, register, returned } from "touchstone"
 *
 * const written = invoked(emptyHistory, "c1", { _tag: "Write", value: 1 })
 * const stale = returned(invoked(returned(written, "c1", { _tag: "WriteOk" }), "c2", { _tag: "Read" }), "c2", {
 *   _tag: "ReadOk",
 *   value: 0,
 * })
 * isSequentiallyConsistent(register(0), stale) // => true
 * ```
 *
 * @category Histories
 */
export const isSequentiallyConsistent = <S>(object: SequentialObject<S, any, any>, history: History): boolean =>
  hasWitness(object, history, false)

/**
 * An event of a system that a {@link Recording} can turn into an invocation or a response.
 *
 * @category Histories
 */
export type Observation =
  | { readonly _tag: "Sent"; readonly from: string; readonly to: string; readonly message: any }
  | { readonly _tag: "Delivered"; readonly from: string; readonly to: string; readonly message: any }
  | { readonly _tag: "Chosen"; readonly process: string; readonly input: string; readonly args: any }
  | { readonly _tag: "Replied"; readonly from: string; readonly value: any }

/**
 * Defines how a system records its history: which observations are invocations, and which are responses.
 *
 * @example A read from an asynchronous backup is sequentially consistent, but not linearizable.
 * ```ts
 * import { check, ignore, isLinearizable, isSequentiallyConsistent, machine, named, system } from "touchstone"
 * import { type Observation, Read, ReadOk, register, unordered, Write, WriteOk } from "touchstone"
 * import { Effect, Schema } from "effect"
 *
 * const Copy = Schema.TaggedStruct("Copy", { value: Schema.Int })
 * const copy = Copy.make({ value: 1 })
 *
 * const primaries = machine({ volatile: { value: Schema.Int }, messages: Copy, replies: WriteOk })
 * const primary = primaries.process({
 *   initial: { value: 0 },
 *   inputs: {
 *     write: primaries.input(({ value }) =>
 *       value === 1
 *         ? ignore
 *         : primaries.next({ value: 1 }, primaries.send("backup", copy), primaries.reply(WriteOk.make({})))
 *     ),
 *   },
 * })
 *
 * const backups = machine({
 *   volatile: { value: Schema.Int, reads: Schema.Int },
 *   messages: Copy,
 *   replies: ReadOk,
 * })
 * const backup = backups.process({
 *   initial: { value: 0, reads: 0 },
 *   inputs: {
 *     read: backups.input(({ reads, value }) =>
 *       reads === 2 ? ignore : backups.next({ value, reads: reads + 1 }, backups.reply(ReadOk.make({ value })))
 *     ),
 *   },
 *   receive: { Copy: ({ reads }, { value }) => backups.next({ value, reads }) },
 * })
 *
 * const { always, model } = system({
 *   name: "A cache",
 *   processes: [named("primary", primary), named("backup", backup)],
 *   network: unordered(),
 *   recording: {
 *     invocation: (seen: Observation) =>
 *       seen._tag === "Chosen"
 *         ? { client: seen.process, operation: seen.input === "write" ? Write.make({ value: 1 }) : Read.make({}) }
 *         : undefined,
 *     response: (seen: Observation) =>
 *       seen._tag === "Replied" ? { client: seen.from, result: seen.value } : undefined,
 *   },
 * })
 *
 * const cache = model({
 *   linearizable: always((s) => isLinearizable(register(0), s.history)),
 *   sequential: always((s) => isSequentiallyConsistent(register(0), s.history)),
 * })
 * const { properties } = Effect.runSync(check(cache, { keepGoing: true }))
 * properties.map(({ verdict }) => verdict) // => ["violated", "holds"]
 * ```
 *
 * @category Histories
 */
export interface Recording {
  /** Returns the client and the operation, if the observation is an invocation. */
  readonly invocation: (
    observation: Observation,
  ) => { readonly client: string; readonly operation: unknown } | undefined
  /** Returns the client and the result, if the observation is a response. */
  readonly response: (observation: Observation) => { readonly client: string; readonly result: unknown } | undefined
}
