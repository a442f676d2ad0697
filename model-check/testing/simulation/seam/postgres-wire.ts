/**
 * Real connections to PostgreSQL, in the shape that `Session` expects of `pg`. They relay a client's own messages. All
 * of this runs outside the simulation.
 *
 * @module
 */
import { createHash, createHmac, pbkdf2Sync, randomUUID } from "node:crypto"
import { EventEmitter } from "node:events"
import { connect, type Socket } from "node:net"
import type { PoolClient, QueryConfig, QueryResult, RealPool } from "../postgres/driver.ts"
import { encode, errorOf, Fields, Framer, hidden, type Message, message, readable } from "./postgres-messages.ts"

/** A request of a simulated client. */
export interface Relayed extends QueryConfig {
  /** The messages to send, once the clock has rewritten the text. */
  readonly messages: (text: string) => ReadonlyArray<Message>
  /** Receives the server's messages for the client. */
  readonly response: Array<Message>
  /** Is awaited before the request counts as answered. */
  readonly afterwards: () => Promise<unknown>
}

const isRelayed = (config: QueryConfig): config is Relayed => "messages" in config

/** The types that end the response to each type of message. */
const LAST: Record<string, string> = { "": "Z", Q: "Z", S: "Z", P: "1", B: "2", C: "3", D: "Tn", E: "CIs" }

/** How long an unused connection waits for the next execution, in real milliseconds. */
const LINGER = 1_000

const hmac = (key: Buffer, text: string): Buffer => createHmac("sha256", key).update(text).digest()

/** Answers the server's requests for a password: in clear, or with SCRAM (RFC 5802). */
const authenticator = (password: string): (request: Buffer) => Array<Message> => {
  const first = `n=,r=${randomUUID()}`
  return (request) => {
    const [kind, challenge] = [request.readInt32BE(), request.toString("utf8", 4)]
    if (kind === 0 || kind === 12) return []
    if (kind === 3) return [message("p", password)]
    if (kind === 10) return [message("p", "SCRAM-SHA-256", first.length + 3, Buffer.from(`n,,${first}`))]
    if (kind !== 11) throw new Error("the server must use the method trust, password or scram-sha-256")
    const [nonce, salt, rounds] = challenge.split(",").map((field) => field.slice(2))
    const key = hmac(pbkdf2Sync(password, Buffer.from(salt, "base64"), Number(rounds), 32, "sha256"), "Client Key")
    const signature = hmac(createHash("sha256").update(key).digest(), `${first},${challenge},c=biws,r=${nonce}`)
    const proof = Buffer.from(key.map((byte, index) => byte ^ signature[index])).toString("base64")
    return [message("p", Buffer.from(`c=biws,r=${nonce},p=${proof}`))]
  }
}

const resultsOf = (response: ReadonlyArray<Message>): Array<QueryResult> => {
  const results: Array<QueryResult> = []
  let columns: Array<readonly [string, Buffer]> = []
  const rows: Array<object> = []
  for (const { body, type } of response) {
    const { bytes, list, string, value } = new Fields(body)
    if (type === "T") columns = list(() => [string(), bytes(18)])
    else if (type === "D") {
      const values = list(value)
      rows.push(Object.fromEntries(
        columns.map(([name, about], at) => [name, readable(values[at], about.readInt32BE(6), about.readInt16BE(16))]),
      ))
    } else if (type === "C" || type === "s") {
      const tag = string()
      const count = /\d+$/.exec(tag)
      results.push({ command: tag.split(" ")[0], rowCount: count && Number(count[0]), rows: rows.splice(0) })
    }
  }
  return results
}

/** One real connection. It emits `notification`. */
export class WireClient extends EventEmitter implements PoolClient {
  processID = 0
  /** The server's messages between the authentication and the first query. */
  greeting: ReadonlyArray<Message> = []
  /** Whether a request of the client is running. */
  isRelaying = false
  readonly connection = this
  readonly socket: Socket
  readonly #pool: WirePool
  /** The messages whose response is not complete. */
  #expected: Array<Message> = []
  #response: Array<Message> = []
  #answered: (() => void) | undefined
  #tail: Promise<Array<Message>> = Promise.resolve([])
  #failure: Error | undefined
  /** Whether a statement has started an implicit transaction, which any `Sync` or simple query would commit. */
  #awaitsSync = false

