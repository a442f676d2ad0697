/**
 * The vocabulary of an object: the Schemas of its operations and results. A recorder translates a system's calls into
 * it, and may get that wrong. Malformed input is reported as such, so that the system is not blamed.
 *
 * @module
 */
import { Schema } from "effect"
import { nearest, typoCandidates } from "../model/validation/nearest.ts"
import { show } from "../model/values/show.ts"
import type { Fields } from "./registers.ts"

/** Schemas by `_tag`. */
type Cases = { readonly [tag: string]: Schema.Top & { readonly fields: Schema.Struct.Fields } }

/** The operations and results that an object accepts. */
export interface OperationSchemas {
  readonly operations: Cases
  readonly results: Cases
  /** The names that are valid from the start, such as the participants. */
  readonly known?: ReadonlyArray<string>
  /** The name that an operation or its result mentions, and whether it introduces that name. */
  readonly named?: (operation: any, answer: any) => { readonly name: string; readonly isNew: boolean } | undefined
  /** In a combination of objects: by `_tag`, the name of the one that has the operation. */
  readonly owners?: ReadonlyMap<string, string>
}

/** Keyed by identity, since a copy of an object may accept more operations. */
const schemasByObject = new WeakMap<object, OperationSchemas>()

/** Attaches a vocabulary to an object. */
export const withOperationSchemas = <O extends object>(schemas: OperationSchemas, object: O): O => {
  schemasByObject.set(object, schemas)
  return object
}

/** The vocabulary of an object, if it has one. */
export const operationSchemasOf = (object: object): OperationSchemas | undefined => schemasByObject.get(object)

const tagOf = (value: unknown): string | undefined =>
  typeof value === "object" && value !== null && "_tag" in value ? String(value._tag) : undefined

const requiredFields = new WeakMap<Schema.Struct.Fields, ReadonlyArray<string>>()

/** The first required field that a tagged value lacks. */
const missingField = (value: object, fields: Schema.Struct.Fields): string | undefined => {
  const required = requiredFields.getOrInsertComputed(
    fields,
    () => Object.keys(fields).filter((name) => name !== "_tag" && !fields[name].ast.context?.isOptional),
  )
  return required.find((name) => !(name in value))
}

/** An error message if a value has an unknown tag or lacks a required field. Extra fields are ignored. */
const shapeError = (what: string, value: unknown, cases: Cases): string | undefined => {
  const tag = tagOf(value)
  const fields = tag !== undefined && Object.hasOwn(cases, tag) ? cases[tag].fields : undefined
  const missing = fields && missingField(value as object, fields)
  return fields !== undefined && missing === undefined ? undefined : shapeErrorMessage(what, value, cases, missing)
}

/** The message for a value that has an unknown tag, or lacks a field. */
const shapeErrorMessage = (what: string, value: unknown, cases: Cases, missing: string | undefined): string => {
  const tag = tagOf(value)
  const tags = Object.keys(cases)
  if (tag === undefined) return `${what} must be an object with a _tag (${tags.join(", ")}), not ${show(value)}`
  if (missing === undefined) {
    const [near] = typoCandidates(tag.toLowerCase(), tags.map((known) => known.toLowerCase()))
    const known = tags.find((known) => known.toLowerCase() === near)
    return `unknown tag ${tag}; ${
      known === undefined ? `expected one of: ${tags.join(", ")}` : `did you mean ${known}?`
    }`
  }
  const { fields } = cases[tag]
  const [near] = nearest(missing, Object.keys(value as object).filter((other) => !Object.hasOwn(fields, other)))
  return `${tag} has no field ${missing}${near === undefined ? "" : ` (it has ${near})`}: ${show(value)}`
}

/** Says why an operation is not in the vocabulary, or returns undefined if it is. */
export const unknownOperation = (schemas: OperationSchemas, operation: unknown): string | undefined =>
  shapeError("an operation", operation, schemas.operations)

const fieldTests = new WeakMap<Schema.Struct.Fields, ReadonlyArray<readonly [string, (value: unknown) => boolean]>>()

/** An error message if a field violates its Schema. A numeric field accepts any number or bigint. */
const fieldError = (value: object, cases: Cases): string | undefined => {
  const tag = tagOf(value) as string
  const { fields } = cases[tag]
  const tests = fieldTests.getOrInsertComputed(fields, () =>
    Object.keys(fields).filter((name) => name !== "_tag").map((
      name,
    ) => [name, Schema.is(fields[name] as Schema.Top)]))
  const wrong = tests.find(([name, is]) => {
    if (!(name in value)) return false
    const field = (value as { readonly [name: string]: unknown })[name]
    return !is(field) && !(["number", "bigint"].includes(typeof field) && is(0))
  })
  return wrong &&
    `the ${wrong[0]} of ${tag} cannot be ${show((value as { readonly [name: string]: unknown })[wrong[0]])}`
}

