/**
 * The kit for load balancers: backends fail and recover, and then the share of each is counted.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { setTimeout as sleep } from "node:timers/promises"
import type { WeightedBackend } from "../../../src/history/objects/balanced.ts"
import { type BalancerUnderTest, MonitoredBalancer } from "./balancer-monitor.ts"
import { type KitScenario, loadFastCheck, runKit } from "./kit.ts"
import { LoopGuard } from "./loop-guard.ts"
import { type KitOptions, settingsOf } from "./options.ts"
import { asserted, type KitResult } from "./result.ts"
import { checkMethods, checkOneOf, checkShape } from "./validation.ts"
import { watchdog } from "./watchdog.ts"

/**
 * A load balancer for {@link checkBalancer}.
 *
 * @category Load balancers
 */
export interface BalancerSubject {
  /** Round robin must be exact after each cycle, in any order. A random policy must pass a statistical test. */
  readonly policy: "roundRobin" | "weightedRoundRobin" | "random" | "weightedRandom"
  /** Creates a balancer whose backends are all healthy. Their weights are 1 unless the policy is weighted. */
  readonly create: (backends: Array<{ name: string; weight: number }>) => BalancerUnderTest
}

const POLICIES = {
  roundRobin: { maxWeight: 1, isRandom: false, reference: "balance/round-robin" },
  weightedRoundRobin: { maxWeight: 6, isRandom: false, reference: "balance/smooth-weighted-round-robin" },
  random: { maxWeight: 1, isRandom: true, reference: "balance/uniform-random" },
  weightedRandom: { maxWeight: 6, isRandom: true, reference: "balance/weighted-random" },
}

interface Plan {
  readonly weights: ReadonlyArray<number>
  /** After some picks, a backend fails, recovers or repeats its status. The shares are counted at the end. */
  readonly changes: ReadonlyArray<readonly [picks: number, backend: number, repeats: boolean]>
  /** Whether the picks of a cycle run concurrently. */
  readonly concurrent: boolean
}

const NAMES = ["a", "b", "c", "d", "e"]
const BUDGET = { workloads: 100, steps: 300_000 }
const CYCLES = 100
const RANDOM_PICKS = 4_000

/** A correct random balancer fails the test of one count with a probability below 2 / e^28, about 10^-12. */
const MAX_CHERNOFF_EXPONENT = 28

/** `trials` times the relative entropy of the observed frequency and the expected probability. */
const chernoffExponent = (hits: number, trials: number, probability: number): number => {
  const term = (observed: number, expected: number): number => observed && observed * Math.log(observed / expected)
  return term(hits, trials * probability) + term(trials - hits, trials * (1 - probability))
}

const totalWeight = (backends: ReadonlyArray<WeightedBackend>): number =>
  backends.reduce((sum, { weight }) => sum + weight, 0)

const plansOf = (fc: typeof FastCheck, maxWeight: number): FastCheck.Arbitrary<Plan> => {
  const repeats = fc.constantFrom(false, false, false, false, true)
  // Credit that builds up while a backend is down shows only after a long outage.
  const change = fc.tuple(fc.oneof(fc.nat(8), fc.nat(200)), fc.nat(NAMES.length - 1), repeats)
  return fc.record({
    weights: fc.array(fc.integer({ min: 1, max: maxWeight }), { minLength: 1, maxLength: NAMES.length }),
    changes: fc.oneof(fc.array(change, { maxLength: 1 }), fc.array(change, { maxLength: 8 })),
    concurrent: fc.boolean(),
  })
}

