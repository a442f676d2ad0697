/**
 * The statements that may reach a database without the mark. Whatever is not known to leave its data alone is a write.
 *
 * @module
 */
import { hasKeyword, isName, syntaxAt, type Tokens } from "./sql.ts"

const wordsOf = (words: string): ReadonlySet<string> => new Set(words.split(/\s+/))

const QUERIES = wordsOf("select table values with (")

const SESSION_CONTROL = wordsOf(`show set reset discard deallocate listen unlisten
  begin start savepoint release commit end rollback abort`)

/** The keywords that may precede a parenthesis, and the built-in functions that tests and drivers commonly read with. */
const HARMLESS_CALLS = wordsOf(`select values from join on using where having by as in exists any all and or not
  when then else union intersect except distinct over filter lateral materialized array row cast extract
  coalesce nullif greatest least count sum min max avg bool_and bool_or array_agg string_agg json_agg jsonb_agg
  lower upper length format quote_ident now version current_database current_schema current_schemas current_setting
  set_config to_regclass to_regtype obj_description shobj_description pg_type_is_visible pg_is_in_recovery
  pg_backend_pid pg_terminate_backend pg_sleep`)

const callsUnknown = (tokens: Tokens): boolean =>
  tokens.some((token, at) => {
    if (!isName(token) || syntaxAt(tokens, at + 1) !== "(") return false
    const isOfUser = syntaxAt(tokens, at - 1) === "." && syntaxAt(tokens, at - 2) !== "pg_catalog"
    return isOfUser || !HARMLESS_CALLS.has(syntaxAt(tokens, at))
  })

/**
 * Whether a statement leaves the data of its connection's database alone. A test may manage its own databases from an
 * unmarked one, so `requireMarkOfTarget` decides on those statements.
 */
export const isHarmless = (tokens: Tokens): boolean => {
  const [verb, second, third] = [0, 1, 2].map((at) => syntaxAt(tokens, at))
  if (QUERIES.has(verb)) return !hasKeyword(tokens, /^(?:insert|update|delete|merge|into)$/) && !callsUnknown(tokens)
  if (SESSION_CONTROL.has(verb)) return second !== "prepared"
  if (verb === "comment") return third === "database"
  return verb === ";" || (/^(?:create|alter|drop)$/.test(verb) && second === "database")
}
