import { Chunk, Duration, HashMap, HashSet, Option, Result, Schema } from "effect"
import { ignore, machine, named, system, unordered, variables } from "touchstone"

class Row extends Schema.Class("Row")({ version: Schema.Int, writer: Schema.Option(Schema.String) }) {}
class Put extends Schema.TaggedClass()("Put", { key: Schema.String, row: Row }) {}
const Rows = Schema.HashMap(Schema.String, Row)

const key = ["x", "y"]
const blank = HashMap.fromIterable(key.map((key) => [key, new Row({ version: 0, writer: Option.none() })]))
const written = (rows, key, writer) =>
  new Row({ version: HashMap.getUnsafe(rows, key).version + 1, writer: Option.some(writer) })

const { action, model } = variables({
  rows: Rows,
  writers: Schema.HashSet(Schema.String),
  log: Schema.Chunk(Schema.String),
  last: Schema.Result(Schema.Struct({ key: Schema.String, after: Schema.Duration }), Schema.String),
})

export const table = model({
  name: "table",
  initial: { rows: blank, writers: HashSet.empty(), log: Chunk.empty(), last: Result.fail("none") },
  actions: {
    write: action({ key, writer: ["a", "b"] }, (s, { key, writer }) =>
      Chunk.size(s.log) < 4 && {
        rows: HashMap.set(s.rows, key, written(s.rows, key, writer)),
        writers: HashSet.add(s.writers, writer),
        log: Chunk.append(s.log, key),
        last: Result.succeed({ after: Duration.seconds(Chunk.size(s.log)), key }),
      }),
  },
})

const { input, next, process, send } = machine({ durable: { rows: Rows, writes: Schema.Int }, messages: Put })

const replica = (self, other) =>
  named(self, process({
    initial: { rows: blank, writes: 0 },
    inputs: {
      write: input({ key }, ({ rows, writes }, { key }) => {
        if (writes === 2) return ignore
        const row = written(rows, key, self)
        return next({ rows: HashMap.set(rows, key, row), writes: writes + 1 }, send(other, new Put({ key, row })))
      }),
    },
    receive: {
      Put: (s, { key, row }) =>
        next(row.version > HashMap.getUnsafe(s.rows, key).version ? { ...s, rows: HashMap.set(s.rows, key, row) } : s),
    },
  }))

export const replicas = system({
  name: "replicas",
  processes: [replica("a", "b"), replica("b", "a")],
  network: unordered(),
}).model({})
