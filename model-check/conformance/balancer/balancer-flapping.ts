/**
 * The workloads in which one backend fails and recovers repeatedly, while the shares of the others are counted. A cycle
 * that shifts or restarts at each change is fair afterwards, and also under random changes. Only a regular rhythm
 * makes it prefer the same backend each time.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import type { KitScenario, WorkloadLabel } from "../kit/kit.ts"
import { isPlausible } from "./balancer-bias.ts"
import { type BalancerCheck, MonitoredBalancer, NAMES } from "./balancer-monitor.ts"

/** Among three backends, one is `up` for some picks, and then `down` for some. */
export interface Flapping extends WorkloadLabel {
  readonly weights: ReadonlyArray<number>
  readonly maxRatio: number
  readonly backend: string
  readonly up: number
  readonly down: number
}

const BACKENDS = NAMES.slice(0, 3)

const picks = (number: number): string => number === 1 ? "one pick" : `${number} picks`

/**
 * The tolerated ratio between two stable backends, in picks for their weights. Plain round robin keeps them within one
 * pick. But nginx's smooth round robin reaches 1.5 with equal weights and 2 with unequal ones, since a pick costs a
 * backend less credit while fewer are up.
 */
export const MAX_RATIO = { equal: 2, unequal: 4 }

const rhythmsOf = (weights: ReadonlyArray<number>, maxRatio: number, prefix: string): ReadonlyArray<Flapping> =>
  [[1, 1], [1, 2], [2, 1], [2, 2]].flatMap(([up, down]) =>
    BACKENDS.toReversed().map((backend) => ({
      weights,
      maxRatio,
      backend,
      up,
      down,
      id: `${prefix}-${backend}-${up}-${down}`,
      title: `${backend} is repeatedly up for ${picks(up)}, and down for ${picks(down)}`,
    }))
  )

/** Each rhythm of each backend. Only unequal weights show a restart of the cycle of weights. */
export const flappingOf = (isWeighted: boolean): ReadonlyArray<Flapping> => [
  ...rhythmsOf([1, 1, 1], MAX_RATIO.equal, "flapping"),
  ...isWeighted ? rhythmsOf([2, 1, 1], MAX_RATIO.unequal, "weighted-flapping") : [],
]

const REMEDY = "; keep one position among all backends, and skip those that are down"

/** The counts are compared after this many cycles of failure and recovery. */
const CYCLES = 24

/** The cycles that the report shows. */
const SHOWN_CYCLES = 3

/** Goes on while the ratio is too high, until chance cannot explain it: a restart at a random position is fair. */
export const flappingScenario =
  (check: BalancerCheck, { backend, down, maxRatio, up, weights }: Flapping): KitScenario<never> => (world) =>
    world.process("client", async () => {
      const balancer = new MonitoredBalancer(world, check, weights)
      // A replay token may stem from a search with `dynamicWeights`. Without them, only `setHealth` can fail a backend.
      if (!balancer.tracksHealth && !check.dynamicWeights) return world.stop()
      const stable = balancer.backends.filter(({ name }) => name !== backend).map((one) => ({ ...one, hits: 0 }))
      for (let cycle = 1;; cycle++) {
        const isShown = cycle <= SHOWN_CYCLES
        for (const [times, isUpNext] of [[up, false], [down, true]] as const) {
          const picked = await balancer.pick(times, { isShown })
          for (const one of stable) one.hits += picked.filter((name) => name === one.name).length
          await sleep(1)
          await (balancer.tracksHealth
            ? balancer.setHealth(backend, isUpNext, isShown)
            : balancer.setWeight(backend, isUpNext ? weights[BACKENDS.indexOf(backend)] : 0, isShown))
        }
        if (cycle % CYCLES > 0) continue
        const [least, most] = stable.toSorted((one, other) => one.hits / one.weight - other.hits / other.weight)
        if (most.hits / most.weight <= maxRatio * least.hits / least.weight) return world.stop()
        if (isPlausible(least.hits, least.hits + most.hits, least.weight / (least.weight + most.weight))) continue
        const counts = `${most.name} gets ${most.hits} picks, and ${least.name} gets ${least.hits}`
        return world.fail(
          "fairShare",
          `while ${backend} fails ${cycle} times, ${counts}, although both stay healthy${REMEDY}`,
        )
      }
    }, { reliable: true })
