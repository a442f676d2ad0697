/**
 * Three weighted load balancers, with model-written bugs.
 *
 * @module
 */
import { checkBalancer } from "../../../model-check/conformance/index.ts"
import { family } from "../../model-check/conformance/subjects/family.ts"

interface Backend {
  readonly name: string
  weight: number
  isHealthy: boolean
  /** The credit in round robin, or the active requests in least connections. */
  count: number
}

const isEligible = ({ isHealthy, weight }: Backend) => isHealthy && weight > 0
const totalWeight = (backends: Array<Backend>) => backends.reduce((sum, { weight }) => sum + weight, 0)

const poolOf = (given: Array<{ name: string; weight: number }>) => {
  const backends: Array<Backend> = given.map((backend) => ({ ...backend, isHealthy: true, count: 0 }))
  const named = (name: string) => backends.find((backend) => backend.name === name)!
  return {
    backends,
    named,
    setHealth: (name: string, isHealthy: boolean) => named(name).isHealthy = isHealthy,
    setWeight: (name: string, weight: number) => named(name).weight = weight,
  }
}

/** The smooth weighted round robin of nginx. */
const roundRobin = family("smooth round robin", {
  // The winner also pays for the weights of unhealthy backends, which evens out the shares of the others.
  totalIncludesUnhealthy: "fairShare",
  // An unhealthy backend collects credit, and gets a burst of requests when it recovers.
  unhealthyGainsCredit: "fairShare",
  // Each health check restarts the cycle, which starves the backends at its end.
  healthCheckResets: "fairShare",
  // A backend that is drained to weight 0 wins with its remaining credit.
  zeroWeightEligible: "onlyHealthy",
}, (bug, options) =>
  checkBalancer({
    policy: "weightedRoundRobin",
    dynamicWeights: true,
    create(given) {
      const { backends, setHealth, setWeight } = poolOf(given)
      return {
        setWeight,
        setHealth(name, isHealthy) {
          setHealth(name, isHealthy)
          if (bug === "healthCheckResets") backends.forEach((backend) => backend.count = 0)
        },
        pick() {
          const eligible = backends.filter(bug === "zeroWeightEligible" ? ({ isHealthy }) => isHealthy : isEligible)
          if (eligible.length === 0) return undefined
          for (const backend of bug === "unhealthyGainsCredit" ? backends : eligible) backend.count += backend.weight
          const best = eligible.reduce((a, b) => b.count > a.count ? b : a)
          best.count -= totalWeight(bug === "totalIncludesUnhealthy" ? backends : eligible)
          return best.name
        },
      }
    },
  }, options))

const leastConnections = family("least connections", {
  // A backend that recovers with requests in flight looks idle.
  recoveryResetsCount: "leastLoaded",
  // A request that ends while its backend is unhealthy is counted forever.
  releaseSkipsUnhealthy: "leastLoaded",
  // Rounding turns unequal loads into ties.
  integerDivision: "leastLoaded",
}, (bug, options) =>
  checkBalancer({
    policy: "weightedLeastConnections",
    dynamicWeights: true,
    create(given) {
      const { backends, named, setHealth, setWeight } = poolOf(given)
      const load = ({ count, weight }: Backend) =>
        bug === "integerDivision" ? Math.floor(count / weight) : count / weight
      return {
        setWeight,
        setHealth(name, isHealthy) {
          if (bug === "recoveryResetsCount" && isHealthy && !named(name).isHealthy) named(name).count = 0
          setHealth(name, isHealthy)
        },
        pick() {
          const best = backends.filter(isEligible).toSorted((a, b) => load(a) - load(b)).at(0)
          if (best) best.count++
          return best?.name
        },
        release(name) {
          if (bug !== "releaseSkipsUnhealthy" || named(name).isHealthy) named(name).count--
        },
      }
    },
  }, options))

const random = family("weighted random", {
  // The first backend gets one ticket of the last.
  inclusiveBound: "fairShare",
  // After a weight is lowered, the surplus tickets fall through to the last backend.
  staleTotal: "fairShare",
}, (bug, options) =>
  checkBalancer({
    policy: "weightedRandom",
    dynamicWeights: true,
    create(given) {
      const { backends, setHealth, setWeight } = poolOf(given)
      let total = totalWeight(backends)
      const recount = () => total = totalWeight(backends.filter(isEligible))
      return {
        setHealth(name, isHealthy) {
          setHealth(name, isHealthy)
          recount()
        },
        setWeight(name, weight) {
          setWeight(name, weight)
          if (bug !== "staleTotal") recount()
        },
        pick() {
          const eligible = backends.filter(isEligible)
          // oxlint-disable-next-line no-restricted-properties -- the simulation seeds it
          let ticket = Math.floor(Math.random() * total)
          for (const { name, weight } of eligible) {
            ticket -= weight
            if (bug === "inclusiveBound" ? ticket <= 0 : ticket < 0) return name
          }
          return eligible.at(-1)?.name
        },
      }
    },
  }, options))

export const balancers = [roundRobin, leastConnections, random]
