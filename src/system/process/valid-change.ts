/**
 * Incremental validation of a field. A step usually shares most of a large value, such as a log, with the previous
 * state. That state was valid, so only the parts that differ need checking.
 *
 * @module
 */
import { Schema, SchemaAST } from "effect"
import { isKnownJson } from "../../history/inventory.ts"
import { quickCheck } from "../../model/validation/quick-check.ts"
import { isPlain } from "../../model/values/plain.ts"

/**
 * Whether `after` satisfies a Schema, given that `before` does. False also if that cannot be decided from the changes.
 */
export type ValidChange = (before: unknown, after: unknown) => boolean

const derivedFields = new WeakMap<object, PropertyKey>()

/**
 * Copies a struct, with a field that is computed when it is first read. Incremental validation does not read it, so it
 * must be derived from values that are validated elsewhere.
 */
export const withDerivedField = <S extends object, K extends keyof S>(struct: S, name: K, derive: () => S[K]): S => {
  let value: S[K] | undefined
  const copy = Object.defineProperty({ ...struct }, name, { enumerable: true, get: () => value ??= derive() })
  derivedFields.set(copy, name)
  return copy
}

/** Checks a part that may be new. */
type Part = (hadIt: boolean, before: unknown, after: unknown) => boolean

const partOf = (ast: SchemaAST.AST): Part => {
  const schema = Schema.make<Schema.Top>(ast)
  const [isValid, is] = [quickCheck(schema), Schema.is(schema)]
  const isValidChange = changeOf(ast)
  return (hadIt, before, after) =>
    hadIt && (before === after || isValidChange(before, after)) || isValid(after) || is(after)
}

const changeOf = (ast: SchemaAST.AST): ValidChange => {
  // A check may relate the parts to each other.
  if (ast.checks !== undefined) return () => false
  // The state of a replicated object was validated when `apply` returned it.
  if (ast._tag === "Declaration" && ast.run === (Schema.Json.ast as SchemaAST.Declaration).run) {
    return (_, after) => isKnownJson(after)
  }
  if (ast._tag === "Arrays" && ast.elements.length === 0 && ast.rest.length === 1) {
    const element = partOf(ast.rest[0])
    return (before, after) => {
      if (!Array.isArray(before) || !Array.isArray(after)) return false
      for (let at = 0; at < after.length; at++) {
        const hadIt = at < before.length
        if (!(hadIt && before[at] === after[at]) && !element(hadIt, before[at], after[at])) return false
      }
      return true
    }
  }
  if (ast._tag !== "Objects") return () => false
  const { indexSignatures: [entries, ...more], propertySignatures } = ast
  if (entries === undefined) {
    const fields = propertySignatures.map(({ name, type }) => [name as string, type, partOf(type)] as const)
    return (before, after) =>
      isPlain(before) && isPlain(after) &&
      fields.every(([name, type, field]) =>
        Object.hasOwn(after, name)
          ? derivedFields.get(after) === name || field(Object.hasOwn(before, name), before[name], after[name])
          : SchemaAST.isOptional(type) && !(name in after)
      )
  }
  const isRecord = more.length === 0 && propertySignatures.length === 0 && entries.parameter._tag === "String" &&
    entries.parameter.checks === undefined
  if (!isRecord) return () => false
  const value = partOf(entries.type)
  return (before, after) =>
    isPlain(before) && isPlain(after) &&
    Object.keys(after).every((key) => value(Object.hasOwn(before, key), before[key], after[key]))
}

/** The incremental check for a Schema. It descends into structs, records and arrays that have no checks of their own. */
export const validChange = ({ ast }: Schema.Top): ValidChange => changeOf(SchemaAST.toType(ast))
