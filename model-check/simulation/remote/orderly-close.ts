/**
 * The second way in which a connection to a real server ends. The faults `lost` and `failover` normally reset it. But a
 * server that restarts, or kills a session, closes it *in order*: the client reads the end of the data, and its socket has
 * no error. `passes/orderly-close.ts` searches with that ending.
 *
 * @module
 */
import type { Actor } from "../base/actor.ts"
import { controllerOf } from "./controller.ts"

/** Whether the connection that a fault is ending with this error closes in order instead. */
export const closesInOrder = (remote: Actor, error: Error): boolean => {
  const network = controllerOf(remote)
  if (!network.isScheduling || Object(error).code !== "ECONNRESET") return false
  network.reliedOn("orderlyClose", remote.name)
  if (network.facts.pass !== "orderlyClose") return false
  network.trace?.note(remote, `${remote.name} has closed that connection in order, so there is no ECONNRESET`, "fault")
  return true
}
