/**
 * Reads the stores of a shop, whichever protocol replicates them.
 *
 * @module
 */
import { InvalidDefinition, type Processes } from "../../src/index.ts"
import type { AnyState } from "../../src/model/actions/action.ts"
import type { Reservations } from "../../src/service/index.ts"
import { fieldsOf } from "../../src/system/process/process.ts"

/** The fields in which servers keep their `object`. Multi-Paxos uses the second. */
const STATE_FIELDS = ["sessions", "applied"]

/**
 * The servers of a store that have its state.
 *
 * @throws InvalidDefinition if there is none, since every property of the store would then hold vacuously.
 */
export const serversOf = (
  { definition: { processes } }: { readonly definition: { readonly processes: Processes } },
  store: "inventory" | "payment",
): ReadonlyArray<string> => {
  // A server that has yet to join has the field, but no state.
  const servers = processes.filter(({ name, process }) =>
    name.startsWith(`${store}.`) && STATE_FIELDS.some((field) => field in fieldsOf(process))
  )
  if (servers.some(({ process }) => objectOf(process.start.state) !== undefined)) return servers.map(({ name }) => name)
  throw new InvalidDefinition({
    reason:
      `the properties of a shop cannot read its ${store} store; let each server keep the reservations in sessions.object, as applyOnce does`,
  })
}

const objectOf = (local: AnyState): Reservations | undefined =>
  STATE_FIELDS.filter((field) => field in local).map((field) => local[field]?.object).find(Boolean)

/**
 * A server's items and transactions, or `undefined` if it has no state or is not up. Unreplicated updates on a crashed
 * server were never acknowledged, so they do not count.
 */
export const copyOf = ({ state, status }: AnyState, server: string): Reservations | undefined =>
  status[server] === "up" ? objectOf(state[server]) : undefined

/** The state of a transaction in a copy. */
export const stateOf = (copy: Reservations | undefined, transaction: string) => copy?.transactions[transaction]?.state

/** The clients' requests in a log, whatever the shape of its entries. */
const requestsIn = (value: unknown): ReadonlyArray<AnyState> => {
  if (typeof value !== "object" || value === null) return []
  return "operation" in value ? [value] : Object.values(value).flatMap(requestsIn)
}

/**
 * Whether a server that has not stopped has a transaction's commit. A follower or a restarted server of a consensus
 * protocol may have it only in its snapshot, its log or its votes.
 */
export const retainsCommit = ({ state, status }: AnyState, server: string, transaction: string): boolean => {
  if (status[server] === "stopped") return false
  if (stateOf(objectOf(state[server]), transaction) === "committed") return true
  const { applied, log, sessions = applied, snapshot = {}, votes }: AnyState = { ...state[server] }
  // An entry that the server has applied without committing the transaction does not count.
  const isPendingCommit = ({ client, operation, sequence }: AnyState): boolean =>
    operation?._tag === "Commit" && operation.transaction === transaction &&
    sequence > (sessions?.answers[client]?.sequence ?? 0)
  return stateOf(objectOf(snapshot), transaction) === "committed" || requestsIn([log, votes]).some(isPendingCommit)
}
