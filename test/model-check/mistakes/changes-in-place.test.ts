/** The definition of a system tries its handlers. A change in place must not reach the state from which a search starts. */
import { Chunk, Effect, HashMap, Option, Result, Schema, SchemaGetter } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../model-check/check/check.ts"
import { fifo, ignore, machine, named, system } from "../../../src/index.ts"

const Lease = Schema.Struct({ renewals: Schema.Int })
type Lease = { renewals: number }

class Held extends Schema.Class<Held>("Held")({ lease: Lease }) {}

class Box {
  readonly lease: Lease
  constructor(lease: Lease) {
    this.lease = lease
  }
}

const Boxed = Schema.instanceOf(Box, {
  toCodecJson: () =>
    Schema.link<Box>()(Lease, {
      decode: SchemaGetter.transform((lease) => new Box(lease)),
      encode: SchemaGetter.transform(({ lease }) => lease),
    }),
})

it.each<[string, Schema.Top, (lease: Lease) => unknown, (held: any) => Lease]>([
  ["an Option", Schema.Option(Lease), Option.some, ({ value }) => value],
  ["a Result", Schema.Result(Lease, Schema.String), Result.succeed, ({ success }) => success],
  ["a Chunk", Schema.Chunk(Lease), Chunk.of, ([lease]) => lease],
  ["a HashMap", Schema.HashMap(Schema.Int, Lease), (lease) => HashMap.make([0, lease]), ([[, lease]]) => lease],
  ["a Set", Schema.ReadonlySet(Lease), (lease) => new Set([lease]), ([lease]) => lease],
  ["a Schema.Class", Held, (lease) => new Held({ lease }), ({ lease }) => lease],
  ["a class with its own codec", Boxed, (lease) => new Box(lease), ({ lease }) => lease],
])("a check rejects a handler that changes a value within %s", (_, held, wrap, open) => {
  const { input, next, process } = machine({ durable: { held }, messages: Schema.TaggedStruct("Ping", {}) })
  const renew = input((state) => {
    if (open(state.held).renewals === 2) return ignore
    open(state.held).renewals++
    return next({ ...state })
  })
  const holder = process({ initial: { held: wrap({ renewals: 0 }) }, inputs: { renew } })
  const { always, model } = system({ name: "lease", processes: [named("a", holder)], network: fifo() })
  const { message } = Effect.runSync(Effect.flip(check(model({ any: always(() => true) }))))
  expect(message).toMatch(/mutat|in place/)
})
