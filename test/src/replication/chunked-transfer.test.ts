import { Schema } from "effect"
import { expect, it } from "vitest"
import { defer, ignore, machine, react } from "../../../src/index.ts"
import { Chunk, chunkFields, withChunkedTransfer } from "../../../src/replication/chunked-transfer.ts"

const State = Schema.TaggedStruct("State", { view: Schema.Int, text: Schema.String })
const { next, process, send } = machine({
  durable: { received: Schema.Array(Schema.String), ...chunkFields },
  messages: Schema.Union([State, Chunk]),
})
const echo = withChunkedTransfer(
  process({
    initial: { received: [] },
    receive: {
      State: ({ received }, message, { from }) =>
        from === "early"
          ? defer
          : from === "stale"
          ? ignore
          : next({ received: [...received, message.text] }, send(from, message)),
    },
  }),
  ["State"],
  16,
)

const deliver = (state: any, message: any, from = "a"): any =>
  react("p", echo, state, { _tag: "Message", message }, { now: 0, from })
const after = (messages: ReadonlyArray<unknown>, from = "a"): any =>
  messages.reduce((state, message) => deliver(state, message, from).state, echo.start.state)
const chunksOf = (view: number, text: string): ReadonlyArray<typeof Chunk.Type> =>
  deliver(echo.start.state, { _tag: "State", view, text }).commands.map(({ message }: any) => message)

const [one, two] = [chunksOf(1, "one"), chunksOf(1, "two")]

it("reassembles interleaved, reordered and duplicated chunks", () => {
  expect(after([one[2], two[0], one[2], one[0], two[2], two[1], one[1]])).toEqual({ received: ["two", "one"] })
})

it("drops an incomplete transfer once the same sender completes one of a later view", () => {
  expect(after([one[0], ...chunksOf(2, "new")])).toEqual({ received: ["new"] })
  const other = after([one[0]], "b")
  expect(chunksOf(2, "new").reduce((state, chunk) => deliver(state, chunk).state, other).chunks).toEqual(other.chunks)
})

it("defers the last chunk of a deferred message, and drops the chunks of an ignored one", () => {
  expect(deliver(after(one.slice(1), "early"), one[0], "early")).toBe(defer)
  expect(after(one, "stale")).toEqual({ received: [] })
})

it("rejects a reassembled message that does not fit the Schema", () => {
  expect(() => after([{ ...one[0], count: 1, text: `{"_tag":"State","view":"1","text":""}` }])).toThrow(
    /Schema validation|Expected/,
  )
})
