// A process whose state has the types that JSON lacks. `logs/values` is its log after three inputs.
import { BigDecimal, Duration, HashMap, HashSet, Option, Result, Schema } from "effect"
import { machine, named, system, unordered } from "touchstone"

class Row extends Schema.Class("Row")({ version: Schema.Int, writer: Schema.Option(Schema.String) }) {}

const { input, next, process } = machine({
  durable: {
    count: Schema.Int,
    set: Schema.ReadonlySet(Schema.String),
    map: Schema.ReadonlyMap(Schema.String, Schema.Number),
    rows: Schema.HashMap(Schema.String, Row),
    ids: Schema.HashSet(Schema.BigInt),
    last: Schema.Result(Schema.Duration, Schema.String),
    date: Schema.Date,
    bytes: Schema.Uint8Array,
    price: Schema.BigDecimal,
  },
  messages: Schema.TaggedStruct("Unused", {}),
})

export const stateAfter = (count) => ({
  count,
  set: new Set(["é", `${count}`]),
  map: new Map([["zero", -0], ["undefined", NaN], ["large", count * 1e21]]),
  rows: HashMap.make(["x", new Row({ version: count, writer: Option.some("a") })]),
  ids: HashSet.make(2n ** 80n, BigInt(count)),
  last: Result.succeed(Duration.seconds(count)),
  date: new Date(count * 1e9),
  bytes: Uint8Array.of(count, 255),
  price: BigDecimal.make(BigInt(count), 2),
})

const counter = process({ initial: stateAfter(0), inputs: { count: input((s) => next(stateAfter(s.count + 1))) } })

export const values = system({ name: "values", processes: [named("a", counter)], network: unordered() })
