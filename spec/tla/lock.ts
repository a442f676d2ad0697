/**
 * # A lock
 *
 * The abstract specification of mutual exclusion. Follows the TLA+ specification `Lock`.
 *
 * Two processes repeat four steps: a non-critical section, acquiring the lock, the critical section, and releasing the
 * lock. The lock is one variable with an atomic test-and-set. {@link Peterson | Peterson's algorithm} implements it
 * with plain reads and writes.
 *
 * @module
 */
import { Schema } from "effect"
import { type Model, record, type RecordOf, variables } from "../../src/index.ts"

/**
 * The two processes.
 *
 * @category Concurrency
 */
export const PROCESSES = [1, 2] as const

/**
 * The program counter of a process of {@link Lock}: outside, about to lock, in the critical section, or about to
 * unlock.
 *
 * @category Concurrency
 */
export const LockPc = Schema.Literals(["outside", "locking", "critical", "unlocking"])

/**
 * The variables of {@link Lock}.
 *
 * @category Concurrency
 */
export type Lock = { readonly pc: RecordOf<1 | 2, typeof LockPc>; readonly free: Schema.Boolean }

/**
 * The abstract lock.
 *
 * | property | formula |
 * |---|---|
 * | `mutualExclusion` | `¬(pc[1] ∈ {critical, unlocking} ∧ pc[2] ∈ {critical, unlocking})` |
 * | `deadlockFree` | some action is always enabled |
 *
 * @category Concurrency
 */
export const Lock = (): Model<Lock> => {
  const { action, always, deadlockFree, model } = variables({ pc: record(PROCESSES, LockPc), free: Schema.Boolean })
  return model({
    name: "Lock",
    initial: { pc: () => "outside", free: true },
    actions: {
      arrive: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "outside" && { pc: { [p]: "locking" } }),
      acquire: action(
        { p: PROCESSES },
        (s, { p }) => s.pc[p] === "locking" && s.free && { free: false, pc: { [p]: "critical" } },
      ),
      leave: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "critical" && { pc: { [p]: "unlocking" } }),
      release: action(
        { p: PROCESSES },
        (s, { p }) => s.pc[p] === "unlocking" && { free: true, pc: { [p]: "outside" } },
      ),
    },
    properties: {
      mutualExclusion: always((s) => !PROCESSES.every((p) => s.pc[p] === "critical" || s.pc[p] === "unlocking")),
      deadlockFree: deadlockFree(),
    },
  })
}
