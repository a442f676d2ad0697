/**
 * Bugs against the rules that Raft states.
 *
 * @module
 */
import type { RuleBug } from "../../rule-bug.ts"
import { NO_VIEW_AFTER_LOST_DISK } from "../../shared-bugs.ts"
import { edit } from "../../source-edits.ts"

const RAFT = "replication/raft-cluster"

/** One bug for each rule. */
export const bugs: ReadonlyArray<RuleBug> = [
  {
    name: "a candidate counts a duplicated vote twice",
    violates: "winsWithMajority",
    foundBy: "vote-duplicated",
    edits: [
      edit(`${RAFT}/election`, "|| !voteGranted || role.votes.includes(voter))", "|| !voteGranted)"),
      edit(`${RAFT}/election`, "votes: including(role.votes, voter)", "votes: [...role.votes, voter].toSorted()"),
      edit(
        `${RAFT}/election`,
        "!isMajority(state, role.votes))",
        `2 * role.votes.length <= peersOf(state, "").length)`,
      ),
    ],
  },
  {
    name: "a candidate counts the vote of only one other server",
    violates: "talliesVotes",
    foundBy: "growing-all-faults-5",
    edits: [
      edit(
        `${RAFT}/election`,
        "role.votes.includes(voter)) return ignore",
        "role.votes.includes(voter) || role.votes.length > 1) return ignore",
      ),
    ],
  },
  {
    name: "a leader ignores the later term of a rejection",
    violates: "adoptsLaterTerms",
    foundBy: "growing-all-faults-5",
    edits: [edit(`${RAFT}/election`, "Appended: seeTerm,", "")],
  },
  {
    name: "a follower does not tell a deposed leader the current term",
    violates: "rejectsEarlierTerms",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/replication`,
        "if (term < currentTerm) return next(state, send(leader, rejection))",
        "if (term < currentTerm) return ignore",
      ),
    ],
  },
  {
    name: "a pre-candidate forgets its vote",
    violates: "keepsTermAndVote",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/election`,
        `{ ...state, role: { _tag: "PreCandidate"`,
        `{ ...state, votedFor: null, role: { _tag: "PreCandidate"`,
      ),
    ],
  },
  {
    name: "a candidate that times out skips the pre-vote",
    violates: "campaignsOnTimeout",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/election`,
        "return preCampaign(settings, state)",
        `return (role._tag === "Candidate" ? campaign : preCampaign)(settings, state)`,
      ),
    ],
  },
  {
    name: "a candidate leaves out the first member",
    violates: "solicitsAllMembers",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/election`,
        `broadcast(peersOf(state, self), { _tag: "RequestVote"`,
        `broadcast(peersOf(state, self).slice(1), { _tag: "RequestVote"`,
      ),
    ],
  },
  {
    name: "a voter does not repeat its vote for the same candidate",
    violates: "grantsEarnedVotes",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/election`, "(votedFor !== null && votedFor !== candidate)", "votedFor !== null")],
  },
  {
    name: "a server that has voted grants no pre-vote",
    violates: "preVotesAreEarned",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/election`,
        "return isUpToDate(message, state) ? vote(true)",
        "return isUpToDate(message, state) && state.votedFor === null ? vote(true)",
      ),
    ],
  },
  {
    name: "granting a pre-vote restarts the election timer",
    violates: "preVotesBindNobody",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/election`, "? vote(true) : ignore", "? andThen(vote(true), wait) : ignore")],
  },
  {
    name: "a later term ends a follower's loyalty",
    violates: "leaderIsSticky",
    foundBy: "growing-all-faults-5",
    edits: [
      edit(
        `${RAFT}/election`,
        "currentTerm: term, votedFor: null })",
        "currentTerm: term, votedFor: null, isLoyal: false })",
      ),
    ],
  },
  {
    name: "a new leader appends no no-op for the sake of membership changes",
    violates: "startsWithNoOp",
    foundBy: "leaves-as-given",
    edits: [edit(`${RAFT}/replication`, " || changes > 0", "")],
  },
  {
    name: "an entry for some followers postpones the heartbeat of all",
    violates: "heartbeatsReachAll",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/flow-control`, "step.commands.length < followers.length", "step.commands.length === 0")],
  },
  {
    name: "jitter shortens the election timeout",
    violates: "timeoutsAreAsGiven",
    foundBy: "leases-all-faults-3",
    edits: [edit(`${RAFT}/timers`, "election + hash(", "election - hash(")],
  },
  {
    name: "a refused vote restarts the election timer",
    violates: "timeoutIsNotPostponed",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(`${RAFT}/election`, "votedFor !== candidate)) return ignore", "votedFor !== candidate)) return wait(state)"),
    ],
  },
  {
    name: "a follower that receives a snapshot does not count as active",
    violates: "notesEveryResponse",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/check-quorum`, ", ChunkReceived: markActive", "")],
  },
  {
    name: "a follower still names its leader after a timeout",
    violates: "knowsItsLeader",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/election`, `withField(given.role, "leader", undefined)`, "given.role")],
  },
  {
    name: "a follower redirects no read",
    violates: "redirectsClients",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/replication`,
        "role.leader !== undefined) {",
        "role.leader !== undefined && !isServedAsRead(settings.isRead, operation)) {",
      ),
    ],
  },
  {
    name: "a follower that is far behind does not say where its log ends",
    violates: "answersItsLeader",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/replication`, "{ ...rejection, ...hint }", "rejection")],
  },
  {
    name: "a heartbeat does not advance a follower's commit index",
    violates: "appliesWhatIsCommitted",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/replication`,
        "Math.min(leaderCommit, last))",
        "entries.length === 0 ? 0 : Math.min(leaderCommit, last))",
      ),
    ],
  },
  {
    name: "a delayed acknowledgement lowers matchIndex",
    violates: "recordsAcknowledgements",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/replication`, "if (index <= matchIndex) {", "if (index === matchIndex) {")],
  },
  {
    name: "a leader commits one entry per acknowledgement",
    violates: "commitsWhatItCan",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/replication`, "lastIndex(state)).findLast((index)", "lastIndex(state)).find((index)")],
  },
  {
    name: "a leader ignores the rejection of a batch in flight",
    violates: "retriesAfterRejection",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/replication`, "if (inFlight.includes(index)) return retry(settings, state, progress)", "")],
  },
  {
    name: "a leader ignores a successful probe of an acknowledged entry",
    violates: "resumesAfterProbe",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/replication`, `mode === "probe" && index + 1 === nextIndex ?`, "false ?")],
  },
  {
    name: "an acknowledgement releases no further batch",
    violates: "fillsItsWindow",
    foundBy: "leases-all-faults-3",
    edits: [
      edit(
        `${RAFT}/flow-control`,
        "return isLagging(progress) ? fillWindow",
        `return progress.mode !== "replicate" ? fillWindow`,
      ),
    ],
  },
  {
    name: "a leader sends entries to a removed server",
    violates: "sendsWhatItRecords",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/flow-control`, "!followersOf(state, self).includes(follower)", "false")],
  },
  {
    name: "a heartbeat follows the last acknowledged entry",
    violates: "heartbeatsRevealLoss",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/flow-control`,
        "batchAfter(settings, state, last, 0)",
        "batchAfter(settings, state, needsSnapshot(state, nextIndex) ? last : nextIndex - 1, 0)",
      ),
    ],
  },
  {
    name: "a snapshot records the current term instead of its last entry's",
    violates: "snapshotsWhatItApplied",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(`${RAFT}/snapshots`, "lastIncludedTerm: termAt(state, commitIndex)", "lastIncludedTerm: state.currentTerm"),
    ],
  },
  {
    name: "a follower installs a snapshot, but keeps its own sessions",
    violates: "installsLaterSnapshots",
    foundBy: "growing-all-faults-5",
    edits: [
      edit(
        `${RAFT}/snapshots`,
        "restore({ ...state, snapshot, log })",
        "{ ...restore({ ...state, snapshot, log }), sessions: { ...state.sessions, object: snapshot.sessions.object } }",
      ),
    ],
  },
  {
    name: "a duplicated chunk discards the earlier ones",
    violates: "assemblesChunks",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/snapshots`,
        "if (offset !== received.length) return next(state, send(leader, response))",
        `if (offset !== received.length) return next({ ...state, role: { _tag: "Follower", leader } }, send(leader, { ...response, offset: 0 }))`,
      ),
    ],
  },
  {
    name: "a follower does not respond to a chunk out of order",
    violates: "reportsMissingChunks",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/snapshots`,
        "if (offset !== received.length) return next(state, send(leader, response))",
        "if (offset !== received.length) return ignore",
      ),
    ],
  },
  {
    name: "a leader ignores a follower that has lost its chunks and asks for an earlier one",
    violates: "continuesTransfer",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/snapshots`,
        "if (isRepeated) return ignore",
        "if (isRepeated || offset < transfer.offset) return ignore",
      ),
    ],
  },
  {
    name: "a leader refuses changes while any entry is uncommitted",
    violates: "changesTakeEffect",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/membership`, "!hasOpenChange(state) &&", "state.commitIndex === lastIndex(state) &&")],
  },
  {
    name: "a learner becomes a member on its first response",
    violates: "promotesOnlyCaughtUp",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/membership`, "matched < target || !mayChange(state)", "!mayChange(state)")],
  },
  {
    name: "a learner that has the whole log starts another round",
    violates: "learnerRoundsEnd",
    foundBy: "rejoining-all-faults-3",
    edits: [edit(`${RAFT}/membership`, "!isSlow || matched === lastIndex(state)", "!isSlow")],
  },
  {
    name: "a silent learner is never dropped",
    violates: "dropsSilentLearner",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/membership`, "isSlow: true, isActive: false }", "isSlow: true }")],
  },
  {
    name: "a follower without a committed entry confirms no leader",
    violates: "confirmsItsLeader",
    foundBy: "leases-stabilize-3",
    edits: [
      edit(
        `${RAFT}/reads`,
        "term < state.currentTerm ? ignore",
        "term < state.currentTerm || state.commitIndex === 0 ? ignore",
      ),
    ],
  },
  {
    name: "a new round inherits the confirmations of the previous one",
    violates: "readsAwaitNewRound",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/reads`,
        "confirmed: [self], reads:",
        "confirmed: isMajority(state, role.confirmed) ? [self] : including(role.confirmed, self), reads:",
      ),
    ],
  },
  {
    name: "a new read drops those of other clients",
    violates: "keepsPendingReads",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/reads`,
        "read.client !== client || read.sequence >= sequence",
        "read.client === client && read.sequence >= sequence",
      ),
    ],
  },
  {
    name: "a confirmation counts only for its own round",
    violates: "countsConfirmations",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/reads`, "round.asked <= asked &&", "round.asked === asked &&")],
  },
  {
    name: "a lost confirmation is never requested again",
    violates: "repeatsConfirmations",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/reads`, "heartbeat: (state) => reconfirmReads(settings, state),", "")],
  },
  {
    name: "a leader answers reads under a lease that it has only requested",
    violates: "readsAreConfirmed",
    foundBy: "leases-stabilize-3",
    edits: [edit(`${RAFT}/reads`, `role.lease === "held" && isTimerRunning`, "isTimerRunning")],
  },
  {
    name: "each read restarts the lease timer",
    violates: "leaseStartsFirst",
    foundBy: "leases-stabilize-3",
    edits: [edit(`${RAFT}/reads`, "startsTimer ? setTimer", "lease > 0 ? setTimer")],
  },
  {
    name: "a restarted server votes immediately, despite leases",
    violates: "restartsLoyal",
    foundBy: "leases-all-faults-3",
    edits: [edit(`${RAFT}/server`, "isLoyal: lease > 0,", "isLoyal: false,")],
  },
  {
    name: "a leader does not repeat a lost response",
    violates: "servesEveryRequest",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        `${RAFT}/replication`,
        "return response.length === 0 ? ignore :",
        "return response.length === 0 || sequence !== PROBE ? ignore :",
      ),
    ],
  },
  {
    name: "a leader responds only to the last request of a commit",
    violates: "answersWhatItCommits",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/replication`, "awaited.flatMap(", "awaited.slice(-1).flatMap(")],
  },
  {
    name: "a request does not renew its session",
    violates: "keepsRecentSessions",
    foundBy: "deployed-all-faults-3",
    edits: [
      edit(
        "replication/sessions",
        "[...expiry.clients.filter((other) => other !== client), client]",
        "expiry.clients.includes(client) ? expiry.clients : [...expiry.clients, client]",
      ),
    ],
  },
  {
    name: "a redirected client does not restart its timer",
    violates: "sendsEachAttempt",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/client`, `request(redirected), setTimer("retry", retryTimeout))`, "request(redirected))")],
  },
  {
    name: "a client never tries the last server",
    violates: "triesServersInTurn",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/client`, "(tried + 1) % servers.length", "(tried + 1) % Math.max(1, servers.length - 1)")],
  },
  {
    name: "a client follows the hint for an earlier attempt",
    violates: "followsOneHint",
    foundBy: "deployed-all-faults-3",
    edits: [edit(`${RAFT}/client`, " && from === state.server", "")],
  },
  {
    name: "a client retries an expired request under a new number",
    violates: "returnsItsOutcome",
    foundBy: "session-duties",
    edits: [
      edit("replication/client-session", "if (asked.sequence === PROBE) {\n", "if (asked.sequence >= PROBE) {\n"),
    ],
  },
  {
    name: "a new client starts below the numbers of live sessions",
    violates: "opensItsSession",
    foundBy: "deployed-all-faults-3",
    edits: [edit("replication/client-session", "highest ?? upTo", "upTo")],
  },
  {
    name: "a delayed rejection moves nextIndex",
    violates: "handlesStrayMessages",
    foundBy: "chunks-exact",
    edits: [
      edit(
        `${RAFT}/replication`,
        "index + 1 !== nextIndex || index === 0",
        "index >= nextIndex || index < matchIndex || index === 0",
      ),
    ],
  },
  {
    name: "a voter rejects a shorter log that ends in a later term",
    violates: "handlesStrayMessages",
    foundBy: "chunks-exact",
    edits: [
      edit(`${RAFT}/election`, "> own.lastLogTerm || (lastLogTerm === own.lastLogTerm &&", ">= own.lastLogTerm && ("),
    ],
  },
  {
    name: "a voter accepts a longer log that ends in an earlier term",
    violates: "handlesStrayMessages",
    foundBy: "chunks-exact",
    edits: [
      edit(
        `${RAFT}/election`,
        "|| (lastLogTerm === own.lastLogTerm &&",
        "|| lastLogIndex > own.lastLogIndex || (lastLogTerm === own.lastLogTerm &&",
      ),
    ],
  },
  {
    name: "a candidate keeps its timeout after a split vote",
    violates: "timeoutsVary",
    foundBy: "timeouts-redrawn",
    edits: [edit(`${RAFT}/timers`, "`${self} ${currentTerm}`", "`${self} 0`")],
  },
  {
    name: "a batch is limited only by the number of its entries",
    violates: "messagesAreBounded",
    foundBy: "batches-by-size",
    edits: [edit(`${RAFT}/payload`, "settings.batchBytes),\n    leaderCommit", "Infinity),\n    leaderCommit")],
  },
  {
    name: "a client that has lost its disk does not ask for the leader",
    violates: "nobodyWaits",
    foundBy: "client-loses-disk",
    edits: [NO_VIEW_AFTER_LOST_DISK],
  },
]
