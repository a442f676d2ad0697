/**
 * # A reusable barrier
 *
 * Implements a {@link Barrier | barrier} with semaphores. Follows the TLA+ specification `Barriers`.
 *
 * There are two chambers, each with a gate (a turnstile). The last process to enter a chamber opens its gate for all.
 * With a single chamber, a fast process could come around, pass the gate while it is still open, and leave another
 * process behind.
 *
 * @module
 */
import { Schema } from "effect"
import { type Model, range, record, type RecordOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { Barrier } from "./barrier.ts"

/**
 * The program counter of a process of {@link Barriers}, with the labels of the TLA+ specification.
 *
 * @category Concurrency
 */
export const BarriersPc = Schema.Literals([
  ...["a0", "a1", "a2", "a3", "a4", "a5", "a6"] as const,
  ...["a7", "a8", "a9", "a10", "a11", "a12"] as const,
])

/**
 * The variables of {@link Barriers}.
 *
 * @category Concurrency
 */
export type Barriers = {
  readonly pc: RecordOf<number, typeof BarriersPc>
  /** Whether the lock is free. */
  readonly free: Schema.Boolean
  /** The number of processes that can still pass each gate. */
  readonly gate1: Schema.Schema<number>
  readonly gate2: Schema.Schema<number>
  /** The number of processes between the critical sections of the two chambers. */
  readonly rdv: Schema.Schema<number>
}

/**
 * The barrier for `N` processes, numbered from 1.
 *
 * | property | formula |
 * |---|---|
 * | `LockInv` | at most one process is at `a2` to `a5` or `a8` to `a11`, and none if `free` |
 * | `BSpec` | `Barriers ⇒ Barrier`, with `pc[p]` mapped to `b0` at `a0`, and at `a11` and `a12` while the second gate is open; else to `b1` |
 *
 * @category Concurrency
 */
export const Barriers = (constants: { readonly processes: number }): Model<Barriers> => {
  const { processes } = knownOptions("Barriers", constants, ["processes"])
  const N = processes
  const P = range(1, N)
  const upToN = Schema.Literals(range(0, N))
  const { action, always, model, refines } = variables({
    pc: record(P, BarriersPc),
    free: Schema.Boolean,
    gate1: upToN,
    gate2: upToN,
    rdv: upToN,
  })
  const isCritical = (pc: typeof BarriersPc.Type): boolean => !["a0", "a1", "a6", "a7", "a12"].includes(pc)
  return model({
    name: "Barriers",
    initial: { pc: () => "a0", free: true, gate1: 0, gate2: 0, rdv: 0 },
    actions: {
      a0: action({ p: P }, (s, { p }) => s.pc[p] === "a0" && { pc: { [p]: "a1" } }),
      a1: action({ p: P }, (s, { p }) => s.pc[p] === "a1" && s.free && { free: false, pc: { [p]: "a2" } }),
      a2: action({ p: P }, (s, { p }) => s.pc[p] === "a2" && { rdv: s.rdv + 1, pc: { [p]: "a3" } }),
      a3: action({ p: P }, (s, { p }) => s.pc[p] === "a3" && { pc: { [p]: s.rdv === N ? "a4" : "a5" } }),
      a4: action({ p: P }, (s, { p }) => s.pc[p] === "a4" && { gate1: s.gate1 + N, pc: { [p]: "a5" } }),
      a5: action({ p: P }, (s, { p }) => s.pc[p] === "a5" && { free: true, pc: { [p]: "a6" } }),
      a6: action({ p: P }, (s, { p }) => s.pc[p] === "a6" && s.gate1 > 0 && { gate1: s.gate1 - 1, pc: { [p]: "a7" } }),
      a7: action({ p: P }, (s, { p }) => s.pc[p] === "a7" && s.free && { free: false, pc: { [p]: "a8" } }),
      a8: action({ p: P }, (s, { p }) => s.pc[p] === "a8" && { rdv: s.rdv - 1, pc: { [p]: "a9" } }),
      a9: action({ p: P }, (s, { p }) => s.pc[p] === "a9" && { pc: { [p]: s.rdv === 0 ? "a10" : "a11" } }),
      a10: action({ p: P }, (s, { p }) => s.pc[p] === "a10" && { gate2: s.gate2 + N, pc: { [p]: "a11" } }),
      a11: action({ p: P }, (s, { p }) => s.pc[p] === "a11" && { free: true, pc: { [p]: "a12" } }),
      a12: action(
        { p: P },
        (s, { p }) => s.pc[p] === "a12" && s.gate2 > 0 && { gate2: s.gate2 - 1, pc: { [p]: "a0" } },
      ),
    },
    properties: {
      LockInv: always((s) => P.filter((p) => isCritical(s.pc[p])).length <= (s.free ? 0 : 1)),
      BSpec: refines(Barrier({ processes }), {
        pc: (s) => (p) => {
          const isLeaving = s.pc[p] === "a11" || s.pc[p] === "a12"
          return s.pc[p] === "a0" || (isLeaving && s.gate2 > 0) ? "b0" : "b1"
        },
      }),
    },
  })
}
