/**
 * Adds tables of rows to a random model: an array, a record and a Map, and a struct that holds more of them. Its rules
 * insert, change, move and remove rows, and their guards also read the other variables.
 *
 * @module
 */
import { Schema } from "effect"
import * as fc from "fast-check"
import { type AnyModel, variables } from "../../src/index.ts"
import { text } from "./naive-twin.ts"

const Row = Schema.Struct({
  n: Schema.Int,
  note: Schema.optional(Schema.String),
  inner: Schema.optionalKey(Schema.Struct({ on: Schema.Boolean })),
})
const Tagged = Schema.TaggedUnion({ Empty: {}, Full: { row: Row } })

const declared = {
  rows: Schema.Array(Row),
  byName: Schema.Record(Schema.String, Row),
  byKey: Schema.ReadonlyMap(Schema.Union([Schema.String, Schema.Int]), Row),
  db: Schema.Struct({ log: Schema.Array(Row), cells: Schema.Record(Schema.String, Tagged) }),
}

/** Reads and writes the rows of one table. Writing `undefined` removes a row. */
interface Access {
  readonly get: (s: any, key: number) => any
  readonly set: (s: any, key: number, row: any) => object
}

const NAMES = ["a", "b", "valueOf"]
const KEYS = ["1", 1, "b"]

const inArray = (rows: ReadonlyArray<unknown>, key: number, row: unknown) =>
  row === undefined ? rows.toSpliced(key, 1) : key < rows.length ? rows.with(key, row) : [...rows, row]

const inRecord = (rows: object, name: string, row: unknown) =>
  row === undefined
    ? Object.fromEntries(Object.entries(rows).filter(([key]) => key !== name))
    : { ...rows, [name]: row }

const TABLES: ReadonlyArray<Access> = [
  { get: (s, key) => s.rows[key], set: (_, key, row) => ({ rows: (rows: []) => inArray(rows, key, row) }) },
  {
    get: (s, key) => Object.hasOwn(s.byName, NAMES[key]) ? s.byName[NAMES[key]] : undefined,
    set: (s, key, row) => ({ byName: inRecord(s.byName, NAMES[key], row) }),
  },
  {
    get: (s, key) => s.byKey.get(KEYS[key]),
    set: (s, key, row) => {
      const byKey = new Map(s.byKey).set(KEYS[key], row)
      if (row === undefined) byKey.delete(KEYS[key])
      return { byKey }
    },
  },
  { get: (s, key) => s.db.log[key], set: (s, key, row) => ({ db: { ...s.db, log: inArray(s.db.log, key, row) } }) },
  {
    get: (s, key) => s.db.cells[`c${key}`]?.row,
    set: ({ db: { cells, log } }, key, row) => ({
      db: { cells: inRecord(cells, `c${key}`, row ? { _tag: "Full", row } : { _tag: "Empty" }), log },
    }),
  },
]

/** Each computes a row from the one that is there, and from another. */
const CHANGES: ReadonlyArray<(row: any, other: any) => unknown> = [
  (row) => ({ ...row, n: ((row?.n ?? 0) + 1) % 3 }),
  (row) => row && { n: row.n, note: row.n === 1 ? undefined : "seen" },
  (row) => row && { inner: { on: row.inner?.on !== true }, n: 0 },
  (row, other) => row && other?.inner ? { ...row, inner: other.inner } : row,
  (_, other) => other,
  () => undefined,
  () => ({ n: 1 }),
]

const INVALID = [{ n: 0.5 }, { n: undefined }, { note: "" }, { n: 0, other: 0 }, { n: 0, inner: undefined }, null]

const place = fc.record({ table: fc.nat(TABLES.length - 1), key: fc.nat(2) })
const condition = fc.record({ place, test: fc.nat(5) })
type Condition = typeof condition extends fc.Arbitrary<infer A> ? A : never

/** The tables of a model, as plain data. */
export const tablesDescription = fc.record({
  rules: fc.array(fc.record({ place, other: place, change: fc.nat(CHANGES.length - 1), unless: condition }), {
    minLength: 2,
    maxLength: 5,
  }),
  never: fc.tuple(condition, condition, condition),
  reaches: condition,
  mayEnd: condition,
  invalid: fc.oneof(
    { weight: 4, arbitrary: fc.constant(null) },
    { weight: 1, arbitrary: fc.record({ place, row: fc.nat(INVALID.length - 1), when: condition }) },
  ),
})
export type TablesDescription = typeof tablesDescription extends fc.Arbitrary<infer A> ? A : never

const holds = (s: any, { place: { key, table }, test }: Condition): boolean => {
  const row = TABLES[table].get(s, key)
  if (row === undefined) return test === 0
  return [false, row.n === 2, "note" in row, row.inner?.on === true, s.x === row.n, text(row).length > 20][test]
}

/** A model with these tables, and without its properties about steps. It must have a variable `x`. */
export const withTables = (base: AnyModel, { invalid, mayEnd, never, reaches, rules }: TablesDescription): AnyModel => {
  const { action, always, deadlockFree, reachable }: any = variables(declared)
  const tables = () => ({
    rows: [{ n: 0 }, { n: 1, note: "new" }],
    byName: { a: { n: 0 } },
    byKey: new Map([[1, { n: 2 }]]),
    db: { log: [], cells: { c0: { _tag: "Empty" } } },
  })
  const changes = rules.map(({ change, other, place: { key, table }, unless }, index) => {
    const { get, set } = TABLES[table]
    const run = (s: any) =>
      !holds(s, unless) && set(s, key, CHANGES[change](get(s, key), TABLES[other.table].get(s, other.key)))
    return [`change${index}`, action(run)]
  })
  return {
    ...base,
    variables: { ...base.variables, ...declared },
    initial: base.initial.map((state) => ({ ...state, ...tables() })),
    actions: {
      ...base.actions,
      ...Object.fromEntries(changes),
      ...invalid && {
        spoil: action((s: any) =>
          holds(s, invalid.when) && TABLES[invalid.place.table].set(s, invalid.place.key, INVALID[invalid.row])
        ),
      },
    },
    properties: {
      ...Object.fromEntries(
        Object.entries(base.properties).filter(([, { about }]) => ["states", "ends"].includes(about)),
      ),
      rowsNever: always((s: any) => !never.every((one) => holds(s, one))),
      rowsReach: reachable((s: any) => holds(s, reaches)),
      rowsEnd: deadlockFree((s: any) => holds(s, mayEnd)),
    },
  }
}
