/**
 * Formats recorded operations: `Write 1 → ok`, `Get x → "a"`.
 *
 * @module
 */
import type { OperationSchemas } from "../../../src/history/operation-schemas.ts"
import { show } from "../../../src/model/values/show.ts"
import { recordableObjects } from "./recordable-object.ts"
import type { RecordedOperation } from "./recorded-operation.ts"

const isTagged = (value: unknown): value is { readonly _tag: string } =>
  typeof value === "object" && value !== null && "_tag" in value && typeof value._tag === "string"

/** The tags and field names that the built-in objects declare, with the most fields first. */
let declarations: ReadonlyArray<readonly [tag: string, names: ReadonlyArray<string>]> | undefined

const namesOf = (fields: object): ReadonlyArray<string> => Object.keys(fields).filter((name) => name !== "_tag")

/** Formats the fields of a value, except its tag. They have no labels, so the declared ones keep their order. */
const fieldsOf = (value: { readonly _tag: string }): string => {
  declarations ??= Object.values(recordableObjects)
    .flatMap(({ operations, results }) =>
      Object.entries({ ...operations, ...results } as unknown as OperationSchemas["results"])
    )
    .map(([tag, { fields }]) => [tag, namesOf(fields)] as const)
    .toSorted(([, one], [, other]) => other.length - one.length)
  const [, declared = []] =
    declarations.find(([tag, names]) => tag === value._tag && names.every((name) => name in value)) ?? []
  return [...new Set([...declared, ...namesOf(value)])].map((name) => show(Reflect.get(value, name))).join(" ")
}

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
