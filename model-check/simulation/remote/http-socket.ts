/**
 * A connection in memory, over which Node's own HTTP client and server run unmodified.
 *
 * @module
 */
import type { AddressInfo } from "node:net"
import { Duplex } from "node:stream"
import { currentActor } from "../base/actor.ts"
import { controllerOf } from "./controller.ts"
import { portOf } from "./origins.ts"

const LOOPBACK = "127.0.0.1"

/** The first of the ephemeral ports. */
const CLIENT_PORT = 49_152

/** One end of a connection, with the members of a `net.Socket` that HTTP code uses. Both ends belong to one actor. */
export class MemorySocket extends Duplex {
  readonly localAddress = LOOPBACK
  readonly localFamily = "IPv4"
  readonly localPort: number
  readonly remoteAddress = LOOPBACK
  readonly remoteFamily = "IPv4"
  readonly remotePort: number
  declare readonly encrypted?: true
  connecting = false
  bytesRead = 0
  bytesWritten = 0
  timeout: number | undefined
  #peer!: MemorySocket
  #timer: NodeJS.Timeout | undefined
  #hasEnded = false

  private constructor(url: URL, isServer: boolean) {
    super({ allowHalfOpen: isServer })
    this.localPort = isServer ? portOf(url) : CLIENT_PORT
    this.remotePort = isServer ? CLIENT_PORT : portOf(url)
    if (url.protocol !== "https:") return
    Object.assign(this, { encrypted: true, authorized: !isServer, getPeerCertificate: () => ({}) })
  }

  /** The two ends of a new connection to an origin. */
  static connect(url: URL): { readonly client: MemorySocket; readonly server: MemorySocket } {
    const client = new MemorySocket(url, false)
    const server = new MemorySocket(url, true)
    client.#peer = server
    server.#peer = client
    return { client, server }
  }

  address(): AddressInfo {
    return { address: this.localAddress, family: this.localFamily, port: this.localPort }
  }

  /** Emits `timeout` after this much virtual time without traffic. */
  setTimeout(milliseconds: number, listener?: () => void): this {
    if (this.destroyed || controllerOf(currentActor()!).facts.isLegacy) return this
    this.timeout = milliseconds
    clearTimeout(this.#timer)
    this.#timer = milliseconds > 0 ? setTimeout(() => this.emit("timeout"), milliseconds).unref() : undefined
    if (listener !== undefined) this[milliseconds > 0 ? "once" : "off"]("timeout", listener)
    return this
  }

  setNoDelay(): this {
    return this
  }

  setKeepAlive(): this {
    return this
  }

  ref(): this {
    return this
  }

  unref(): this {
    return this
  }

  destroySoon(): void {
    this.end(() => this.destroy())
  }

  resetAndDestroy(): this {
    return this.destroy()
  }

  override _read(): void {}

  override _writev(chunks: Array<{ readonly chunk: Buffer }>, done: () => void): void {
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk))
    this.bytesWritten += bytes.length
    this.#timer?.refresh()
    this.#transmit(bytes)
    done()
  }

  override _final(done: () => void): void {
    this.#transmit(null)
    done()
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    clearTimeout(this.#timer)
    this.#transmit(null)
    done(error)
  }

  /** Data arrives in a later tick, since the parser of the other end may be running, and is not reentrant. */
  #transmit(bytes: Buffer | null): void {
    if (this.#hasEnded) return
    this.#hasEnded = bytes === null
    const peer = this.#peer
    process.nextTick(() => {
      if (peer.destroyed) return
      if (bytes !== null) {
        peer.bytesRead += bytes.length
        peer.#timer?.refresh()
      }
      peer.push(bytes)
    })
  }
}
