/**
 * The workloads for least connections: requests start and end while backends change, and each pick must go to a backend
 * with the least load.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import { setTimeout as sleep } from "node:timers/promises"
import type { WeightedBackend } from "../../../src/history/objects/balanced.ts"
import type { KitScenario } from "../kit/kit.ts"
import { type BalancerCheck, MonitoredBalancer, NAMES } from "./balancer-monitor.ts"

/** Concurrent picks; the end of an active request, by its position; or a change of a backend, by its position. */
type Operation =
  | readonly ["pick", number]
  | readonly ["release", number]
  | readonly ["setHealth", number, boolean]
  | readonly ["setWeight", number, number]

const operationsOf = (fc: typeof FastCheck, maxWeight: number): FastCheck.Arbitrary<Operation> => {
  const backend = fc.nat(NAMES.length - 1)
  return fc.oneof(
    { weight: 4, arbitrary: fc.tuple(fc.constant("pick"), fc.constantFrom(1, 1, 1, 2, 4)) },
    { weight: 4, arbitrary: fc.tuple(fc.constant("release"), fc.nat(20)) },
    { weight: 2, arbitrary: fc.tuple(fc.constant("setHealth"), backend, fc.boolean()) },
    { weight: 1, arbitrary: fc.tuple(fc.constant("setWeight"), backend, fc.nat(maxWeight)) },
  )
}

/**
 * Balancers compare the load for the weight either before the new request or including it. Both are accepted.
 *
 * @param active - the backend of each active request.
 */
const isLeastLoaded = (
  picked: unknown,
  candidates: ReadonlyArray<WeightedBackend>,
  active: ReadonlyArray<unknown>,
): boolean => {
  const one = candidates.find(({ name }) => name === picked)!
  const load = ({ name }: WeightedBackend): number => active.filter((backend) => backend === name).length
  return [0, 1].some((added) =>
    candidates.every((other) => (load(one) + added) * other.weight <= (load(other) + added) * one.weight)
  )
}

/** The scenario, which draws its own workload. */
export const loadScenario = (
  fc: typeof FastCheck,
  check: BalancerCheck,
  maxWeight: number,
): KitScenario<"choice" | "recovery"> => {
  const plans = fc.record({
    weights: fc.array(fc.integer({ min: 1, max: maxWeight }), { minLength: 1, maxLength: NAMES.length }),
    operations: fc.array(operationsOf(fc, maxWeight), { maxLength: 60, size: "max" }),
  })
  return (world, reach) => {
    check.guard.throwIfInterrupted()
    const { operations, weights } = world.choose("workload", plans)
    const active: Array<unknown> = []

    const pick = async (balancer: MonitoredBalancer, times: number): Promise<void> => {
      const { candidates } = balancer
      if (candidates.length > 1) reach("choice")
      const picked = (await balancer.pick(times, { concurrent: times > 1 })).filter((name) => name !== null)
      // A balancer that fails open still counts the request, since the caller will release it.
      if (candidates.length === 0) return void active.push(...picked)
      // Concurrent picks may take effect in any order. A greedy order suffices: a pick raises only its own load.
      while (picked.length > 0) {
        const index = picked.findIndex((name) => isLeastLoaded(name, candidates, active))
        if (index < 0) {
          const loads = candidates.map(({ name, weight }) =>
            `${name} has ${active.filter((backend) => backend === name).length} (weight ${weight})`
          )
          await balancer.fail("leastLoaded", `${picked[0]} is picked, but of the active requests ${loads.join(", ")}`)
        }
        active.push(...picked.splice(index, 1))
      }
    }

    world.process("client", async () => {
      const balancer = new MonitoredBalancer(world, check, weights)
      const { backends, tracksHealth } = balancer
      if (!tracksHealth) reach("recovery")
      for (const [method, index, value] of operations) {
        const { name, weight } = backends[index % backends.length]
        if (method === "pick") await pick(balancer, index)
        else if (method === "release" && active.length > 0) {
          await balancer.release(active.splice(index % active.length, 1)[0] as string)
        } else if (method === "setHealth" && tracksHealth) {
          if (value && !balancer.isUp(name)) reach("recovery")
          await sleep(1)
          await balancer.setHealth(name, value)
        } else if (method === "setWeight" && check.dynamicWeights) {
          await balancer.setWeight(name, Math.min(value, weight))
        }
      }
      world.stop()
    }, { reliable: true })
  }
}
