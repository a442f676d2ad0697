/**
 * A queueing simulation around the shipped balancers, for the load charts.
 *
 * Each backend is a FIFO queue whose capacity is its weight. Requests arrive as a Poisson process with exponentially
 * distributed work, and every algorithm gets the same requests.
 *
 * @module
 */
import {
  type Balancer,
  consistentHashing,
  haproxyRoundRobin,
  hashOf,
  healthCheck,
  jumpHashing,
  leastConnections,
  maglev,
  powerOfTwoChoices,
  rendezvous,
  roundRobin,
  sampleChoice,
  smoothWeightedRoundRobin,
  uniformRandom,
  weightedRandom,
} from "../../../src/balance/index.ts"

/** The algorithms, by the name of their suite in `balance/`. */
export const ALGORITHMS: { readonly [name: string]: readonly [title: string, balancer: Balancer<any, any>] } = {
  "round-robin": ["Round robin", roundRobin],
  "smooth-weighted-round-robin": ["Smooth weighted round robin", smoothWeightedRoundRobin],
  "haproxy-round-robin": ["HAProxy round robin", haproxyRoundRobin],
  "uniform-random": ["Uniform random", uniformRandom],
  "weighted-random": ["Weighted random", weightedRandom],
  "least-connections": ["Least connections", leastConnections],
  "power-of-two-choices": ["Power of two choices", powerOfTwoChoices],
  "consistent-hashing": ["Consistent hashing", consistentHashing()],
  "bounded-loads": ["Consistent hashing, bounded loads", consistentHashing({ percent: 125 })],
  rendezvous: ["Rendezvous hashing", rendezvous],
  "jump-hash": ["Jump hash", jumpHashing],
  maglev: ["Maglev", maglev(1009)],
}

/** The settings of a run. */
export interface Scenario {
  /** One per backend. */
  readonly weights: ReadonlyArray<number>
  /** The offered load, as a fraction of the total capacity. */
  readonly utilisation: number
  /**
   * The first backend's behaviour during the {@link INCIDENT}: it runs at a quarter of its speed, or fails every
   * request.
   */
  readonly incident: "none" | "slow" | "failed"
  readonly seed: number
}

/** The result of a run. */
export interface Run {
  /** Per backend and tick: the requests in flight. */
  readonly load: ReadonlyArray<ReadonlyArray<number>>
  /** Per backend: the requests routed to it. */
  readonly routed: ReadonlyArray<number>
  readonly failed: number
  /** In ticks, in ascending order. A request that is unfinished at the end counts with its age. */
  readonly latencies: ReadonlyArray<number>
}

/** The length of a run, and the ticks at which the incident starts and ends. */
export const [TICKS, INCIDENT] = [600, [200, 350]] as const

/** The health check probes every 10 ticks, ejects after 3 failures, and readmits after 2 successes. */
const [PROBE_INTERVAL, probe] = [10, healthCheck({ fall: 3, rise: 2 })] as const

/** The requests that a backend of average weight completes per tick, and the number of distinct keys. */
const [SERVICE_RATE, KEYS] = [0.5, 1000]

/** A reproducible stream of numbers in (0, 1). */
const randomStream = (name: string, seed: number): () => number => {
  let drawn = 0
  return () => (hashOf(`${name} ${drawn++}`, seed) + 0.5) / 2 ** 32
}

/** Runs a balancer through a scenario. */
export const simulate = (balancer: Balancer<any, any>, { incident, seed, utilisation, weights }: Scenario): Run => {
  const [workload, choices] = [randomStream("workload", seed), randomStream("choices", seed)]
  const capacity = SERVICE_RATE * weights.length
  const totalWeight = weights.reduce((sum, weight) => sum + weight, 0)
  const backends = weights.map((weight, index) => ({
    name: `b${index + 1}`,
    weight,
    queue: [] as Array<{ readonly arrived: number; work: number }>,
    health: { healthy: true, against: 0 },
    load: [] as Array<number>,
    routed: 0,
  }))
  const gap = (): number => -Math.log(workload()) / (capacity * utilisation)
  const latencies: Array<number> = []
  let [state, failed, arrival] = [balancer.start(backends), 0, gap()]
  for (let tick = 0; tick < TICKS; tick++) {
    const affected = tick >= INCIDENT[0] && tick < INCIDENT[1] ? backends[0] : undefined
    const [down, slow] = [incident === "failed" ? affected : undefined, incident === "slow" ? affected : undefined]
    const failAll = (): void => {
      for (const _ of down?.queue.splice(0) ?? []) [state, failed] = [balancer.release(state, down!.name), failed + 1]
    }
    failAll()
    if (tick % PROBE_INTERVAL === 0) {
      for (const backend of backends) backend.health = probe(backend.health, backend !== down)
    }
    const candidates = backends.filter(({ health }) => health.healthy)
    for (; arrival < tick + 1; arrival += gap()) {
      const [request, work] = [{ key: `k${Math.floor(workload() * KEYS)}`, candidates }, -Math.log(workload())]
      const chances = balancer.chances(state, request)
      if (chances.length === 0) {
        failed++
        continue
      }
      const chosen = balancer.choose(state, request, sampleChoice(chances, choices()))
      const backend = backends.find(({ name }) => name === chosen.backend)!
      state = chosen.state
      backend.routed++
      backend.queue.push({ arrived: tick, work })
      failAll()
    }
    for (const backend of backends) {
      const { load, name, queue, weight } = backend
      load.push(queue.length)
      let budget = capacity * weight / totalWeight / (backend === slow ? 4 : 1)
      while (queue[0] !== undefined && queue[0].work <= budget) {
        const { arrived, work } = queue.shift()!
        budget -= work
        latencies.push(tick + 1 - arrived)
        state = balancer.release(state, name)
      }
      if (queue[0] !== undefined) queue[0].work -= budget
    }
  }
  const unfinished = backends.flatMap(({ queue }) => queue.map(({ arrived }) => TICKS - arrived))
  return {
    load: backends.map(({ load }) => load),
    routed: backends.map(({ routed }) => routed),
    failed,
    latencies: [...latencies, ...unfinished].toSorted((one, other) => one - other),
  }
}