/** The fields in which people name one of several objects. */
export const KEY_FIELDS: ReadonlyArray<string> = ["object", "key", "lock"]

/** The value of the first of the {@link KEY_FIELDS} that has one. It runs for each operation, and so has no loop. */
export const keyIn = (fields: Fields | undefined): unknown =>
  fields?.["object"] ?? fields?.["key"] ?? fields?.["lock"] ?? undefined

/** Accepts the values of a field on which an object works as intended. These include any number for a name. */
const lenientTest = (schema: Schema.Top): (value: unknown) => boolean => {
  const is = Schema.is(schema)
  const takesNumbers = is(1) || is("1")
  return (value) =>
    (schema === Schema.String && typeof value === "string") ||
    (takesNumbers && (typeof value === "number" || typeof value === "bigint")) ||
    (value === undefined && schema.ast.context?.isOptional === true) || is(value)
}

/** The tests of an operation's fields, and the key fields that its object does not read. */
const planOf = (fields: Schema.Struct.Fields) => ({
  tests: Object.keys(fields).filter((name) => name !== "_tag" && fields[name].ast._tag !== "Unknown")
    .map((name) => ({ name, is: lenientTest(fields[name] as Schema.Top) })),
  unread: KEY_FIELDS.filter((name) => !(name in fields)),
})

const plans = new WeakMap<Cases, ReadonlyMap<string, ReturnType<typeof planOf>>>()

/**
 * Checks the operations of one history for mistakes that could hide a violation: a field that violates its Schema, such
 * as an undefined key, or several keys in a field that the object does not read.
 *
 * @returns a function that gives the mistake of the next operation, which has passed {@link unknownOperation}.
 */
export const operationCheck = ({ operations, owners }: OperationSchemas): (operation: any) => string | undefined => {
  const firstKeys = new Map<string, unknown>()
  const byTag = plans.getOrInsertComputed(
    operations,
    () => new Map(Object.entries(operations).map(([tag, { fields }]) => [tag, planOf(fields)])),
  )
  return (operation) => {
    const { tests, unread } = byTag.get(String(operation._tag))!
    for (const { is, name } of tests) {
      if (!is(operation[name])) return `the ${name} of ${operation._tag} cannot be ${show(operation[name])}`
    }
    if (keyIn(operation) === undefined) return undefined
    for (const name of unread) {
      const key: unknown = operation[name]
      // Other values, such as the handle of a lock, are no names.
      if (typeof key !== "string" && typeof key !== "number") continue
      if (KEY_FIELDS.some((read) => !unread.includes(read) && operation[read] === key)) continue
      const first = firstKeys.getOrInsertComputed(owners ? `${owners.get(operation._tag)} ${name}` : name, () => key)
      if (first === key) continue
      return `the field ${name} is ${show(key)} here, but ${show(first)} earlier. If it names separate objects, ` +
        "use independentObjects and the field object; otherwise rename it"
    }
    return undefined
  }
}

/** An error message if a result is invalid for an operation in every state. */
const resultError = (schemas: OperationSchemas, operation: object, result: unknown): string | undefined => {
  const tag = tagOf(operation) as string
  if (result === undefined) return `${tag} has no result; does its function return one?`
  const expected = `${tag}Ok`
  const resultTag = tagOf(result) ?? ""
  return shapeError("a result", result, schemas.results) ??
    (resultTag !== expected && resultTag.endsWith("Ok") && Object.hasOwn(schemas.results, expected)
      ? `${resultTag} is not a result of ${tag}; expected ${expected}`
      : fieldError(result as object, schemas.results))
}

/**
 * Finds an operation or a result that is malformed, or that names an unknown participant.
 *
 * @param recorded - the whole history; each operation has passed {@link unknownOperation}.
 * @returns its index, and the reason.
 */
export const findMalformed = (
  schemas: OperationSchemas,
  recorded: ReadonlyArray<{ readonly operation: unknown; readonly answer: { readonly result: unknown } | undefined }>,
): { readonly index: number; readonly reason: string } | undefined => {
  const known = new Set(schemas.known)
  for (const { answer, operation } of recorded) {
    const named = schemas.named?.(operation, answer?.result)
    if (named?.isNew === true) known.add(named.name)
  }
  const check = operationCheck(schemas)
  for (const [index, { answer, operation }] of recorded.entries()) {
    const wrong = fieldError(operation as object, schemas.operations) ?? check(operation) ??
      (answer && resultError(schemas, operation as object, answer.result))
    if (wrong !== undefined) return { index, reason: wrong }
    const name = schemas.named?.(operation, answer?.result)?.name
    if (name === undefined || known.has(name)) continue
    const others = nearest(name, [...known]).join(", ")
    return {
      index,
      reason: `${name} is not one of ${others || "the known names"}; either the recording or the result is wrong`,
    }
  }
  return undefined
}
