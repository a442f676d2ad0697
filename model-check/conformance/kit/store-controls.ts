/**
 * Control experiments that keep a kit from blaming an implementation for its store: for data that survives between
 * executions, or for a server whose clock does not follow virtual time.
 *
 * @module
 */
import { currentExecution, type Execution } from "../../simulation/execution/execution.ts"
import { SimulationError, type SimulationResult } from "../../simulation/index.ts"
import { exploreInKit } from "../../simulation/simulate.ts"
import { type KitScenario, SEARCH_LIMITS } from "./kit.ts"
import { RESET } from "./remedies.ts"
import { isSuccess, type KitResult } from "./result.ts"
import type { StoreConnector } from "./store-connector.ts"

/** The plain schedule of a workload, without faults. */
interface Control {
  readonly result?: SimulationResult
  readonly error?: SimulationError
  readonly hasPassed: boolean
  /** Whether it reached the case `success`: an operation had the result that a new store gives. */
  readonly hasSucceeded: boolean
}

const OWN_CLOCK = "The store does real I/O, and a server's own clock does not follow virtual time, so its TTLs may " +
  "never expire. Return a Redis client, a pg Pool or the server's URL from store, or send Date.now() with each call."

const POOL_ERRORS = "The kit listens to the error events of the pool and its clients; your program must too."

const scheduleOf = ({ error, result }: Control): string =>
  error?.message ?? [...result?.schedule ?? [], result?.violation?.message ?? ""].join("\n")

/** Runs the controls of one check. */
export class StoreControls {
  /** Whether the store does real I/O. */
  isReal = false
  /** Whether the simplest workload has called a remote. */
  isStoreUsed = false
  readonly #kit: string
  readonly #connector: StoreConnector
  readonly #simplest: KitScenario<string>
  #baseline: Control | undefined
  /** A control with a violation, which the search must find again. */
  #failed: Control | undefined

  /** @param simplest - a short workload, which reaches the case `success`. */
  constructor(kit: string, connector: StoreConnector, simplest: KitScenario<string>) {
    this.#kit = kit
    this.#connector = connector
    this.#simplest = simplest
  }

  /** The limits of a result that follow from the kind of store. */
  get limits(): ReadonlyArray<string> {
    return [...this.#connector.pool ? [POOL_ERRORS] : [], ...this.#hasOwnClock ? [OWN_CLOCK] : []]
  }

  /** Whether the store is a real server that the simulation cannot put on virtual time. */
  get #hasOwnClock(): boolean {
    return this.isReal && !this.#connector.hasKnownClient
  }

  /**
   * Runs the simplest workload twice. That also warms up the caches of a real server and its client, such as those of
   * Lua scripts, which would make the first execution of a search differ from the others.
   *
   * @throws {@link SimulationError} if the store keeps its data.
   */
  async prepare(): Promise<void> {
    const connector = this.#connector
    let first = await this.#run(this.#simplest)
    // Only calling a method shows that it returns an Effect, and by then its caller has been given a promise.
    if ((first.error?.reason === "invalid" || (!first.error && !first.hasSucceeded)) && !this.isReal) {
      connector.usesEffects = true
      const withEffects = await this.#run(this.#simplest)
      connector.usesEffects = connector.hasReturnedEffect
      if (connector.usesEffects) first = withEffects
    }
    if (first.error !== undefined) throw first.error
    const second = this.#baseline = await this.#run(this.#simplest)
    this.#failed = [first, second].find(({ result }) => result?.violation !== undefined)
    if (first.hasPassed && !second.hasPassed) throw this.#survives(second)
    // Only a real server or a reused object can have data from before the first execution.
    if (first.hasPassed || first.hasSucceeded || !(this.isReal || connector.isReused)) return
    throw new SimulationError({
      reason: "invalid",
      message: `${this.#kit} cannot start, because no call succeeds even without faults. Either the store has data ` +
        `from an earlier execution, or the implementation never works.\n${scheduleOf(first)}\n${RESET}`,
    })
  }

