/**
 * Checks each pick of a load balancer against the sequential object `backendPool`.
 *
 * @module
 */
import { backendPool } from "../../../src/history/objects/backend-pool.ts"
import type { WeightedBackend } from "../../../src/history/objects/balanced.ts"
import { counted } from "../../report/text/count.ts"
import { shown } from "../../simulation/base/payload.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { World } from "../../simulation/index.ts"
import { type Async, described, type Outcome } from "../kit/outcome.ts"
import { checkMethods } from "../kit/validation.ts"
import { watchdog, type WatchedCall } from "../kit/watchdog.ts"
import type { LoopGuard } from "./loop-guard.ts"
import { type RemoteBalancer, remoteBalancers } from "./remote-balancer.ts"

/**
 * The methods of a load balancer.
 *
 * @category Load balancers
 */
export interface BalancerUnderTest {
  /** Returns the name of a backend. If none is healthy, it may throw, return nothing, or return any backend. */
  pick(): Async<string | null | undefined>
  /** Reports the result of a health check. Like a periodic health check, the kit may repeat an unchanged status. */
  setHealth?(name: string, healthy: boolean): unknown
  /** With `dynamicWeights`, lowers the weight of a degraded backend, or restores it. Weight 0 counts as unhealthy. */
  setWeight?(name: string, weight: number): unknown
  /** Reports that one request on this backend has ended. Required for least connections, and not called otherwise. */
  release?(name: string): unknown
}

/** The state that the executions of one check share. */
export interface BalancerCheck {
  readonly create: (backends: Array<{ name: string; weight: number }>) => BalancerUnderTest
  readonly required: ReadonlyArray<string>
  readonly dynamicWeights: boolean
  readonly timeout: number
  readonly guard: LoopGuard
  /** Collects the methods that were found, for the report. */
  readonly methods: Set<string>
}

/** The names of the backends. */
export const NAMES = ["a", "b", "c", "d", "e"]

const POOL = backendPool()
const SHOWN_PICKS = 30
const ENDLESS_SEARCH = "pick of checkBalancer loops forever when no backend is healthy; stop after trying each one"

/** Creates and calls a balancer, and checks each pick against the health of the backends. */
export class MonitoredBalancer {
  /** The backends with their initial weights. */
  readonly backends: ReadonlyArray<WeightedBackend>
  readonly tracksHealth: boolean
  readonly instance: BalancerUnderTest
  readonly remote: RemoteBalancer | undefined
  readonly #weights: Map<string, number>
  readonly #down = new Set<string>()
  readonly #world: World
  readonly #call: WatchedCall
  readonly #guard: LoopGuard
  /** The names of the backends that may be picked. */
  #healthy: ReadonlyArray<string>

  constructor(world: World, check: BalancerCheck, weights: ReadonlyArray<number>) {
    const backends = weights.map((weight, index) => ({ name: NAMES[index], weight }))
    world.note(() => `create(${backends.map(({ name, weight }) => `${name}: weight ${weight}`).join(", ")})`)
    this.instance = checkMethods("create of checkBalancer", check.create(structuredClone(backends)), check.required)
    this.remote = remoteBalancers.get(currentExecution())
    this.backends = backends
    this.tracksHealth = this.instance.setHealth !== undefined
    if (this.tracksHealth) check.methods.add("setHealth")
    this.#weights = new Map(backends.map(({ name, weight }) => [name, weight]))
    this.#healthy = backends.map(({ name }) => name)
    this.#world = world
    this.#call = watchdog(world, check.timeout)
    this.#guard = check.guard
  }

  /** The backends that may be picked, with their current weights. */
  get candidates(): ReadonlyArray<WeightedBackend> {
    return this.#healthy.map((name) => ({ name, weight: this.#weights.get(name)! }))
  }

  isUp(backend: string): boolean {
    return !this.#down.has(backend)
  }

