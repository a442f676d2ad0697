/**
 * Resolves the names in a statement to definitions, as the server does with schemas and the search path. In doubt, a
 * name stands for its definitions in every schema.
 *
 * @module
 */
import type { Definition } from "./catalog.ts"
import type { SearchPath } from "./search-path.ts"
import { isName, syntaxAt, type Tokens } from "./sql.ts"

/** The definitions whose owner the token at a position may name. */
type Resolve = (tokens: Tokens, index: number, path: SearchPath) => ReadonlyArray<Definition>

/** Returns the resolver for a catalog. */
export const resolverOf = (definitions: ReadonlyArray<Definition>): Resolve => {
  const byOwner = Map.groupBy(definitions, ({ owner }) => owner)
  const schemas = new Set(definitions.map(({ schema }) => schema))
  return (tokens, index, path) => {
    const named = isName(tokens[index]) ? byOwner.get(tokens[index].value) ?? [] : []
    if (named.length === 0) return named
    if (syntaxAt(tokens, index - 1) === ".") {
      const qualifier = tokens[index - 2]?.value
      return schemas.has(qualifier) ? named.filter(({ schema }) => schema === qualifier) : named
    }
    if (path === undefined) return named
    // The first table of a name hides the others. Functions are overloaded, and temporary tables come before all.
    const first = path.find((one) => named.some(({ kind, schema }) => kind === "relation" && schema === one))
    return named.filter(({ kind, schema }) =>
      schema.startsWith("pg_temp_") || (kind === "function" ? path.includes(schema) : schema === first)
    )
  }
}
