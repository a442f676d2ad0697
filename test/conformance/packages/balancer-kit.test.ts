/**
 * The balancer kit on unmodified packages. Each violation is confirmed without the kit.
 *
 * @module
 */
import { RandomBalancer } from "load-balancers"
import loadbalance from "loadbalance"
import { createRequire } from "node:module"
import { RandomRoundRobin, SequentialRoundRobin } from "round-robin-js"
import { describe, expect, it } from "vitest"
import weighted from "weighted"
import Peers from "weighted-round-robin"
import Pool from "wrr-pool"
import { type BalancerSubject, checkBalancer } from "../../../model-check/conformance/index.ts"

// Its types declare a default export that its CommonJS build lacks.
const wrr = createRequire(import.meta.url)("wrr")

type Create = BalancerSubject["create"]
type Backends = Parameters<Create>[0]

const namesOf = (backends: Backends): Array<string> => backends.map(({ name }) => name)
const entriesOf = (backends: Backends) => backends.map(({ name, weight }) => ({ object: name, item: name, weight }))
const weightOf = (backends: Backends, name: string): number => backends.find((other) => other.name === name)!.weight

/** These packages have members but no health status, so only a change may add or remove one. */
const onChange = (apply: (name: string, healthy: boolean) => unknown) => {
  const status = new Map<string, boolean>()
  return (name: string, healthy: boolean): void => {
    if (healthy !== (status.get(name) ?? true)) apply(name, healthy)
    status.set(name, healthy)
  }
}

const table = (Table: typeof RandomRoundRobin | typeof SequentialRoundRobin): Create => (backends) => {
  const turns = new Table(namesOf(backends))
  return {
    pick: () => turns.next()?.value,
    setHealth: onChange((name, healthy) => healthy ? turns.add(name) : turns.deleteByValue((value) => value === name)),
  }
}

const pool = (failure: "remove" | "weight 0"): Create => (backends) => {
  const servers = new Pool()
  for (const { name, weight } of backends) servers.add(name, weight)
  return {
    pick: () => servers.next(),
    setHealth: onChange((name, healthy) => {
      const matches = (value: string): boolean => value === name
      if (failure === "weight 0") servers.update(matches, name, healthy ? weightOf(backends, name) : 0)
      else if (healthy) servers.add(name, weightOf(backends, name))
      else servers.remove(matches)
    }),
  }
}

const peers: Create = (backends) => {
  const servers = new Peers()
  const add = (id: string): void => servers.add({ id, weight: weightOf(backends, id) })
  for (const { name } of backends) add(name)
  return {
    pick: () => servers.get()?.id,
    setHealth: onChange((name, healthy) => healthy ? add(name) : servers.remove(name)),
  }
}

describe("the balancer kit", () => {
  it.each<[string, BalancerSubject["policy"], Create]>([
    ["loadbalance", "roundRobin", (backends) => loadbalance.roundRobin(namesOf(backends))],
    ["loadbalance", "weightedRoundRobin", (backends) => loadbalance.roundRobin(entriesOf(backends))],
    ["loadbalance", "random", (backends) => loadbalance.random(namesOf(backends))],
    ["loadbalance", "weightedRandom", (backends) => loadbalance.random(entriesOf(backends))],
    ["load-balancers", "random", (backends) => {
      const balancer = new RandomBalancer(backends.length)
      return { pick: () => backends[balancer.pick()]?.name }
    }],
    ["round-robin-js in sequence", "roundRobin", table(SequentialRoundRobin)],
    ["round-robin-js in random order", "roundRobin", table(RandomRoundRobin)],
    ["weighted", "weightedRandom", (backends) => ({
      pick: () => weighted.select(namesOf(backends), backends.map(({ weight }) => weight)),
    })],
    ["weighted-round-robin", "weightedRoundRobin", peers],
    ["wrr", "weightedRandom", (backends) => ({ pick: wrr(entriesOf(backends)) })],
  ])("passes %s as %s", async (_, policy, create) => {
    expect((await checkBalancer({ policy, create })).report).toMatch(/^checkBalancer passed/)
  })

  it("finds that wrr-pool restarts its cycle at each update", async () => {
    const { report } = await checkBalancer({ policy: "weightedRoundRobin", create: pool("weight 0") })
    expect(report).toMatch(/fairShare is violated[^]*a gets 48 picks, and b gets 0/)
    const servers = new Pool()
    for (const name of "abc") servers.add(name, 1)
    const picks = Array.from({ length: 600 }, (_, at) => {
      servers.update((name: string) => name === "c", "c", at % 2)
      return servers.next()
    })
    expect(new Set(picks)).toEqual(new Set(["a"]))
  })

  it("finds that wrr-pool cannot remove its last server", async () => {
    const { report } = await checkBalancer({ policy: "weightedRoundRobin", create: pool("remove") })
    expect(report).toMatch(/progress is violated[^]*setHealth\('a', false\) throws TypeError/)
    const servers = new Pool()
    servers.add("a", 1)
    expect(() => servers.remove(() => true)).toThrow(TypeError)
  })
})
