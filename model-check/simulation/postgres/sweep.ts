/**
 * Keeps a retention job from deleting the user's rows while the look-ahead runs it with a date years ahead.
 *
 * A queue must still be able to delete a job, or that job would recur forever and look idle. So only a *sweep* is
 * disarmed: a DELETE of a range of rows that the round has not read, and that the statement does not return.
 *
 * @module
 */
import { accessOf } from "./sql-summary.ts"
import { hasKeyword, listAt, syntaxAt, type Tokens } from "./sql.ts"
import type { Edit } from "./stored-sql.ts"

/** `<`, `<=`, `>` or `>=`, but not a part of `<>`, `->>` or `@>`. The lexer yields each character separately. */
const INEQUALITY = /(?<![-<>@=#] )[<>](?! [<>@])/

/**
 * The edits that make a statement match no row, if it is a sweep.
 *
 * @param tablesRead - the tables that the round has read so far. Those of any other statement are added.
 */
export const disarmSweep = (text: string, tokens: Tokens, tablesRead: Set<string>): Array<Edit> => {
  const { end } = tokens.findLast((_, index) => syntaxAt(tokens, index) !== ";") ?? tokens[0]
  const { reads, writes } = accessOf(text.slice(tokens[0].start, end))
  if (syntaxAt(tokens, 0) !== "delete" || hasKeyword(tokens, /^returning$/)) {
    for (const table of reads) tablesRead.add(table)
    return []
  }
  const where = listAt(tokens, -1).find((_, index, outer) => syntaxAt(outer, index) === "where")
  const isRange = INEQUALITY.test(tokens.map((_, index) => syntaxAt(tokens, index)).join(" "))
  if (where === undefined || !isRange || tablesRead.has(writes[0])) return []
  return [{ start: where.start, end: where.end, text: "where false and (" }, { start: end, end, text: ")" }]
}
