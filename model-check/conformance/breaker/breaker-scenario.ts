/**
 * The workloads of the breaker kit. In each outage, calls fail until the breaker opens. Generated steps follow. Then
 * the service recovers, and the breaker must close.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { setTimeout as sleep } from "node:timers/promises"
import { counted } from "../../report/text/count.ts"
import { invalid } from "../../simulation/base/simulation-error.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { World } from "../../simulation/index.ts"
import type { CountingScenario } from "../kit/kit.ts"
import type { KitSettings } from "../kit/options.ts"
import { WITHOUT_STORE } from "../kit/remedies.ts"
import { MonitoredBreaker, REACTION, type Response } from "./breaker-monitor.ts"
import type { BreakerPolicy } from "./breaker-subject.ts"

/** The cases that some execution must reach. */
export type BreakerCase = "probe" | "recovery"

/** Replay tokens depend on this order. Shrinking prefers the earlier steps. */
const STEPS = [
  "call",
  "burst",
  "awaitCoolDown",
  "awaitProbe",
  "failProbe",
  "failOldCall",
  "completeOldCall",
  "failUntilOpen",
  "awaitMostOfCoolDown",
  "awaitTimeout",
] as const

type Step = (typeof STEPS)[number]

interface Outage {
  /** The number of calls that are in flight when the service goes down. */
  readonly old: number
  readonly steps: ReadonlyArray<Step>
  /** The response to the probes that are in flight when the service recovers. */
  readonly last: Response | "lost"
  /** Whether the calls after the recovery keep a short interval, as far as {@link MAX_STEADY_CALLS} allows. */
  readonly isSteady: boolean
}

interface Workload {
  /** The calls before the first outage: the size of each burst, and the response to it. */
  readonly start: ReadonlyArray<readonly [count: number, response: Response]>
  readonly outages: ReadonlyArray<Outage>
}

/** The most calls that are in flight when an outage starts. */
export const MAX_OLD_CALLS = 2

/** A breaker gets this many calls in quick succession to open or to close, before the calls slow down. */
const QUICK_CALLS = 100

/** The slow calls of an outage, which are spread over the timeout. */
const SLOW_CALLS = 300

/** The largest minimum volume of a rolling window that the kit reaches. */
const MAX_VOLUME = 10_000

/** The concurrent calls with which it does so. */
const VOLUME_BURST = 100

/** The most calls that steady traffic takes. If a short cool-down would need more, the intervals grow instead. */
const MAX_STEADY_CALLS = 10_000

/** A backoff may make a cool-down this many times as long as the whole execution before it. */
const MAX_BACKOFF = 20

const workloadsOf = (
  fc: typeof FastCheck,
  { abandonsCalls, ignoredError }: BreakerPolicy,
  { without }: KitSettings,
): FastCheck.Arbitrary<Workload> => {
  const harmless: ReadonlyArray<Response> = ignoredError ? ["succeeds", "fails with the ignored error"] : ["succeeds"]
  const lost = abandonsCalls && !without.includes("lost") ? ["lost" as const] : []
  const outage = fc.record({
    old: fc.nat(without.includes("late") ? 0 : MAX_OLD_CALLS),
    steps: fc.array(fc.constantFrom(...STEPS), { maxLength: 12, size: "max" }),
    last: fc.constantFrom<Outage["last"]>(...harmless, "fails", ...lost),
    isSteady: fc.boolean(),
  })
  return fc.record({
    start: fc.array(fc.tuple(fc.integer({ min: 1, max: 10 }), fc.constantFrom(...harmless)), { maxLength: 3 }),
    outages: fc.array(outage, { minLength: 1, maxLength: 2 }),
  })
}

/** Runs one workload, and checks the liveness properties. */
class Driver {
  readonly #world: World
  readonly #policy: BreakerPolicy
  readonly #timeout: number
  readonly #reach: (reached: BreakerCase) => void
  readonly #injected: (fault: string) => void
  readonly #breaker: MonitoredBreaker
  /** More concurrent calls than a half-open breaker admits, if it has a limit. */
  readonly #burst: number
  /** The number of requests that never get a response. */
  #lost = 0

  constructor(
    policy: BreakerPolicy,
    timeout: number,
    ...[world, reach, injected]: Parameters<CountingScenario<BreakerCase>>
  ) {
    this.#world = world
    this.#policy = policy
    this.#timeout = timeout
    this.#reach = reach
    this.#injected = injected
    this.#breaker = new MonitoredBreaker(world, policy)
    this.#burst = policy.probes === Infinity ? 3 : policy.probes + 1
  }

