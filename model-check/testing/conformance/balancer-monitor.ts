/**
 * Checks each pick of a load balancer against the oracle's `backendPool`.
 *
 * @module
 */
import { backendPool } from "../../../src/history/objects/backend-pool.ts"
import type { World } from "../simulation/index.ts"
import { shown } from "../simulation/remote/payload.ts"
import { count } from "../simulation/report.ts"
import { invalid } from "../simulation/simulation-error.ts"
import type { LoopGuard } from "./loop-guard.ts"
import { type Async, described, type Outcome } from "./outcome.ts"
import type { WatchedCall } from "./watchdog.ts"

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
}

const POOL = backendPool()
const SHOWN_PICKS = 30
const ENDLESS_SEARCH = "pick of checkBalancer loops forever when no backend is healthy; stop after trying each one"

/** Calls a balancer, and checks each pick against the health of the backends. */
export class MonitoredBalancer {
  healthy: ReadonlyArray<string>
  readonly #names: ReadonlyArray<string>
  readonly #world: World
  readonly #call: WatchedCall
  readonly #guard: LoopGuard
  readonly #balancer: BalancerUnderTest

  constructor(
    balancer: BalancerUnderTest,
    names: ReadonlyArray<string>,
    world: World,
    call: WatchedCall,
    guard: LoopGuard,
  ) {
    this.#balancer = balancer
    this.healthy = this.#names = names
    this.#world = world
    this.#call = call
    this.#guard = guard
  }

  get tracksHealth(): boolean {
    return this.#balancer.setHealth !== undefined
  }

  async setHealth(backend: string, healthy: boolean): Promise<void> {
    const text = `setHealth('${backend}', ${healthy})`
    this.#world.note(healthy === this.healthy.includes(backend) ? `${text}, which repeats its status` : text)
    this.healthy = POOL.step(this.healthy, { _tag: "SetHealth", backend, healthy }, undefined)[0]!
    const outcome = await this.#call("client", text, () => this.#balancer.setHealth!(backend, healthy))
    if (!outcome.ok) await this.#fail("progress", `${text} ${described(outcome)}`)
  }

  async pick(times: number, { concurrent = false, isShown = true } = {}): Promise<ReadonlyArray<unknown>> {
    const direct = (): unknown => this.#balancer.pick()
    const method = this.healthy.length > 0 ? direct : (): unknown => this.#guard.run(direct, ENDLESS_SEARCH)
    const pick = (): Promise<Outcome<unknown>> => this.#call("client", "pick", method)
    const outcomes = concurrent ? await Promise.all(Array.from({ length: times }, pick)) : []
    while (outcomes.length < times) outcomes.push(await pick())
    this.#guard.throwIfInterrupted()
    const picked = outcomes.map(({ value }) => value ?? null)
    const wrong = picked.findIndex((backend) => !this.#allows(backend))
    if (times > 0 && (isShown || wrong >= 0)) {
      const list = picked.slice(0, SHOWN_PICKS).map((backend) => backend ?? "none").join(" ")
      this.#world.note(
        `${count(times, concurrent ? "concurrent pick" : "pick")}: ${list}${times > SHOWN_PICKS ? " …" : ""}`,
      )
    }
    if (wrong < 0) return picked
    const message = `pick ${described(outcomes[wrong]!)}, while the healthy backends are ${shown(this.healthy)}`
    return this.#fail(picked[wrong] === null ? "progress" : "onlyHealthy", message)
  }

  #allows(backend: unknown): boolean {
    if (backend !== null && typeof backend !== "string") {
      throw invalid(`pick of checkBalancer returns ${shown(backend)}; it must return the name of a backend`)
    }
    // With no healthy backend, a balancer may fail open, as Envoy does.
    const candidates = this.healthy.length === 0 && backend !== null ? this.#names : this.healthy
    return POOL.step(candidates, { _tag: "Choose" }, { result: { _tag: "ChooseOk", backend } }).length > 0
  }

  /** Never returns, since the rest of a synchronous workload would run in the same step. */
  #fail(property: string, message: string): Promise<never> {
    this.#world.fail(property, message)
    return new Promise(() => {})
  }
}
