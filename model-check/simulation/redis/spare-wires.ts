/**
 * Extra connections to a server. WATCH belongs to a connection, so each actor that watches needs one, and connecting costs
 * more than a whole execution.
 *
 * @module
 */
import { isError } from "../base/reflection.ts"
import type { Wire } from "./driver.ts"

/** How long an unused connection waits for the next execution, in real milliseconds. */
const LINGER = 200

/** Lends connections like a given one. Its methods are called outside of any actor. */
export class SpareWires {
  readonly #original: Wire
  readonly #idle: Array<Wire> = []
  #timer: NodeJS.Timeout | undefined

  constructor(original: Wire) {
    this.#original = original
  }

  async take(): Promise<Wire> {
    const idle = this.#idle.pop()
    if (idle !== undefined) return idle
    // A duplicate has the database of the options, and the user may have selected another since.
    const [info] = await this.#original.send([{ args: ["CLIENT", "INFO"] }])
    const wire = await this.#original.duplicate()
    const database = isError(info) ? undefined : / db=(\d+)/.exec(String(info))?.[1]
    if (database !== undefined) await wire.send([{ args: ["SELECT", database] }])
    return wire
  }

  /** Takes back a connection that watches nothing. */
  give(wire: Wire): void {
    this.#idle.push(wire)
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#idle.splice(0).forEach((idle) => idle.close()), LINGER)
  }
}
