/**
 * Failover keeps its state in memory, so a cluster tolerates one fault less than it has servers. The configuration
 * `slow-and-restarts` shows what a further fault does.
 *
 * @module
 */
import type { AnyModel, Channel, Timer } from "../../../../src/index.ts"
import type { AnyState } from "../../../../src/model/actions/action.ts"
import { orderIndependent } from "../../../../src/model/reduction/order-independent.ts"
import { stepsWhen } from "../../restriction.ts"

/** In `all-faults-5`, a server stops, one restarts, and one is wrongly suspected. Each of these can cost a copy. */
const SERVER_FAULTS = 3

/** The actions in which a server can crash. */
const CRASHES = ["crash", "stop", "deliverAndCrash", "deliverAndStop", "timeoutAndCrash", "timeoutAndStop"]

/** Each of those actions has one of these arguments. */
interface StepArguments {
  readonly process?: string
  readonly channel?: Channel
  readonly timer?: Timer
}

const processOf = ({ channel, process, timer }: StepArguments): string => process ?? channel?.to ?? timer!.process

/** Ends the faults of `all-faults-5` before they can have cost a cluster of this size its last copy. */
export const leavingOneCopy = (model: AnyModel, size: number): AnyModel => {
  if (size > SERVER_FAULTS) return model
  const servers = model.processes!.filter((name) => name.startsWith("s"))
  const faultsLeft = ({ left, leftOf }: AnyState): number =>
    servers.reduce((sum, name) => sum + leftOf.crashRecovery[name], left.crashStop + left.wrongSuspicions)
  const [initial] = model.initial
  const unused = faultsLeft(initial as AnyState) - (size - 1)
  // A timeout that spends a budget is a wrong suspicion.
  const isWrongSuspicion = (s: AnyState, { timer }: StepArguments): boolean =>
    timer !== undefined && "left" in Object(model.actions["timeout"].run(s, { timer }))
  // A server can suspect another wrongly and crash in one step, which makes two faults.
  const allows = (isCrash: boolean) => (s: AnyState, args: StepArguments): boolean => {
    const spare = faultsLeft(s) - unused - (isCrash && servers.includes(processOf(args)) ? 1 : 0)
    return spare > 0 || (spare === 0 && !isWrongSuspicion(s, args))
  }
  const assumption = `the servers suffer fewer than ${size} faults in all, so that one copy of the state remains`
  return orderIndependent(stepsWhen(model, "with a surviving copy", assumption, {
    ...Object.fromEntries(CRASHES.map((name) => [name, allows(true)])),
    timeout: allows(false),
  }))
}
