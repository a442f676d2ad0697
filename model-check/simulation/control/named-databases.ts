/**
 * A database is identified by its *place* in the order in which a setup names them, since its URL and its client may
 * differ between executions.
 *
 * The check of a new place may end a setup before that could register a teardown. If the next setup then declares
 * another client in one of its places, the setup creates its own clients, and the earlier one is closed.
 *
 * @module
 */
import { outside } from "../base/actor.ts"
import type { Controller } from "../remote/controller.ts"

/** The connection of a client that the setup declares. */
export interface Closable {
  close(): void
}

/** The databases that the setups of a search name. */
export class NamedDatabases {
  /** The places that need no further check. */
  readonly checked = new Set<number>()
  /** The connections of each execution, by their places. */
  readonly #connections = new WeakMap<Controller, Array<Closable | undefined>>()
  /** For each place so far, the connection that a setup which was ended may have left open. */
  #abandoned: Array<Closable | undefined> = []
  #latest: Controller | undefined
  /** Until a setup has returned, each one makes the same choices, and so names the same databases. */
  #hasReturned = false

  /** Notes the next database of an execution, and returns its place. */
  add(network: Controller, connection?: Closable): number {
    this.#hasReturned ||= this.#latest?.isSetUp === true
    this.#latest = network
    const connections = this.#connections.getOrInsertComputed(network, () => [])
    const place = connections.push(connection) - 1
    if (place < this.#abandoned.length) this.#closeAbandoned(place, connection)
    else this.#abandoned = connections.map((one) => this.#hasReturned ? undefined : one)
    return place
  }

  #closeAbandoned(place: number, successor: Closable | undefined): void {
    const earlier = this.#abandoned[place]
    this.#abandoned[place] = undefined
    if (earlier !== undefined && earlier !== successor) outside(() => earlier.close())
  }
}
