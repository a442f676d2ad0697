/**
 * The protocol of Redis, versions 2 and 3, and real connections that relay its replies. These run outside the
 * simulation.
 *
 * @module
 */
import { connect, type Socket } from "node:net"
import { inspect } from "node:util"
import type { Command, Wire } from "../redis/driver.ts"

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

/** The value at a position and its end, if it is complete. */
const decode = (bytes: Buffer, start: number): readonly [unknown, number] | undefined => {
  let end = bytes.indexOf("\r\n", start) + 2
  if (end === 1) return undefined
  const [type, head] = [String.fromCodePoint(bytes[start]), bytes.toString("utf8", start + 1, end - 2)]
  const size = Number(head)
  if (type === "-") return [new ReplyError(head), end]
  if (type === ":") return [Number.isSafeInteger(size) ? size : BigInt(head), end]
  if (type === "_" || ("$*".includes(type) && size < 0)) return [null, end]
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

/** Splits a stream into values. */
export class Framer {
  #rest: Buffer = Buffer.alloc(0)

  split(bytes: Buffer): Array<unknown> {
    const values: Array<unknown> = []
    this.#rest = Buffer.concat([this.#rest, bytes])
    for (let next; (next = decode(this.#rest, 0)); this.#rest = this.#rest.subarray(next[1])) values.push(next[0])
    return values
  }
}

/** The reply to this ends each exchange, since a subscriber gets any number of replies. */
const MARK = "touchstone: end of replies"

/** A connection to one database, in one version of the protocol. It connects when it is used. */
export class RedisWire implements Wire {
  readonly #url: URL
  readonly #database: string
  readonly #protocol: string
  readonly #waiting: Array<PromiseWithResolvers<Array<unknown>>> = []
  #socket: Socket | undefined

  constructor(url: URL, database: string, protocol: string) {
    this.#url = url
    this.#database = database
    this.#protocol = protocol
  }

  /** Returns all that has arrived since the last exchange. */
  async send(commands: ReadonlyArray<Command>): Promise<Array<unknown>> {
    if (this.#socket === undefined) await this.#connect()
    const replies = Promise.withResolvers<Array<unknown>>()
    this.#waiting.push(replies)
    this.#socket!.write(Buffer.concat([...commands, { args: ["PING", MARK] }].map(({ args }) => encode(args, "2"))))
    return replies.promise
  }

  async duplicate(): Promise<Wire> {
    return new RedisWire(this.#url, this.#database, this.#protocol)
  }

  close(): void {
    this.#socket?.destroy()
  }

  async #connect(): Promise<void> {
    const { hostname, password, port, username } = this.#url
    const [framer, replies] = [new Framer(), new Array<unknown>()]
    let failure = new Error("the server has closed the connection")
    this.#socket = connect({ host: hostname.replaceAll(/[[\]]/g, ""), port: Number(port), noDelay: true }).unref()
    this.#socket.on("error", (error) => failure = error).on("close", () => {
      this.#socket = undefined
      for (const { reject } of this.#waiting.splice(0)) reject(failure)
    }).on("data", (bytes: Buffer) => {
      for (const reply of framer.split(bytes)) {
        if (String(Array.isArray(reply) ? reply[1] : reply) === MARK) this.#waiting.shift()!.resolve(replies.splice(0))
        else if (reply instanceof Error && /^(?:NOAUTH|WRONGPASS) /.test(reply.message)) this.#socket?.destroy(reply)
        else replies.push(reply)
      }
    })
    const login = password === "" ? [] : ["AUTH", username || "default", password].map(decodeURIComponent)
    const greeting = await this.send([{ args: ["HELLO", this.#protocol, ...login] }, {
      args: ["SELECT", this.#database],
    }])
    const refusal = greeting.find((reply) => reply instanceof Error)
    if (refusal === undefined) return
    this.close()
    throw refusal
  }
}
