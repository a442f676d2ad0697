/**
 * The lines that a connection carries besides messages.
 *
 * The client starts with a greeting. The server responds with an empty line, and repeats that as a heartbeat; before it
 * closes the connection, it says why.
 *
 * @module
 */
import { Option, Schema } from "effect"

/** The version of the wire protocol. */
const VERSION = 1

/** Milliseconds between the heartbeats of a server. */
export const HEARTBEAT = 1_000

const Greeting = Schema.Struct({
  touchstone: Schema.Literal(VERSION),
  system: Schema.String,
  from: Schema.String,
  to: Schema.String,
  /** Makes this a connection for one question, which the server answers and then closes. */
  question: Schema.optionalKey(Schema.String),
})
/** The first line of a client. */
export type Greeting = typeof Greeting.Type

const Farewell = Schema.Struct({
  rejected: Schema.optionalKey(Schema.String),
  answer: Schema.optionalKey(Schema.String),
})
/** The last line of a server. */
export type Farewell = typeof Farewell.Type

const reader = <A>(schema: Schema.Codec<A>): (line: string) => A | undefined => {
  const decode = Schema.decodeUnknownOption(Schema.fromJsonString(schema))
  return (line) => Option.getOrUndefined(decode(line))
}

/** The line of a greeting. Old servers compare it as text, so the order of the fields matters. */
export const writeGreeting = ({ from, question, system, to }: Omit<Greeting, "touchstone">): string =>
  `${JSON.stringify({ touchstone: VERSION, system, from, to, question })}\n`

/** The greeting in a line, if it is one. */
export const readGreeting = reader(Greeting)

/** The line of a farewell. */
export const writeFarewell = (farewell: Farewell): string => `${JSON.stringify(farewell)}\n`

/** The farewell in a line, if it is one. */
export const readFarewell = reader(Farewell)