const scenarioOf = (
  subject: BalancerSubject,
  timeout: number,
  plans: FastCheck.Arbitrary<Plan>,
  methods: Set<string>,
  guard: LoopGuard,
): KitScenario<"choice" | "recovery"> =>
(world, reach) => {
  // An error in the setup ends the search without shrinking.
  guard.throwIfInterrupted()
  const { isRandom } = POLICIES[subject.policy]
  const { changes, concurrent, weights } = world.choose("workload", plans)
  const backends = weights.map((weight, index) => ({ name: NAMES[index]!, weight }))
  const call = watchdog(world, timeout)

  const countShares = async (balancer: MonitoredBalancer): Promise<void> => {
    const healthy = backends.filter(({ name }) => balancer.healthy.includes(name))
    if (healthy.length > 1) reach("choice")
    const cycle = totalWeight(healthy)
    const cycles = isRandom && healthy.length > 1 ? Math.ceil(RANDOM_PICKS / cycle) : CYCLES
    // A change in the middle of a cycle may leave some backends permanently ahead.
    const tolerance = balancer.tracksHealth && changes.length > 0 ? totalWeight(backends) : 0
    const counts = new Map<unknown, number>()
    for (let done = 1; done <= cycles; done++) {
      for (const name of await balancer.pick(cycle, { concurrent, isShown: done <= 3 })) {
        counts.set(name, (counts.get(name) ?? 0) + 1)
      }
      for (const { name, weight } of isRandom && done < cycles ? [] : healthy) {
        const [hits, picks, share] = [counts.get(name) ?? 0, done * cycle, done * weight]
        const isFair = isRandom
          ? chernoffExponent(hits, picks, weight / cycle) <= MAX_CHERNOFF_EXPONENT
          : Math.abs(hits - share) <= tolerance
        if (!isFair) return world.fail("fairShare", `${name} gets ${hits} of ${picks} picks, but its share is ${share}`)
      }
      // Otherwise thousands of picks that each take a step would look like a busy loop.
      if (done * cycle % 200 < cycle) await sleep(1)
    }
  }

  world.process("client", async () => {
    world.note(() => `create(${backends.map(({ name, weight }) => `${name}: weight ${weight}`).join(", ")})`)
    const created = checkMethods("create of checkBalancer", subject.create(structuredClone(backends)), ["pick"])
    const balancer = new MonitoredBalancer(created, NAMES.slice(0, backends.length), world, call, guard)
    if (balancer.tracksHealth) methods.add("setHealth")
    else reach("recovery")
    for (const [picks, index, repeats] of balancer.tracksHealth ? changes : []) {
      const { name } = backends[index % backends.length]!
      await balancer.pick(balancer.healthy.length === 0 ? Math.min(picks, 3) : picks)
      await sleep(1)
      const wasHealthy = balancer.healthy.includes(name)
      await balancer.setHealth(name, repeats ? wasHealthy : !wasHealthy)
      if (!wasHealthy && !repeats) reach("recovery")
    }
    await (balancer.healthy.length === 0 ? balancer.pick(1) : countShares(balancer))
    world.stop()
  }, { reliable: true })
}

/**
 * Checks a load balancer for `onlyHealthy`, `fairShare` and `progress`, while backends fail and recover.
 *
 * @throws {@link touchstone/simulation!SimulationError | SimulationError} if the subject or the options are invalid.
 *
 * @example
 * ```ts
 * import { checkBalancer } from "touchstone/conformance"
 *
 * const { property } = await checkBalancer({
 *   policy: "random",
 *   create: (backends) => ({ pick: () => backends[Math.round(Math.random() * (backends.length - 1))]?.name }),
 * })
 * property // => "fairShare"
 * ```
 *
 * @category Load balancers
 */
export const checkBalancer = async (subject: BalancerSubject, options?: KitOptions): Promise<KitResult> => {
  const name = "checkBalancer"
  checkShape(`the subject of ${name}`, subject, { policy: "string", create: "function" })
  checkOneOf(`policy in the subject of ${name}`, subject.policy, Object.keys(POLICIES))
  const settings = settingsOf(name, options)
  const { effort, seed, timeout } = settings
  const { maxWeight, reference } = POLICIES[subject.policy]
  const kit = {
    name,
    properties: {
      onlyHealthy: "While any backend is healthy, only healthy backends are picked.",
      fairShare: "Each healthy backend gets picks in proportion to its weight.",
      progress: "Every call ends, and a backend is picked if one is healthy.",
    },
    methods: new Set(["pick"]),
    faults: [],
    cases: { choice: "the balancer choose among several backends", recovery: "a backend fail and recover" },
    reference,
  }
  return runKit(kit, settings, {
    scenario: scenarioOf(subject, timeout, plansOf(await loadFastCheck(name), maxWeight), kit.methods, new LoopGuard()),
    options: {
      search: "swarm",
      seed,
      maxExecutions: Math.ceil(effort * BUDGET.workloads),
      maxTotalSteps: Math.ceil(effort * BUDGET.steps),
    },
    workloads: `1 to ${NAMES.length} backends, which fail and recover if the balancer has setHealth`,
  })
}

/**
 * {@link checkBalancer} as a test: throws the report unless the verdict is `holds` or `passed`.
 *
 * @example
 * ```ts
 * import { assertBalancer } from "touchstone/conformance"
 *
 * const { verdict } = await assertBalancer({
 *   policy: "roundRobin",
 *   create: (backends) => {
 *     let next = 0
 *     return { pick: () => backends[next++ % backends.length]?.name }
 *   },
 * })
 * verdict // => "passed"
 * ```
 *
 * @category Load balancers
 */
export const assertBalancer = (subject: BalancerSubject, options?: KitOptions): Promise<KitResult> =>
  asserted(checkBalancer(subject, options))
