/**
 * The messages of PostgreSQL's protocol, version 3. The package `pg-protocol` does not fit a relay: it parses only the
 * messages of a server, and decodes their values as text.
 *
 * @module
 */
import { ProtocolError } from "../base/protocol-error.ts"

/** A message without its length. The first message of a client has no type. */
export interface Message {
  readonly type: string
  readonly body: Buffer
  /** Whether the simulation has added it, so that the client must not see the response. */
  readonly isHidden?: boolean
}

/** PostgreSQL's own limit. Four letters of a textual protocol exceed it. */
const MAX_LENGTH = 2 ** 30

const int32 = (value: number): Buffer => Buffer.of(value >>> 24, value >>> 16, value >>> 8, value)

/** A message of strings, 32-bit integers and bytes. */
export const message = (type: string, ...parts: ReadonlyArray<string | number | Buffer>): Message => ({
  type,
  body: Buffer.concat(parts.map((part) => {
    if (typeof part === "string") return Buffer.from(`${part}\0`)
    return typeof part === "number" ? int32(part) : part
  })),
})

/** Marks a message as the simulation's own. */
export const hidden = (own: Message): Message => ({ ...own, isHidden: true })

/** The bytes of some messages. */
export const encode = (messages: ReadonlyArray<Message>): Buffer =>
  Buffer.concat(messages.flatMap(({ body, type }) => [Buffer.from(type), int32(body.length + 4), body]))

/** Splits a stream into messages, or throws a {@link ProtocolError}. */
export class Framer {
  #rest: Buffer = Buffer.alloc(0)

  /** The start of the next message. */
  get rest(): Buffer {
    return this.#rest
  }

  split(bytes: Buffer): Array<Message> {
    const messages: Array<Message> = []
    for (this.#rest = Buffer.concat([this.#rest, bytes]); this.#rest.length >= 5;) {
      // A message without a type is short, so its length starts with a zero.
      const start = Number(this.#rest[0] !== 0)
      const [type, length] = [this.#rest.toString("latin1", 0, start), this.#rest.readInt32BE(start)]
      // With the bytes of another protocol, it would wait forever for the rest of a message.
      const isMalformed = length < 4 || length > MAX_LENGTH || /\W/.test(type)
      if (isMalformed) throw new ProtocolError()
      const end = start + length
      if (end > this.#rest.length) break
      messages.push({ type, body: this.#rest.subarray(start + 4, end) })
      this.#rest = this.#rest.subarray(end)
    }
    return messages
  }
}

/** Reads the fields of a message in order, or throws a {@link ProtocolError}. */
export class Fields {
  rest: Buffer

  constructor(body: Buffer) {
    this.rest = body
  }

  readonly bytes = (length: number): Buffer => {
    if (length > this.rest.length) throw new ProtocolError()
    const bytes = this.rest.subarray(0, length)
    this.rest = this.rest.subarray(length)
    return bytes
  }

  readonly int16 = (): number => this.bytes(2).readUInt16BE()
  readonly int32 = (): number => this.bytes(4).readInt32BE()
  readonly string = (): string => this.bytes(this.rest.indexOf(0) + 1).toString().slice(0, -1)
  readonly list = <A>(read: () => A): Array<A> => Array.from({ length: this.int16() }, read)

  readonly value = (): Buffer | null => {
    const length = this.int32()
    return length < 0 ? null : this.bytes(length)
  }
}

/** The user and the database that a client names in its first message. */
export const loginIn = ({ body }: Message): { readonly user: string; readonly database: string } => {
  const { string } = new Fields(body.subarray(4))
  const settings = new Map<string, string>()
  for (let name; (name = string());) settings.set(name, string())
  const user = settings.get("user") ?? ""
  return { user, database: settings.get("database") || user }
}

const BOOLEAN = 16
const INTEGERS = new Set([20, 21, 23])
const TEXTS = new Set([19, 25, 114, 1042, 1043])

/** A value for reports and for comparing executions. Other binary values may be generated, as timestamps are. */
export const readable = (value: Buffer | null, type: number, format = 0): unknown => {
  if (value === null) return null
  if (type === BOOLEAN) return value[0] === 1 || /^(?:[ty1]|on)/i.test(value.toString())
  if (!INTEGERS.has(type)) return format === 0 || TEXTS.has(type) ? value.toString() : `(${value.length} bytes)`
  return Number(format === 0 ? value : BigInt.asIntN(value.length * 8, BigInt(`0x0${value.toString("hex")}`)))
}

const fieldsOf = ({ body }: Message): Array<string> => body.toString().split("\0").filter(Boolean)

/** The error of an `ErrorResponse`. */
export const errorOf = (response: Message): Error => {
  const { C: code, M: text } = Object.fromEntries(fieldsOf(response).map((field) => [field[0], field.slice(1)]))
  return Object.assign(new Error(text), { name: "error", code })
}

/** An `ErrorResponse` with another code and text. The simulation cancels a statement to stage a deadlock or timeout. */
export const withError = (response: Message, error: Error): Message => {
  const others = fieldsOf(response).filter((field) => !/^[CM]/.test(field))
  return message("E", ...others, `C${Object(error).code}`, `M${error.message}`, "")
}
