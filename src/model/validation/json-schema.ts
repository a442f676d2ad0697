/**
 * Generates the published JSON Schemas.
 *
 * @module
 */
import { Schema } from "effect"

/** Converts a Schema to JSON Schema (draft 2020-12). */
export const jsonSchemaOf = (described: Schema.Top): object => {
  const { definitions, schema } = Schema.toJsonSchemaDocument(described)
  return {
    $schema: "https://json-schema.org/draft/2020-12/schema",
    ...schema,
    ...(Object.keys(definitions).length > 0 && { $defs: definitions }),
  }
}
