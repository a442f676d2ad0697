/**
 * The keys that a client of the test has given a real TTL, and that the code under test uses.
 *
 * Other tests may share the server, so no other key is touched. An execution that meets such a key restarts the search,
 * whose executions then put the key on virtual time before their first request.
 *
 * @module
 */
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { type ClockMode, EPOCH, type Timeline } from "../scheduling/timeline.ts"
import { type Deadline, idOf } from "./deadlines.ts"

/** The names of keys may differ between executions, and then are never all known. */
const MAX_RESTARTS = 8

const all = new WeakMap<Timeline, SeededKeys>()

/** The real deadline that an execution has last left on each key or field. */
const leftovers = new Map<string, number>()

/** Notes a real deadline that an execution has left. If a later one meets it, the setup has not reset the key. */
export const noteLeftover = (deadline: Deadline): void => void leftovers.set(idOf(deadline), deadline.at)

/** Whether a client outside the simulation has set a deadline. A killed simulation leaves those after `EPOCH`. */
export const isSeed = (deadline: Deadline): boolean =>
  deadline.at < EPOCH && leftovers.get(idOf(deadline)) !== deadline.at

/** Real time has passed since the test chose the TTL, which was probably a round number. */
const roundedUp = (remaining: number): number => {
  const unit = remaining > 9_000 ? 1_000 : 100
  return Math.ceil(remaining / unit) * unit
}

/** What the executions of a simulation have learnt about seeded keys. */
export class SeededKeys {
  readonly #timeline: Timeline
  /** By their names in hexadecimal, with the search that has found each. */
  readonly #keys = new Map<string, ClockMode>()
  readonly #searches = new Set<ClockMode>()
  readonly #ttls = new Map<string, { readonly at: number; readonly ttl: number }>()

  private constructor(timeline: Timeline) {
    this.#timeline = timeline
  }

  static of(timeline: Timeline): SeededKeys {
    return getOrInsert(all, timeline, () => new SeededKeys(timeline))
  }

  /** The keys that earlier searches have found. */
  get known(): Array<Buffer> {
    return [...this.#keys].filter(([, mode]) => mode !== this.#timeline.mode).map(([key]) => Buffer.from(key, "hex"))
  }

  /** Restarts the search for a new key, and returns whether the next search will put it on virtual time. */
  add(key: Buffer): boolean {
    const { mode } = this.#timeline
    if (!this.#keys.has(key.toString("hex")) && this.#searches.add(mode).size <= MAX_RESTARTS) {
      this.#keys.set(key.toString("hex"), mode)
      this.#timeline.restart()
    }
    return this.#keys.get(key.toString("hex")) === mode
  }

  /** The virtual TTL for a real one. It is the same in all executions, however long their setups take. */
  ttlOf(deadline: Deadline & { readonly remaining: number }): number {
    const { at, remaining } = deadline
    const last = this.#ttls.get(idOf(deadline))
    const isSame = last !== undefined && (last.at === at || Math.abs(last.ttl - remaining) <= last.ttl / 4 + 100)
    const ttl = isSame ? last.ttl : roundedUp(remaining)
    this.#ttls.set(idOf(deadline), { at, ttl })
    return ttl
  }
}
