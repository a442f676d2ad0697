/**
 * The parts of operations and results that a test may leave out, because the sequential specification implies them.
 *
 * @module
 */
import { Schema } from "effect"
import { operationSchemasOf } from "../../src/history/operation-schemas.ts"
import type { JudgedObject } from "../oracle/histories/consistency.ts"

/** All lists are empty for an object that does not declare its operations. */
export interface Vocabulary {
  /** The tags of the operations. */
  readonly steps: ReadonlyArray<string>
  /** The operations that have an `owner`. */
  readonly owned: ReadonlyArray<string>
  /** For each operation that has one, its result without fields: a bare acknowledgement. */
  readonly plainAnswers: { readonly [operation: string]: unknown }
}

/** The operations and results that a client may record for an object. */
export const vocabularyOf = (object: JudgedObject): Vocabulary => {
  const { operations = {}, results = {} } = operationSchemasOf(object) ?? {}
  const steps = Object.keys(operations)
  const plain = steps.flatMap((tag) => {
    const answer = { _tag: `${tag}Ok` }
    const words = results[answer._tag]
    return words !== undefined && Schema.is(words)(answer) ? [[tag, answer] as const] : []
  })
  return {
    steps,
    owned: steps.filter((tag) => Object.hasOwn(operations[tag]?.fields ?? {}, "owner")),
    plainAnswers: Object.fromEntries(plain),
  }
}
