/**
 * The services that a saga or a relay calls, and their failures: outages, timeouts and restarts.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { setTimeout as sleep } from "node:timers/promises"
import { shown } from "../../simulation/base/payload.ts"
import { methodsOf } from "../../simulation/base/reflection.ts"
import type { Disk, Peer } from "../../simulation/cluster/node.ts"
import type { World } from "../../simulation/index.ts"
import { currentLog } from "../kit/incidents.ts"
import { type KitSettings, MAX_DELAY } from "../kit/options.ts"
import { attempt, type Outcome } from "../kit/outcome.ts"
import { afterSteps } from "../kit/step-limit.ts"

/** How the services of a workload fail, besides the faults of the simulation. */
export interface ServicePlan {
  /** Whether a call with a late message fails after `CALL_TIMEOUT`, while its request may still be in flight. */
  readonly timesOut?: boolean
  /** Whether the kit lingers after the work has ended. In a workload with faults, that would dilute them. */
  readonly lingers?: boolean
  readonly outage?: Outage | undefined
}

/** The service that gets the call number `from` fails that many `calls`. */
interface Outage {
  readonly from: number
  readonly calls: number
  /**
   * When a request is handled although its call fails. `late` hits only one method, so that a compensation overtakes
   * all attempts of its step.
   */
  readonly handled: typeof HANDLED[number]
}

const HANDLED = ["never", "immediately", "late"] as const

/** How long a crashed process is down. Its requests arrive meanwhile, unless they are late. */
export const DOWNTIME = 1_000

const CALL_TIMEOUT = 1_000

/** An outage ends at the first of these limits, so that neither backoff nor polling makes it expensive. */
const OUTAGE = { calls: 12, milliseconds: 600_000, steps: 1_500 }

/** An implementation gets this many times `timeout` to recover, unless it polls for that many steps before. */
const PATIENCE = { timeouts: 10, steps: 30_000 }

/** The maximum number of steps for which the kit lingers. */
const LINGERING_STEPS = 2_000

/** The limits that all kits with remote services have. */
export const SERVICE_LIMITS = [
  `A message is delayed by at most ${MAX_DELAY / 1_000} s, and never in an execution in which one is lost.`,
  `An outage lasts at most ${OUTAGE.calls} calls, ${OUTAGE.milliseconds / 60_000} minutes or ${OUTAGE.steps} steps.`,
  "The store never crashes, and no process pauses.",
  `Finished work is watched for at most ${PATIENCE.timeouts} times timeout or ${LINGERING_STEPS} steps, and only ` +
  "briefly after a fault.",
  "The budget counts steps, so an implementation that polls often gets fewer executions.",
]

/** The end of a message about an implementation that is overdue. */
export const IF_SLOW = "; if it needs longer, raise timeout"

/** After a long outage, the next attempt of an exponential backoff may take this many times as long. */
const BACKOFF_FACTOR = 4

/** An outage of each kind that starts at each of the first `calls` calls. */
export const outages = (calls: number, length = OUTAGE.calls): ReadonlyArray<Outage> =>
  Array.from({ length: calls }, (_, from) => HANDLED.map((handled) => ({ from, calls: length, handled }))).flat()

/** Generates plans whose outage starts at one of the first `calls` calls. */
export const servicePlans = (fc: typeof FastCheck, calls: number): FastCheck.Arbitrary<ServicePlan> =>
  fc.record({
    timesOut: fc.constantFrom(true, true, false),
    outage: fc.option(
      fc.record({ from: fc.nat(calls - 1), calls: fc.constantFrom(1, 1, 3, 5), handled: fc.constantFrom(...HANDLED) }),
      { freq: 2, nil: undefined },
    ),
  })

const newDisk = (): Disk => {
  const stored = new Map<string, any>()
  return {
    get: (key) => structuredClone(stored.get(key)),
    set: (key, value) => void stored.set(key, structuredClone(value)),
    delete: (key) => void stored.delete(key),
  }
}

/** The services of one execution, and the clock by which its progress is judged. */
export class RemoteServices {
  /** When a service was last called, or last ended a call. */
  lastCall = 0
  /** When a call last failed in the outage, if one has. */
  lastFailure: number | undefined
  /** When the implementation last made progress. */
  lastProgress = 0
  /** The steps of the execution so far. */
  steps = 0
  readonly #world: World
  readonly #plan: ServicePlan
  readonly #settings: KitSettings
  #calls = 0
  #running = 0
  #outage: { readonly target: string; readonly time: number; readonly step: number; left: number } | undefined
  /** The time and step from which the implementation's time to finish counts. */
  #since = { time: 0, step: 0 }

