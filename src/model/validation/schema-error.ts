/**
 * Formats Schema validation failures.
 *
 * @module
 */
import { Result, Schema, type SchemaIssue } from "effect"
import { quickCheck } from "./quick-check.ts"

/** Says why a value is invalid, or returns undefined if it is valid. */
export type Validator = (value: unknown) => string | undefined

/** Whether an issue concerns a part of a value, and so has a path. */
const hasPath = (issue: SchemaIssue.Issue): boolean => {
  if (issue._tag === "Pointer" && issue.path.length > 0) return true
  if ("issues" in issue) return issue.issues.some(hasPath)
  return "issue" in issue && hasPath(issue.issue)
}

const validator = (schema: Schema.Schema<unknown>, isWanted: (issue: SchemaIssue.Issue) => boolean): Validator => {
  const decode = Schema.decodeUnknownResult(Schema.toType(schema), { errors: "all", onExcessProperty: "error" })
  const isValid = quickCheck(schema)
  return (value) => {
    if (isValid(value)) return undefined
    const decoded = decode(value)
    if (Result.isSuccess(decoded) || !isWanted(decoded.failure.issue)) return undefined
    return decoded.failure.message.replaceAll(/\n\s+at /g, " at ").replaceAll("\n", "; ")
  }
}

/** Validates a value against a Schema. A failure is one line: what was expected, and at which path. */
export const validatorOf = (schema: Schema.Schema<unknown>): Validator => validator(schema, () => true)

/** Like {@link validatorOf}, but reports a failure only if it can name an invalid part of the value. */
export const partValidatorOf = (schema: Schema.Schema<unknown>): Validator => validator(schema, hasPath)
