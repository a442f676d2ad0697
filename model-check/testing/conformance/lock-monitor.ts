/**
 * Checks each grant of a lock against the oracle's `mutex` and `fencedLock`.
 *
 * The oracle's `leased` must assume that a lease began as early as a history allows, which excuses too much after a
 * wait in `acquire`. A simulation knows the time of each grant and fault, so this monitor expires leases itself.
 *
 * @module
 */
import { fencedLock } from "../../../src/history/objects/fenced-lock.ts"
import { mutex } from "../../../src/history/objects/mutex.ts"
import type { World } from "../simulation/index.ts"
import { hasCrashed } from "./watchdog.ts"

const EXCLUSIVE = mutex()
const FENCED = fencedLock(-Infinity)

/** The timing of a lock, in milliseconds. */
export interface LeaseTerms {
  /** `Infinity` if the lock does not expire. */
  readonly lease: number
  readonly renews: boolean
  readonly maxDelay: number
}

/** Tracks which client may rely on the lock in one execution. */
export class LockMonitor {
  /** Whether a client has released the lock only after its lease. */
  hasOverrun = false
  readonly #world: World
  readonly #terms: LeaseTerms
  #lock = EXCLUSIVE.initial
  #fence = FENCED.initial
  /** When the lease of the owner began. */
  #since = 0

  constructor(world: World, terms: LeaseTerms) {
    this.#world = world
    this.#terms = terms
  }

  /** Whether a fault may have affected a client since a time. An earlier late message holds up those behind it. */
  wasDisturbed(client: string, since: number): boolean {
    return this.#world.faults.some(({ target, time }) => target === client && time + this.#terms.maxDelay >= since)
  }

  /**
   * Records a grant or an extension. One that has expired on arrival does not count.
   *
   * @param since - when its lease began.
   * @param advice - is added to the message of a violation.
   */
  grant(owner: string, since: number, token?: number | bigint, advice = ""): void {
    const world = this.#world
    if (!this.#isValid(owner, since)) return
    const previous = this.#lock.owner
    if (previous !== null && (previous === owner || !this.#isValid(previous, this.#since))) this.#unlock(previous)
    const operation = { _tag: "Lock", owner } as const
    const [lock] = EXCLUSIVE.step(this.#lock, operation, undefined)
    if (lock === undefined) {
      const { lease, renews } = this.#terms
      const term = renews || lease === Infinity ? "" : ` with a lease until ${this.#since + lease} ms`
      const message = `${owner} gets the lock at ${world.now} ms, while ${previous} holds it${term}${advice}`
      return world.fail("mutualExclusion", message)
    }
    this.#lock = lock
    this.#since = since
    if (token === undefined) return
    // The specification only compares tokens, so a bigint keeps its precision.
    const [fence] = FENCED.step(this.#fence, operation, { result: { _tag: "LockOk", token: token as number } })
    if (fence !== undefined) this.#fence = { ...fence, owner: null }
    else world.fail("fencing", `${owner} gets the token ${token}, but an earlier holder had ${this.#fence.token}`)
  }

  /** Records that a client no longer relies on the lock. */
  release(client: string): void {
    this.hasOverrun ||= this.#lock.owner !== client || !this.#isValid(client, this.#since)
    this.#unlock(client)
  }

  #unlock(owner: string): void {
    this.#lock = EXCLUSIVE.step(this.#lock, { _tag: "Unlock", owner }, undefined)[0]!
  }

  #isValid(client: string, since: number): boolean {
    const { lease, renews } = this.#terms
    if (hasCrashed(this.#world, client)) return false
    return this.#world.now < since + lease || (renews && !this.wasDisturbed(client, since))
  }
}
