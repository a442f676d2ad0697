/**
 * Why Raft is safe. The properties of figure 3 rest on lemmas like those of Ongaro, *Consensus: bridging theory and practice* (2014), appendix B, and so do the reads of section
 * 6.4. A server that breaks one of them does harm only after more terms, or among more servers, than can be explored. The lemma shows it at once.
 *
 * @module
 */
import type { Schema } from "effect"
import {
  type CommonVariables,
  encode,
  isQuiet,
  type Language,
  type Processes,
  type Properties,
  range,
  type RecordOf,
  type State,
  type StateOf,
} from "../../src/index.ts"
import type { raftClient, RaftMessage, raftServer, ServiceMessage } from "../../src/replication/index.ts"
import { heardIn, type Rules, saidIn, setIn } from "./conduct.ts"
import { entryAt, isSameUpTo, lastIndex, membersOf, type RaftClusterVariables } from "./raft-cluster.ts"

type Server = StateOf<ReturnType<typeof raftServer>>
type ChannelVariables = { readonly channels: RecordOf<string, Schema.Schema<ReadonlyArray<unknown>>> }
type Message = typeof RaftMessage.Type | typeof ServiceMessage.Type

/** The term of the entry at an index; nothing where a server does not know it. */
const termAt = (server: Server, index: number): number | undefined =>
  index === server.snapshot.lastIncludedIndex ? server.snapshot.lastIncludedTerm : entryAt(server, index)?.term

/** Whether the log of one server is as up to date as that of another: section 5.4.1. */
const isUpToDate = (one: Server, other: Server): boolean => {
  const [own = 0, its = 0] = [one, other].map((server) => termAt(server, lastIndex(server)))
  return own > its || (own === its && lastIndex(one) >= lastIndex(other))
}

/**
 * What servers know of each other is true.
 *
 * | property | meaning |
 * |---|---|
 * | `votesAreEarned` | a server gives its vote only to a member whose log is as up to date as its own |
 * | `votesAreGiven` | who is counted by a candidate has voted for it in its term |
 * | `progressIsTrue` | `0 ≤ matchIndex < nextIndex ≤ lastIndex + 1`, and a follower has the log of its leader up to its `matchIndex` |
 * | `snapshotsAreApplied` | `lastIncludedIndex ≤ commitIndex ≤ lastIndex` |
 * | `termsRise` | no entry of a log is of an earlier term than the one before |
 * | `commitsInOwnTerm` | what a leader commits ends with an entry of its own term: section 5.4.2 |
 * | `changesInTurn` | a leader changes the members when the last change and an entry of its own term are committed, and never to none |
 * | `onceInTerm` | a leader takes a request once, however often it is asked |
 */
