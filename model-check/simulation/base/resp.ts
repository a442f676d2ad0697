/**
 * RESP, the protocol of Redis, versions 2 and 3. The parsers of the clients do not fit a relay: they discard the type of
 * a reply, and `redis-parser` knows only version 2.
 *
 * @module
 */
import { inspect } from "node:util"
import { ProtocolError } from "./protocol-error.ts"

/** An error that the server has sent. */
export class ReplyError extends Error {
  override readonly name = "ReplyError"
}

/** A reply that the simulation never takes apart, such as a status or a map. */
export class Verbatim {
  readonly bytes: Buffer
  readonly #text: string

  constructor(bytes: Buffer, value: unknown) {
    this.bytes = bytes
    this.#text = [value].flat(Infinity).join(" ")
  }

  toString(): string {
    return this.#text
  }

  [inspect.custom](): string {
    return this.#text
  }
}

/** Whether a value is a message that the server has sent unasked, in version 3. */
export const isPush = (value: unknown): value is Verbatim =>
  value instanceof Verbatim && value.bytes.toString("latin1", 0, 1) === ">"

/** Whether a client's write starts with a command. */
export const startsCommand = (chunk: string | Buffer): boolean => /^\*\d+\r\n\$\d/.test(String(chunk.slice(0, 16)))

/** The value at a position and its end, if it is complete. */
const decode = (bytes: Buffer, start: number): readonly [unknown, number] | undefined => {
  const type = bytes.toString("latin1", start, start + 1)
  if (!"+-:$*_#,(=!%~>".includes(type)) throw new ProtocolError()
  let end = bytes.indexOf("\r\n", start) + 2
  if (end === 1) return undefined
  const head = bytes.toString("utf8", start + 1, end - 2)
  // Version 2 writes null as a string or an array of length -1.
  const isNull = type === "_" || ("$*".includes(type) && head === "-1")
  if (isNull) return [null, end]
  const lacksNumber = type === ":" ? !/^[+-]?\d+$/.test(head) : "$=!*%~>".includes(type) && !/^\d+$/.test(head)
  if (lacksNumber) {
    throw new ProtocolError()
  }
  const size = Number(head)
  if (type === "-") return [new ReplyError(head), end]
  if (type === ":") return [Number.isSafeInteger(size) ? size : BigInt(head), end]
  let value: unknown = head
  if ("$=!".includes(type)) {
    value = bytes.subarray(end, end + size)
    if ((end += size + 2) > bytes.length) return undefined
  } else if ("*%~>".includes(type)) {
    const elements: Array<unknown> = value = []
    while (elements.length < (type === "%" ? 2 * size : size)) {
      const next = decode(bytes, end)
      if (next === undefined) return undefined
      elements.push(next[0])
      end = next[1]
    }
  }
  return ["$*".includes(type) ? value : new Verbatim(bytes.subarray(start, end), value), end]
}

/** The bytes of a command or a reply. */
export const encode = (value: unknown, protocol: string): Buffer => {
  if (value instanceof Verbatim) return value.bytes
  if (value instanceof Error) return Buffer.from(`-${value.message}\r\n`)
  if (value === null) return Buffer.from(protocol === "3" ? "_\r\n" : "$-1\r\n")
  if (typeof value === "number" || typeof value === "bigint") return Buffer.from(`:${value}\r\n`)
  if (Array.isArray(value)) {
    return Buffer.concat([Buffer.from(`*${value.length}\r\n`), ...value.map((element) => encode(element, protocol))])
  }
  const bytes = Buffer.from(value as string)
  return Buffer.concat([Buffer.from(`$${bytes.length}\r\n`), bytes, Buffer.from("\r\n")])
}

/** Splits a stream into values, or throws a {@link ProtocolError}. */
export class Framer {
  #rest: Buffer = Buffer.alloc(0)

  /** The start of the next value. */
  get rest(): Buffer {
    return this.#rest
  }

  split(bytes: Buffer): Array<unknown> {
    const values: Array<unknown> = []
    this.#rest = Buffer.concat([this.#rest, bytes])
    for (let next; (next = decode(this.#rest, 0)); this.#rest = this.#rest.subarray(next[1])) values.push(next[0])
    return values
  }
}
