/**
 * Calls one client of a lock, in any of its forms, and tells the monitor what it may rely on.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { type Actor, currentActor } from "../../simulation/base/actor.ts"
import { shown } from "../../simulation/base/payload.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import type { World } from "../../simulation/index.ts"
import { currentLog } from "../kit/incidents.ts"
import { described, type Outcome } from "../kit/outcome.ts"
import type { WatchedCall } from "../kit/watchdog.ts"
import type { LockMonitor, LockTerms } from "./lock-monitor.ts"
import type { AcquireMethod, AnyLockSubject, LockClient, LockFeatures } from "./lock-subject.ts"
import type { MicrotaskRace, Verb } from "./microtask-race.ts"
import { onClockOf } from "./scripted-faults.ts"

/** The state that the callers of one execution share. */
export interface LockContext extends Pick<LockFeatures, "detectsLoss" | "isInProcess" | "takesSignal"> {
  readonly world: World
  readonly terms: LockTerms
  readonly monitor: LockMonitor
  readonly call: WatchedCall
  readonly method: Exclude<AcquireMethod, "isHeld">
  readonly token: AnyLockSubject["token"]
  readonly race: MicrotaskRace | undefined
  /** The callers between the start of an acquisition and its failure or release. */
  readonly contenders: Set<string>
  readonly reach: (reached: "contention" | "success") => void
  /** Whether there is one client, and no fault has happened. */
  readonly isAlone: () => boolean
}

/** The interval at which a holder calls `isHeld`, as a percentage of the lease. */
const CHECK_INTERVAL = 25

/** A long hold has at most this many checks. */
const MAX_CHECKS = 20

const checkToken = (token: unknown): number | bigint => {
  if (typeof token === "bigint" || (typeof token === "number" && !Number.isNaN(token))) return token
  throw invalid(`token of checkLock returns ${shown(token)}; it must return a number or a bigint`)
}

/**
 * The parameter that gets the signal may be a timeout or a weight. As `NaN`, it would keep every caller from waiting, and
 * so hide the lock's races.
 */
const controllerFor = (method: string, { environment }: Actor): AbortController => {
  const controller = new AbortController()
  const wrapper = method === "withLock" ? "(section) => lock.withLock(section)" : "() => lock.acquire()"
  const valueOf = (): never => {
    throw environment.abort(invalid(
      `with inProcess, ${method} gets an AbortSignal, but uses it as a number; leave that parameter out, as in ` +
        `${method}: ${wrapper}`,
    ))
  }
  Object.defineProperty(controller.signal, "valueOf", { value: valueOf })
  return controller
}

/** A caller that holds the lock at most once at a time. */
export class LockCaller {
  readonly id: string
  /** Whether a call has failed while it held the lock, after which its client may consider it a holder still. */
  isInDoubt = false
  readonly #context: LockContext
  readonly #client: LockClient<unknown>
  readonly #isShared: boolean
  readonly #actor: Actor = currentActor()!
  #handle: unknown
  /** That of its latest acquisition, if the lock takes a signal. */
  #controller: AbortController | undefined
  /** Whether it was to give up when it already had the lock. */
  #abortsAfterRelease = false
  /** Whether `isHeld` has responded immediately, so that it can also be called within another client's step. */
  #isSynchronous = false
  /** When the lease of its last grant began. */
  #since = 0
  /** The number of faults before its last grant. */
  #earlierFaults = 0
  /** The running critical section of `withLock`, and the outcome of that call. */
  #section: { readonly end: PromiseWithResolvers<void>; readonly outcome: Promise<Outcome<unknown>> } | undefined

  constructor(context: LockContext, id: string, client: LockClient<unknown>, isShared = false) {
    this.#context = context
    this.id = id
    this.#client = isShared ? client.shared! : client
    this.#isShared = isShared
  }

  get holds(): boolean {
    return this.#context.monitor.holds(this.id)
  }

  acquire(): Promise<boolean> {
    return this.#timed("acquire", () => this.#contend())
  }

