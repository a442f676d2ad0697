/**
 * # Peterson's algorithm
 *
 * Mutual exclusion of two processes with only reads and writes of shared variables. Follows Peterson, *Myths about the
 * mutual exclusion problem* (Information Processing Letters 12(3), 1981), and the TLA+ specification `Peterson`.
 *
 * To enter, a process sets its flag, gives the turn to the other process, and waits until the other's flag is clear or
 * the turn is its own. If both want to enter, `turn` has only one value, so one of them waits. The order of the two
 * writes matters: if a process gives away the turn before it sets its flag, both can enter the critical section.
 *
 * @module
 */
import { Schema } from "effect"
import { type Model, record, type RecordOf, variables } from "../../src/index.ts"
import { Lock, PROCESSES } from "./lock.ts"

/**
 * The program counter of a process of {@link Peterson}, with the labels of the TLA+ specification.
 *
 * @category Concurrency
 */
export const PetersonPc = Schema.Literals(["a0", "a1", "a2", "a3", "cs", "a4"])

/**
 * The variables of {@link Peterson}.
 *
 * @category Concurrency
 */
export type Peterson = {
  readonly pc: RecordOf<1 | 2, typeof PetersonPc>
  readonly flag: RecordOf<1 | 2, Schema.Boolean>
  readonly turn: Schema.Literals<readonly [1, 2]>
}

/**
 * The other process.
 *
 * @category Concurrency
 */
export const other = (p: 1 | 2): 1 | 2 => (p === 1 ? 2 : 1)

/**
 * Peterson's algorithm for the processes 1 and 2.
 *
 * | property | formula |
 * |---|---|
 * | `mutualExclusion` | `¬(pc[1] ∈ {cs, a4} ∧ pc[2] ∈ {cs, a4})` |
 * | `flagged` | `∀ p : flag[p] ⇔ pc[p] ∈ {a2, a3, cs, a4}` |
 * | `entitled` | `∀ p : pc[p] ∈ {cs, a4} ⇒ turn = p ∨ pc[other(p)] ∈ {a0, a1, a2}` |
 * | `locks` | `Peterson ⇒ Lock`, with `a1`, `a2`, `a3` mapped to `locking`, and the lock free if no process is in `{cs, a4}` |
 * | `deadlockFree` | some action is always enabled |
 *
 * `flagged` and `entitled` make `mutualExclusion` inductive.
 *
 * @category Concurrency
 */
export const Peterson = (): Model<Peterson> => {
  const { action, always, deadlockFree, model, refines } = variables({
    pc: record(PROCESSES, PetersonPc),
    flag: record(PROCESSES, Schema.Boolean),
    turn: Schema.Literals([1, 2]),
  })
  type Pc = typeof PetersonPc.Type
  const inside = (pc: Pc): boolean => pc === "cs" || pc === "a4"
  const outside = (pc: Pc): boolean => pc === "a0" || pc === "a1" || pc === "a2"
  return model({
    name: "Peterson",
    initial: { pc: () => "a0", flag: () => false, turn: 1 },
    actions: {
      a0: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "a0" && { pc: { [p]: "a1" } }),
      a1: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "a1" && { flag: { [p]: true }, pc: { [p]: "a2" } }),
      a2: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "a2" && { turn: other(p), pc: { [p]: "a3" } }),
      a3: action(
        { p: PROCESSES },
        (s, { p }) => s.pc[p] === "a3" && (!s.flag[other(p)] || s.turn === p) && { pc: { [p]: "cs" } },
      ),
      cs: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "cs" && { pc: { [p]: "a4" } }),
      a4: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "a4" && { flag: { [p]: false }, pc: { [p]: "a0" } }),
    },
    properties: {
      mutualExclusion: always((s) => !PROCESSES.every((p) => inside(s.pc[p]))),
      flagged: always({ p: PROCESSES }, (s, { p }) => s.flag[p] === (s.pc[p] !== "a0" && s.pc[p] !== "a1")),
      entitled: always(
        { p: PROCESSES },
        (s, { p }) => !inside(s.pc[p]) || s.turn === p || outside(s.pc[other(p)]),
      ),
      locks: refines(Lock(), {
        pc: (s) => (p) => {
          switch (s.pc[p]) {
            case "a0":
              return "outside"
            case "cs":
              return "critical"
            case "a4":
              return "unlocking"
            default:
              return "locking"
          }
        },
        free: (s) => PROCESSES.every((p) => !inside(s.pc[p])),
      }),
      deadlockFree: deadlockFree(),
    },
  })
}
