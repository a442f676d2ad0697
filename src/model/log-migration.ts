/**
 * Migrates the states in traces that earlier versions recorded. Traces carry no version, so a migration must leave a
 * current state as it is.
 *
 * @module
 */
import type { Schema, SchemaAST } from "effect"
import { isPlain } from "./values/plain.ts"

type Logged = { readonly [field: string]: unknown }
type Migration = (struct: Logged) => Logged

const migrations = new WeakMap<SchemaAST.AST, Migration>()

/** Attaches a migration to a field. It applies to each logged struct that has the field, even a partial one. */
export const withLogMigration = <S extends Schema.Top>(field: S, migrate: Migration): S => {
  migrations.set(field.ast, migrate)
  return field
}

/** A logged value after the migrations of its fields, also in nested structs. */
export const migrateLogged = (ast: SchemaAST.AST, logged: unknown): unknown => {
  if (ast._tag !== "Objects" || !isPlain(logged)) return logged
  const fields = ast.propertySignatures.filter(({ name }) => Object.hasOwn(logged, name))
  const struct: Record<PropertyKey, unknown> = { ...logged }
  for (const { name, type } of fields) struct[name] = migrateLogged(type, struct[name])
  return fields.reduce<Logged>((current, { type }) => migrations.get(type)?.(current) ?? current, struct)
}
