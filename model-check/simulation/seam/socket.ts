/**
 * A `net.Socket` that stays in memory. Clients create the object themselves, so it is changed in place when it connects.
 *
 * @module
 */
import type { Socket } from "node:net"
import { outside } from "../base/actor.ts"
import { ownSockets } from "../control/disposable.ts"

/** A write in the buffer of a socket. */
type Chunk = { readonly chunk: Buffer | string; readonly encoding: BufferEncoding }

/** Receives what a client does to its socket. */
interface Sink {
  /** Takes data, or the end of the data. */
  written(bytes: Buffer | null): void
  destroyed(): void
}

const bytesOf = ({ chunk, encoding }: Chunk): Buffer => typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk

/** The bytes in the arguments of `_writeGeneric`, through which all writes of a real socket reach its handle. */
export const bytesOfWrite = ([isList, chunk, encoding]: Array<any>): Buffer =>
  isList ? Buffer.concat(chunk.map(bytesOf)) : bytesOf({ chunk, encoding })

/** Whether a client of the user has a real socket. A server writes replies, and nothing answers on a standard stream. */
export const isOfClient = (socket: Socket): boolean =>
  socket.readable && !Object(socket)["server"] && !socket.connecting && !ownSockets.has(socket)

/** Replaces the methods of a socket that would use its handle. */
export class MemorySocket {
  readonly #socket: Socket
  #timer: NodeJS.Timeout | undefined
  #hasRef = true
  #real: Promise<Socket | void> | undefined

  constructor(socket: Socket, sink: Sink) {
    const { destroyed, timeout = 0 } = socket
    const write = (bytes: Buffer | null, done: () => void): void => {
      this.#timer?.refresh()
      sink.written(bytes)
      done()
    }
    // As in Node, a socket that has closed may connect again.
    if (destroyed) Object(socket)["_undestroy"]()
    this.#socket = Object.assign(socket.setTimeout(0), {
      connecting: true,
      _read: () => {},
      _write: (chunk: Buffer, encoding: BufferEncoding, done: () => void) => write(bytesOf({ chunk, encoding }), done),
      _writev: (chunks: Array<Chunk>, done: () => void) => write(Buffer.concat(chunks.map(bytesOf)), done),
      _final: (done: () => void) => write(null, done),
      _destroy: (error: Error | null, done: (error: Error | null) => void) => {
        clearTimeout(this.#timer)
        this.#withReal((real) => real.destroy())
        sink.destroyed()
        done(error)
        process.nextTick(() => socket.emit("close", error !== null))
      },
      setTimeout: (delay: number, listener?: () => void) => {
        clearTimeout(this.#timer)
        this.#timer = delay > 0 ? setTimeout(() => socket.emit("timeout"), delay).unref() : undefined
        return listener === undefined ? socket : socket[delay > 0 ? "once" : "off"]("timeout", listener)
      },
      ref: () => this.#setRef(true),
      unref: () => this.#setRef(false),
    })
    socket.setTimeout(timeout)
  }

  get isConnecting(): boolean {
    return this.#socket.connecting
  }

  establish(): void {
    Object.assign(this.#socket, { connecting: false }).emit("connect")
    this.#socket.emit("ready")
  }

  /** Gives data to the client, or the end of the data. */
  push(bytes: Buffer | null): void {
    this.#timer?.refresh()
    this.#socket.push(bytes)
  }

  destroy(error?: Error): void {
    this.#socket.destroy(error)
  }

  /** Sends data through a real connection, which the first call opens. */
  forward(bytes: Buffer | null, open: () => Promise<Socket>): void {
    const fail = (error: Error): void => this.destroy(error)
    this.#real ??= outside(() =>
      open().then((real) => {
        ownSockets.delete(real)
        real.removeAllListeners("data").on("data", (data: Buffer) => this.push(data))
        return real.on("end", () => this.push(null)).on("error", fail)
      }, fail)
    )
    this.#setRef(this.#hasRef)
    this.#withReal((real) => bytes === null ? real.end() : real.write(bytes))
  }

  #setRef(hasRef: boolean): Socket {
    this.#hasRef = hasRef
    this.#withReal((real) => hasRef ? real.ref() : real.unref())
    return this.#socket
  }

  #withReal(use: (real: Socket) => unknown): void {
    const opened = this.#real
    if (opened !== undefined) void outside(() => opened.then((real) => real && use(real)))
  }
}
