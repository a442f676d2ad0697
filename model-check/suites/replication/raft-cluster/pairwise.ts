/**
 * The features of Raft, for pairwise coverage.
 *
 * @module
 */
import type { StateOf } from "../../../../src/index.ts"
import type { raftServer } from "../../../../src/replication/index.ts"

type Server = StateOf<ReturnType<typeof raftServer>>

const serversIn = ({ state }: any): ReadonlyArray<Server> =>
  Object.keys(state).filter((name) => name.startsWith("s")).map((name) => state[name])

/** A feature that is present if some server satisfies the predicate. */
export const atSomeServer = (matches: (server: Server) => boolean) => (s: any): boolean => serversIn(s).some(matches)

/** A leader has an entry of an earlier term, or a snapshot that ends with one. */
export const leaderChange = atSomeServer(({ currentTerm, log, role, snapshot }) =>
  role._tag === "Leader" && (snapshot.lastIncludedTerm || (log[0]?.term ?? currentTerm)) < currentTerm
)

/** A log has a configuration entry. */
export const membership = atSomeServer(({ log }) => log.some(({ members }) => members !== null))

/** A leader has started a round of confirmations. */
export const reads = atSomeServer(({ role }) => role._tag === "Leader" && role.asked > 0)

const completed = ({ history }: any): number =>
  Object.values<any>(history).reduce((sum, { completed }) => sum + completed.length, 0)

/** A client gets a result, or a leader commits an entry. */
export const progress = (before: any, after: any): boolean => {
  const earlier = serversIn(before)
  return completed(after) > completed(before) ||
    serversIn(after).some(({ commitIndex, role }, at) =>
      role._tag === "Leader" && commitIndex > earlier[at].commitIndex
    )
}
