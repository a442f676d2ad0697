/**
 * The faults that a kit injects only if its test asks for them: a failover of Redis, and wrong clocks. Whether they can
 * happen depends on the deployment, and any margin fails under a large enough guess.
 *
 * @module
 */
import { wholeNumber } from "../../../src/model/validation/whole-number.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { World } from "../../simulation/index.ts"
import { type KitFault, type KitOptions, type KitSettings, settingsOf } from "./options.ts"
import type { KitResult } from "./result.ts"
import type { StoreConnector } from "./store-connector.ts"

/**
 * How the kits for locks, optimistic locks and idempotency keys search.
 *
 * @category Options and results
 */
export interface StoreKitOptions extends KitOptions {
  /**
   * The milliseconds by which the wall clocks of two clients, or of a client and the store, may differ. By default all
   * clocks are right.
   *
   * One client's clock is then ahead or behind by exactly this much (`skew`), or is set by this much just before a
   * reading (`jump`). If your clocks are never set, add `without: ["jump"]`. The store, timers and `performance.now`
   * are not affected, so a client that never reads the date passes.
   */
  readonly maxSkew?: number
}

/** Those options with their defaults. */
export interface StoreKitSettings extends KitSettings {
  readonly maxSkew: number | undefined
}

/** @throws {@link SimulationError} for an unknown or invalid option. */
export const storeSettingsOf = (
  kit: string,
  options: StoreKitOptions | undefined,
  extra: ReadonlyArray<unknown>,
): StoreKitSettings => {
  const settings = settingsOf(kit, options, extra, { maxSkew: "integer?" })
  const maxSkew = options?.maxSkew
  const advice = ", or omit it for right clocks"
  wholeNumber(`maxSkew in the options of ${kit}`, maxSkew ?? 1, 1, { advice, error: invalid })
  return { ...settings, maxSkew }
}

/** Whether a fault makes a clock wrong. */
export const isClockFault = (fault: string): boolean => fault === "skew" || fault === "jump"

/** Whether a clock has been wrong in this execution, so that a lease may rightly end `maxSkew` later. */
export const hasWrongClock = ({ faults }: World): boolean => faults.some(({ kind }) => isClockFault(kind))

/** Makes the first `WAIT` of the current execution time out. The search would rarely follow that with a failover. */
export const delayReplica = (): void => {
  currentExecution().agenda.failovers.lag = "certain"
}

const HOW_TO_TRY = {
  failover: "a failover of Redis (failover: true in the subject)",
  maxSkew: "wrong clocks (the option maxSkew)",
}

/** What one check has asked for. */
export class RequestedFaults {
  readonly faults: ReadonlyArray<KitFault>
  readonly maxSkew: number | undefined
  readonly #connector: StoreConnector
  readonly #failover: boolean | undefined
  readonly #hasFailoverOption: boolean

  /** @param subject - absent if the kit has no failover. */
  constructor(
    connector: StoreConnector,
    { maxSkew, without }: StoreKitSettings,
    subject?: { readonly failover?: boolean },
  ) {
    this.#connector = connector
    this.#failover = subject?.failover
    this.#hasFailoverOption = subject !== undefined
    this.maxSkew = maxSkew
    const faults: ReadonlyArray<KitFault> = [
      ...this.#failover ? ["failover"] as const : [],
      ...maxSkew === undefined ? [] : ["skew", "jump"] as const,
    ]
    this.faults = faults.filter((fault) => !without.includes(fault))
  }

  get #readsDate(): boolean {
    return this.#connector.fixture.timeline.wasReadByProcess
  }

  /** Those that some execution must have had. A client that never reads the date is safe from wrong clocks. */
  get required(): ReadonlyArray<KitFault> {
    return this.faults.filter((fault) => this.#readsDate || !isClockFault(fault))
  }

  /** The limits of the searches so far. */
  get limits(): ReadonlyArray<string> {
    const [failsOver, hasWrongClocks] = [this.faults.includes("failover"), this.faults.some(isClockFault)]
    const clocks = this.#readsDate
      ? `One client's clock is wrong, by exactly ${this.maxSkew?.toLocaleString("en-US")} ms, and does not drift.`
      : "No client has read the date, so no clock was wrong. A date that a module has saved earlier is not seen."
    return [
      ...failsOver ? ["One server fails over, without downtime, and keeps the writes that WAIT has confirmed."] : [],
      ...hasWrongClocks ? [clocks] : [],
    ]
  }

  /** The faults that could affect the subject, and about which its test says nothing. */
  get untried(): NonNullable<KitResult["untried"]> {
    const mayFailOver = this.#hasFailoverOption && this.#connector.redisServers.size > 0
    return [
      ...mayFailOver && this.#failover === undefined ? ["failover"] as const : [],
      ...this.#readsDate && this.maxSkew === undefined ? ["maxSkew"] as const : [],
    ]
  }

  /** The line of a report for {@link untried}. */
  get untriedLines(): ReadonlyArray<string> {
    const { untried } = this
    return untried.length === 0 ? [] : [`  not tried: ${untried.map((name) => HOW_TO_TRY[name]).join(", ")}`]
  }

  /** Rejects a failover that cannot happen. The store must have been opened. */
  check(kit: string): void {
    if (!this.faults.includes("failover") || this.#connector.redisServers.size > 0) return
    throw invalid(
      `failover in the subject of ${kit} applies only to Redis; let store return its client or URL, or remove failover`,
    )
  }
}
