import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { endsTransaction } from "../../../src/runtime/calls/postgres/transaction-control.ts"

const ENDING = [
  "commit",
  "COMMIT AND CHAIN",
  "End",
  "abort work",
  "rollback",
  "rollback/* to */",
  "prepare\ntransaction'a'",
]
const HARMLESS = [
  "",
  "begin",
  "select E'a'\n'it\\'s over; end of story'",
  "rollback to a",
  `ROLLBACK TRANSACTION/**/TO"a"`,
  "prepare transaction as select 1",
  "select case when true then 1 end, $1, é$a$, date'\\'",
  "create temporary table commits () on commit drop",
  "create function f() returns int begin atomic select case when true then 1 end; select 2; end",
  "create or replace procedure p() begin atomic end",
]

const text = fc.string({ unit: fc.constantFrom("; commit ", "'", `"`, "\\", "$$", "$A$", "--", "/*", "*/", "\n", "e") })
const quotations: ReadonlyArray<(content: string) => string> = [
  (content) => `'${content.replaceAll("'", "''")}'`,
  (content) => `E'${content.replace(/['\\]/g, "\\$&")}'`,
  (content) => `e'${content.replace(/['\\]/g, "$&$&")}'`,
  ...["\n", " -- it's\r\n\t-- a comment\n "].map((gap) => (content: string) =>
    `E'a'${gap}'${content.replace(/['\\]/g, "\\$&")}'`
  ),
  (content) => `"${content.replaceAll(`"`, `""`)}"`,
  (content) => `$a$${content}$a$`,
  (content) => `--${content.replaceAll("\n", "")}\n`,
  (content) => `/* /* */ ${content.replaceAll("*", "")} */`,
]
const quoting = fc.tuple(fc.constantFrom(...quotations), text).map(([quote, content]) => `select ${quote(content)}`)
const harmless = fc.array(fc.oneof(fc.constantFrom(...HARMLESS), quoting), { maxLength: 4 })

describe("endsTransaction", () => {
  it("finds exactly the statements that end a transaction, among any others", () =>
    fc.assert(
      fc.property(harmless, fc.constantFrom(...ENDING), harmless, (before, ending, after) => {
        expect(endsTransaction([...before, ...after].join(";"))).toBe(false)
        expect(endsTransaction([...before, ending, ...after].join(";"))).toBe(true)
      }),
      { numRuns: 300 },
    ))

  it.each(["'", "e'\\", `"`, "$$", "/*"])("leaves an unterminated %s to the server", (start) => {
    expect(endsTransaction(`select ${start}; commit`)).toBe(false)
  })
})
