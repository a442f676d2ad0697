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
import { type AnyLockSubject, type LockFeatures, needsRelease } from "./lock-subject.ts"

/** For the report of such a test. The network may also be the cause of its failure. */
export const IF_IN_PROCESS =
  "If this lock lives within one process, replace remote in the subject with inProcess: true."

const isInTransaction = ({ agenda, openCalls }: Execution): boolean =>
  openCalls.values().some(({ nested }) => nested > 0) && agenda.events.some(({ kind }) => kind === "request")

/**
 * Whether the store may be the lock itself: it is in memory, and has `callbacks: false` although it gets no function
 * other than a critical section. A fake database has that option for its transactions.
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
  const { callbacks, ...others } = remote ?? {}
  if (inProcess !== undefined || callbacks !== false || used.hasKnownClient || methods[0] === "isHeld") return false
  // A client with `release` has no section to pass. Without the option, any function that it passes is an error.
  const connector = new StoreConnector(needsRelease(methods) ? others : remote)
  connector.usesEffects = used.usesEffects
  let isDatabase = false
  try {
    const { result } = await exploreInKit((world) => {
      const execution = currentExecution()
      world.invariant(
        "none",
        () => void (isDatabase ||= execution.population.hasRealServer || isInTransaction(execution)),
      )
      return alone(connector)(world, () => {})
    }, { ...SEARCH_LIMITS, maxExecutions: 1 })
    return !isDatabase && !(result.violation?.error instanceof SimulationError)
  } catch (error) {
    if (error instanceof SimulationError) return false
    throw error
  }
}
