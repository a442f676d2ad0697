/**
 * Chunked state transfer. A message that carries a whole state or log can exceed any transport's limit, so a large one
 * travels as pieces of its JSON text, and is delivered with the last piece to arrive. To the protocol, it is only
 * delayed. Nothing is retransmitted: the protocols that use this assume reliable channels.
 *
 * @module
 */
import { Record, Schema } from "effect"
import { parseExact, stringifyExact } from "../model/values/exact-json.ts"
import { isDeeperThan, MAX_MESSAGE_DEPTH } from "../model/values/nesting.ts"
import { range } from "../model/variables/domain.ts"
import { untyped } from "../system/process/machine.ts"
import {
  andThen,
  type AnyProcess,
  type Command,
  ignore,
  type MessageContext,
  type Reaction,
  type Subject,
  type Tagged,
} from "../system/process/process.ts"
import { hash } from "./raft-cluster/hash.ts"
import type { ReplicaView } from "./view.ts"

/** Piece `index` of `count` of a large message, which its `view` and the hash `id` of its text identify. */
export const Chunk = Schema.TaggedStruct("Chunk", {
  view: Schema.Int,
  id: Schema.Int,
  index: Schema.Int,
  count: Schema.Int,
  text: Schema.String,
})
type Chunk = typeof Chunk.Type

/** The state of a receiver. It must be durable if a message has to arrive despite the receiver's restart. */
export const chunkFields = {
  /** The pieces of incomplete messages, if there are any. */
  chunks: Schema.optionalKey(Schema.Array(Schema.Struct({ from: Schema.String, chunk: Chunk }))),
}

type State = Schema.Struct.Type<typeof chunkFields>
type Transfer = Tagged & { readonly view: number | ReplicaView }
type Handler = (state: State, message: any, context: MessageContext) => Reaction<State>

/** A UTF-16 unit takes up to three bytes, so a chunk fits into the runtime's default limit of 1 MiB. */
const CHUNK_LENGTH = 2 ** 18

const split = (message: Transfer, length: number): ReadonlyArray<Tagged> => {
  const text = stringifyExact(message)
  // A chunk is flat, however deeply the state is nested.
  if (text.length <= length && !isDeeperThan(MAX_MESSAGE_DEPTH, message)) return [message]
  const view = typeof message.view === "number" ? message.view : message.view.number
  const header = { _tag: "Chunk", view, id: hash(text), count: Math.ceil(text.length / length) } as const
  return range(0, header.count - 1)
    .map((index): Chunk => ({ ...header, index, text: text.slice(index * length, (index + 1) * length) }))
}

/**
 * Adds chunking to a process that declares {@link Chunk} and {@link chunkFields}. If the process has a handler for
 * `Chunk`, that runs on each new chunk, so that it can tell a slow transfer from a failed sender.
 *
 * @param tags - the messages that may be large. They are sent by message handlers, and have a `view`; each supersedes
 *   its sender's transfers of earlier views.
 */
export const withChunkedTransfer = <P extends AnyProcess>(
  process: P,
  tags: ReadonlyArray<string>,
  length: number = CHUNK_LENGTH,
): P => {
  const { next, send } = untyped
  const { subjectOf } = process
  /** For each chunk of a message that has a subject, the tag of that message. The chunk itself does not show it. */
  const wholeTags = new WeakMap<Tagged, string>()
  const inChunks = (command: Command): ReadonlyArray<Command> => {
    if (command._tag !== "Send" || !tags.includes(command.message._tag)) return [command]
    const { message, to } = command
    const pieces = split(message as Transfer, length)
    if (subjectOf?.(message, to) !== undefined) { for (const piece of pieces) wholeTags.set(piece, message._tag) }
    return pieces.map((piece) => send(to, piece))
  }
  const subjectOfChunk = (chunk: Chunk): Subject | undefined =>
    wholeTags.has(chunk) ? { name: `Chunk ${wholeTags.get(chunk)}`, rank: chunk.view, upTo: chunk.view - 1 } : undefined

  // The protocol may discard its whole state, but the chunks stand for messages that are still in flight.
  const keepingChunks =
    <E extends ReadonlyArray<unknown>>(on: (state: State, ...event: E) => Reaction<State>) =>
    (state: State, ...event: E): Reaction<State> => {
      const { chunks } = state
      const reaction = on(state, ...event)
      if (reaction._tag !== "Next") return reaction
      return next(chunks ? { ...reaction.state, chunks } : reaction.state, reaction.commands.flatMap(inChunks))
    }
  const handlers = Record.map(process.receive, (on: Handler) => keepingChunks(on))

  /** Store the chunk. If it completes a message, handle that, and drop the sender's chunks of earlier views. */
  const reassemble: Handler = (state, chunk: Chunk, context) => {
    const { chunks = [], ...rest } = state
    const { from } = context
    const stored = chunks.filter((one) =>
      one.from === from && one.chunk.view === chunk.view && one.chunk.id === chunk.id
    )
    if (stored.some((one) => one.chunk.index === chunk.index)) return next(state)
    const noticed = (after: State): Reaction<State> =>
      andThen<State>(next(after), (own) => handlers["Chunk"]?.(own, chunk, context) ?? ignore)
    if (stored.length + 1 < chunk.count) return noticed({ ...rest, chunks: [...chunks, { from, chunk }] })

    const pieces = [...stored.map((one) => one.chunk), chunk].toSorted((one, other) => one.index - other.index)
    const message: Tagged = parseExact(pieces.map(({ text }) => text).join(""))
    // The runtime has validated only the chunks.
    Schema.asserts(process.messages, message)
    const left = chunks.filter((one) => !stored.includes(one) && (one.from !== from || one.chunk.view >= chunk.view))
    const after = left.length === 0 ? rest : { ...rest, chunks: left }
    return andThen<State>(noticed(after), (own) => handlers[message._tag](own, message, context))
  }

  return {
    ...process,
    receive: { ...handlers, Chunk: reassemble },
    restart: keepingChunks(process.restart),
    ...subjectOf && {
      subjectOf: (message: any, to: string) =>
        message._tag === "Chunk" ? subjectOfChunk(message) : subjectOf(message, to),
    },
    batchSize: { bytes: 3 * length },
    wrapped: { roles: { unchunked: process } },
    ...process.shipped && { shipped: { ...process.shipped, receive: [...process.shipped.receive, "Chunk"] } },
  }
}
