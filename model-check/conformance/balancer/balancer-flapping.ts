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

/** Among three backends of equal weight, one is `up` for some picks, and then `down` for some. */
export interface Flapping extends WorkloadLabel {
  readonly backend: string
  readonly up: number
  readonly down: number
}

const BACKENDS = NAMES.slice(0, 3)

const picks = (number: number): string => number === 1 ? "one pick" : `${number} picks`

/** Each rhythm of each backend. */
export const FLAPPING: ReadonlyArray<Flapping> = [[1, 1], [1, 2], [2, 1], [2, 2]].flatMap(([up, down]) =>
  BACKENDS.toReversed().map((backend) => ({
    backend,
    up,
    down,
    id: `flapping-${backend}-${up}-${down}`,
    title: `${backend} is repeatedly up for ${picks(up)}, and down for ${picks(down)}`,
  }))
)

/**
 * The tolerated ratio between two stable backends. Plain round robin keeps their counts within one pick, but nginx's
 * smooth round robin reaches 1.5, since a pick costs a backend less credit while fewer are up.
 */
export const MAX_RATIO = 2

const REMEDY = "; keep one position among all backends, and skip those that are down"

/** The counts are compared after this many cycles of failure and recovery. */
const CYCLES = 24

/** The cycles that the report shows. */
const SHOWN_CYCLES = 3

/** Goes on while the ratio is too high, until chance cannot explain it: a restart at a random position is fair. */
export const flappingScenario =
  (check: BalancerCheck, { backend, down, up }: Flapping): KitScenario<never> => (world) =>
    world.process("client", async () => {
      const balancer = new MonitoredBalancer(world, check, BACKENDS.map(() => 1))
      const stable = BACKENDS.filter((name) => name !== backend).map((name) => ({ name, hits: 0 }))
      for (let cycle = 1;; cycle++) {
        const isShown = cycle <= SHOWN_CYCLES
        for (const [times, isUpNext] of [[up, false], [down, true]] as const) {
          const picked = await balancer.pick(times, { isShown })
          for (const one of stable) one.hits += picked.filter((name) => name === one.name).length
          await sleep(1)
          await (balancer.tracksHealth
            ? balancer.setHealth(backend, isUpNext, isShown)
            : balancer.setWeight(backend, Number(isUpNext), isShown))
        }
        if (cycle % CYCLES > 0) continue
        const [least, most] = stable.toSorted((one, other) => one.hits - other.hits)
        if (most.hits <= MAX_RATIO * least.hits) return world.stop()
        if (isPlausible(least.hits, least.hits + most.hits, 1 / 2)) continue
        const counts = `${most.name} gets ${most.hits} picks, and ${least.name} gets ${least.hits}`
        return world.fail(
          "fairShare",
          `while ${backend} fails ${cycle} times, ${counts}, although both stay healthy${REMEDY}`,
        )
      }
    }, { reliable: true })
