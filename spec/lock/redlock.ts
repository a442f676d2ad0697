/**
 * # Redlock
 *
 * The properties of `src/lock/redlock.ts` in addition to {@link mutualExclusion}: a failed attempt cleans up, and a
 * client can get the lock while a node is down. Follows the Redis documentation, *Distributed Locks with Redis*.
 *
 * @module
 */
import type { Schema } from "effect"
import type {
  BagOf,
  CommonVariables,
  Envelope,
  Language,
  Processes,
  Reachable,
  RecordOf,
  StateOf,
  Step,
} from "../../src/index.ts"
import { type LockPhase, type redlockClient, RedlockMessage } from "../../src/lock/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { lockClientsOf, lockServersOf, type LockSystem } from "./mutual-exclusion.ts"

/**
 * The variables that the properties read: the clients' states, and the messages in flight.
 *
 * @category Leases
 */
export type RedlockVariables = Pick<CommonVariables<Processes>, "state" | "status"> & {
  readonly phase: RecordOf<string, Schema.Schema<LockPhase>>
  readonly network: BagOf<Envelope>
}

const requestOf = (state: unknown): StateOf<ReturnType<typeof redlockClient>> =>
  state as StateOf<ReturnType<typeof redlockClient>>

/**
 * A failed attempt releases its keys immediately. In the step in which a client gives up, it sends `Del` to every node
 * that it contacted, including those that did not respond. Other clients need not wait for the keys to expire.
 *
 * @category Leases
 */
export const failedAttemptsReleaseKeys = (
  system: Pick<LockSystem, "definition"> & Pick<Language<RedlockVariables>, "step">,
): Step => {
  const Node = lockServersOf(system)
  return system.step({ client: lockClientsOf(system) }, (before, after, { client }) => {
    const fails = before.phase[client] === "waiting" && after.phase[client] === "idle" && after.status[client] === "up"
    const { asked, requests } = requestOf(before.state[client])
    return !fails || Node.slice(0, asked).every((node) =>
      // The network discards messages to a node that has crashed permanently.
      after.status[node] === "stopped" || after.network.some({
        _tag: "Envelope",
        from: client,
        to: node,
        message: RedlockMessage.cases.Del.make({ request: requests }),
      })
    )
  })
}

/**
 * A witness that a live majority suffices: in some run, a client holds the lock on attempt number `request` while this
 * node is down.
 *
 * @category Leases
 */
export const heldWithout = (
  system: Pick<LockSystem, "definition"> & Pick<Language<Omit<RedlockVariables, "network">>, "reachable">,
  node: string,
  request: number,
): Reachable => {
  validateLimits({ request })
  return system.reachable((s) =>
    s.status[node] === "stopped" &&
    lockClientsOf(system).some((client) =>
      s.phase[client] === "holding" && requestOf(s.state[client]).requests === request
    )
  )
}
