/**
 * For each row of the table of mistakes, an attempt to prove that it never raises the alarm.
 *
 * @module
 */
import { Schema } from "effect"
import { named } from "../../../src/system/blueprint.ts"
import { machine } from "../../../src/system/process/machine.ts"
import { type Proof, proof } from "../../../src/system/proof/proof.ts"
import { MISTAKES } from "./mistakes.ts"

/** The prover needs to know the type of the state. */
const schemaOf = (value: unknown): Schema.Top => {
  if (value === null) return Schema.Null
  if (Array.isArray(value)) return Schema.Array(Schema.String)
  if (value instanceof Set) return Schema.ReadonlySet(Schema.String)
  if (value instanceof Map) return Schema.ReadonlyMap(Schema.String, Schema.Int)
  return Schema.Struct(Object.fromEntries(Object.keys(value as object).map((key) => [key, Schema.Int])))
}

/** @param module - the URL of the module that exports the proof. */
export const proofOf = (row: number, module: string): Proof => {
  const { create, run, schema } = Object.values(MISTAKES)[row]
  const [operations, object] = [[...new Set(run)], schema ?? schemaOf(create().initial)]
  return proof({ name: `row ${row}`, module }, (any) => {
    const { apply, initial } = create()
    const { input, next, process } = machine({
      durable: { object, result: Schema.Literals(["ok", "alarm"]) },
      messages: Schema.TaggedStruct("Unused", {}),
    })
    const inputOf = (operation: string) =>
      input((state) => {
        const [after, result] = apply(state.object, operation)
        return next({ object: after, result: result === "alarm" ? "alarm" : "ok" })
      })
    const server = process({
      initial: { object: initial, result: "ok" },
      inputs: Object.fromEntries(operations.map((operation) => [operation, inputOf(operation)])),
    })
    const { always } = any.system({ processes: [named("server", server)] })
    return { quiet: always("No operation raises the alarm.", (s: any) => s.state("server").result !== "alarm") }
  })
}
