/**
 * What a report needs to know about a query. It is read from the text, so it misses views, triggers and functions. No
 * verdict depends on it.
 *
 * @module
 */
import type { Access } from "../base/actor.ts"
import { isName, statementsOf, syntaxAt, type Tokens } from "./sql.ts"

/** A longer list of columns is left out. */
const MAX_LIST = 40

/** The words that end a list of columns. */
const AFTER_LIST = /^(?:from|into|where|union|\)|;)$/

/** The position after the list of columns that starts here. */
const endOfList = (tokens: Tokens, start: number): number => {
  let index = start
  for (let depth = 0; index < tokens.length && (depth > 0 || !AFTER_LIST.test(syntaxAt(tokens, index))); index++) {
    depth += Number(syntaxAt(tokens, index) === "(") - Number(syntaxAt(tokens, index) === ")")
  }
  return index
}

const withoutLists = (sql: string): string => {
  let [text, copied] = ["", 0]
  for (const tokens of statementsOf(sql)) {
    for (let index = 0; index < tokens.length; index++) {
      const word = syntaxAt(tokens, index)
      if (word !== "select" && word !== "returning") continue
      const end = endOfList(tokens, index + 1)
      // Without a table, the list is the whole point, as in `select pg_advisory_lock(…)`.
      const isOfTable = word === "returning" || syntaxAt(tokens, end) === "from"
      if (!isOfTable || tokens[end - 1].end - tokens[index].end <= MAX_LIST) continue
      text += `${sql.slice(copied, tokens[index].end)} …`
      copied = tokens[end - 1].end
      index = end - 1
    }
  }
  return text + sql.slice(copied)
}

/** A query on one line. An ORM lists every column, and the conditions and locks come last. */
export const abridged = (sql: string): string => {
  const text = withoutLists(sql).trim().replaceAll(/\s+/g, " ")
  return text.length > 400 ? `${text.slice(0, 150)} … ${text.slice(-240)}` : text
}

/** The name of the table at a position, without its schema. */
const tableAt = (tokens: Tokens, index: number): string | undefined => {
  if (syntaxAt(tokens, index) === "only") return tableAt(tokens, index + 1)
  if (index >= tokens.length || !isName(tokens[index])) return undefined
  return syntaxAt(tokens, index + 1) === "." ? tableAt(tokens, index + 2) : tokens[index].value
}

/** Stands for all tables of the catalogue. */
export const CATALOG = "pg_catalog"

const DEFINITION = /^(?:create|alter|drop)$/

/** A migration tool looks at the catalogue through its tables and views, or through a function such as `to_regclass`. */
const readsCatalog = (tokens: Tokens, tables: ReadonlyArray<string>): boolean =>
  tables.some((table) => table.startsWith("pg_")) ||
  tokens.some((token) => isName(token) && /^(?:information_schema|to_reg[a-z]+)$/.test(token.value))

/** The table that a definition creates, alters or drops, if its name follows the word at a position. */
const definedAt = (tokens: Tokens, index: number): string | undefined =>
  /^(?:if|not|exists)$/.test(syntaxAt(tokens, index + 1)) ? definedAt(tokens, index + 1) : tableAt(tokens, index + 1)

/** The tables that a query names. */
export const accessOf = (sql: string): Access => {
  const statements = statementsOf(sql)
  const reads: Array<string> = []
  const writes: Array<string> = []
  const defines: Array<string> = []
  for (const tokens of statements) {
    const isDefinition = DEFINITION.test(syntaxAt(tokens, 0))
    const earlierReads = reads.length
    if (isDefinition) defines.push(CATALOG)
    for (const index of tokens.keys()) {
      const [previous, word] = [syntaxAt(tokens, index - 1), syntaxAt(tokens, index)]
      const isDefined = isDefinition && word === "table"
      const table = isDefined ? definedAt(tokens, index) : tableAt(tokens, index + 1)
      if (table === undefined) continue
      if (isDefined) defines.push(table)
      // `FOR UPDATE`, `FOR NO KEY UPDATE` and `DO UPDATE` name no table, nor does `ON UPDATE` in a definition.
      const isUpdate = word === "update" && !isDefinition && !/^(?:for|key|do|then)$/.test(previous)
      if (isUpdate || word === "into" || (previous === "delete" && word === "from")) writes.push(table)
      else if (/^(?:from|join|table)$/.test(word)) reads.push(table)
    }
    if (readsCatalog(tokens, reads.slice(earlierReads))) reads.push(CATALOG)
  }
  const access = { reads, writes, ...defines.length > 0 && { defines } }
  const outline = [0, 1].map((index) => syntaxAt(statements[0] ?? [], index)).join(" ")
  if (/^(?:begin|start) /.test(outline)) return { ...access, transaction: "start" }
  return /^(?:commit|end|rollback) (?!to)/.test(outline) ? { ...access, transaction: "end" } : access
}
