/**
 * The specification page of Raft.
 *
 * @module
 */
import type { RaftLogEntry } from "../../../src/replication/index.ts"
import type { ProtocolPage } from "../../suite-definition/protocol-page.ts"

const isServer = (process: string): boolean => process.startsWith("s")

const entryOf = ({ members, request, term }: RaftLogEntry): string =>
  `${request?.client ?? members?.join("+") ?? "no-op"} in ${term}`

/** The page of Raft. */
export const raftClusterPage: ProtocolPage = {
  group: "replication",
  keywords: ["Raft", "leader election", "replicated log", "state machine replication"],
  usedIn: "etcd (and so Kubernetes), Consul, CockroachDB and TiKV.",
  purpose:
    "Raft replicates a state machine through an elected leader and a replicated log. The service stays linearizable and available while a majority of servers is up.",
  idea:
    "The leader appends each request to its log and replicates it with AppendEntries. An entry of its term is committed once a majority stores it. If heartbeats stop, a majority elects a new leader.",
  surprise: "A server that forgets its vote in a crash can elect two leaders in one term.",
  promises:
    "The service is linearizable, and no acknowledged write is lost. This holds under message delay, loss and duplication, and any number of crashes.",
  assumes:
    "Each server's term, vote and log survive a crash. A server that loses its disk must be removed before it rejoins.",
  doesNotPromise:
    "Requests may go unanswered while leaders keep replacing each other, or while a majority is down or unreachable.",
  costs: "With n servers, a request takes 2n messages and two sequential disk writes. By default, so does a read.",
  good: {
    configuration: "lost",
    title: "One message is lost, and a majority still commits",
    reaches: "mayAnswerAll",
  },
  look: (s, process) => {
    if (!isServer(process)) return s.state[process].waiting ? "waits" : "free"
    const { role } = s.state[process]
    return role._tag === "Leader" ? "done" : role._tag.endsWith("Candidate") ? "waits" : "free"
  },
  looks: { waits: "is a candidate, or waits for a response", done: "is the leader" },
  state: {
    term: (s, process) =>
      isServer(process) ? `${s.state[process].currentTerm} (${s.state[process].role._tag.toLowerCase()})` : "–",
    vote: (s, process) => isServer(process) ? s.state[process].votedFor ?? "none" : "–",
    log: (s, process) => isServer(process) ? s.state[process].log.map(entryOf) : "–",
  },
  words: {
    start: "There is no leader.",
    ask: ({ args, process }) => `${process} starts ${args["operation"] === "read" ? "a read" : "an increment"}.`,
    timeout: ({ after, before, process, timer }) => {
      const [previous, current] = [before.state[process], after.state[process]]
      if (timer === "heartbeat") return `${process} sends heartbeats.`
      if (timer === "retry") return `${process} times out, and retries with ${current.server}.`
      if (timer === "lease") return `The lease of ${process} expires.`
      if (previous.role._tag === "Leader") {
        return current.role._tag === "Leader"
          ? `${process} checks its followers, and stays the leader.`
          : `${process} has no responses from a majority, and steps down.`
      }
      if (current.currentTerm > previous.currentTerm) {
        return `${process} times out, and campaigns for term ${current.currentTerm}.`
      }
      return current.role._tag === "PreCandidate"
        ? `${process} times out, and requests pre-votes.`
        : `${process} times out, and may vote again.`
    },
    RequestPreVote: ({ from, process }) => `${process} receives a pre-vote request from ${from}.`,
    PreVote: ({ after, before, from, message, process }) => {
      if (!message.voteGranted) return `${process} learns of term ${message.term}.`
      return after.state[process].currentTerm > before.state[process].currentTerm
        ? `${process} has a majority of pre-votes, and campaigns.`
        : `${process} gets the pre-vote of ${from}.`
    },
    RequestVote: ({ after, from, message, process }) =>
      after.state[process].votedFor === from && after.state[process].currentTerm === message.term
        ? `${process} votes for ${from} in term ${message.term}.`
        : `${process} does not vote for ${from}.`,
    Vote: ({ after, before, from, message, process }) => {
      if (!message.voteGranted) return `${process} learns of term ${message.term}.`
      return after.state[process].role._tag === "Leader" && before.state[process].role._tag !== "Leader"
        ? `${process} has a majority, and leads term ${message.term}.`
        : `${process} gets the vote of ${from}.`
    },
    NewView: ({ message, process }) => `${process} learns that ${message.view.members[0]} is the leader.`,
    NotLeader: ({ from, message, process }) => `${from} redirects ${process} to ${message.leader}.`,
    Request: ({ after, before, from, process }) =>
      after.state[process].log.length > before.state[process].log.length
        ? `${process} appends the request of ${from} to its log.`
        : `${process} does not append the request of ${from}.`,
    AppendEntries: ({ after, before, from, message, process }) => {
      if (after.state[process].log.length > before.state[process].log.length) return `${process} stores the entry.`
      return message.term < after.state[process].currentTerm
        ? `${process} rejects the outdated term of ${from}.`
        : `${process} receives a heartbeat from ${from}.`
    },
    Appended: ({ after, before, from, message, process }) => {
      if (after.state[process].commitIndex > before.state[process].commitIndex) {
        return `A majority stores the entry, so ${process} commits it.`
      }
      return message.success
        ? `${process} receives the acknowledgement of ${from}.`
        : `${process} receives a rejection from ${from}.`
    },
    Response: ({ message, process }) => `${process} gets the result ${message.result}.`,
    SessionExpired: ({ process }) => `${process} learns that it has no session.`,
    change: ({ after, args: { server }, process }) => {
      const { log, role } = after.state[process]
      if (role.learner?.server === server) return `${process} makes ${server} a learner.`
      const members = log.at(-1)?.members
      return members ? `${process} ${members.includes(server) ? "adds" : "removes"} ${server}.` : undefined
    },
    addServer: ({ args: { server }, process }) => `${process} is asked to add ${server}.`,
    removeServer: ({ args: { server }, process }) => `${process} is asked to remove ${server}.`,
    compact: ({ process }) => `${process} replaces its applied entries by a snapshot.`,
    InstallSnapshot: ({ from, process }) => `${process} receives the snapshot of ${from}.`,
    SnapshotChunk: ({ from, message, process }) =>
      `${process} receives a ${message.data === "" ? "heartbeat" : "snapshot chunk"} from ${from}.`,
    ChunkReceived: ({ from, process }) => `${process} learns which chunk ${from} needs next.`,
    crash: ({ process }) => `${process} crashes.`,
    restart: ({ process }) => `${process} restarts.`,
    wipe: ({ process }) => `${process} fails, and loses its disk.`,
    replace: ({ process }) => `An empty server takes the name ${process}.`,
    lose: ({ message, process }) => `“${message._tag}” to ${process} is lost.`,
  },
  labels: { AppendEntries: "Append", NewView: "NewLeader" },
  claims: {
    electionSafety: "each term has at most one leader",
    leaderAppendOnly: "a leader only appends to its log",
    logMatching: "logs that agree on an entry agree on all earlier ones",
    leaderCompleteness: "a leader has every committed entry",
    stateMachineSafety: "all servers apply the same entries",
    runsOnce: "a retried request is executed once",
    linearizable: "the service is linearizable",
    escapesHints: "leader hints do not trap a client",
    answers: "every request is eventually answered",
    learningEnds: "a reachable learner eventually becomes a member",
    transferContinues: "a snapshot transfer does not start again",
    membersStay: "a request to add a server removes none",
    entriesAreSentOnce: "data in flight is not sent again",
    leaderAppliesLog: "a new leader applies its log without waiting for a write",
    commitsWithMajority: "a commit has a majority of the members",
    keepsMatchingSuffix: "installing a snapshot keeps the matching entries after it",
    countsCurrentVotes: "a candidate counts only votes of its current term",
    reportsCurrentSessions: "a new client learns the current state of the sessions",
    achievesWhileLed: "a leader is elected, and answers every request",
    refinesRaft: "the servers refine the abstract Raft",
    committedThere: "each committed entry is committed in the abstract Raft",
    nobodyWaits: "every request is answered",
    leaderStays: "a healthy leader is not deposed",
    splitVotesEnd: "split votes end before the terms are used up",
    messagesAreBounded: "every message is within the size limits",
    catchUp: "under a stable leader, every running member catches up",
  },
  configurations: {
    "refines-after-crash": { fails: "The leader crashes and leads again, refining the abstract algorithm" },
    "one-leader": { fails: "Messages are delayed or duplicated" },
    "answered-in-the-end": { fails: "Messages are delayed or duplicated; one candidate" },
    "client-seeks": { fails: "The same, and clients find the leader themselves" },
    "client-asks-another": { fails: "The client first tries a follower" },
    "client-crashes": { fails: "A client crashes" },
    "leader-change": { fails: "A second leader takes over" },
    "split-vote": { fails: "All servers campaign concurrently" },
    "leads-again": { fails: "Two servers depose each other" },
    rivals: { fails: "Two servers depose each other, without clients" },
    "falls-behind": { fails: "A follower is partitioned until the next leader is elected" },
    "falls-behind-snapshot": { fails: "The same, and the leader has compacted its log" },
    repeated: { fails: "A leader change, with delayed or duplicated messages" },
    "later-log-leads": { fails: "Logs diverge, and the one with the latest term wins" },
    "longer-log-leads": { fails: "Logs diverge, and a longer one with older entries wins" },
    "logs-differ": { fails: "Logs diverge, and all servers campaign" },
    "candidate-behind": { fails: "A server that has missed two terms campaigns" },
    "crash-repeated": { fails: "The leader crashes and is re-elected, with delayed or duplicated messages" },
    "answer-lost": { fails: "A request or response is lost, and the client retries" },
    "snapshot-repeated": { fails: "A snapshot replaces a conflicting log, with delayed or duplicated messages" },
    "snapshot-late": { fails: "The same, and that follower campaigns" },
    "entries-repeated": { fails: "Log compaction, with delayed or duplicated messages" },
    "terms-repeated": { fails: "Two servers depose each other, with delayed or duplicated messages" },
    "members-compacted": { fails: "Membership changes and log compaction" },
    "client-waits": { fails: "A client's retry timer, with a clock" },
    crash: { fails: "A server crashes" },
    joins: { fails: "A server joins" },
    leaves: { fails: "Servers leave and rejoin, including the leader" },
    "every-tick": { fails: "The timers of a server, with a clock" },
    "members-change": { fails: "A leader change and two membership changes" },
    snapshots: { fails: "A crash and log compaction" },
    "snapshots-leader-change": { fails: "A leader change and log compaction" },
    lost: { fails: "A message is lost" },
    "leader-crashes": { fails: "The leader crashes, and a second one takes over" },
    "crash-two-candidates": { fails: "Any server crashes, with two candidates" },
    "three-terms-crash": { fails: "Any server crashes, with one candidate, three terms and two requests" },
    "three-terms-crash-two-candidates": {
      fails: "Any server crashes, with three terms, two requests, and a second candidate in the first term",
    },
    "crash-repeated-3": { fails: "Any of three servers crashes, with delayed or duplicated messages" },
    "removed-leader-crashes": { fails: "The leader crashes while it removes itself" },
    "pre-vote": { fails: "Two candidates, with pre-vote, check-quorum and stickiness" },
    "pre-vote-repeated": { fails: "The same, with delayed or duplicated messages" },
    "pre-vote-logs-differ": { fails: "Logs and terms diverge, with pre-vote" },
    "removed-server": { fails: "A removed server keeps running" },
    "check-quorum": { fails: "The leader can send, but not receive" },
    "random-timeouts": { fails: "Two servers start at the same instant" },
    "learner-joins": { fails: "A server catches up as a learner, and joins" },
    "learner-unreachable": { fails: "A new server is unreachable" },
    batches: { fails: "A follower catches up in several batches" },
    "chunks-repeated": { fails: "Snapshot chunks are delayed or duplicated" },
    "chunks-crash": { fails: "A follower crashes during a snapshot transfer" },
    "defaults-crash": { fails: "A server crashes, with the default options" },
    "defaults-three-candidates": { fails: "Three candidates and a crash, with the default options" },
    "defaults-three-candidates-one-term": { fails: "Three candidates compete for one term, with the default options" },
    pipeline: { fails: "Concurrent writes fill the pipeline" },
    "pipeline-reordered": { fails: "Pipelined batches are reordered" },
    "pipeline-lost": { fails: "Pipelined batches are lost" },
    "learner-writes": { fails: "Clients write while a learner catches up" },
    "snapshot-retained": { fails: "The leader takes snapshots during a transfer" },
    "snapshot-outdated": { fails: "A transfer outlasts the retained entries" },
    "joined-leader-crashes": { fails: "A server joins, leads, removes itself and crashes" },
    "joined-leader-no-pre-vote": { fails: "A joined leader removes itself and crashes, without pre-vote" },
    "disk-replaced": { fails: "A follower is removed, wiped and added" },
    "disk-replaced-leader": { fails: "The leader is removed, wiped and added" },
    "learner-wiped": { fails: "A learner is wiped while its acknowledgements are in flight" },
    "client-disk-replaced": { fails: "A client loses its disk" },
    "rejections-repeated": { fails: "Heartbeats overtake entries, and their rejections are duplicated" },
    "no-op-repeated": { fails: "A new leader appends a no-op, and messages are duplicated" },
    "defaults-later-log-leads": { fails: "Logs have diverged, and the one with the latest term wins" },
    "defaults-longer-log-leads": { fails: "Logs have diverged, and the longest one wins" },
    "defaults-lost": { fails: "A message is lost" },
    "defaults-joins": { fails: "A server joins or leaves during a write" },
    "defaults-chunks-crash": { fails: "A follower crashes during a snapshot transfer" },
    "defaults-snapshots": { fails: "A server restarts from its snapshot" },
    "four-servers-vote": { fails: "A candidate times out with some of its votes" },
    "learner-joins-three": { fails: "A learner joins three members during a write" },
    "snapshot-overtaken": { fails: "A snapshot arrives after the entry that follows it" },
    "cluster-restarts": { fails: "All servers restart" },
    "session-after-restart": { fails: "A client opens its session with a new leader" },
    "slow-link": { fails: "Entries take longer than a heartbeat interval, or are lost" },
    "slow-link-snapshot": { fails: "A snapshot takes longer than a heartbeat interval, or is lost" },
    "slow-link-chunks": { fails: "Snapshot chunks take longer than a heartbeat interval, or are lost" },
    "slow-link-reordered": { fails: "Heartbeats overtake entries, and a message is duplicated" },
    "slow-link-chunks-reordered": { fails: "Heartbeats overtake snapshot chunks, and a message is duplicated" },
    "sabotage-heartbeat-resends": { fails: "Heartbeats resend the entries in flight" },
    "sabotage-heartbeat-resends-snapshot": { fails: "Heartbeats resend the snapshot in flight" },
    "sabotage-probe-skipped": { fails: "The leader resends entries after every rejection" },
    "sabotage-missing-chunk-ignored": { fails: "The leader never resends a lost chunk" },
    "sabotage-no-op-omitted": { fails: "A new leader appends no no-op" },
    "sabotage-session-opened-early": { fails: "A new leader opens a session before it has applied its log" },
    "sabotage-learner-counted": { fails: "A learner counts towards a commit" },
    "sabotage-suffix-dropped": { fails: "A follower discards its whole log for a snapshot" },
    "sabotage-stale-vote-counted": { fails: "A candidate counts a vote of an earlier term" },
    "sabotage-votes-kept": { fails: "A candidate keeps its votes for the next term" },
    "sabotage-client-disk-blank": { fails: "A client that has lost its disk reuses its sequence numbers" },
    "sabotage-joined-never-campaigns": { fails: "A restarted server overlooks that it had joined" },
    "sabotage-match-index-kept": { fails: "The leader trusts the acknowledgements of a wiped server" },
    "sabotage-gap-ignored": { fails: "The leader ignores a gap in the pipeline" },
    "sabotage-entries-resent": { fails: "Concurrent writes, without pipelining" },
    "sabotage-no-retention": { fails: "The leader discards the snapshot that it is sending" },
    "sabotage-change-repeated": { fails: "An operator repeats a request that toggles membership" },
    "automatic-snapshots": { fails: "A crash, with a snapshot after every entry" },
    "client-redirected": { fails: "A follower redirects the client to the leader" },
    "session-expires": { fails: "A client's session expires, with delayed or duplicated messages" },
    "announced-client-crashes": { fails: "A client that waits for announcements crashes" },
    "everything-2": { fails: "All features and faults, with two servers" },
    "everything-5-long": { fails: "All features and faults, with five servers and more walks" },
    "basic-all-faults-3": { fails: "All faults, without the extensions" },
    "store-all-faults-5": { fails: "All faults, with a key-value store" },
    "churn-all-faults-2": { fails: "All faults, with many membership changes" },
    "replaced-all-faults-3": { fails: "All faults, and a removed server is wiped" },
    "everything-5": { fails: "All features and faults, with five servers" },
    "sabotage-term-forgotten": { fails: "A server forgets its term in a crash" },
    "sabotage-log-forgotten": { fails: "A server forgets its log in a crash" },
    "sabotage-numbers-forgotten": { fails: "A client reuses sequence numbers after a crash" },
    "disk-lost": { fails: "A server rejoins without its disk" },
    "sabotage-any-log-wins": { fails: "A server votes for any log" },
    "sabotage-removed-never-campaigns": { fails: "A server stops campaigning before its removal is committed" },
    "sabotage-removed-disrupts": { fails: "A removed server keeps running, without pre-vote and stickiness" },
    "sabotage-no-check-quorum": { fails: "The leader cannot receive, without check-quorum" },
    "sabotage-equal-timeouts": { fails: "All servers have the same election timeout" },
    "sabotage-no-catch-up": { fails: "An unreachable server is added without catching up" },
    "sabotage-unbounded-messages": { fails: "The leader sends all missing entries in one message" },
    "sabotage-vote-forgotten": {
      fails: "A server forgets its vote in a crash",
      story: {
        id: "vote-forgotten",
        title: "A forgotten vote elects two leaders",
        why: "A server votes, crashes and forgets its vote. After the restart, it votes again in the same term.",
        end: "Two servers lead the same term.",
        rule: "Persist the vote before sending it.",
        troubles: ["Split brain: two leaders"],
      },
    },
    "sabotage-answered-early": {
      story: {
        id: "answered-early",
        title: "The leader responds before the commit",
        why: "The entry is in only one log when another server is elected.",
        end: "The client has the result of a write that was lost.",
        rule: "Respond only when a majority stores the entry.",
        troubles: ["Acknowledged writes are lost"],
      },
    },
    "sabotage-changes-at-once": {
      story: {
        id: "changes-at-once",
        title: "Two concurrent removals cause a split brain",
        why:
          "The leader becomes a majority of one. The other servers have not seen either change, and elect a new leader.",
        end: "The new leader lacks an entry that the old one has committed.",
        rule: "Start a membership change only when the previous one is committed.",
        troubles: ["Split brain: two leaders"],
      },
    },
    "sabotage-applied-twice": {
      story: {
        id: "applied-twice",
        title: "A retried request is executed twice",
        why: "The client gets no response, and retries with the new leader. Its request is now in the log twice.",
        end: "The counter is incremented twice.",
        rule: "Number the requests, and store each client's latest response in the state machine.",
        troubles: ["Duplicate side effects"],
      },
    },
  },
  next: {
    "replication/raft": "the abstract algorithm without messages, checked with more terms and servers",
    "consensus/multi-paxos": "solves the same problem, and lets a server with any log become the leader",
  },
}
