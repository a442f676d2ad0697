/**
 * The statistical test of random balancers, and long runs of picks that expose a small bias, such as that of a random
 * byte modulo the number of backends.
 *
 * @module
 */
import { Effect, Exit, Fiber } from "effect"
import { setTimeout as sleep } from "node:timers/promises"
import type { World } from "../../simulation/index.ts"
import type { KitScenario, WorkloadLabel } from "../kit/kit.ts"
import { afterSteps } from "../kit/step-limit.ts"
import { type BalancerCheck, MonitoredBalancer, NAMES } from "./balancer-monitor.ts"

/** Sequential picks among backends that stay healthy. */
export interface Picks {
  readonly weights: ReadonlyArray<number>
  readonly picks: number
}

type LongRun = Picks & WorkloadLabel

/** By the Chernoff bound, a correct balancer fails the test of one count with a probability below 2 / e^28. */
const MAX_EXPONENT = 28

/** A run at effort 1 tests about 500 counts, which makes 500 · 2 / e^28 = 7 · 10^-10. */
const FALSE_ALARMS = 1e-9

/** The standard normal quantile of 99 %. */
const POWER = 2.33

/**
 * No total weight divides a power of two, and the second none of ten. The first run is long enough for a remainder of 1
 * in 256, and the second for one of 1 in 100. With the total 19, nine adjacent tickets gain from a byte's remainder, so
 * that it shows in any order of the backends.
 */
const RUNS = [
  { uniform: [1, 1, 1, 1, 1], weighted: [1, 2, 2], picks: 2_000_000 },
  { uniform: [1, 1, 1], weighted: [4, 5, 6, 4], picks: 500_000 },
]

/** What a step of the simulation costs, in picks. A balancer that takes a step for each pick gets fewer picks. */
const STEP_COST = 100

/** The clock advances after this many picks, since picks that each take a step would look like a busy loop. */
const BATCH = 500

/** The sum of some weights or counts. */
export const sumOf = (numbers: ReadonlyArray<number>): number => numbers.reduce((sum, number) => sum + number, 0)

/** Tests a count. The exponent is `trials` times the relative entropy of its frequency and the probability. */
export const isPlausible = (hits: number, trials: number, probability: number): boolean => {
  const term = (observed: number, expected: number): number => observed && observed * Math.log(observed / expected)
  return term(hits, trials * probability) + term(trials - hits, trials * (1 - probability)) <= MAX_EXPONENT
}

/** Ends an execution with the test of how often each backend was picked. */
export const checkCounts = (world: World, weights: ReadonlyArray<number>, counts: ReadonlyArray<number>): void => {
  const [total, picks] = [weights, counts].map(sumOf)
  const unfair = counts.findIndex((hits, index) => !isPlausible(hits, picks, weights[index] / total))
  if (unfair < 0) return world.stop()
  const share = Math.round(picks * weights[unfair] / total)
  world.fail("fairShare", `${NAMES[unfair]} gets ${counts[unfair]} of ${picks} picks, but its share is ${share}`)
}

/** The error in the share of any backend that fails the test with a probability of 99 %, by the normal approximation. */
export const detectableBias = ({ picks, weights }: Picks): number => {
  const variances = weights.map((weight) => weight / sumOf(weights)).map((share) => share * (1 - share))
  return Math.min(1, (Math.sqrt(2 * MAX_EXPONENT) + POWER) * Math.sqrt(Math.max(...variances) / picks))
}

/** The limits of a passing result: the bias that would have been found, and the risk of a false alarm. */
export const resolutionOf = (
  runs: ReadonlyArray<Picks>,
  picksAfterChanges: number,
  effort: number,
): ReadonlyArray<string> => {
  const points = (run: Picks): string => (100 * detectableBias(run)).toPrecision(2)
  const long = runs.map((run) => `${points(run)} with the weights ${run.weights.join(":")}`).join(", ")
  const short = points({ weights: [1, 1], picks: picksAfterChanges })
  return [
    `The smallest detectable bias, in percentage points of a share, is ${long}, and ${short} with other weights or ` +
    "after a change.",
    `A correct balancer fails with a probability below ${(FALSE_ALARMS * Math.ceil(effort)).toExponential()}.`,
  ]
}

const longRun = (weights: ReadonlyArray<number>, picks: number): LongRun => ({
  weights,
  picks,
  id: `${weights.join("")}-${picks}`,
  title: `up to ${picks.toLocaleString("en-US")} picks in a row`,
})

/** The long runs of a check. */
export const longRuns = (isWeighted: boolean, effort: number): ReadonlyArray<LongRun> =>
  RUNS.map(({ picks, uniform, weighted }) => longRun(isWeighted ? weighted : uniform, Math.ceil(effort * picks)))

/** The long run that the id in a replay token stands for. */
export const longRunOf = (id: string): LongRun | undefined => {
  const [, weights, picks] = /^([1-9]{1,5})-(\d+)$/.exec(id) ?? []
  return weights === undefined ? undefined : longRun(Array.from(weights, Number), Number(picks))
}

/** The value of an Effect, or a promise of it if it waits or fails. A promise for each pick would double the cost. */
const started = (effect: Effect.Effect<unknown, unknown>): unknown => {
  const fiber = Effect.runFork(effect)
  const exit = fiber.pollUnsafe()
  return exit !== undefined && Exit.isSuccess(exit) ? exit.value : Effect.runPromise(Fiber.join(fiber))
}

/**
 * Calls the balancer directly, since the monitor would cost more than most picks.
 *
 * @param counted - receives the number of picks that were made.
 */
export const longRunScenario =
  (check: BalancerCheck, { picks, weights }: LongRun, counted?: (picks: number) => void): KitScenario<never> =>
  (world) =>
    world.process("client", async () => {
      const balancer = new MonitoredBalancer(world, check, weights)
      const names: ReadonlyArray<unknown> = NAMES.slice(0, weights.length)
      const counts = weights.map(() => 0)
      let limit = picks
      let made = 0
      void afterSteps(world, picks / STEP_COST).then(() => limit = 0)
      while (made < limit) {
        if (made % BATCH === 0) balancer.remote?.expectPicks(Math.min(BATCH, limit - made))
        let picked: unknown
        try {
          picked = balancer.instance.pick()
          if (Effect.isEffect(picked)) picked = started(picked as Effect.Effect<unknown, unknown>)
          if (typeof picked !== "string") picked = await picked
        } catch (error) {
          return balancer.failPick({ ok: false, error })
        }
        const index = names.indexOf(picked)
        if (index < 0) return balancer.failPick({ ok: true, value: picked })
        counts[index]++
        if (++made % BATCH === 0) await sleep(1)
      }
      counted?.(made)
      checkCounts(world, weights, counts)
    }, { reliable: true })
