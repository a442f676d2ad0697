/**
 * Formats Schema validation failures.
 *
 * @module
 */
import { Result, Schema } from "effect"
import { quickCheck } from "./quick-check.ts"

/** Says why a value is invalid, or returns undefined if it is valid. */
export type Validator = (value: unknown) => string | undefined

/** Validates a value against a Schema. A failure is one line: what was expected, and at which path. */
export const validatorOf = (schema: Schema.Schema<unknown>): Validator => {
  const decode = Schema.decodeUnknownResult(Schema.toType(schema), { errors: "all", onExcessProperty: "error" })
  const isValid = quickCheck(schema)
  return (value) => {
    if (isValid(value)) return undefined
    const decoded = decode(value)
    if (Result.isSuccess(decoded)) return undefined
    return decoded.failure.message.replaceAll(/\n\s+at /g, " at ").replaceAll("\n", "; ")
  }
}