  constructor(pool: WirePool, { hostname, password, port }: URL) {
    super()
    const framer = new Framer()
    const authenticate = authenticator(decodeURIComponent(password))
    this.#pool = pool
    this.socket = connect({ host: hostname.replaceAll(/[[\]]/g, ""), port: Number(port), noDelay: true }).unref()
    this.socket.on("error", (error) => this.#failure = error).on("close", () => this.#answered?.())
    this.socket.on("timeout", () => this.socket.destroy()).on("data", (bytes: Buffer) => {
      try {
        for (const received of framer.split(bytes)) {
          if (received.type === "R") this.socket.write(encode(authenticate(received.body)))
          else if (received.type === "A") this.emit("notification", received)
          else this.#receive(received)
        }
      } catch (error) {
        this.socket.destroy(error as Error)
      }
    })
  }

  async start(startup: Message): Promise<void> {
    this.greeting = this.#checked(await this.#exchange([startup]))
    this.processID = this.greeting.find(({ type }) => type === "K")!.body.readInt32BE()
  }

  async query(given: QueryConfig | string): Promise<QueryResult> {
    const config = typeof given === "string" ? { text: given } : given
    const results = resultsOf(this.#checked(await (isRelayed(config) ? this.#relay(config) : this.#ask(config))))
    // As in `pg`.
    return (results.length === 1 ? results[0] : results) as QueryResult
  }

  /** Receives the notifications of all transactions that have committed. */
  async poll(): Promise<void> {
    if (!this.isRelaying && !this.#awaitsSync) await this.#exchange([message("S")])
  }

  release(isBroken = false): void {
    this.#awaitsSync = false
    if (isBroken) this.socket.destroy()
    else this.#pool.idle.push(this)
    this.socket.setTimeout(LINGER)
  }

  /** Runs a query of the simulation itself, whose only parameter is the id of a backend. */
  #ask({ text = "", values }: QueryConfig): Promise<Array<Message>> {
    if (this.#awaitsSync && text !== "rollback") return Promise.resolve([])
    return this.#exchange([message("Q", values ? text.replaceAll("$1", String(Number(values[0]))) : text)])
  }

  async #relay({ afterwards, messages, response, text = "" }: Relayed): Promise<Array<Message>> {
    const sent = [...messages(text)]
    this.#awaitsSync ||= sent.some(({ type }) => type === "B")
    if (LAST[sent.at(-1)!.type] !== "Z") sent.push(hidden(message(this.#awaitsSync ? "H" : "S")))
    this.isRelaying = true
    const received = await this.#exchange(sent)
    this.isRelaying = false
    if (this.#awaitsSync) this.emit("readyForQuery", { status: "T" })
    for (const one of received) if (!one.isHidden) response.push(one)
    await afterwards()
    return received
  }

  #exchange(messages: ReadonlyArray<Message>): Promise<Array<Message>> {
    return this.#tail = this.#tail.then(() =>
      new Promise<Array<Message>>((resolve) => {
        this.#expected = messages.filter(({ type }) => type in LAST)
        this.#answered = () => {
          this.#answered = undefined
          resolve(this.#response.splice(0))
        }
        if (this.socket.destroyed || this.#expected.length === 0) this.#answered()
        else this.socket.write(encode(messages))
      })
    )
  }

  #receive(received: Message): void {
    const { body, type } = received
    const request = this.#expected.at(0)
    this.#response.push(request?.isHidden && type !== "E" ? hidden(received) : received)
    if (request === undefined) return
    if (type === "Z") {
      this.#awaitsSync = false
      this.emit("readyForQuery", { status: body.toString() })
    }
    if (type === "E" && LAST[request.type] !== "Z") {
      // The server now ignores everything up to a `Sync`.
      const sync = this.#expected.find((sent) => sent.type === "S")
      this.#expected = [sync ?? hidden(message("S"))]
      if (sync === undefined) this.socket.write(encode(this.#expected))
    } else if (LAST[request.type].includes(type)) this.#expected.shift()
    if (this.#expected.length === 0) this.#answered?.()
  }

  #checked(response: Array<Message>): Array<Message> {
    const error = response.find(({ type }) => type === "E")
    if (error !== undefined) throw errorOf(error)
    if (this.socket.destroyed) throw this.#failure ?? new Error("the server has closed the connection")
    return response
  }
}

/** The connections that were started with the same user, database and settings. */
export class WirePool implements RealPool {
  readonly idle: Array<WireClient> = []
  /** The open connections, by the id of their backend. */
  readonly clients = new Map<number, WireClient>()
  readonly #url: URL
  readonly #startup: Message

  constructor(url: URL, startup: Message) {
    this.#url = url
    this.#startup = startup
  }

  async connect(): Promise<WireClient> {
    for (let idle; (idle = this.idle.pop());) if (!idle.socket.setTimeout(0).destroyed) return idle
    const client = new WireClient(this, this.#url)
    await client.start(this.#startup)
    this.clients.set(client.processID, client)
    client.socket.on("close", () => this.clients.delete(client.processID))
    return client
  }

  async query(config: QueryConfig): Promise<QueryResult> {
    const client = await this.connect()
    return client.query(config).finally(() => client.release())
  }
}