  async run({ outages, start }: Workload): Promise<void> {
    const breaker = this.#breaker
    for (const [count, response] of start) await breaker.call(count, response)
    for (const { isSteady, last, old, steps } of outages) {
      if (old > 0) await breaker.call(old)
      breaker.goDown()
      await this.#failUntilOpen()
      for (const _ of breaker.old) this.#injected("late")
      for (const step of steps) {
        await this.#take(step)
        if (breaker.inFlight.length > 0) this.#reach("probe")
      }
      await this.#recover(last, isSteady)
    }
    // A call whose response is lost may wait forever, since some breakers only send another probe.
    if (breaker.pending > this.#lost) await sleep(this.#timeout)
    if (breaker.pending > this.#lost) {
      const waiting = counted(breaker.pending - this.#lost, "call")
      await this.#fail("progress", `the breaker has closed, but has not ended ${waiting} after ${this.#timeout} ms`)
    }
  }

  async #take(step: Step): Promise<unknown> {
    const breaker = this.#breaker
    const { coolDown, ignoresOldCalls, rests } = this.#policy
    switch (step) {
      case "call":
        return breaker.call(1)
      case "burst":
        return breaker.call(this.#burst)
      case "awaitCoolDown":
        return sleep(coolDown)
      case "awaitMostOfCoolDown":
        return sleep(0.9 * coolDown)
      case "awaitTimeout":
        // Calls time out, and rolling windows become empty.
        return sleep(this.#timeout)
      case "awaitProbe":
        return this.#awaitProbe()
      case "failProbe":
        return breaker.respond(breaker.inFlight.splice(0, 1), "fails")
      case "failOldCall":
        return breaker.respond(breaker.old.splice(0, 1), "fails")
      case "completeOldCall": {
        const mustIgnore = ignoresOldCalls || (rests && breaker.isResting)
        if (!mustIgnore || breaker.old.length === 0) return
        await breaker.respond(breaker.old.splice(0, 1), "succeeds")
        // If that has closed the breaker, a call within the cool-down shows it most plainly.
        return breaker.call(1)
      }
      case "failUntilOpen":
        await breaker.respond(breaker.inFlight.splice(0), "fails")
        return this.#failUntilOpen()
    }
  }

  /** Finds the end of a cool-down that a backoff has lengthened, unless that takes longer than the timeout. */
  async #awaitProbe(): Promise<void> {
    const breaker = this.#breaker
    const deadline = this.#world.now + this.#timeout
    for (let delay = this.#policy.coolDown; breaker.inFlight.length === 0 && this.#world.now < deadline; delay *= 2) {
      await sleep(delay)
      await breaker.call(1)
    }
  }

  /**
   * Most breakers open after a few calls. One with a warm-up needs time, which slow calls let pass cheaply. One with a
   * large minimum volume needs bursts.
   */
  async #failUntilOpen(): Promise<void> {
    const since = this.#world.now
    const phases = [
      { rounds: QUICK_CALLS, count: 1, pause: 0 },
      { rounds: SLOW_CALLS, count: 1, pause: this.#timeout / SLOW_CALLS },
      { rounds: MAX_VOLUME / VOLUME_BURST, count: VOLUME_BURST, pause: 0 },
    ]
    for (const { count, pause, rounds } of phases) {
      for (let round = 0; round < rounds; round++) {
        if (await this.#breaker.call(count, "fails") === 0) return
        if (pause > 0) await sleep(pause)
      }
    }
    if (this.#policy.coolDown <= REACTION) {
      throw invalid("checkBreaker never sees the breaker open; give it a cool-down of more than a millisecond")
    }
    const calls = QUICK_CALLS + SLOW_CALLS + MAX_VOLUME
    const duration = this.#world.now - since
    await this.#fail(
      "opens",
      `${counted(calls, "call")} in a row have reached the service and failed, in ${duration} ms`,
    )
  }

  async #recover(last: Outage["last"], isSteady: boolean): Promise<void> {
    const breaker = this.#breaker
    const world = this.#world
    const { coolDown } = this.#policy
    breaker.recover()
    const probes = breaker.inFlight.splice(0)
    if (last !== "lost") await breaker.respond(probes, last)
    for (const { name } of last === "lost" ? probes : []) {
      world.note(`${name} never gets a response`)
      this.#injected("lost")
      this.#lost++
    }
    await breaker.respond(breaker.old.splice(0), "succeeds")

    const since = world.now
    const allowed = this.#timeout + MAX_BACKOFF * Math.max(coolDown, since)
    // A breaker that restarts its cool-down at each rejected call closes only in a gap of the traffic.
    const interval = coolDown / 2
    const leavesNoGap = isSteady && allowed / interval <= MAX_STEADY_CALLS
    for (let quick = QUICK_CALLS;;) {
      // Only a burst that stays in flight shows that the breaker no longer limits its probes.
      await this.#drain()
      const forwarded = await breaker.call(this.#burst)
      await this.#drain()
      if (forwarded === this.#burst) return this.#reach("recovery")
      const waited = world.now - since
      if (forwarded > 0 && quick-- > 0) continue
      if (waited > allowed) {
        await this.#fail(
          "recovers",
          `the service has been healthy for ${waited} ms, but the breaker still holds calls back. ` +
            "If it needs longer to close, raise the kit's option timeout.",
        )
      }
      await sleep(leavesNoGap ? interval : Math.max(coolDown, waited / 2))
    }
  }

  /** Waits for the end of the execution, so that the report has no later steps. */
  #fail(property: string, message: string): Promise<void> {
    this.#world.fail(property, message)
    return sleep(REACTION)
  }

  /** A response may release calls that the breaker has queued. */
  async #drain(): Promise<void> {
    const { inFlight } = this.#breaker
    while (inFlight.length > 0) await this.#breaker.respond(inFlight.splice(0), "succeeds")
  }
}

/** The scenario, which draws its own workload. */
export const breakerScenario = (
  fc: typeof FastCheck,
  policy: BreakerPolicy,
  settings: KitSettings,
): CountingScenario<BreakerCase> => {
  const workloads = workloadsOf(fc, policy, settings)
  return (world, reach, injected) => {
    // A rolling window rotates its buckets throughout the long waits, which explains nothing.
    currentExecution().kit = { ...WITHOUT_STORE, hidesIntervals: true }
    const workload = world.choose("workload", workloads)
    world.process("breaker", async () => {
      await new Driver(policy, settings.timeout, world, reach, injected).run(workload)
      world.stop()
    }, { reliable: true })
  }
}
