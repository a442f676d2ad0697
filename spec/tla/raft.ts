/**
 * # Raft in TLA+
 *
 * A port of the module `Raft` of
 * [Vanlightly/raft-tlaplus](https://github.com/Vanlightly/raft-tlaplus/tree/main/specifications/standard-raft), which
 * derives from Ongaro's own specification. It has leader election, log replication and restarts, but no membership
 * changes. It is named {@link StandardRaft} here, since {@link Raft} is the abstract model.
 *
 * Two rules keep the state space small. A leader waits for a follower's response before it sends that follower more.
 * And a delivered message is remembered, so that some messages are sent only once; the original's `messages`, which
 * counts pending deliveries, is therefore two variables here.
 *
 * The liveness properties are not ported.
 *
 * @module
 */
import { Schema } from "effect"
import {
  add,
  append,
  bag,
  type BagOf,
  encode,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  remove,
  set,
  type SetOf,
  type State,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"

type Server = `n${number}`
type Value = `v${number}`

const Entry = Schema.Struct({ term: Schema.Int, value: Schema.String })
type Log = ReadonlyArray<typeof Entry.Type>

const ends = { term: Schema.Int, source: Schema.String, dest: Schema.String }

/**
 * The messages of {@link StandardRaft}.
 *
 * @category Replication
 */
export const StandardRaftMessage = Schema.TaggedUnion({
  RequestVoteRequest: { ...ends, lastLogTerm: Schema.Int, lastLogIndex: Schema.Int },
  RequestVoteResponse: { ...ends, voteGranted: Schema.Boolean },
  AppendEntriesRequest: {
    ...ends,
    prevLogIndex: Schema.Int,
    prevLogTerm: Schema.Int,
    entries: Schema.Array(Entry),
    commitIndex: Schema.Int,
  },
  AppendEntriesResponse: { ...ends, success: Schema.Boolean, matchIndex: Schema.Int },
})
type Message = typeof StandardRaftMessage.Type
type Of<Tag extends Message["_tag"]> = Extract<Message, { readonly _tag: Tag }>

/**
 * The variables of {@link StandardRaft}.
 *
 * @category Replication
 */
export type StandardRaft = {
  readonly currentTerm: RecordOf<Server, Schema.Int>
  readonly state: RecordOf<Server, Schema.Literals<readonly ["Follower", "Candidate", "Leader"]>>
  readonly votedFor: RecordOf<Server, Schema.NullOr<Schema.String>>
  readonly log: RecordOf<Server, Schema.$Array<typeof Entry>>
  readonly commitIndex: RecordOf<Server, Schema.Int>
  readonly votesGranted: RecordOf<Server, SetOf<Server>>
  readonly nextIndex: RecordOf<Server, RecordOf<Server, Schema.Int>>
  readonly matchIndex: RecordOf<Server, RecordOf<Server, Schema.Int>>
  /** Whether a leader waits for a response from a follower. */
  readonly pendingResponse: RecordOf<Server, RecordOf<Server, Schema.Boolean>>
  /** The values that clients have sent, and those that were acknowledged. The original has both in `acked`. */
  readonly requested: SetOf<Value>
  readonly acked: SetOf<Value>
  readonly electionCtr: Schema.Int
  readonly restartCtr: Schema.Int
  /** Every message that was ever sent. */
  readonly sent: SetOf<Message>
  /** The messages in flight. */
  readonly waiting: BagOf<Message>
}

/**
 * The specification, with the original names of its actions and invariants.
 *
 * @param constants - the numbers of `servers` and `values`; the maximum numbers of `elections` and `restarts`.
 * @category Replication
 */
export const StandardRaft = (constants: {
  readonly servers: number
  readonly values: number
  readonly elections: number
  readonly restarts: number
}): Model<StandardRaft> => {
  const { elections, restarts, servers, values } = knownOptions("StandardRaft", constants, [
    "servers",
    "values",
    "elections",
    "restarts",
  ])
  validateLimits({ elections, restarts })
  const Server = names("n", servers)
  const Value = names("v", values)
  const { action, always, each, model } = variables({
    currentTerm: record(Server, Schema.Int),
    state: record(Server, Schema.Literals(["Follower", "Candidate", "Leader"])),
    votedFor: record(Server, Schema.NullOr(Schema.String)),
    log: record(Server, Schema.Array(Entry)),
    commitIndex: record(Server, Schema.Int),
    votesGranted: record(Server, set(Server)),
    nextIndex: record(Server, record(Server, Schema.Int)),
    matchIndex: record(Server, record(Server, Schema.Int)),
    pendingResponse: record(Server, record(Server, Schema.Boolean)),
    requested: set(Value),
    acked: set(Value),
    electionCtr: Schema.Int,
    restartCtr: Schema.Int,
    sent: set(StandardRaftMessage),
    waiting: bag(StandardRaftMessage),
  })

  const isQuorum = (some: ReadonlyArray<string>): boolean => 2 * some.length > servers
  const termAt = (log: Log, index: number): number => log[index - 1]?.term ?? 0
  const forAll = <A>(value: A) => Object.fromEntries(Server.map((server) => [server, value]))
  const others = (server: Server) => Server.filter((other) => other !== server)

  /** The update that consumes a request and sends its response. */
  const reply = (request: Message, response: Message) => ({
    sent: add(response),
    waiting: { ...remove(request), ...add(response) },
  })
  const answerTo = ({ dest, source }: Message, { currentTerm }: State<StandardRaft>) => ({
    term: currentTerm[dest as Server],
    source: dest,
    dest: source,
  })
  const isLogOk = (log: Log, { prevLogIndex, prevLogTerm }: Of<"AppendEntriesRequest">): boolean =>
    prevLogIndex === 0 || (prevLogIndex <= log.length && prevLogTerm === termAt(log, prevLogIndex))

  return model({
    name: "Raft",
    initial: {
      currentTerm: () => 1,
      state: () => "Follower",
      votedFor: () => null,
      log: () => [],
      commitIndex: () => 0,
      votesGranted: () => [],
      nextIndex: () => () => 1,
      matchIndex: () => () => 0,
      pendingResponse: () => () => false,
      requested: [],
      acked: [],
      electionCtr: 0,
      restartCtr: 0,
      sent: [],
      waiting: [],
    },
    actions: {
      Restart: action({ i: Server }, ({ restartCtr }, { i }) =>
        restartCtr < restarts && {
          state: { [i]: "Follower" },
          votesGranted: { [i]: [] },
          nextIndex: { [i]: forAll(1) },
          matchIndex: { [i]: forAll(0) },
          pendingResponse: { [i]: forAll(false) },
          commitIndex: { [i]: 0 },
          restartCtr: restartCtr + 1,
        }),
      RequestVote: action({ i: Server }, ({ currentTerm, electionCtr, log, sent, state }, { i }) => {
        if (electionCtr >= elections || state[i] === "Leader") return false
        const term = currentTerm[i] + 1
        const lastLogIndex = log[i].length
        const lastLogTerm = termAt(log[i], lastLogIndex)
        const requests = others(i).map((dest) =>
          StandardRaftMessage.cases.RequestVoteRequest.make({ term, lastLogTerm, lastLogIndex, source: i, dest })
        )
        return !requests.some((request) => sent.has(request)) && {
          state: { [i]: "Candidate" },
          currentTerm: { [i]: term },
          votedFor: { [i]: i },
          votesGranted: { [i]: [i] },
          electionCtr: electionCtr + 1,
          sent: add(...requests),
          waiting: add(...requests),
        }
      }),
      BecomeLeader: action(
        { i: Server },
        ({ log, state, votesGranted }, { i }) =>
          state[i] === "Candidate" && isQuorum([...votesGranted[i]]) && {
            state: { [i]: "Leader" },
            nextIndex: { [i]: forAll(log[i].length + 1) },
            matchIndex: { [i]: forAll(0) },
            pendingResponse: { [i]: forAll(false) },
          },
      ),
      ClientRequest: action(
        { i: Server, v: Value },
        ({ currentTerm, requested, state }, { i, v }) =>
          state[i] === "Leader" && !requested.has(v) && {
            log: { [i]: append({ term: currentTerm[i], value: v }) },
            requested: add(v),
          },
      ),
      AdvanceCommitIndex: action({ i: Server }, ({ commitIndex, currentTerm, log, matchIndex, state }, { i }) => {
        if (state[i] !== "Leader") return false
        const agreed =
          range(1, log[i].length).findLast((index) =>
            isQuorum(Server.filter((k) => k === i || matchIndex[i][k] >= index))
          ) ?? 0
        if (agreed <= commitIndex[i] || termAt(log[i], agreed) !== currentTerm[i]) return false
        const committed = log[i].slice(commitIndex[i], agreed).map(({ value }) => value as Value)
        return { commitIndex: { [i]: agreed }, acked: add(...committed) }
      }),
      /** At most one entry at a time. */
      AppendEntries: action({ i: Server, j: Server }, (s, { i, j }) => {
        if (i === j || s.state[i] !== "Leader" || s.pendingResponse[i][j]) return false
        const next = s.nextIndex[i][j]
        const entries = s.log[i].slice(next - 1, next)
        const request = StandardRaftMessage.cases.AppendEntriesRequest.make({
          term: s.currentTerm[i],
          prevLogIndex: next - 1,
          prevLogTerm: termAt(s.log[i], next - 1),
          entries,
          commitIndex: Math.min(s.commitIndex[i], s.log[i].length, next),
          source: i,
          dest: j,
        })
        return !(entries.length === 0 && s.sent.has(request)) &&
          { pendingResponse: { [i]: { [j]: true } }, sent: add(request), waiting: add(request) }
      }),
      /** Any message ever sent can raise its receiver's term, even one that was already delivered. */
      UpdateTerm: action(
        { m: each("sent") },
        ({ currentTerm }, { m: { dest, term } }) =>
          term > currentTerm[dest as Server] &&
          { currentTerm: { [dest]: term }, state: { [dest]: "Follower" }, votedFor: { [dest]: null } },
      ),
      HandleRequestVoteRequest: action({ m: each("waiting", { _tag: "RequestVoteRequest" }) }, (s, { m }) => {
        const i = m.dest as Server
        if (m.term > s.currentTerm[i]) return false
        const lastTerm = termAt(s.log[i], s.log[i].length)
        const isUpToDate = m.lastLogTerm > lastTerm ||
          (m.lastLogTerm === lastTerm && m.lastLogIndex >= s.log[i].length)
        const voteGranted = m.term === s.currentTerm[i] && isUpToDate &&
          (s.votedFor[i] === null || s.votedFor[i] === m.source)
        return {
          ...voteGranted && { votedFor: { [i]: m.source } },
          ...reply(m, StandardRaftMessage.cases.RequestVoteResponse.make({ ...answerTo(m, s), voteGranted })),
        }
      }),
      HandleRequestVoteResponse: action(
        { m: each("waiting", { _tag: "RequestVoteResponse" }) },
        (s, { m }) =>
          m.term === s.currentTerm[m.dest as Server] && {
            ...m.voteGranted && { votesGranted: { [m.dest]: add(m.source as Server) } },
            waiting: remove(m),
          },
      ),
      RejectAppendEntriesRequest: action({ m: each("waiting", { _tag: "AppendEntriesRequest" }) }, (s, { m }) => {
        const i = m.dest as Server
        const isStale = m.term < s.currentTerm[i]
        const isUnfit = m.term === s.currentTerm[i] && s.state[i] === "Follower" && !isLogOk(s.log[i], m)
        const response = { ...answerTo(m, s), success: false, matchIndex: 0 }
        return (isStale || isUnfit) && reply(m, StandardRaftMessage.cases.AppendEntriesResponse.make(response))
      }),
      AcceptAppendEntriesRequest: action({ m: each("waiting", { _tag: "AppendEntriesRequest" }) }, (s, { m }) => {
        const i = m.dest as Server
        if (m.term !== s.currentTerm[i] || s.state[i] === "Leader" || !isLogOk(s.log[i], m)) return false
        const matchIndex = m.prevLogIndex + m.entries.length
        return {
          state: { [i]: "Follower" },
          commitIndex: { [i]: m.commitIndex },
          log: { [i]: [...s.log[i].slice(0, m.prevLogIndex), ...m.entries] },
          ...reply(
            m,
            StandardRaftMessage.cases.AppendEntriesResponse.make({ ...answerTo(m, s), success: true, matchIndex }),
          ),
        }
      }),
      HandleAppendEntriesResponse: action({ m: each("waiting", { _tag: "AppendEntriesResponse" }) }, (s, { m }) => {
        const [i, j] = [m.dest as Server, m.source as Server]
        if (m.term !== s.currentTerm[i]) return false
        return {
          nextIndex: { [i]: { [j]: m.success ? m.matchIndex + 1 : Math.max(s.nextIndex[i][j] - 1, 1) } },
          ...m.success && { matchIndex: { [i]: { [j]: m.matchIndex } } },
          pendingResponse: { [i]: { [j]: false } },
          waiting: remove(m),
        }
      }),
    },
    properties: {
      NoLogDivergence: always({ s1: Server, s2: Server }, ({ commitIndex, log }, { s1, s2 }) => {
        const common = Math.min(commitIndex[s1], commitIndex[s2])
        return encode(log[s1].slice(0, common)) === encode(log[s2].slice(0, common))
      }),
      LeaderHasAllAckedValues: always(
        { i: Server, v: Value },
        ({ acked, currentTerm, log, state }, { i, v }) =>
          !acked.has(v) || state[i] !== "Leader" || Server.some((l) => currentTerm[l] > currentTerm[i]) ||
          log[i].some(({ value }) => value === v),
      ),
      CommittedEntriesReachMajority: always(({ commitIndex, log, state }) => {
        const committing = Server.filter((i) => state[i] === "Leader" && commitIndex[i] > 0)
        return committing.length === 0 ||
          committing.some((i) =>
            isQuorum(
              Server.filter((j) =>
                encode(log[j][commitIndex[i] - 1] ?? null) === encode(log[i][commitIndex[i] - 1] ?? null)
              ),
            )
          )
      }),
    },
  })
}
