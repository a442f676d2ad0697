import { expect, it } from "vitest"
import { COMPARED } from "../../docs/generator/balancer-comparison.ts"
import { ALGORITHMS, INCIDENT, type Scenario, simulate } from "../../docs/generator/browser/load-simulation.ts"
import { slow } from "../support/slow.ts"

const run = (name: string, scenario: Partial<Scenario> = {}) =>
  simulate(ALGORITHMS[name][1], { weights: [1, 1, 1, 1], utilisation: 0.7, incident: "none", seed: 1, ...scenario })
const sum = (values: ReadonlyArray<number>): number => values.reduce((sum, value) => sum + value, 0)

slow("gives every algorithm the same requests, and accounts for each", () => {
  const runs = Object.keys(ALGORITHMS).map((name) => run(name, { incident: "failed", weights: [2, 1, 1] }))
  const requests = sum(runs[0].routed)
  expect(requests / (600 * 1.5 * 0.7)).toBeCloseTo(1, 0.7)
  expect(runs.map(({ failed, latencies, routed }) => [sum(routed), failed + latencies.length]))
    .toEqual(runs.map(() => [requests, requests]))
})

it("shows a queue at a slow backend under round robin, but not under load-aware algorithms", () => {
  const queue = (name: string): number => run(name, { incident: "slow" }).load[0][INCIDENT[1]]
  expect(queue("round-robin")).toBeGreaterThan(2 * Math.max(queue("least-connections"), queue("power-of-two-choices")))
})

it("shows that a failing backend attracts requests under least connections, until it is ejected", () => {
  const failed = (name: string): number => run(name, { incident: "failed" }).failed
  expect(failed("least-connections")).toBeGreaterThan(failed("round-robin"))
  expect(failed("least-connections")).toBeLessThan(50)
  expect(run("least-connections").failed).toBe(0)
})

it("distributes by weight under a weighted algorithm", () => {
  const [heavy = 0, light = 0] = run("smooth-weighted-round-robin", { weights: [3, 1] }).routed
  expect(heavy / light).toBeCloseTo(3, 1)
})

it("opens the comparison with settings under which no two algorithms draw the same chart", () => {
  const charts = Object.keys(ALGORITHMS).map((name) => run(name, COMPARED).load.join())
  expect(new Set(charts).size).toBe(charts.length)
})
