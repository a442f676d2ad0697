/**
 * The workloads for round robin and random balancers: backends change, and then the share of each is counted.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { setTimeout as sleep } from "node:timers/promises"
import type { KitScenario, WorkloadLabel } from "../kit/kit.ts"
import { checkCounts, isPlausible, sumOf } from "./balancer-bias.ts"
import { type BalancerCheck, MonitoredBalancer, NAMES } from "./balancer-monitor.ts"

interface Plan {
  readonly weights: ReadonlyArray<number>
  /** After some picks, a backend fails, recovers or repeats its status. The shares are counted at the end. */
  readonly changes: ReadonlyArray<readonly [picks: number, backend: number, repeats: boolean]>
  /** Whether the picks of a cycle run concurrently. */
  readonly concurrent: boolean
}

const CYCLES = 100

/** The picks that are counted in each workload of a random policy. */
export const RANDOM_PICKS = 4_000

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

/** The workload of `lowTrafficScenario`. */
export const LOW_TRAFFIC: WorkloadLabel = {
  id: "low-traffic",
  title: "all backends pass a health check before each pick",
}

const LOW_TRAFFIC_PICKS = 400

/**
 * A balancer that restarts its cycle on each health check starves the backends at the end of the cycle. The test is
 * statistical for every policy, because a restart at a random position is fair.
 */
export const lowTrafficScenario = (check: BalancerCheck, isWeighted: boolean): KitScenario<never> => (world) =>
  world.process("client", async () => {
    const weights = isWeighted ? [1, 2, 3] : [1, 1, 1]
    const balancer = new MonitoredBalancer(world, check, weights)
    const picked: Array<unknown> = []
    while (picked.length < LOW_TRAFFIC_PICKS) {
      await balancer.repeatHealth()
      picked.push(...await balancer.pick(1, { isShown: false }))
      await sleep(1)
    }
    checkCounts(world, weights, balancer.backends.map(({ name }) => picked.filter((one) => one === name).length))
  }, { reliable: true })

/** The scenario, which draws its own workload. */
export const sharesScenario = (
  fc: typeof FastCheck,
  check: BalancerCheck,
  maxWeight: number,
  isRandom: boolean,
): KitScenario<"choice" | "recovery"> => {
  const plans = plansOf(fc, maxWeight)
  // Drawn apart from the plan, whose values are part of stored replay tokens. `null` is a change of health.
  const newWeights = fc.option(fc.nat(maxWeight), { freq: 2 })
  return (world, reach) => {
    // An error in the setup ends the search without shrinking.
    check.guard.throwIfInterrupted()
    const { changes, concurrent, weights } = world.choose("workload", plans)

    const countShares = async (balancer: MonitoredBalancer, hasChanged: boolean): Promise<void> => {
      const { candidates } = balancer
      if (candidates.length > 1) reach("choice")
      const cycle = sumOf(candidates.map(({ weight }) => weight))
      const cycles = isRandom && candidates.length > 1 ? Math.ceil(RANDOM_PICKS / cycle) : CYCLES
      // A change in the middle of a cycle may leave some backends permanently ahead.
      const tolerance = hasChanged ? sumOf(weights) : 0
      const counts = new Map<unknown, number>()
      balancer.remote?.expectPicks(cycles * cycle)
      for (let done = 1; done <= cycles; done++) {
        for (const name of await balancer.pick(cycle, { concurrent, isShown: done <= 3 })) {
          counts.set(name, (counts.get(name) ?? 0) + 1)
        }
        for (const { name, weight } of isRandom && done < cycles ? [] : candidates) {
          const [hits, picks, share] = [counts.get(name) ?? 0, done * cycle, done * weight]
          if (isRandom ? isPlausible(hits, picks, weight / cycle) : Math.abs(hits - share) <= tolerance) continue
          return world.fail("fairShare", `${name} gets ${hits} of ${picks} picks, but its share is ${share}`)
        }
        // Otherwise thousands of picks that each take a step would look like a busy loop.
        if (done * cycle % 200 < cycle) await sleep(1)
      }
    }

    world.process("client", async () => {
      const balancer = new MonitoredBalancer(world, check, weights)
      const { backends, tracksHealth } = balancer
      if (!tracksHealth) reach("recovery")
      const applied = tracksHealth || check.dynamicWeights ? changes : []
      for (const [picks, index, repeats] of applied) {
        const { name, weight } = backends[index % backends.length]
        await balancer.pick(balancer.candidates.length === 0 ? Math.min(picks, 3) : picks)
        await sleep(1)
        const newWeight = check.dynamicWeights ? world.choose("weight", newWeights) : null
        if (newWeight !== null || !tracksHealth) await balancer.setWeight(name, Math.min(newWeight ?? weight, weight))
        else {
          const wasUp = balancer.isUp(name)
          await balancer.setHealth(name, repeats ? wasUp : !wasUp)
          if (!wasUp && !repeats) reach("recovery")
        }
      }
      await (balancer.candidates.length === 0 ? balancer.pick(1) : countShares(balancer, applied.length > 0))
      world.stop()
    }, { reliable: true })
  }
}
