/**
 * Runs the statements of a tapped connection to PostgreSQL in virtual time.
 *
 * @module
 */
import type { Socket } from "node:net"
import type { SessionClock } from "../postgres/clock.ts"
import { ignore } from "../postgres/driver.ts"
import type { Server } from "../postgres/server.ts"
import { encode, Framer, type Message } from "./postgres-messages.ts"
import { copiesFromClient, Requests } from "./postgres-requests.ts"
import { WireClient } from "./postgres-wire.ts"
import type { Relay, Relays } from "./tap.ts"

const RESET = "reset touchstone.transaction_time; reset touchstone.statement_time"

class PostgresRelay implements Relay {
  readonly #server: Server
  readonly #clock: SessionClock
  readonly #client: WireClient
  readonly #deliver: (bytes: Buffer) => void
  readonly #framer = new Framer()
  readonly #requests = new Requests()
  #isInTransaction = false
  #skipsToSync = false

  constructor(server: Server, socket: Socket, deliver: (bytes: Buffer) => void) {
    this.#server = server
    this.#clock = server.newClock()
    this.#deliver = deliver
    this.#client = new WireClient(socket)
      .on("notification", (notification) => deliver(encode([notification])))
      .on("readyForQuery", ({ status }) => this.#isInTransaction = status !== "I")
  }

  async receive(bytes: Buffer): Promise<Buffer | undefined> {
    const messages = this.#framer.split(bytes)
    for (const [index, received] of messages.entries()) {
      if (received.type === "X") return encode([received])
      for (const request of this.#requests.add(received)) {
        if (!await this.#run(request)) return encode([...request, ...messages.slice(index + 1)])
      }
    }
    return undefined
  }

  async close(): Promise<void> {
    if (this.#clock.hasSettings) await this.#client.query(RESET).catch(ignore)
  }

  /** Returns whether the request could be relayed. */
  async #run(messages: ReadonlyArray<Message>): Promise<boolean> {
    // After an error, the server ignores all messages up to a `Sync`.
    const isSkipped = this.#skipsToSync && messages.at(-1)!.type !== "S"
    if (isSkipped) return true
    const [client, response] = [this.#client, new Array<Message>()]
    // This fails in an aborted transaction, which evaluates nothing.
    await this.#requests.learnPrepared(messages, client).catch(ignore)
    const config = this.#requests.configOf(this.#skipsToSync ? messages.slice(-1) : messages, response)
    const statements = this.#server.parse(config.text!)
    if (statements.some(copiesFromClient)) return false
    const timed = this.#clock.start(config, statements, this.#isInTransaction)
    const epilogue = await this.#server.setClock(client, config.text!, timed)
    this.#skipsToSync = await client.query(timed.config).then(() => false, () => response.at(-1)?.type !== "Z")
    await epilogue?.()
    this.#deliver(encode(response))
    return true
  }
}

/** @param serverOf - gives the server whose definitions the statements may use. */
export const postgresRelays = (serverOf: () => Server): Relays => ({
  start: /[QPB]/,
  open: (socket, deliver) => new PostgresRelay(serverOf(), socket, deliver),
})
