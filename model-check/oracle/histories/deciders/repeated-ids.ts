/**
 * Checks the history of a generator of IDs, whose results are valid in any order unless two are equal.
 *
 * @module
 */
import type { Entry } from "../../../../src/history/entry-table.ts"
import { IdGeneratorOperation } from "../../../../src/history/objects/id-generator.ts"
import { operationSchemasOf } from "../../../../src/history/operation-schemas.ts"
import { encode } from "../../../../src/model/values/encoding.ts"
import type { JudgedObject } from "../consistency.ts"
import type { ZoneVerdict } from "./zones.ts"

/** Whether an object is the built-in generator of IDs. */
export const isIdGenerator = (object: JudgedObject): boolean =>
  operationSchemasOf(object)?.operations === IdGeneratorOperation.cases

/** Two entries with the same ID, or else the completed entries in the order of their invocations. */
export const checkIds = (entries: ReadonlyArray<Entry>): ZoneVerdict | undefined => {
  const byId = new Map<string, number>()
  for (const [entry, { answer }] of entries.entries()) {
    if (answer === undefined) continue
    const { _tag: tag, id } = Object(answer.result)
    if (tag !== "GenerateOk") return undefined
    const first = byId.getOrInsert(encode(id), entry)
    if (first !== entry) return { wrong: [first, entry], among: [first, entry], isComplete: true }
  }
  // The difference of two infinite times is NaN.
  return { order: [...byId.values()].toSorted((one, other) => entries[one].invoked - entries[other].invoked || 0) }
}
