/**
 * Formats recorded operations: `Write 1 → ok`, `Get x → "a"`.
 *
 * @module
 */
import { show } from "../../../src/model/values/show.ts"
import type { RecordedOperation } from "./recorded-operation.ts"

const isTagged = (value: unknown): value is { readonly _tag: string } =>
  typeof value === "object" && value !== null && "_tag" in value && typeof value._tag === "string"

/** Formats the fields of a value, except its tag. */
const fieldsOf = (value: object): string =>
  Object.entries(value).filter(([name]) => name !== "_tag").map(([, field]) => show(field)).join(" ")

/** Formats an operation. */
const operationText = (operation: unknown): string =>
  isTagged(operation) ? `${operation._tag} ${fieldsOf(operation)}`.trimEnd() : show(operation)

/** Formats a result. A bare acknowledgement is `ok`, and the tag is shown only if it is unexpected. */
export const resultText = (result: unknown, operation: unknown): string => {
  if (!isTagged(result)) return show(result)
  const fields = fieldsOf(result)
  const isExpected = !isTagged(operation) || result._tag === `${operation._tag}Ok`
  if (!isExpected) return `${result._tag} ${fields}`.trimEnd()
  return fields || (result._tag.endsWith("Ok") ? "ok" : result._tag)
}

/** Formats an operation with its outcome. */
export const recordedText = ({ operation, outcome }: RecordedOperation): string => {
  const outcomeText = outcome._tag === "Ok" ? resultText(outcome.result, operation) : outcome._tag.toLowerCase()
  return `${operationText(operation)} → ${outcomeText}`
}
