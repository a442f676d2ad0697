/**
 * The site's starters accept their reference as a port, and reject the seeded bugs of its suite.
 *
 * A bug is seeded in the starter's own processes. `starter-bugs.ts` names each one that is not found, with the reason.
 * CI requires only the known number of finds, and the complete run also fails for a new bug that is missed.
 *
 * @module
 */
import { expect, it, vi } from "vitest"
import type { Suite } from "../../model-check/suite-definition/suite.ts"
import { suites } from "../../model-check/suites/index.ts"
import { sabotage, withBug } from "../../model-check/suites/sabotage.ts"
import { loadBalancing } from "../../spec/balance/load-balancing.ts"
import { roundRobin, uniformRandom } from "../../src/balance/index.ts"
import { PLANS } from "../fuzz/references.ts"
import { all } from "../support/replay.ts"
import { long } from "../support/slow.ts"
import { EXPECTATIONS } from "./starter-bugs.ts"
import { balancerPort, loadStarter, type Port, type Starter, systemPort } from "./starters.ts"

vi.hoisted(() => vi.resetModules())
// A row exposes only its model, so its bug is recorded as it builds that.
vi.mock("../../model-check/suites/sabotage.ts", { spy: true })
vi.mock(import("../../spec/balance/load-balancing.ts"), async (importOriginal) => {
  const original = await importOriginal()
  return { ...original, loadBalancing: vi.fn<typeof loadBalancing>(original.loadBalancing) as typeof loadBalancing }
})

type Row = Suite["configurations"][number]

/** A few bugs are found by most seeds only. If a change to a protocol changes the runs, they get a second chance. */
const SEEDS = [1, 2]

const nameOf = ({ name }: Row): string => name.slice("sabotage-".length)

const portWith = (protocol: string, row: Row, { definition }: Starter): Port => {
  const seeding = EXPECTATIONS[protocol].seeded?.[nameOf(row)]
  if (seeding !== undefined) return systemPort(seeding(definition!))
  vi.clearAllMocks()
  row.model(row.constants)
  if (definition === undefined) return balancerPort(vi.mocked(loadBalancing).mock.lastCall![0].balancer)
  const bug = vi.mocked(sabotage).mock.lastCall?.[1] ?? vi.mocked(withBug).mock.lastCall?.[1]
  return systemPort({ ...definition, processes: withBug(definition.processes, bug) })
}

it.each(suites.filter(({ name }) => name in PLANS))("the starter of $name finds seeded bugs", {
  timeout: 600_000,
}, async ({ configurations, name }) => {
  const { found, inapplicable = {}, missed = {}, runsInCi } = EXPECTATIONS[name]
  const excused = new Set([...Object.values(inapplicable).flat(), ...Object.keys(missed)])
  const bugs = configurations.filter((row) => row.name.startsWith("sabotage-") && !excused.has(nameOf(row)))
  /** The bugs that have not been found, each with the reason. */
  const open = new Map(bugs.map((row) => [row, "no output differs"]))
  for (const seed of SEEDS) {
    const starter = await loadStarter(name, seed, all ? Infinity : runsInCi)
    const { accepts, definition, rejects } = starter
    for (const output of definition === undefined ? [] : ["sends", "replies", "timers"]) {
      expect(await rejects(systemPort(definition!, { [output]: null })), `a port without ${output}`).toBe(true)
    }
    for (const row of open.keys()) {
      try {
        if (await rejects(portWith(name, row, starter))) open.delete(row)
      } catch (error) {
        open.set(row, String(error))
      }
    }
    // This comes last, so that it covers every run that has exposed a bug.
    const balancer = name.endsWith("round-robin") ? roundRobin : uniformRandom
    expect(await accepts(definition === undefined ? balancerPort(balancer) : systemPort(definition))).toBe(true)
    if (open.size === 0) break
  }
  const misses = Array.from(open, ([row, reason]) => `${nameOf(row)}: ${reason}`)
  expect(bugs.length - open.size, `missed: ${misses.join("; ")}`).toBeGreaterThanOrEqual(found)
  expect(all ? misses : [], "strengthen the starter, or give a reason in starter-bugs.ts").toEqual([])
})

long("the starter of Paxos finds the adoption of a wrong vote with the least lucky of 50 seeds", async () => {
  const { configurations, name } = suites.find((suite) => suite.name === "consensus/single-decree-paxos")!
  const row = configurations.find((one) => nameOf(one) === "lower-vote-taken")!
  const starter = await loadStarter(name, 42)
  expect(await starter.rejects(portWith(name, row, starter))).toBe(true)
}, 600_000)
