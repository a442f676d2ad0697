/**
 * The parts of operations and results that a test may leave out, because the sequential specification implies them.
 *
 * @module
 */
import { Schema } from "effect"
import { operationSchemasOf } from "../../../src/history/operation-schemas.ts"
import type { JudgedObject } from "./consistency.ts"

/** All lists are empty for an object that does not declare its operations. */
export interface Vocabulary {
  /** The tags of the operations. */
  readonly tags: ReadonlyArray<string>
  /** The operations that have an `owner`. */
  readonly owned: ReadonlyArray<string>
  /** For each operation that has one, its result without fields: a bare acknowledgement. */
  readonly acknowledgements: { readonly [operation: string]: unknown }
}

/** The operations and results that a client may record for an object. */
export const vocabularyOf = (object: JudgedObject): Vocabulary => {
  const { operations = {}, results = {} } = operationSchemasOf(object) ?? {}
  const tags = Object.keys(operations)
  const bare = tags.flatMap((tag) => {
    const result = { _tag: `${tag}Ok` }
    const schema = results[result._tag]
    return schema !== undefined && Schema.is(schema)(result) ? [[tag, result] as const] : []
  })
  return {
    tags,
    owned: tags.filter((tag) => Object.hasOwn(operations[tag]?.fields ?? {}, "owner")),
    acknowledgements: Object.fromEntries(bare),
  }
}
