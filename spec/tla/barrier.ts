/**
 * # A barrier
 *
 * The abstract specification of a synchronization barrier: no process proceeds until all have arrived. Follows the TLA+
 * specification `Barrier`.
 *
 * @module
 */
import { Schema } from "effect"
import { type Model, range, record, type RecordOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"

/**
 * The program counter of a process of {@link Barrier}: before the barrier (`b0`), or waiting at it (`b1`).
 *
 * @category Concurrency
 */
export const BarrierPc = Schema.Literals(["b0", "b1"])

/**
 * The variables of {@link Barrier}.
 *
 * @category Concurrency
 */
export type Barrier = { readonly pc: RecordOf<number, typeof BarrierPc> }

/**
 * The abstract barrier, which all processes leave in one step.
 *
 * | property | formula |
 * |---|---|
 * | `BarrierProperty` | `∀ p, q : pc[p] = b0 ∧ pc[q] = b1 ⇒ pc′[q] = b1` |
 *
 * @category Concurrency
 */
export const Barrier = (constants: { readonly processes: number }): Model<Barrier> => {
  const { processes } = knownOptions("Barrier", constants, ["processes"])
  const P = range(1, wholeNumber("processes", processes))
  const { action, model, step } = variables({ pc: record(P, BarrierPc) })
  return model({
    name: "Barrier",
    initial: { pc: () => "b0" },
    actions: {
      b0: action({ p: P }, (s, { p }) => s.pc[p] === "b0" && { pc: { [p]: "b1" } }),
      b1: action((s) => P.every((p) => s.pc[p] === "b1") && { pc: Object.fromEntries(P.map((p) => [p, "b0"])) }),
    },
    properties: {
      BarrierProperty: step(
        { p: P, q: P },
        (before, after, { p, q }) => before.pc[p] !== "b0" || before.pc[q] !== "b1" || after.pc[q] === "b1",
      ),
    },
  })
}
