/**
 * The lexer behind PostgreSQL's virtual time, on queries that are built from fragments whose meaning is known.
 *
 * @module
 */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { clockUsesOf, embeddedIn } from "../../../../model-check/simulation/postgres/clock-uses.ts"
import { outlineOf, statementsOf } from "../../../../model-check/simulation/postgres/sql.ts"
import { redirected, restored } from "../../../../model-check/simulation/postgres/stored-sql.ts"
import { reaching } from "../../../support/reaching.ts"
import { models } from "../../../support/replay.ts"
import { slow } from "../../../support/slow.ts"

/** Everything that opens or closes something, or would read the clock if it were code. */
const noise = fc.array(
  fc.constantFrom(
    ..."' \" \\ $ $$ $a$ -- /* */ * / ( ) ; . 1 e E é now() current_date case end as begin atomic".split(" "),
    " ",
    "\n",
  ),
  { maxLength: 12 },
).map((parts) => parts.join(""))

const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`

const blockComment: fc.Memo<string> = fc.memo((depth) =>
  fc.tuple(noise, depth > 1 ? blockComment() : fc.constant(""), noise)
    .map(([before, inner, after]) => `/* ${before.replaceAll("*", "")} ${inner} ${after.replaceAll("*", "")} */`)
)

const gap = fc.oneof(
  fc.constantFrom(" ", "\n", "\t", "\r\n"),
  blockComment(3),
  noise.map((text) => `--${text.replaceAll("\n", "")}\n`),
)

/** Some SQL, and the expressions in it that read the clock. */
interface Fragment {
  readonly text: string
  readonly readings: ReadonlyArray<string>
}

const inert = (text: string): Fragment => ({ text, readings: [] })

const joined = (...parts: ReadonlyArray<Fragment | string>): Fragment => ({
  text: parts.map((part) => typeof part === "string" ? part : part.text).join(""),
  readings: parts.flatMap((part) => typeof part === "string" ? [] : part.readings),
})

const reading = fc.oneof(
  fc.constantFrom("current_date", "CURRENT_TIMESTAMP", "localtime(3)", "current_timestamp (10)"),
  fc.tuple(fc.constantFrom("now", "NOW", "\"now\"", "pg_catalog.now", "clock_timestamp"), gap)
    .map(([name, space]) => `${name}(${space})`),
).map((text): Fragment => ({ text, readings: [text] }))

const constant = fc.oneof(
  noise.map(quoted),
  noise.map((text) => `E'${text.replaceAll(/['\\]/g, "\\$&")}'`),
  noise.map((text) => `$body$${text}$body$`),
  noise.map((text) => `"_${text.replaceAll("\"", "\"\"")}"`),
  fc.constantFrom("1", "1.", ".5", "1.e3", "$1", "a$b$", "time'\\'"),
  fc.constantFrom("now", "own.now()", "unknown()", "t.current_date", "t.case", "t.end", "(t.*)"),
).map(inert)

const expression: fc.Memo<Fragment> = fc.memo((depth) =>
  depth <= 1 ? fc.oneof(reading, constant) : fc.oneof(
    reading,
    constant,
    expression().map((inner) => joined("(", inner, ")")),
    fc.tuple(expression(), gap).map(([inner, space]) => joined("case when true then ", inner, space, "end")),
    fc.tuple(expression(), gap, expression()).map(([left, space, right]) => joined(left, space, "||", right)),
  )
)

const select = fc.tuple(gap, expression(3), fc.constantFrom("", " as case", " as end", " as localtime"))
  .map(([space, value, alias]) => joined("select", space, value, alias))

const statement = fc.oneof(
  select,
  select.map((body) => joined("create function f() returns text begin atomic ", body, "; ", body, "; end")),
  select.map((body) => joined("create rule r as on delete to t do (", body, "; ", body, ")")),
)

it("splits a query into its statements, and finds exactly the expressions that read the clock", async () => {
  let found = 0
  await fc.assert(
    fc.property(fc.array(statement, { minLength: 1, maxLength: 4 }), gap, (statements, space) => {
      const query = statements.map(({ text }) => text).join(`;${space}`)
      const readings = statementsOf(query).map((tokens) =>
        clockUsesOf(tokens).flatMap(({ reading: span }) => span ? query.slice(span.start, span.end) : [])
      )
      expect(readings).toEqual(statements.map((expected) => expected.readings))
      found += readings.flat().length
    }),
    reaching(4_000, { found: 2_000 }, () => ({ found })),
  )
})

it("finds the same expressions in code that is quoted once or twice", async () => {
  await fc.assert(
    fc.property(reading, noise, (inner, text) => {
      const code = `select ${quoted(text.replaceAll(/now|current/g, ""))}, ${inner.text}`
      const once = `do ${quoted(code)}`
      for (const query of [once, `do ${quoted(once)}`]) {
        const uses = embeddedIn(statementsOf(query)[0]).flatMap(clockUsesOf)
        expect(uses.filter((use) => use.reading)).toHaveLength(1)
      }
    }),
    { numRuns: models(1_000) },
  )
})

it("redirects each reading of a function, and restores its body exactly", async () => {
  let found = 0
  await fc.assert(
    fc.property(select, ({ readings, text }) => {
      const original = `create function f() returns text language sql as $function$ ${text} $function$`
      const changed = redirected(original)
      expect([changed.split("/*touchstone*/").length - 1, restored(changed)]).toEqual([readings.length, original])
      found += readings.length
    }),
    reaching(1_000, { found: 200 }, () => ({ found })),
  )
})

slow("accepts any text, and gives tokens that do not overlap", async () => {
  await fc.assert(
    fc.property(fc.oneof(noise, fc.string({ unit: "binary" })), noise, (first, second) => {
      const statements = statementsOf(first + second)
      for (const scan of [outlineOf, clockUsesOf, embeddedIn]) statements.forEach((tokens) => scan(tokens))
      const positions = [...statements.flat().flatMap(({ end, start }) => [start, end]), (first + second).length]
      expect(positions).toEqual(positions.toSorted((one, other) => one - other))
    }),
    { numRuns: models(4_000) },
  )
})
