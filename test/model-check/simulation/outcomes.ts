/**
 * Lists everything that a scenario can do.
 *
 * @module
 */
import { expect } from "vitest"
import { type FaultBudgets, simulate, type World } from "../../../model-check/simulation/index.ts"

/** A scenario that writes a log. */
export type Logging = (world: World, log: (entry: unknown) => void) => unknown

/** All the logs that a scenario can write. It must hold. */
export const logsOf = async (faults: FaultBudgets, setUp: Logging): Promise<Array<string>> => {
  const logs = new Set<string>()
  const { report } = await simulate(async (world) => {
    const log: Array<unknown> = []
    await setUp(world, (entry) => void log.push(entry))
    return () => void logs.add(log.join(" "))
  }, { faults })
  expect(report).toMatch(/^holds/)
  return [...logs].toSorted()
}
