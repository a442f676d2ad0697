/**
 * HTTP messages, in the form that all simulated clients and servers share.
 *
 * A message is a sequence of frames. The frames that its sender writes within one step travel together, so a message
 * that is complete within one step is one event.
 *
 * @module
 */
import type { Actor } from "../base/actor.ts"
import { SimulationError } from "../base/simulation-error.ts"

/** Headers or trailers, in their original order and case. */
export type Fields = ReadonlyArray<readonly [name: string, value: string]>

/** The start of a response. One with a status below 200 is followed by another. */
export interface Head {
  readonly type: "head"
  readonly status: number
  readonly statusText: string
  readonly headers: Fields
}

/** A part of a message. It ends with `end`, or with `reset` if the connection closes before. */
export type Frame =
  | Head
  | { readonly type: "data"; readonly bytes: Uint8Array }
  | { readonly type: "end"; readonly trailers: Fields }
  | { readonly type: "reset"; readonly error: unknown }

/** The start of a request. */
export interface HttpRequest {
  readonly url: URL
  /** The path and query, as the client wrote them. */
  readonly target: string
  readonly method: string
  readonly headers: Fields
  /** The frames of the body that travel with the headers. */
  readonly frames: ReadonlyArray<Frame>
}

/** The server's side of one request. */
export interface Responder {
  /** The actor that serves the request. */
  readonly actor: Actor
  /** Aborts when the client gives up, or the connection breaks. */
  readonly signal: AbortSignal
  send(frame: Frame): void
  /** Fails the request with an error of the handler. */
  threw(error: unknown): void
  /** Notes an error of the handler that its framework turns into a response. */
  caught(error: unknown): void
}

/** Starts to serve a request, and returns the receiver of the frames that follow it. */
export type Application = (request: HttpRequest, responder: Responder) => (frame: Frame) => void

/** The end of a message without trailers. */
export const END: Frame = { type: "end", trailers: [] }

/** The statuses whose response cannot have a body. */
export const EMPTY_STATUSES: ReadonlySet<number> = new Set([204, 205, 304])

/** The handler has closed the connection without a complete response. */
export class ConnectionClosed extends Error {
  readonly code = "UND_ERR_SOCKET"

  constructor() {
    super("other side closed")
  }
}

/** Whether these frames end their message. */
export const isFinal = (frames: ReadonlyArray<Frame>): boolean => {
  const type = frames.at(-1)?.type
  return type === "end" || type === "reset"
}

/** The head of the response itself, if it is among these frames. */
export const headIn = (frames: ReadonlyArray<Frame>): Head | undefined =>
  frames.find((frame): frame is Head => frame.type === "head" && frame.status >= 200)

/** The data of these frames. */
export const bytesIn = (frames: ReadonlyArray<Frame>): Buffer<ArrayBuffer> =>
  Buffer.concat(frames.flatMap((frame) => frame.type === "data" ? [frame.bytes] : []))

/** Pairs Node's `rawHeaders`. */
export const fieldsOf = (raw: ReadonlyArray<string>): Fields =>
  Array.from({ length: raw.length / 2 }, (_, index) => [raw[2 * index], raw[2 * index + 1]])

/** The same fields for the Fetch API. */
export const headersOf = (fields: Fields): Headers => new Headers(fields as Array<[string, string]>)

/** The network accepts any amount, so a source that never waits would keep its step from ending. */
const MAX_FRAMES = 1_000_000
const MAX_BYTES = 2 ** 28

/** Collects the frames that an actor writes, and sends them when the message or the step ends. */
export class Outbox {
  /** Whether the message has ended. */
  isClosed = false
  readonly #actor: Actor
  readonly #send: (frames: ReadonlyArray<Frame>) => void
  readonly #mayLeave: (frames: ReadonlyArray<Frame>) => boolean
  #frames: Array<Frame> = []
  #bytes = 0
  #isDue = false

  /** @param mayLeave - whether frames may be sent before the end of their message. */
  constructor(
    actor: Actor,
    send: (frames: ReadonlyArray<Frame>) => void,
    mayLeave: (frames: ReadonlyArray<Frame>) => boolean = () => true,
  ) {
    this.#actor = actor
    this.#send = send
    this.#mayLeave = mayLeave
  }

  /** @throws {@link SimulationError} if the body has no end. */
  add(frame: Frame): void {
    if (this.isClosed) return
    if (frame.type === "data") this.#bytes += frame.bytes.length
    if (this.#frames.push(frame) > MAX_FRAMES || this.#bytes > MAX_BYTES) {
      this.isClosed = true
      const message = `${this.#actor.name} writes an HTTP body without end; add a sleep between its chunks`
      throw this.#actor.environment.abort(new SimulationError({ reason: "stalled", message }))
    }
    this.isClosed = isFinal(this.#frames)
    if (this.isClosed) this.#flush()
    else this.sendSoon()
  }

  /** Sends at the end of this step, even if there is no frame by then. */
  sendSoon(): void {
    if (this.#isDue) return
    this.#isDue = true
    this.#actor.environment.atEndOfStep(this.#actor, () => {
      this.#isDue = false
      if (!this.isClosed && this.#mayLeave(this.#frames)) this.#flush()
    })
  }

  /** Drops the frames that have not been sent. */
  clear(): void {
    this.#frames = []
    this.#bytes = 0
  }

  #flush(): void {
    const frames = this.#frames
    this.clear()
    this.#send(frames)
  }
}
