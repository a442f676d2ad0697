/**
 * Finds the schemas in which a session looks for a name. All of this runs outside the simulation.
 *
 * @module
 */
import type { PoolClient, QueryResult } from "./driver.ts"
import { syntaxAt, type Tokens } from "./sql.ts"

/** Schemas in the order in which they are searched, or `undefined` if a name may be in any. */
export type SearchPath = ReadonlyArray<string> | undefined

/** Unlike `select`, `show` takes no snapshot. */
const SHOW = "show search_path; show role; show session_authorization"

const IN_FAILED_TRANSACTION = "25P02"

/** Whether a statement may change the search path, or the role for which `$user` stands in it. */
export const mayChangePath = (tokens: Tokens): boolean =>
  tokens.some(({ value }, index) =>
    /search_path/i.test(value) ||
    // The name of the setting may be a parameter.
    (value === "set_config" && !/\./.test(tokens[index + 2]?.value ?? "")) ||
    (/^(?:role|schema|authorization)$/.test(value) &&
      /^(?:(?:re)?set|local|session)$/.test(syntaxAt(tokens, index - 1)) &&
      syntaxAt(tokens, index + 1) !== "=")
  )

const show = async (client: PoolClient): Promise<SearchPath> => {
  const results = [await client.query({ text: SHOW, types: { getTypeParser: () => String } })].flat()
  const [path, role, login] = results.map(({ rows }: QueryResult) => String(Object.values(rows[0])[0]))
  return Array.from(path.matchAll(/"((?:[^"]|"")*)"|[^\s,]+/g), ([word, quoted]) => {
    const name = quoted?.replaceAll("\"\"", "\"") ?? word.toLowerCase()
    return name !== "$user" ? name : role === "none" ? login : role
  })
}

/** A connection that has once changed its path is asked every time, since a rollback or a reset changes it back. */
const paths = new WeakMap<PoolClient, SearchPath | "varies">()

/** The path with which a session will run the statements of a query. */
export const searchPathFor = async (client: PoolClient, statements: ReadonlyArray<Tokens>): Promise<SearchPath> => {
  if (statements.some(mayChangePath)) paths.set(client, "varies")
  const known = paths.get(client)
  if (known !== undefined && known !== "varies") return known
  try {
    const path = await show(client)
    if (known === undefined) paths.set(client, path)
    return path
  } catch (error) {
    const runsNothing = Object(error).code === IN_FAILED_TRANSACTION && statements.length === 1
    return runsNothing ? [] : undefined
  }
}
