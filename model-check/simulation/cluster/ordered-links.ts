/**
 * The order of TCP, with reconnection: the packets of a link arrive in the order in which they were sent, or not at all.
 * Each incarnation of a caller has one link to each node for its requests, and one for their replies.
 *
 * @module
 */
import type { Actor, Lane } from "../base/actor.ts"
import type { Packet } from "./transport.ts"

interface Link {
  /** The packets in flight. A late one holds up its successors. */
  readonly lane: Lane
  /** The position of the last packet that has entered the lane. */
  entered: number
}

/** The links of one execution. */
export class OrderedLinks {
  readonly #links = new Map<Actor, Map<string, Link>>()
  readonly #positions = new Map<Packet, number>()

  /** Fixes the position of a packet, which a partition or a turn may withhold before it enters its lane. */
  sent(packet: Packet): void {
    this.#positions.getOrInsertComputed(packet, () => this.#positions.size)
  }

  /** The lane on which a packet arrives; or nothing if a later one has overtaken it, so that it must be lost. */
  enter(packet: Packet): Lane | undefined {
    const links = this.#links.getOrInsertComputed(packet.caller, () => new Map<string, Link>())
    const link = links.getOrInsertComputed(`${packet.kind} ${packet.callee.name}`, (): Link => ({
      lane: [],
      entered: 0,
    }))
    const position = this.#positions.get(packet)!
    if (position < link.entered) return undefined
    link.entered = position
    return link.lane
  }
}
