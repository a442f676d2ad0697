/**
 * The features of replicated services, for pairwise coverage.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import { isClient } from "../client-name.ts"

const clientsIn = ({ state }: AnyState) => Object.keys(state).filter(isClient)
const serversIn = ({ state }: AnyState) => Object.keys(state).filter((name) => /^[rs]\d/.test(name))
const completedIn = ({ history }: AnyState): ReadonlyArray<any> =>
  Object.values<any>(history).flatMap(({ completed }) => completed)

/** The features of every replicated service. `retry` needs a workload with `recordsRetries`. */
export const serviceFeatures = {
  reads: (s: AnyState) => completedIn(s).some(({ operation }) => operation._tag === "Read"),
  retry: (s: AnyState) => clientsIn(s).some((client) => s.retried[client]),
  expiry: (s: AnyState) => serversIn(s).some((server) => s.state[server].sessions?.expiry?.upTo > 0),
  clientRestart: (s: AnyState) => clientsIn(s).some((client) => s.state[client].reserved !== undefined),
  // The budget `crashRecovery` alone does not tell a server's crash from a client's.
  serverRestart: (s: AnyState) =>
    serversIn(s).some((name) => s.leftOf.crashRecovery[name] === 0 && s.status[name] === "up"),
}

/** Adds the feature `join`: the last server, which must not be in the first view, has received the state. */
export const joinableFeatures = {
  ...serviceFeatures,
  join: (s: AnyState) => s.state[serversIn(s).toSorted().at(-1)!].sessions !== null,
}

/** A request completes. */
export const completes = (before: AnyState, after: AnyState): boolean =>
  completedIn(after).length > completedIn(before).length

/** Six witnesses that cover every pair of these features and fault kinds: each joins two of four groups. */
export const everyPair = (...names: ReadonlyArray<string>): ReadonlyArray<string> => {
  const groups = [0, 1, 2, 3].map((group) => names.filter((_, index) => index % 4 === group))
  return groups.flatMap((first, index) => groups.slice(index + 1).map((second) => [...first, ...second].join(" + ")))
}
