/**
 * The keys that a client of the test has given a real TTL, and that the code under test uses.
 *
 * Other tests may share the server, so no other key is touched. An execution that meets such a key restarts the search,
 * whose executions then put the key on virtual time before their first request.
 *
 * @module
 */
import type { Fixture } from "../scheduling/fixture.ts"
import { EPOCH } from "../scheduling/timeline.ts"
import { type Deadline, idOf } from "./deadlines.ts"

/** The names of keys may differ between executions, and then are never all known. */
const MAX_RESTARTS = 8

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
  readonly #fixture: Fixture
  /** By their names in hexadecimal, with the generation of the timeline in which each was found. */
  readonly #keys = new Map<string, number>()
  readonly #generations = new Set<number>()
  readonly #ttls = new Map<string, { readonly at: number; readonly ttl: number }>()

  constructor(fixture: Fixture) {
    this.#fixture = fixture
  }

  /** The keys that earlier searches have found. */
  get known(): Array<Buffer> {
    const { generation } = this.#fixture.timeline
    return [...this.#keys].filter(([, found]) => found !== generation).map(([key]) => Buffer.from(key, "hex"))
  }

  /** Restarts the search for a new key, and returns whether the next search will put it on virtual time. */
  add(key: Buffer): boolean {
    const { knowledge, timeline: { generation } } = this.#fixture
    if (!this.#keys.has(key.toString("hex")) && this.#generations.add(generation).size <= MAX_RESTARTS) {
      this.#keys.set(key.toString("hex"), generation)
      knowledge.restart("clocks")
    }
    return this.#keys.get(key.toString("hex")) === generation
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
