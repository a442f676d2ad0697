/**
 * The seeded bugs of the suites, for the references of the kits. A configuration exposes only its model, so a test spies
 * on `sabotage` or `loadBalancing` with `vi.mock`, and these functions read what the spy has seen.
 *
 * @module
 */
import { vi } from "vitest"
import { suites } from "../../../model-check/suites/index.ts"
import { type Change, changed, sabotage } from "../../../model-check/suites/sabotage.ts"
import { loadBalancing } from "../../../spec/balance/load-balancing.ts"
import type { Seed } from "./references.ts"

/** Builds the model of a seeded bug, or else of the suite's first configuration. */
const build = (suite: string, bug?: string): void => {
  const { configurations } = suites.find(({ name }) => name === suite)!
  const { constants, model } = configurations.find(({ name }) => bug === undefined || name === `sabotage-${bug}`)!
  vi.clearAllMocks()
  model(constants)
}

export const unchanged: Seed = (_, process) => process

/** Changes the processes of one role. */
export const seeded = (target: string, change: Change | Function): Seed => (role, process) => {
  if (role !== target && target !== "everybody") return process
  return typeof change === "function" ? change(process, role) : changed(process, change)
}

/** A seeded bug of a suite. */
export const bugOf = (suite: string, bug: string): Seed => {
  build(suite, bug)
  const { change, target } = vi.mocked(sabotage).mock.lastCall![1]
  return seeded(target!, change as Change)
}

/** The balancer of a suite, with one of its seeded bugs or without. */
export const balancerOf = (suite: string, bug?: string) => {
  build(`balance/${suite}`, bug)
  return vi.mocked(loadBalancing).mock.lastCall![0].balancer
}