export const raftLemmas = (
  { always, step }: Pick<Language<RaftClusterVariables>, "always" | "step">,
  servers: ReadonlyArray<string>,
): Properties => ({
  votesAreEarned: step({ voter: servers }, (before, after, { voter }) => {
    const [earlier, { currentTerm, votedFor }] = [before.state[voter] as Server, after.state[voter] as Server]
    if (votedFor === null || (votedFor === earlier.votedFor && currentTerm === earlier.currentTerm)) return true
    const candidate = after.state[votedFor] as Server
    return candidate.currentTerm > currentTerm || candidate.role._tag !== "Candidate" ||
      (isUpToDate(candidate, earlier) && membersOf(candidate).includes(votedFor))
  }),
  votesAreGiven: always({ candidate: servers }, ({ state }, { candidate }) => {
    const { currentTerm, role } = state[candidate] as Server
    const counted = role._tag === "Candidate" ? role.votes : []
    return counted.map((name) => state[name] as Server).every((voter) =>
      voter.currentTerm > currentTerm || (voter.currentTerm === currentTerm && voter.votedFor === candidate)
    )
  }),
  progressIsTrue: always({ leader: servers, follower: servers }, ({ state }, { follower, leader }) => {
    const own = state[leader] as Server
    if (own.role._tag !== "Leader" || follower === leader) return true
    const [matched = NaN, next = NaN] = [own.role.matchIndex[follower], own.role.nextIndex[follower]]
    if (!(0 <= matched && matched < next && next <= lastIndex(own) + 1)) return false
    const other = state[follower] as Server
    return other.currentTerm > own.currentTerm || (matched <= lastIndex(other) && isSameUpTo(matched, own, other))
  }),
  snapshotsAreApplied: always({ server: servers }, ({ state }, { server }) => {
    const own = state[server] as Server
    return own.snapshot.lastIncludedIndex <= own.commitIndex && own.commitIndex <= lastIndex(own)
  }),
  termsRise: always({ server: servers }, ({ state }, { server }) => {
    const { log, snapshot } = state[server] as Server
    return log.every(({ term }, at) => term >= (log[at - 1]?.term ?? snapshot.lastIncludedTerm))
  }),
  commitsInOwnTerm: step({ leader: servers }, (before, after, { leader }) => {
    const [earlier, later] = [before.state[leader] as Server, after.state[leader] as Server]
    return later.role._tag !== "Leader" || later.commitIndex <= earlier.commitIndex ||
      termAt(later, later.commitIndex) === later.currentTerm
  }),
  changesInTurn: always({ leader: servers }, ({ state }, { leader }) => {
    const own = state[leader] as Server
    const open = range(own.commitIndex + 1, lastIndex(own)).flatMap((index) => entryAt(own, index) ?? [])
      .filter(({ members }) => members !== null)
    if (own.role._tag !== "Leader" || open.at(-1)?.term !== own.currentTerm) return true
    return open.length === 1 && termAt(own, own.commitIndex) === own.currentTerm && membersOf(own).length > 0
  }),
  onceInTerm: always({ server: servers }, ({ state }, { server }) => {
    const taken = (state[server] as Server).log.filter(({ request }) => request !== null).map((entry) => encode(entry))
    return new Set(taken).size === taken.length
  }),
})

/** Whether a message says yes. */
const agrees = (message: Message): boolean =>
  message._tag === "Confirmed" || (message._tag === "Vote" && message.voteGranted) ||
  (message._tag === "Appended" && message.success)

/** Up to which index a message gives the log of a leader, and the terms of the entries that it knows, by index. */
const givenBy = (message: Message | undefined): ReadonlyMap<number, number> | undefined => {
  if (message?._tag === "InstallSnapshot") {
    return new Map([[message.snapshot.lastIncludedIndex, message.snapshot.lastIncludedTerm]])
  }
  if (message?._tag !== "AppendEntries") return undefined
  const terms = [message.prevLogTerm, ...message.entries.map(({ term }) => term)]
  return new Map(terms.map((term, at) => [message.prevLogIndex + at, term]))
}

/**
 * What a server owes to the others in each step.
 *
 * | rule | meaning |
 * |---|---|
 * | `fencesThePast` | what comes from an earlier term changes nothing, keeps no server from becoming a candidate, and is not agreed to |
 * | `speaksInItsTerm` | all that it says to other servers bears its term |
 * | `followsItsLeader` | who hears the leader of its term, or gives its vote, follows, and waits anew before it becomes a candidate |
 * | `confirmsWhatItHas` | it confirms what it was given exactly if it has that, also if it had it before |
 * | `keepsWhatAgrees` | it drops entries only where the leader has another one, there or before |
 * | `compactsFaithfully` | a snapshot stands for the applied entries: the log ends where it did, with the same terms and members |
 * | `tellsCommitted` | with its entries a leader says all that it knew to be committed |
 * | `leadsUntilRemoved` | a leader gives up in its own term only when its removal is committed |
 * | `answersAsLeader` | a follower does not answer clients |
 */
