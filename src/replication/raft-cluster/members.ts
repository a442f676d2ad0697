/**
 * Configurations and quorums: Ongaro, *Consensus: Bridging Theory and Practice* (2014), section 4.1.
 *
 * @module
 */
import { entriesAfter, type State } from "./state.ts"

type Log = Pick<State, "log" | "snapshot">

/** Logs are immutable, and one step needs the configuration many times, so each log is searched once. */
const latest = new WeakMap<Log["log"], ReadonlyArray<string> | null>()

/** The latest configuration in a log. It takes effect when it is appended, not when it is committed. */
export const membersOf = ({ log, snapshot }: Log): ReadonlyArray<string> => {
  if (!latest.has(log)) latest.set(log, log.findLast(({ members }) => members !== null)?.members ?? null)
  return latest.get(log) ?? snapshot.members
}

/** The latest configuration that a server knows to be committed. */
export const committedMembers = (state: State): ReadonlyArray<string> =>
  membersOf({ ...state, log: entriesAfter(state, state.snapshot.lastIncludedIndex, state.commitIndex) })

/**
 * Whether a server is in the committed configuration or any later one. A restart forgets the commit index, so there may
 * be several later ones, such as one that adds the server and one that removes it.
 */
export const mayBeMember = (state: State, server: string): boolean =>
  committedMembers(state).includes(server) ||
  entriesAfter(state, state.commitIndex).some(({ members }) => members?.includes(server))

/** Whether the log has a configuration that is not known to be committed. */
export const hasOpenChange = (state: State): boolean =>
  entriesAfter(state, state.commitIndex).some(({ members }) => members !== null)

/** Whether some servers include a majority of the members. Other servers do not count, not even the leader itself. */
export const isMajority = (state: Log, some: ReadonlyArray<string>): boolean => {
  const members = membersOf(state)
  return 2 * members.filter((name) => some.includes(name)).length > members.length
}

/** The members other than `self`. */
export const peersOf = (state: Log, self: string): ReadonlyArray<string> =>
  membersOf(state).filter((name) => name !== self)

/** The servers that receive a leader's log: the other members, and the learner. */
export const followersOf = (state: State, self: string): ReadonlyArray<string> => {
  const learner = state.role._tag === "Leader" ? state.role.learner?.server : undefined
  return learner === undefined ? peersOf(state, self) : [...peersOf(state, self), learner]
}
