/**
 * Failover keeps its state in memory, so a cluster tolerates one fault less than it has servers. The configuration
 * `slow-and-restarts` shows what a further fault does.
 *
 * @module
 */
import type { AnyModel } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import { stepsWhen } from "../../restriction.ts"

/** In `all-faults-5`, a server stops, one restarts, and one is wrongly suspected. Each of these can cost a copy. */
const SERVER_FAULTS = 3

/** Ends the faults of `all-faults-5` before they can have cost a cluster of this size its last copy. */
export const leavingOneCopy = (model: AnyModel, size: number): AnyModel => {
  if (size > SERVER_FAULTS) return model
  const servers = model.processes!.filter((name) => name.startsWith("s"))
  const faultsLeft = ({ left, leftOf }: AnyState): number =>
    servers.reduce((sum, name) => sum + leftOf.crashRecovery[name], left.crashStop + left.wrongSuspicions)
  const [initial] = model.initial
  const unused = faultsLeft(initial as AnyState) - (size - 1)
  const mayFail = (s: AnyState): boolean => faultsLeft(s) > unused
  const crashes = Object.keys(model.actions).filter((name) => /(crash|stop)$/i.test(name))
  const assumption = `the servers suffer fewer than ${size} faults in all, so that one copy of the state remains`
  return stepsWhen(model, "with a surviving copy", assumption, {
    ...Object.fromEntries(crashes.map((name) => [name, mayFail])),
    // A timeout that spends a budget is a wrong suspicion.
    timeout: (s, args) => mayFail(s) || !("left" in Object(model.actions["timeout"].run(s, args))),
  })
}