export const raftRules: Rules<Server> = {
  fencesThePast: (step) => {
    const heard = heardIn<Message>(step)
    if (heard === undefined || !("term" in heard) || heard.term >= step.before.currentTerm) return true
    return encode(step.reaction.state) === encode(step.before) && setIn(step).length === 0 &&
      !saidIn<Message>(step).some(agrees)
  },
  speaksInItsTerm: (step) =>
    saidIn<Message>(step).every((said) => !("term" in said) || said.term === step.reaction.state.currentTerm),
  followsItsLeader: (step) => {
    const { commands, state } = step.reaction
    const heard = heardIn<Message>(step)
    const isLed = heard !== undefined && "term" in heard && heard.term === state.currentTerm &&
      givenBy(heard) !== undefined
    if (!isLed && !saidIn<Message>(step).some((said) => said._tag === "Vote" && said.voteGranted)) return true
    return state.role._tag === "Follower" && commands.some((one) => "timer" in one && one.timer === "election")
  },
  confirmsWhatItHas: (step) => {
    const { state } = step.reaction
    const heard = heardIn<Message>(step)
    const given = givenBy(heard)
    if (given === undefined || (heard as { readonly term: number }).term < state.currentTerm) return true
    const last = Math.max(...given.keys())
    const has = last < state.snapshot.lastIncludedIndex || termAt(state, last) === given.get(last)
    const confirmed = saidIn<Message>(step).flatMap((said) =>
      said._tag === "Appended" && said.success ? said.index : []
    )
    return encode(confirmed) === encode(has ? [last] : [])
  },
  keepsWhatAgrees: (step) => {
    const { before, reaction: { state } } = step
    const conflicts = [...givenBy(heardIn<Message>(step)) ?? []].flatMap(([index, term]) =>
      index > before.snapshot.lastIncludedIndex && termAt(before, index) !== term ? [index - 1] : []
    )
    const kept = Math.min(lastIndex(before), ...conflicts)
    return kept <= lastIndex(state) && isSameUpTo(kept, before, state)
  },
  compactsFaithfully: ({ before, event, reaction: { state } }) => {
    if (event._tag !== "Input" || event.input !== "compact") return true
    const { lastIncludedIndex: index, members } = state.snapshot
    const applied = before.log.slice(0, index - before.snapshot.lastIncludedIndex)
    return index === before.commitIndex && lastIndex(state) === lastIndex(before) &&
      range(index, lastIndex(before)).every((at) => termAt(state, at) === termAt(before, at)) &&
      encode(members) === encode(membersOf({ ...before, log: applied }))
  },
  tellsCommitted: (step) =>
    saidIn<Message>(step).every((said) =>
      said._tag !== "AppendEntries" || said.leaderCommit >= step.before.commitIndex
    ),
  leadsUntilRemoved: ({ before, reaction: { state } }) =>
    before.role._tag !== "Leader" || state.role._tag === "Leader" || state.currentTerm > before.currentTerm ||
    range(state.commitIndex + 1, lastIndex(state)).every((index) => entryAt(state, index)?.members === null),
  answersAsLeader: (step) =>
    [step.before, step.reaction.state].some(({ role }) => role._tag === "Leader") ||
    saidIn<Message>(step).every(({ _tag }) => _tag !== "Response"),
}

/**
 * What a leader and its followers have learned when all that was sent has arrived, before any time-out.
 *
 * | property | meaning |
 * |---|---|
 * | `outdatedAreTold` | no candidate and no leader is behind the term of another server |
 * | `nothingIsSentTwice` | the next entry for a follower that has confirmed some is the one after these |
 */
export const settles = (
  { always }: Pick<Language<RaftClusterVariables & ChannelVariables>, "always">,
  servers: ReadonlyArray<string>,
): Properties => ({
  outdatedAreTold: always({ server: servers }, (s, { server }) => {
    const { currentTerm, role } = s.state[server] as Server
    return role._tag === "Follower" || !isQuiet(s) ||
      servers.every((name) => (s.state[name] as Server).currentTerm <= currentTerm)
  }),
  nothingIsSentTwice: always({ server: servers }, ({ state }, { server }) => {
    const { role } = state[server] as Server
    return role._tag !== "Leader" ||
      Object.entries(role.matchIndex).every(([name, matched]) => matched === 0 || role.nextIndex[name] === matched + 1)
  }),
})

/**
 * What a client that finds the leader itself owes to the servers, and to its user.
 *
 * | rule | meaning |
 * |---|---|
 * | `asksInTurn` | it makes a new request when the last one is answered, with the next number, and replies once to each |
 * | `writesSeldom` | it writes to its disk only when its numbers are used up, and then sets aside so many `numbers` |
 */