  constructor(world: World, plan: ServicePlan, settings: KitSettings) {
    this.#world = world
    this.#plan = plan
    this.#settings = settings
    world.invariant("progress", () => {
      this.steps++
      const lastFault = Math.max(this.lastFailure ?? 0, world.faults.at(-1)?.time ?? 0)
      // The time allowed counts from the end of a backoff that the faults may have caused, or from any later progress.
      const time = Math.max(lastFault * (1 + BACKOFF_FACTOR), this.#lastArrival, this.lastProgress)
      if (time > this.#since.time) this.#since = { time, step: this.steps }
    })
  }

  /** Whether anything has failed. */
  get isDisturbed(): boolean {
    return this.#world.faults.length > 0 || this.lastFailure !== undefined
  }

  /** Whether no service is handling a call, and every late message has arrived. */
  get areIdle(): boolean {
    return this.#running === 0 && this.#world.now > this.#lastArrival
  }

  /** Whether the implementation has had enough time since the last fault and its last progress. */
  get isOverdue(): boolean {
    const { step, time } = this.#since
    return this.#world.now - time >
      this.#settings.timeout * (this.steps - step > PATIENCE.steps ? 1 : PATIENCE.timeouts)
  }

  get #lastArrival(): number {
    return (this.#world.faults.findLast(({ kind }) => kind === "late")?.time ?? -Infinity) + MAX_DELAY
  }

  /**
   * Adds a service, and returns its client. If crashes are allowed, the service restarts whenever it is idle: that is
   * the worst case for state that is not on its disk, and costs no schedules.
   */
  add<Methods extends object>(name: string, start: (disk: Disk) => Methods): Peer<Methods> {
    const disk = newDisk()
    let instance: any = start(disk)
    let running = 0
    let isUsed = false
    const handle = async (method: string, args: Array<unknown>): Promise<Outcome<unknown>> => {
      if (isUsed && running === 0 && !this.#settings.without.includes("crash")) instance = start(disk)
      isUsed = true
      running++
      const outcome = await attempt(() => instance[method](...args))
      running--
      return outcome
    }
    const handleLate = async (method: string, args: Array<unknown>): Promise<void> => {
      await sleep(MAX_DELAY)
      this.#world.note(() => `${name}.${method}(${args.map(shown).join(", ")}) arrives, long after its call has failed`)
      await handle(method, args)
    }
    const receive = async (method: string, args: Array<unknown>): Promise<unknown> => {
      const handled = this.#outageOf(name, method)?.handled
      this.lastCall = this.#world.now
      if (handled === "late") void this.#track(handleLate(method, args))
      if (handled === "immediately") await this.#track(handle(method, args))
      if (handled !== undefined) {
        throw Object.assign(new Error(`${name} is unavailable (a simulated outage)`), { code: "ECONNRESET" })
      }
      const outcome = await this.#track(handle(method, args))
      if (!outcome.ok) throw outcome.error
      return outcome.value
    }
    const byMethod = (call: (method: string, args: Array<unknown>) => Promise<unknown>): any =>
      Object.fromEntries(methodsOf(instance).map((key) => [key, async (...args: Array<unknown>) => call(key, args)]))
    const remote = this.#world.remote(name, byMethod(receive), { ordered: false, volatile: true })
    return this.#plan.timesOut
      ? byMethod((method, args) => this.#withTimeout(`${name}.${method}`, remote[method](...args)))
      : remote
  }

  #withTimeout(callee: string, call: Promise<unknown>): Promise<unknown> {
    const start = this.#world.now
    return new Promise((resolve, reject) => {
      const timer = setTimeout(() => {
        // The user's own participant or consumer may be slower than the timeout, and would then never succeed.
        if (!this.#world.faults.some(({ time }) => time >= start)) return
        this.#world.note(`${callee} times out`)
        reject(Object.assign(new Error(`${callee} timed out (a simulated fault)`), { code: "ETIMEDOUT" }))
      }, CALL_TIMEOUT)
      void call.then(resolve, reject).then(() => clearTimeout(timer))
    })
  }

  async #track<A>(work: Promise<A>): Promise<A> {
    this.#running++
    const result = await work
    this.#running--
    this.lastCall = this.#world.now
    return result
  }

  /** Counts a call, and returns the outage if that hits it. */
  #outageOf(service: string, method: string): Outage | undefined {
    const { now } = this.#world
    const planned = this.#plan.outage
    const target = planned?.handled === "late" ? `${service}.${method}` : service
    if (this.#calls++ === planned?.from) this.#outage = { target, time: now, step: this.steps, left: planned.calls }
    const outage = this.#outage
    if (outage?.target !== target || outage.left-- <= 0) return undefined
    if (now - outage.time > OUTAGE.milliseconds || this.steps - outage.step > OUTAGE.steps) return undefined
    this.lastFailure = now
    currentLog().isDisturbed = true
    return planned
  }

  /**
   * Resolves when nothing has happened for `timeout`, or, since polling makes that expensive, when the work has seemed
   * done for some steps.
   *
   * @returns whether the time has passed.
   */
  async quiet(seemsDone: () => boolean, steps: () => number): Promise<boolean> {
    const since = this.#world.now
    const due = (): number => Math.max(Math.max(since, this.lastCall) + this.#settings.timeout, this.#lastArrival + 1)
    let isOver = false
    let streak = 0
    const isWaiting = (): boolean => !isOver && !this.isOverdue && (this.#world.now < due() || !this.areIdle)
    const wait = async (): Promise<boolean> => {
      while (isWaiting()) await sleep(Math.max(due() - this.#world.now, DOWNTIME))
      return true
    }
    const count = this.#world.until(() => {
      streak = !isOver && this.areIdle && seemsDone() ? streak + 1 : 0
      return streak >= steps()
    })
    const hasPassed = await Promise.race([wait(), count.then(() => false)])
    isOver = true
    return hasPassed
  }

  /** Waits for a sweeper or an expiring lease to act on finished work. This time does not count as a delay. */
  async linger(): Promise<void> {
    await Promise.race([sleep(PATIENCE.timeouts * this.#settings.timeout), afterSteps(this.#world, LINGERING_STEPS)])
    this.#since = { time: this.#world.now, step: this.steps }
  }
}