  /**
   * Awaits the result of a search, and corrects it by the controls.
   *
   * @param liveness - the properties that leftover data could violate by making a client wait.
   * @param expiry - present if a wait for the server's own clock could violate them too. If its `control` passes, the
   * clock that matters is virtual, and the violation stands.
   */
  async reviewed(
    search: Promise<KitResult>,
    liveness: ReadonlyArray<string>,
    expiry: { readonly control?: KitScenario<string> | undefined } | undefined,
  ): Promise<KitResult> {
    const result = await search
    if (result.verdict !== "violated") return this.#withFailedControl(this.#blamedForLeak(result))
    const isAboutProgress = liveness.some((property) => property === result.property)
    await this.#checkUnchanged(isAboutProgress)
    return isAboutProgress && expiry ? this.#excusedByClock(result, expiry.control) : result
  }

  /** @throws {@link SimulationError} if the simplest workload no longer runs as it did before the search. */
  async #checkUnchanged(isAboutProgress: boolean): Promise<void> {
    const baseline = this.#baseline
    if (!baseline?.hasPassed) return
    const control = await this.#run(this.#simplest)
    // A client that waits for a leftover lease still passes, with more steps.
    const hasChanged = !control.hasPassed || (isAboutProgress && control.result?.steps !== baseline.result?.steps)
    if (hasChanged) throw this.#survives(control)
  }

  /** Turns a violation of liveness into `incomplete` if the server has used its own clock. */
  async #excusedByClock(result: KitResult, control?: KitScenario<string>): Promise<KitResult> {
    const cause = this.#hasOwnClock ? OWN_CLOCK : result.warnings?.find(({ kind }) => kind === "realClock")?.message
    if (cause === undefined || (control !== undefined && (await this.#run(control)).hasPassed)) return result
    const { property: _, ...rest } = result
    const report =
      `${this.#kit} is incomplete: a client waits in vain, but the server's clock may be the cause. ${cause}\n` +
      `If it is not, this is the violation:\n${result.report}`
    return { ...rest, verdict: "incomplete", isSuspect: true, report }
  }

  /** Turns a pass into `incomplete` if only a control has had a violation, as code may that initialises itself once. */
  #withFailedControl(result: KitResult): KitResult {
    if (this.#failed === undefined || !isSuccess(result)) return result
    const report = `${this.#kit} is incomplete: its first workload failed, and passed when it ran again.\n` +
      `${
        scheduleOf(this.#failed)
      }\nEither the implementation fails on its first use, or the store had old data.\n${RESET}`
    return { ...result, verdict: "incomplete", isSuspect: true, report }
  }

  /**
   * Turns a result into a violation if a transaction or lock stayed on a pooled connection. The workloads rarely show
   * the damage, because without load a caller gets back the connection that it has just released.
   */
  #blamedForLeak(result: KitResult): KitResult {
    const { executions, warnings = [] } = result
    const leak = warnings.find(({ kind }) => kind === "leakedSession")
    // A pool of one connection may stand for a session of its own.
    if (leak === undefined || Object(this.#connector.pool?.options).max === 1) return result
    const property = "noLeakedSession"
    const report =
      `${this.#kit}: ${property} is violated: a connection to ${leak.target} returned to its pool with an ` +
      "open transaction or a session advisory lock, which another caller inherits under load.\n" +
      "  Instead of pool.query, keep one client from pool.connect() until the transaction or lock has ended."
    return { verdict: "violated", property, executions, report, warnings }
  }

  #survives(control: Control): SimulationError {
    const cause = this.#connector.isReused ? " store returns the same object each time." : ""
    return new SimulationError({
      reason: "unrepeatable",
      message:
        `State survives between executions of ${this.#kit}: its first workload passed, and now runs differently.` +
        `${cause}\n${control.hasPassed ? "" : `${scheduleOf(control)}\n`}${RESET}`,
    })
  }

  async #run(scenario: KitScenario<string>): Promise<Control> {
    let hasSucceeded = false
    let execution: Execution | undefined
    try {
      const { result } = await exploreInKit(
        (world) => {
          execution = currentExecution()
          return scenario(world, (reached) => hasSucceeded ||= reached === "success")
        },
        { ...SEARCH_LIMITS, maxExecutions: 1 },
        this.#connector.fixture,
      )
      const { violation } = result
      if (violation?.error instanceof SimulationError) throw violation.error
      return { result, hasPassed: violation === undefined, hasSucceeded }
    } catch (error) {
      if (error instanceof SimulationError) return { error, hasPassed: false, hasSucceeded }
      throw error
    } finally {
      this.isReal ||= execution?.population.hasRealServer ?? false
      this.isStoreUsed ||= !execution?.session.assumptions.isDisconnected
    }
  }
}
