/**
 * A real connection of the test, while one write of its client is held back. The simulation may send requests of its own
 * meanwhile, whose replies the client does not see. All of this runs outside the simulation.
 *
 * @module
 */
import type { Socket } from "node:net"
import { Interception } from "../control/interception.ts"
import { closedByServer } from "./real-connection.ts"
import { divert } from "./tap.ts"

/**
 * Finds the complete reply to the simulation's request. Replies to the client's earlier requests precede it, and the
 * first of those may have arrived in part.
 */
export type Extract<Reply> = (received: Buffer) => { readonly reply: Reply; readonly others: Buffer } | undefined

/** Sends the requests of one write, or substitutes for them. */
export class HeldConnection {
  readonly #socket: Socket
  readonly #write: (bytes: Buffer) => Promise<void>
  readonly #queued: Array<Buffer> = []
  #hasEnded = false

  /** @param write - bypasses the guard. */
  constructor(socket: Socket, write: (bytes: Buffer) => Promise<void>) {
    this.#socket = socket
    this.#write = write
  }

  get isClosed(): boolean {
    return this.#hasEnded || this.#socket.destroyed
  }

  /** Adds a request of the client to the next write. */
  queue(bytes: Buffer): void {
    this.#queued.push(bytes)
  }

  async flush(): Promise<void> {
    if (this.#queued.length > 0 && !this.isClosed) await this.#write(Buffer.concat(this.#queued.splice(0)))
  }

  /** Sends a request of the simulation, after those in the queue. */
  async ask<Reply>(request: Buffer, extract: Extract<Reply>): Promise<Reply> {
    if (this.isClosed) throw closedByServer()
    const { promise, reject, resolve } = Promise.withResolvers<Reply>()
    const interception = new Interception()
    let received: Buffer = Buffer.alloc(0)
    const end = (): void => {
      this.#hasEnded = true
      reject(closedByServer())
    }
    const deliver = divert(this.#socket, interception, (bytes): void => {
      const found = bytes === null ? undefined : extract(received = Buffer.concat([received, bytes]))
      if (bytes !== null && found === undefined) return
      interception.restore()
      if (found) resolve(found.reply)
      else end()
      // The server may have said why it closes the connection.
      const others = found?.others ?? received
      if (others.length > 0) deliver(others)
      if (bytes === null) deliver(null)
    })
    this.#socket.once("close", end)
    this.queue(request)
    this.flush().catch((error) => this.#socket.destroy(error))
    return promise.finally(() => (interception.restore(), this.#socket.off("close", end)))
  }
}

/** What a guard reports to the simulation. */
export interface Listener {
  /** The connection writes to a marked database, which has this identity. */
  uses(database: string): void
  /** A request must not be sent. Returns a text for the client. */
  refuses(error: Error): string
}

/** Follows the requests of one protocol on one connection. */
export interface Guard {
  /** Returns the task that sends a write. Without one, the write is harmless or of another protocol. */
  review(bytes: Buffer): ((connection: HeldConnection, listener: Listener) => Promise<void>) | undefined
}
