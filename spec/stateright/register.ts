/**
 * # Clients of a register
 *
 * The clients that Stateright's register examples share (`register.rs`). Each writes once and then reads from another
 * server, and their history is part of the state.
 *
 * @module
 */
import { Schema } from "effect"
import {
  defer,
  machine,
  type Observation,
  Read,
  ReadOk,
  type Recording,
  register,
  Write,
  WriteOk,
} from "../../src/index.ts"

/** The requests of clients and the responses of servers. */
export const registerMessages = {
  Put: Schema.TaggedStruct("Put", { request: Schema.String, value: Schema.String }),
  Get: Schema.TaggedStruct("Get", { request: Schema.String }),
  PutOk: Schema.TaggedStruct("PutOk", { request: Schema.String }),
  GetOk: Schema.TaggedStruct("GetOk", { request: Schema.String, value: Schema.String }),
}

const { Get, GetOk, Put, PutOk } = registerMessages
type Message = typeof Put.Type | typeof Get.Type | typeof PutOk.Type | typeof GetOk.Type

/** The initial value of the register. No Paxos server ever returns it. */
export const UNWRITTEN = "none"

/** A client that writes once and then reads. The two requests go to different servers. */
export const registerClient = (
  self: `c${number}`,
  position: number,
  servers: ReadonlyArray<string>,
  messages: Schema.Schema<any>,
) => {
  const at = (operation: number) => servers[(position + operation) % servers.length]
  const put = `${self}.put`
  const get = `${self}.get`
  const { next, process, send } = machine({
    volatile: { awaiting: Schema.NullOr(Schema.String) },
    messages: messages as Schema.Codec<Message>,
  })
  return process({
    initial: { awaiting: put },
    start: (state) => next(state, send(at(0), Put.make({ request: put, value: self.toUpperCase() }))),
    receive: {
      PutOk: (state, { request }) =>
        state.awaiting === put && request === put
          ? next({ awaiting: get }, send(at(1), Get.make({ request: get })))
          : defer,
      GetOk: (state, { request }) => state.awaiting === get && request === get ? next({ awaiting: null }) : defer,
    },
  })
}

/** The sequential specification of the register. */
export const unwritten = register(UNWRITTEN)

/** Records the history: sending a request invokes an operation, and delivering the response completes it. */
export const requestsAndAnswers: Recording = {
  invocation: (seen: Observation) => {
    if (seen._tag !== "Sent") return undefined
    const message = seen.message as Message
    if (message._tag === "Put") return { client: seen.from, operation: Write.make({ value: message.value }) }
    return message._tag === "Get" ? { client: seen.from, operation: Read.make({}) } : undefined
  },
  response: (seen: Observation) => {
    if (seen._tag !== "Delivered") return undefined
    const message = seen.message as Message
    if (message._tag === "PutOk") return { client: seen.to, result: WriteOk.make({}) }
    return message._tag === "GetOk" ? { client: seen.to, result: ReadOk.make({ value: message.value }) } : undefined
  },
}
