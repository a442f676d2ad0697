/**
 * Lists everything that a scenario can do, and says whether a test accepts it.
 *
 * @module
 */
import { expect, vi } from "vitest"
import {
  assertSimulation,
  type FaultBudgets,
  type Scenario,
  simulate,
  type SimulationOptions,
  type World,
} from "../../../model-check/simulation/index.ts"

/** A scenario that writes a log. */
export type Logging = (world: World, log: (entry: unknown) => void) => unknown

/** All the logs that a scenario can write. It must hold. Calls take no time, unless the faults say so. */
export const logsOf = async (faults: FaultBudgets, setUp: Logging): Promise<Array<string>> => {
  const logs = new Set<string>()
  const { report } = await simulate(async (world) => {
    const log: Array<unknown> = []
    await setUp(world, (entry) => void log.push(entry))
    return () => void logs.add(log.join(" "))
  }, { faults: { late: 0, ...faults } })
  expect(report).toMatch(/^holds/)
  return [...logs].toSorted()
}

/** The message with which a test fails although it accepts an incomplete search, or else "passes". */
export const lenientOutcome = async (scenario: Scenario, options?: SimulationOptions): Promise<string> => {
  const { mockRestore } = vi.spyOn(process, "emitWarning").mockImplementation(() => {})
  const outcome = assertSimulation(scenario, { ...options, allowIncomplete: true })
  return outcome.then(() => "passes", (error: Error) => error.message).finally(mockRestore)
}
