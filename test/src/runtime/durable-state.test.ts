import { Effect, Option, Schema } from "effect"
import * as fc from "fast-check"
import { deepStrictEqual } from "node:assert"
import { serialize } from "node:v8"
import { expect, it } from "vitest"
import { machine, named, system, unordered } from "../../../src/index.ts"
import { messagesOf } from "../../../src/runtime/codec.ts"
import { reaching, sameCount } from "../../support/reaching.ts"
import { slow } from "../../support/slow.ts"
import { running, simulated } from "./simulated.ts"

type Fields = { readonly [field: string]: Schema.Codec<any> }

/** A Schema, and a generator of its values. */
type Domain = readonly [Schema.Codec<any, any>, fc.Arbitrary<any>]

/** Most of these are also the JSON form of a value of another type. */
const strings = fc.constantFrom("", "1", "NaN", "!", "1970-01-01T00:00:00.000Z", "\ud800", "__proto__")
const few = <A>(values: fc.Arbitrary<A>) => fc.array(values, { maxLength: 3 })
const entries = (values: fc.Arbitrary<unknown>) => few(fc.tuple(strings, values))

const bare = (fields: object): object => Object.assign(Object.create(null), fields)

const leaves = fc.constantFrom<Domain>(
  [Schema.String, strings],
  [Schema.Int, fc.nat(2)],
  [Schema.Number, fc.constantFrom(0.5, 0, -0, NaN, -Infinity)],
  [Schema.BigInt, fc.constantFrom(1n, 2n ** 70n)],
  [Schema.FiniteFromString, fc.nat(2)],
  [Schema.Null, fc.constant(null)],
  [Schema.Undefined, fc.constant(undefined)],
  [Schema.Date, fc.constant(new Date(0))],
  [Schema.Json, fc.constantFrom(null, [], { z: 1, a: [null] }, {}, bare({}), [bare({ ["__proto__"]: -0 })])],
  [Schema.Any, fc.constantFrom(null, { a: undefined }, new Set([1, bare({ a: undefined })]))],
)

/** Random fields, each required or optional, and a generator of their structs. */
const structs = (domains: fc.Arbitrary<Domain>) =>
  fc.array(fc.tuple(domains, fc.constantFrom("required", "optionalKey", "optional")), { minLength: 1, maxLength: 3 })
    .map((all): readonly [Fields, fc.Arbitrary<any>] => {
      const [fields, values, requiredKeys]: [any, any, Array<string>] = [{}, {}, []]
      for (const [index, [[schema, value], kind]] of all.entries()) {
        const name = `f/${index}`
        fields[name] = kind === "required"
          ? schema
          : kind === "optional"
          ? Schema.optional(schema)
          : Schema.optionalKey(schema)
        values[name] = kind === "optional" ? fc.oneof(value, fc.constant(undefined)) : value
        if (kind === "required") requiredKeys.push(name)
      }
      return [fields, fc.record<any, string>(values, { requiredKeys, noNullPrototype: true })]
    })

const domains = (depth: number): fc.Arbitrary<Domain> => {
  if (depth === 0) return leaves
  const inner = domains(depth - 1)
  return fc.oneof(
    leaves,
    { weight: 2, arbitrary: inner.map(([s, v]): Domain => [Schema.Array(s), few(v)]) },
    inner.map(([s, v]): Domain => [Schema.Record(Schema.String, s), entries(v).map(Object.fromEntries)]),
    inner.map(([s, v]): Domain => [Schema.ReadonlyMap(Schema.String, s), entries(v).map((all) => new Map(all))]),
    fc.tuple(inner, inner).map(([[s, v], [t, w]]): Domain => [Schema.Union([s, t]), fc.oneof(v, w)]),
    structs(inner).map(([fields, v]): Domain => [Schema.Struct(fields), v]),
  )
}

/** A process `a` that starts in the first state, and moves to any other by the input `go`. */
const visiting = (durable: Fields, states: ReadonlyArray<any>) => {
  const { input, next, process } = machine({ durable, messages: Schema.TaggedStruct("Ping", {}) })
  const go = input({ to: [...states.keys()] }, (_, { to }) => next(states[to]))
  const a = process({ initial: states[0], start: (state) => next(state), inputs: { go } })
  return running(system({ name: "one", processes: [named("a", a)], network: unordered({ loss: "unbounded" }) }))
}

/** The states that are read back, with a restart after each step. */
const readBack = (durable: Fields, states: ReadonlyArray<any>, kept = new Map<string, string>(), steps = true) => {
  const cluster = visiting(durable, states)
  cluster.kept.set("a", kept)
  const restart = cluster.run("a", {}, { trace: false })
  return simulated(Effect.forEach(states, (_, to) =>
    Effect.gen(function*() {
      const writer = yield* restart
      yield* writer.begin()
      if (steps) yield* Effect.ensuring(writer.choose("go", { to }), writer.crash)
      else yield* writer.crash
      const reader = yield* restart
      return yield* Effect.ensuring(reader.state(), reader.crash)
    })))
}

