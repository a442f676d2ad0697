/**
 * Turns what an application does for one request into the parts of its response.
 *
 * @module
 */
import type { Actor } from "../base/actor.ts"
import { shown } from "../base/payload.ts"
import { isAssertion } from "../base/simulation-error.ts"
import type { Failure } from "../reporting/warnings.ts"
import type { Network } from "./connection.ts"
import { decoded } from "./content-encoding.ts"
import {
  bytesIn,
  ConnectionClosed,
  END,
  type Frame,
  type Head,
  headersOf,
  headIn,
  isFinal,
  Outbox,
  type Responder,
} from "./http-message.ts"

/** A body in a report. */
export const shownBody = (body: Uint8Array): string =>
  body.length > 0 ? ` ${shown(new TextDecoder().decode(body))}` : ""

/** Sends the parts of one response, and knows how to describe them. */
export class HttpResponder implements Responder {
  readonly actor: Actor
  readonly signal: AbortSignal
  readonly #network: Network
  readonly #outbox: Outbox
  /** The head that has been sent. */
  #head: Head | undefined
  #first: { readonly error: unknown; readonly isCaught: boolean } | undefined

  constructor(network: Network, actor: Actor, signal: AbortSignal, send: (frames: ReadonlyArray<Frame>) => void) {
    this.actor = actor
    this.signal = signal
    this.#network = network
    this.#outbox = new Outbox(actor, (frames) => {
      this.#head ??= headIn(frames)
      send(frames)
    }, (frames) => this.#mayLeave(frames))
  }

  send(frame: Frame): void {
    this.#outbox.add(frame)
  }

  /** As in any server, an error of the handler fails only its request. */
  threw(error: unknown): void {
    if (isAssertion(error)) this.#network.threw(this.actor, error)
    this.#first ??= { error, isCaught: false }
    if (this.#head !== undefined) return this.send({ type: "reset", error: new ConnectionClosed() })
    this.#outbox.clear()
    this.send({ type: "head", status: 500, statusText: "Internal Server Error", headers: [] })
    this.send(END)
  }

  caught(error: unknown): void {
    this.#first ??= { error, isCaught: true }
  }

  /** How the request has failed, given the last frames of its response. A client that gives up is no failure. */
  failure(frames: ReadonlyArray<Frame>): Failure | undefined {
    const last = frames.at(-1)!
    const isBroken = last.type === "reset" && !this.signal.aborted
    if (!isBroken && (this.#head?.status ?? 0) < 400) return undefined
    if (this.#first !== undefined) return { error: this.#first.error }
    return isBroken ? { error: last.error } : { describe: () => this.describe(frames) }
  }

  /** A part of the response, for the schedule. */
  describe(frames: ReadonlyArray<Frame>): string {
    const head = headIn(frames) ?? frames.findLast((frame) => frame.type === "head")
    const last = frames.at(-1)?.type
    if (head !== undefined && last === "end") {
      const { error, isCaught = true } = this.#first ?? {}
      if (!isCaught) return `500, since the handler throws ${shown(error)}`
      const content = decoded(bytesIn(frames), headersOf(head.headers))
      return `${head.status}${content instanceof TypeError ? " with a corrupt encoding" : shownBody(content)}`
    }
    const text = `${head?.status ?? "…"}${shownBody(bytesIn(frames))}`
    if (last === "reset") return `${frames.length > 1 ? `${text}, and ` : ""}the handler closes the connection`
    return isFinal(frames) ? `${text} (end)` : `${text} …`
  }

  #mayLeave(frames: ReadonlyArray<Frame>): boolean {
    if (this.#network.isLegacy) return false
    if (!this.actor.isReal || (this.#head ?? headIn(frames)) === undefined) return true
    // The chunks of a real source arrive in no repeatable grouping.
    if (this.#network.canInterrupt) {
      this.#network.assume(
        `A response of ${this.actor.name} arrives whole, with its headers, since the handler does real I/O; put that ` +
          "I/O behind world.remote to lift this.",
      )
    }
    return false
  }
}