  /** Aborts the signal. Some locks take that for a release, so a holder waits until it has released. */
  giveUp(): Promise<void> {
    return this.#timed("abort", async () => {
      this.#abortsAfterRelease = this.holds
      if (!this.holds) this.#abort()
    })
  }

  async #contend(): Promise<boolean> {
    const { contenders, isInProcess, method, reach, takesSignal, world } = this.#context
    // No request shows this call in the schedule.
    if (isInProcess) world.note(`${this.id}: calls ${this.#isShared ? "shared." : ""}${method}`)
    if (takesSignal) this.#controller = controllerFor(method, this.#actor)
    if (contenders.add(this.id).size > 1 && world.faults.length === 0) reach("contention")
    const isGranted = await (method === "withLock" ? this.#enter() : this.#acquire(method))
    if (!isGranted) contenders.delete(this.id)
    return isGranted
  }

  /** Holds the lock for a percentage of the lease, and returns `false` if `isHeld` has done so. */
  async work(percent: number, isExact = false): Promise<boolean> {
    const { detectsLoss, monitor, terms: { milliseconds } } = this.#context
    if (!detectsLoss) return sleep(milliseconds(percent), true)
    const checks = Math.min(MAX_CHECKS, Math.ceil(percent / CHECK_INTERVAL) || 1)
    const timeOf = (check: number): number =>
      isExact ? Math.round(milliseconds(percent) * check / checks) : check * milliseconds(percent / checks)
    let isLost = false
    // A program that checks less often may never see the first `false`, so the later results must be right too.
    for (let done = 0; done <= checks; done++) {
      if (done > 0) await sleep(timeOf(done) - timeOf(done - 1))
      if (await this.#isHeld() || isLost) continue
      isLost = true
      monitor.stepDown(this.id)
    }
    return !isLost
  }

  /** Returns whether the caller may go on. A shared mode without `extend` just lets its lease run out. */
  async extend(): Promise<boolean> {
    const { call, isAlone, monitor, world } = this.#context
    if (this.#client.extend === undefined) return true
    const id = this.id
    const since = world.now
    const outcome = await call(id, "extend", () => this.#client.extend!(this.#handle))
    world.note(() => `${id}: extend ${described(outcome)}`)
    this.isInDoubt ||= !outcome.ok
    if (outcome.value) {
      monitor.extend({ owner: id, isShared: this.#isShared, since, hasSteppedDown: this.#hasSteppedDown })
    } else if (isAlone()) world.fail("progress", `${id} holds the lock, but extend does not return true`)
    return Boolean(outcome.value)
  }

  /** @param throws - whether the critical section of `withLock` ends with an error. */
  release(throws = false): Promise<void> {
    return this.#timed("release", () => this.#release(throws))
  }

  #timed<A>(verb: Verb, action: () => Promise<A>): Promise<A> {
    return this.#context.race?.perform(this.id, verb, action) ?? action()
  }

  #abort(): void {
    this.#context.world.note(`${this.id}: its signal is aborted`)
    currentLog().isDisturbed = true
    this.#controller?.abort()
  }

  /** The last argument of a call that waits. */
  get #signal(): [AbortSignal?] {
    return this.#controller ? [this.#controller.signal] : []
  }

  async #release(throws: boolean): Promise<void> {
    const { call, contenders, monitor, world } = this.#context
    const id = this.id
    const section = this.#section
    monitor.release(id)
    contenders.delete(id)
    world.note(`${id}: ${section ? `the critical section ${throws ? "throws" : "ends"}` : "calls release"}`)
    if (throws) section?.end.reject(new Error("the critical section failed"))
    else section?.end.resolve()
    const outcome = await (section?.outcome ?? call(id, "release", () => this.#client.release!(this.#handle)))
    this.isInDoubt ||= !outcome.ok
    if (!outcome.ok) world.note(() => `${id}: ${section ? "withLock" : "release"} ${described(outcome)}`)
    if (this.#abortsAfterRelease) this.#abort()
  }

  async #acquire(method: "tryAcquire" | "acquire"): Promise<boolean> {
    const { call, world } = this.#context
    const called = world.now
    const invoke = () => method === "acquire" ? this.#client.acquire!(...this.#signal) : this.#client.tryAcquire!()
    const outcome = await call(this.id, method, invoke)
    world.note(() => `${this.id}: ${this.#isShared ? "shared." : ""}${method} ${described(outcome)}`)
    const { ok, value } = outcome
    if (!ok || (method === "tryAcquire" && (value ?? false) === false)) return false
    const advice = value || value === undefined
      ? ""
      : `. If ${shown(value)} means that the lock is taken, return false from a method named tryAcquire`
    this.#grant(value, called, advice)
    this.#handle = value
    return true
  }

  /** Calls `withLock`, and returns when the critical section starts, or the call ends without it. */
  #enter(): Promise<boolean> {
    const { call, isInProcess, monitor, world } = this.#context
    const id = this.id
    const called = world.now
    const end = Promise.withResolvers<void>()
    const entry = Promise.withResolvers<boolean>()
    let isAwaited = true
    let hasGivenUp = false
    const section = (handle: unknown): Promise<void> => {
      world.note(`${id}: the ${this.#isShared ? "shared " : ""}critical section starts`)
      // Over a network, a call that has failed may still take effect.
      if (hasGivenUp && isInProcess) {
        world.fail(
          "cancellation",
          `the critical section of ${id} starts at ${world.now} ms, after its withLock has ended`,
        )
      }
      if (!isAwaited) {
        // A section that is repeated, or runs after the call has ended, needs the lock too. It takes no time.
        const since = monitor.wasDisturbed(id, called) ? called : world.now
        if (!this.holds) {
          monitor.grant({ owner: id, isShared: this.#isShared, since })
          monitor.release(id)
        }
        return Promise.resolve()
      }
      this.#grant(handle, called)
      isAwaited = false
      this.#handle = handle
      entry.resolve(true)
      return end.promise
    }
    const outcome = call(id, "withLock", () =>
      this.#client.withLock!((handle) => {
        try {
          return section(handle)
        } catch (error) {
          // A mistake in the test must end the check, even if the lock catches it.
          entry.reject(error)
          return end.promise
        }
      }, ...this.#signal))
    this.#section = { end, outcome }
    void outcome.then((ended) => {
      if (isAwaited) world.note(() => `${id}: withLock ${described(ended)}`)
      hasGivenUp = isAwaited
      isAwaited = false
      entry.resolve(false)
    })
    return entry.promise
  }

  #grant(handle: unknown, called: number, advice = ""): void {
    const { method, monitor, reach, token, world } = this.#context
    const owner = this.id
    const isShared = this.#isShared
    // A call that waits gets its lease just before it returns, unless a fault has delayed the reply.
    const since = this.#since = method === "tryAcquire" || monitor.wasDisturbed(owner, called) ? called : world.now
    this.#earlierFaults = world.faults.length
    const issued = token && !isShared ? checkToken(token(handle)) : undefined
    monitor.grant({ owner, isShared, since, token: issued, hasSteppedDown: this.#hasSteppedDown }, advice)
    reach("success")
  }

  /**
   * An asynchronous `isHeld` cannot be called within a rival's step. If a fault has hit its caller during this hold, it
   * is assumed to have stepped down, and the monitor checks that assumption at its next call.
   */
  readonly #hasSteppedDown = (): boolean => {
    const { detectsLoss, world } = this.#context
    if (this.#isSynchronous) return onClockOf(this.#actor, true, () => this.#client.isHeld!(this.#handle)) === false
    return detectsLoss &&
      world.faults.slice(this.#earlierFaults).some(({ kind, target }) => target === this.id && kind !== "skew")
  }

  async #isHeld(): Promise<boolean> {
    const { call, isAlone, monitor, terms, world } = this.#context
    const id = this.id
    const since = world.now
    const outcome = await call(id, "isHeld", () => {
      const result = this.#client.isHeld!(this.#handle)
      this.#isSynchronous = typeof result === "boolean"
      return result
    })
    if (outcome.value) monitor.believes({ owner: id, isShared: this.#isShared, since })
    else {
      world.note(() => `${id}: isHeld ${described(outcome)}`)
      // A client may keep a safety margin before the end of its lease.
      if (isAlone() && since - this.#since < terms.lease / 2) {
        world.fail("progress", `${id} is the only client, but isHeld does not return true early in its lease`)
      }
    }
    return Boolean(outcome.value)
  }
}