export const clientRules = (numbers: number): Rules<StateOf<ReturnType<typeof raftClient>>> => ({
  asksInTurn: ({ before, event, reaction: { commands, state } }) =>
    event._tag === "Input"
      ? !before.waiting && (before.asked === null || state.asked?.sequence === before.asked.sequence + 1)
      : before.waiting || commands.length === 0,
  writesSeldom: ({ before, reaction: { state } }) =>
    state.reserved === before.reserved ||
    (state.asked?.sequence === before.reserved + 1 && state.reserved === before.reserved + numbers),
})

/** What a server owes to the others where leaders have leases, or where they have none. */
export const leaseRules = (hasLeases: boolean): Rules<Server> => ({
  promisesWhatItConfirms: (step) =>
    saidIn<Message>(step).every(({ _tag }) => _tag !== "Confirmed") ||
    (step.reaction.state.isLoyal === hasLeases && (!hasLeases || setIn(step).includes("election"))),
  keepsItsPromise: (step) =>
    !step.before.isLoyal || heardIn<Message>(step)?._tag !== "RequestVote" ||
    (encode(step.reaction.state) === encode(step.before) && !saidIn<Message>(step).some(agrees)),
})

type Timed = State<Pick<CommonVariables<Processes>, "timers">>

/** The ticks that are left of a timer, on the clock of its server; nothing if it is not set. */
const leftOf = ({ timers }: Timed, process: string, timer: "election" | "heartbeat" | "lease"): number | undefined =>
  timers.where({ _tag: "Timer", process, timer }).map(({ at }) => at ?? Infinity)[0]

/**
 * What reads rest on that are not in the log.
 *
 * | property | meaning |
 * |---|---|
 * | `readsAreNotLogged` | no log has a read |
 * | `readsAreCurrent` | a leader that lets a read wait for confirmations has applied all that was committed in earlier terms |
 * | `readsWaitForMajority` | reads wait only until a majority has confirmed the leader |
 * | `leaseIsTimed` | a leader that has a lease, or has asked for one, is woken at its end; where there are no leases, nobody is |
 * | `leaseIsPromised` | while a lease lasts, the leader and those who are loyal are a majority |
 */
export const readLemmas = (
  { always }: Pick<Language<RaftClusterVariables>, "always">,
  { hasLeases, isRead, servers }: {
    readonly hasLeases: boolean
    readonly isRead: (operation: any) => boolean
    readonly servers: ReadonlyArray<string>
  },
): Properties => {
  const isMajority = ({ length }: ReadonlyArray<string>): boolean => 2 * length > servers.length
  return {
    readsAreNotLogged: always(
      { server: servers },
      ({ state }, { server }) =>
        (state[server] as Server).log.every(({ request }) => request === null || !isRead(request.operation)),
    ),
    readsAreCurrent: always({ leader: servers }, ({ state }, { leader }) => {
      const { commitIndex, currentTerm, role } = state[leader] as Server
      if (role._tag !== "Leader" || role.reads.length === 0) return true
      return servers.map((name) => state[name] as Server).every((other) =>
        other.currentTerm > currentTerm || other.commitIndex <= commitIndex
      )
    }),
    readsWaitForMajority: always({ leader: servers }, ({ state }, { leader }) => {
      const { role } = state[leader] as Server
      return role._tag !== "Leader" || role.reads.length === 0 || !isMajority(role.confirmed)
    }),
    leaseIsTimed: always({ server: servers }, (s, { server }) => {
      const { role } = s.state[server] as Server
      const isTimed = leftOf(s, server, "lease") !== undefined
      return (hasLeases || !isTimed) && (role._tag !== "Leader" || role.lease === "over" || isTimed)
    }),
    ...hasLeases && {
      leaseIsPromised: always({ leader: servers }, (s, { leader }) => {
        const { role } = s.state[leader] as Server
        if (role._tag !== "Leader" || role.lease !== "held" || (leftOf(s, leader, "lease") ?? Infinity) <= 0) {
          return true
        }
        return isMajority(servers.filter((name) => name === leader || (s.state[name] as Server).isLoyal))
      }),
    },
  }
}
