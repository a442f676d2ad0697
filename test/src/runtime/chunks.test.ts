import { Chunk, Option, Schema } from "effect"
import { expect, it } from "vitest"
import { machine } from "../../../src/index.ts"
import { losslessCodec, messagesOf } from "../../../src/runtime/codec.ts"

const Numbers = Schema.Chunk(Schema.Finite)

const CHUNKS = [
  ["an empty Chunk", Chunk.empty<number>()],
  ["a concatenated Chunk", Chunk.appendAll(Chunk.of(1), Chunk.make(2, 3))],
  ["a Chunk with a negative zero", Chunk.make(1, -0)],
] as const

it.each(CHUNKS)("the log stores %s", (_, chunk) => {
  const { read, write } = losslessCodec("it cannot be stored", Numbers)
  const stored = read(write(chunk)) as typeof chunk
  expect(Chunk.isChunk(stored)).toBe(true)
  expect([...stored]).toEqual([...chunk])
})

it.each(CHUNKS)("a message carries %s", (_, items) => {
  const Batch = Schema.TaggedStruct("Batch", { items: Numbers })
  const { read, write } = messagesOf(machine({ messages: Batch }).process({ initial: {} }))
  const received = Option.getOrThrow(read(JSON.parse(JSON.stringify(write(Batch.make({ items }))))))
  expect([...(received as typeof Batch.Type).items]).toEqual([...items])
})