  setHealth(backend: string, healthy: boolean, isShown = true): Promise<void> {
    const text = `setHealth('${backend}', ${healthy})`
    if (isShown) this.#world.note(healthy === this.isUp(backend) ? `${text}, which repeats its status` : text)
    if (healthy) this.#down.delete(backend)
    else this.#down.add(backend)
    return this.#update(text, () => this.instance.setHealth!(backend, healthy))
  }

  /** Repeats the status of every backend, without a line in the report. */
  async repeatHealth(): Promise<void> {
    for (const { name } of this.backends) {
      const healthy = this.isUp(name)
      await this.#update(`setHealth('${name}', ${healthy})`, () => this.instance.setHealth!(name, healthy))
    }
  }

  setWeight(backend: string, weight: number, isShown = true): Promise<void> {
    const text = `setWeight('${backend}', ${weight})`
    if (isShown) this.#world.note(text)
    this.#weights.set(backend, weight)
    return this.#update(text, () => this.instance.setWeight!(backend, weight))
  }

  release(backend: string): Promise<void> {
    const text = `release('${backend}')`
    this.#world.note(text)
    return this.#update(text, () => this.instance.release!(backend))
  }

  async pick(times: number, { concurrent = false, isShown = true } = {}): Promise<ReadonlyArray<unknown>> {
    const direct = (): unknown => this.instance.pick()
    // The guard would take a slow round trip for a loop.
    const isGuarded = this.#healthy.length === 0 && this.remote === undefined
    const method = isGuarded ? (): unknown => this.#guard.run(direct, ENDLESS_SEARCH) : direct
    // Without a healthy backend, each pick may fail on its own.
    if (this.#healthy.length > 0) this.remote?.expectPicks(times)
    const pick = (): Promise<Outcome<unknown>> => this.#call("client", "pick", method)
    const outcomes = concurrent ? await Promise.all(Array.from({ length: times }, pick)) : []
    while (outcomes.length < times) outcomes.push(await pick())
    this.#guard.throwIfInterrupted()
    const picked = outcomes.map(({ value }) => value ?? null)
    const wrong = picked.findIndex((backend) => !this.#allows(backend))
    if (times > 0 && (isShown || wrong >= 0)) {
      const list = picked.slice(0, SHOWN_PICKS).map((backend) => backend ?? "none").join(" ")
      this.#world.note(
        `${counted(times, concurrent ? "concurrent pick" : "pick")}: ${list}${times > SHOWN_PICKS ? " …" : ""}`,
      )
    }
    if (wrong < 0) return picked
    return this.failPick(outcomes[wrong])
  }

  /** Reports a pick that did not return a healthy backend. */
  failPick(outcome: Outcome<unknown>): Promise<never> {
    const message = `pick ${described(outcome)}, while the healthy backends are ${shown(this.#healthy)}`
    return this.fail((outcome.value ?? null) === null ? "progress" : "onlyHealthy", message)
  }

  /** Never returns, since the rest of a synchronous workload would run in the same step. */
  fail(property: string, message: string): Promise<never> {
    this.#world.fail(property, message)
    return new Promise(() => {})
  }

  async #update(text: string, call: () => unknown): Promise<void> {
    this.#healthy = NAMES.filter((name) => this.isUp(name) && Boolean(this.#weights.get(name)))
    const outcome = await this.#call("client", text, call)
    if (!outcome.ok) await this.fail("progress", `${text} ${described(outcome)}`)
  }

  #allows(backend: unknown): boolean {
    if (backend !== null && typeof backend !== "string") {
      throw invalid(`pick of checkBalancer returns ${shown(backend)}; it must return the name of a backend`)
    }
    // With no healthy backend, a balancer may fail open, as Envoy does.
    const candidates = this.#healthy.length === 0 && backend !== null ? [...this.#weights.keys()] : this.#healthy
    return POOL.step(candidates, { _tag: "Choose" }, { result: { _tag: "ChooseOk", backend } }).length > 0
  }
}
