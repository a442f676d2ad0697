/**
 * # Incrementing a shared counter
 *
 * The classic lost update: threads read a shared counter into a local variable, and write back that value plus one.
 * With a lock around both steps, no update is lost. These are ports of Stateright's examples `increment.rs` and
 * `increment_lock.rs`, with the same state counts.
 *
 * @module
 */
import { Schema } from "effect"
import { type Model, names, range, record, type RecordOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

/**
 * The program counter of a thread: about to read, about to write, or done.
 *
 * @category Counters
 */
export const IncrementPc = Schema.Literals(["read", "write", "done"])
/**
 * The program counter of a thread that uses a lock.
 *
 * @category Counters
 */
export const LockedPc = Schema.Literals(["lock", "read", "write", "release", "done"])

type Counter = Schema.Literals<ReadonlyArray<number>>

/**
 * The variables of {@link increment}.
 *
 * @category Counters
 */
export type Increment = {
  readonly counter: Counter
  readonly local: RecordOf<`t${number}`, Counter>
  readonly pc: RecordOf<`t${number}`, typeof IncrementPc>
}

/**
 * Threads that increment a counter without a lock.
 *
 * | property | formula |
 * |---|---|
 * | `neverTooMany` | `counter ≤ ‖{t : pc[t] = done}‖` |
 * | `mayLose` | some behaviour leads to `(∀ t : pc[t] = done) ∧ counter < ‖threads‖`, if there are two threads or more |
 *
 * @param constants - `threads`: the number of threads.
 * @category Counters
 */
export const increment = (constants: { readonly threads: number }): Model<Increment> => {
  const { threads } = knownOptions("increment", constants, ["threads"])
  const Thread = names("t", threads)
  const Count = Schema.Literals(range(0, threads))
  const { action, always, model, reachable } = variables({
    counter: Count,
    local: record(Thread, Count),
    pc: record(Thread, IncrementPc),
  })
  return model({
    name: "Increment",
    initial: { counter: 0, local: () => 0, pc: () => "read" },
    actions: {
      read: action(
        { t: Thread },
        (s, { t }) => s.pc[t] === "read" && { local: { [t]: s.counter }, pc: { [t]: "write" } },
      ),
      write: action(
        { t: Thread },
        (s, { t }) => s.pc[t] === "write" && { counter: s.local[t] + 1, pc: { [t]: "done" } },
      ),
    },
    properties: {
      neverTooMany: always((s) => s.counter <= Thread.filter((t) => s.pc[t] === "done").length),
      ...(threads > 1 && {
        mayLose: reachable((s) => Thread.every((t) => s.pc[t] === "done") && s.counter < threads),
      }),
    },
  })
}

/**
 * The variables of {@link incrementLock}.
 *
 * @category Counters
 */
export type IncrementLock = {
  readonly counter: Counter
  readonly locked: Schema.Boolean
  readonly local: RecordOf<`t${number}`, Counter>
  readonly pc: RecordOf<`t${number}`, typeof LockedPc>
}

/**
 * Threads that increment a counter under a lock.
 *
 * | property | formula |
 * |---|---|
 * | `nothingLost` | `counter = ‖{t : pc[t] ∈ {release, done}}‖` |
 * | `mutualExclusion` | `‖{t : pc[t] ∈ {read, write, release}}‖ ≤ 1` |
 * | `ends` | in every terminal state, all threads are done |
 *
 * @param constants - `threads`: the number of threads.
 * @category Counters
 */
export const incrementLock = (constants: { readonly threads: number }): Model<IncrementLock> => {
  const { threads } = knownOptions("incrementLock", constants, ["threads"])
  const Thread = names("t", threads)
  const Count = Schema.Literals(range(0, threads))
  const { action, always, deadlockFree, model } = variables({
    counter: Count,
    locked: Schema.Boolean,
    local: record(Thread, Count),
    pc: record(Thread, LockedPc),
  })
  return model({
    name: "IncrementLock",
    initial: { counter: 0, locked: false, local: () => 0, pc: () => "lock" },
    actions: {
      lock: action(
        { t: Thread },
        (s, { t }) => s.pc[t] === "lock" && !s.locked && { locked: true, pc: { [t]: "read" } },
      ),
      read: action(
        { t: Thread },
        (s, { t }) => s.pc[t] === "read" && { local: { [t]: s.counter }, pc: { [t]: "write" } },
      ),
      write: action(
        { t: Thread },
        (s, { t }) => s.pc[t] === "write" && { counter: s.local[t] + 1, pc: { [t]: "release" } },
      ),
      release: action(
        { t: Thread },
        (s, { t }) => s.pc[t] === "release" && s.locked && { locked: false, pc: { [t]: "done" } },
      ),
    },
    properties: {
      nothingLost: always((s) =>
        s.counter === Thread.filter((t) => s.pc[t] === "release" || s.pc[t] === "done").length
      ),
      mutualExclusion: always((s) =>
        Thread.filter((t) => s.pc[t] === "read" || s.pc[t] === "write" || s.pc[t] === "release").length <= 1
      ),
      ends: deadlockFree((s) => Thread.every((t) => s.pc[t] === "done")),
    },
  })
}