const codecOf = (fields: Fields) =>
  messagesOf(machine({ messages: Schema.TaggedStruct("Note", fields) as Schema.Codec<any> }).process({ initial: {} }))

it("sends a message as plain JSON if that preserves it", () => {
  const message = { _tag: "Note", a: { b: [0] }, n: 1n }
  expect(codecOf({ a: Schema.Json, n: Schema.BigInt }).write(message)).toEqual({ ...message, n: "1" })
})

it("rejects a circular or huge structured clone from a peer", () => {
  const circular: Array<unknown> = []
  circular.push(circular)
  for (const a of [circular, Object.assign([], { length: 1e9 })]) {
    const text = `!${serialize({ _tag: "Note", a }).toString("base64")}`
    expect(() => codecOf({ a: Schema.Any }).read(text)).toThrow("too large, or nested too deeply")
  }
})

slow("reads back the state and the messages that were written, for random Schemas", async () => {
  const reached = { clones: 0, marks: 0, absentLists: 0, droppedFields: 0 }
  const runs = structs(domains(2)).chain(([fields, values]) =>
    fc.tuple(fc.constant(fields), fc.array(values, { minLength: 3, maxLength: 3 }))
  )
  await fc.assert(
    fc.property(runs, async ([fields, states]) => {
      const kept = new Map<string, string>()
      // Unlike toStrictEqual, this compares prototypes.
      deepStrictEqual(await readBack(fields, states, kept), states)
      const { read, write } = codecOf(fields)
      for (const message of states.map((state) => ({ _tag: "Note", ...state }))) {
        deepStrictEqual(Option.getOrThrow(read(JSON.parse(JSON.stringify(write(message))))), message)
      }
      reached.marks += Number([...kept.values()].some((text) => text.startsWith("~")))
      const absent = Object.keys(fields).filter((field) => states.some((state) => !(field in state)))
      reached.clones += Number([...kept.values()].some((text) => text.startsWith("!")))
      reached.absentLists += Number(absent.some((field) => fields[field].ast._tag === "Arrays"))
      reached.droppedFields += Number(absent.some((field) => field in states[0]))
    }),
    reaching(400, sameCount(Object.keys(reached), 16), () => reached),
  )
})

const List = Schema.optionalKey(Schema.Array(Schema.Int))
class Point extends Schema.Class<Point>("Point")({ x: Schema.Int }) {}

it.each<[string, Schema.Codec<any>, ReadonlyArray<object>]>([
  ["an absent list and an empty one", List, [{}, { f: [] }, { f: [1] }, {}]],
  ["a dropped field and its initial value", Schema.optionalKey(Schema.Int), [{ f: 1 }, {}]],
  ["undefined, null and absence", Schema.optional(Schema.Null), [{ f: undefined }, {}, { f: undefined }, { f: null }]],
  ["bytes", Schema.Uint8Array, [{ f: Uint8Array.of(1) }, { f: Uint8Array.of(2) }]],
  ["class instances", Schema.Option(Point), [{ f: Option.none() }, { f: Option.some(new Point({ x: 1 })) }]],
])("distinguishes %s", async (_, f, states) => {
  expect(await readBack({ f }, states)).toStrictEqual(states)
})

it("preserves the order of a record's keys", async () => {
  const [{ f }] = await readBack({ f: Schema.Json }, [{ f: { pear: 1, apple: 2 } }])
  expect(Object.keys(f)).toEqual(["pear", "apple"])
})

it("rejects a step whose state cannot be read back", async () => {
  const states = [{ f: Option.none() }, { f: Option.some(undefined) }]
  await expect(readBack({ f: Schema.Option(Schema.NullishOr(Schema.Int)) }, states)).rejects
    .toThrow(/the field f cannot be stored, since .* would not be read back unchanged; use a Schema that/)
})

it("gives an optional field that is newer than the log its initial value, and stores it with the next write", async () => {
  const kept = new Map<string, string>()
  await readBack({ n: Schema.Int }, [{ n: 1 }], kept)
  const [fields, initial] = [{ n: Schema.Int, absent: List, filled: List }, { n: 0, filled: [7] }]
  expect(await readBack(fields, [initial], kept, false)).toStrictEqual([{ n: 1, filled: [7] }])
  expect(await readBack(fields, [initial], kept)).toStrictEqual([initial])
})

it("reads an optional list of format 2 as that format did, and migrates it", async () => {
  const kept = new Map([
    ["node", JSON.stringify({ format: 2, system: "one", process: "a", epoch: 1 })],
    ["state/main", JSON.stringify({ waiting: [] })],
    ["state/main/filled/000000000000", "7"],
  ])
  const fields = { empty: List, filled: List }
  expect(await readBack(fields, [{}], kept, false)).toStrictEqual([{ empty: [], filled: [7] }])
  expect(await readBack(fields, [{}], kept)).toStrictEqual([{}])
  expect(JSON.parse(kept.get("node")!).format).toBe(4)
})
