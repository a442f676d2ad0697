/**
 * Notices a test that may have put a lock of one process behind the simulated network, which hides the lock's races.
 *
 * @module
 */
import { currentExecution, type Execution } from "../../simulation/execution/execution.ts"
import { SimulationError } from "../../simulation/index.ts"
import { exploreInKit } from "../../simulation/simulate.ts"
import { type KitScenario, SEARCH_LIMITS } from "../kit/kit.ts"
import { StoreConnector } from "../kit/store-connector.ts"
import type { AnyLockSubject, LockFeatures } from "./lock-subject.ts"

/** For the report of such a test. The network may also be the cause of its failure. */
export const IF_IN_PROCESS =
  "If this lock lives within one process, replace remote in the subject with inProcess: true."

const isInTransaction = ({ agenda, openCalls }: Execution): boolean =>
  openCalls.values().some(({ nested }) => nested > 0) && agenda.events.some(({ kind }) => kind === "request")

/**
 * Whether the store may be the lock itself: it is in memory, and has `callbacks: false`. A fake database has that option
 * too, but its client takes the lock by a request within a transaction.
 *
 * @param used - the connector of the finished search.
 * @param alone - returns the scenario of a single client.
 */
export const mayBeTheLock = async (
  { inProcess, remote }: AnyLockSubject,
  { methods }: LockFeatures,
  used: StoreConnector,
  alone: (connector: StoreConnector) => KitScenario<string>,
): Promise<boolean> => {
  const isCandidate = methods[0] === "isHeld"
  if (inProcess !== undefined || remote?.callbacks !== false || used.hasKnownClient || isCandidate) return false
  const connector = new StoreConnector(remote)
  connector.usesEffects = used.usesEffects
  let isDatabase = false
  try {
    await exploreInKit((world) => {
      const execution = currentExecution()
      // A later request may be the release, at the end of a critical section.
      let wasGranted = false
      world.invariant("none", () => {
        isDatabase ||= execution.population.hasRealServer || (!wasGranted && isInTransaction(execution))
      })
      return alone(connector)(world, (reached) => void (wasGranted ||= reached === "success"))
    }, { ...SEARCH_LIMITS, maxExecutions: 1 })
    return !isDatabase
  } catch (error) {
    if (error instanceof SimulationError) return false
    throw error
  }
}
