/**
 * # Multi-Paxos among processes
 *
 * The properties of the servers and clients of `src/consensus/multi-paxos.ts`. They implement a {@link replicatedLog},
 * a leader is elected, and every request is answered while there is one.
 *
 * @module
 */
import type { Schema } from "effect"
import type { multiPaxos, multiPaxosClient, multiPaxosServer } from "../../src/consensus/index.ts"
import {
  type CommonVariables,
  type DeadlockFree,
  encode,
  type Language,
  type Liveness,
  type Processes,
  type Properties,
  type RecordOf,
  type Reply,
  type SequentialObject,
  type SetOf,
  type State,
  type StateOf,
} from "../../src/index.ts"
import { asLemmas } from "../lemma.ts"
import { type LogVariables, replicatedLog } from "./replicated-log.ts"

/**
 * A counter. An operation adds one, or subtracts one (`"decrement"`), and returns the sum, which reveals any operation
 * that is applied twice.
 *
 * @category Multi-Paxos
 */
export const counter: SequentialObject<number, string, number> = {
  initial: 0,
  apply: (sum, operation) => {
    const after = operation === "decrement" ? sum - 1 : sum + 1
    return [after, after]
  },
}

/**
 * The properties of Multi-Paxos: those of {@link replicatedLog}, and two kinds of witness. With several clients,
 * `mayBeFirst c` shows that each client's request can be first in the log. If two servers can lead and two clients
 * share a server, `mayFillGap` shows that a slot can be filled with a no-op.
 *
 * @param language - the property constructors of a service that records {@link clientHistoryRecording}.
 * @param definition - the definition of the service. The requests of every client must be bounded.
 * @category Multi-Paxos
 */
export const multiDecree = (
  language: Pick<Language<LogVariables>, "always" | "reachable" | "step">,
  { contacts, object, quorums: { members: servers }, requests, rounds }: Pick<
    Parameters<typeof multiPaxos>[0],
    "contacts" | "object" | "quorums" | "requests" | "rounds"
  >,
): Properties => {
  const all = requests.reduce<number>((sum, count) => sum + (count === "unbounded" ? Infinity : count), 0)
  const clientsOf = (server: string) => requests.filter((_, client) => contacts?.[client]?.includes(server) ?? true)
  const isGapPossible = rounds.filter((count) => count !== 0).length > 1 &&
    servers.some((server) => clientsOf(server).length > 1)
  const clients = requests.map((_, index) => `c${index + 1}`)
  return {
    ...replicatedLog(language, { servers, object, requests: all }),
    // Agreement would be vacuous if the same entry always won the first slot.
    ...clients.length > 1 && Object.fromEntries(clients.map((client) => [
      `mayBeFirst ${client}`,
      language.reachable({ s: servers }, ({ log }, { s }) => {
        const first = log[s]?.[0]
        return first?._tag === "Operation" && first.client === client
      }),
    ])),
    ...isGapPossible && {
      mayFillGap: language.reachable(
        { s: servers },
        ({ log }, { s }) => log[s]?.some(({ _tag }) => _tag === "Noop") === true,
      ),
    },
  }
}

/**
 * Every waiting client eventually receives a response. Use it only if clients do not crash.
 *
 * @category Multi-Paxos
 */
export const allClientsGetResponses = (
  { leadsTo }: Pick<Language<LocalStateVariables>, "leadsTo">,
  clients: ReadonlyArray<string>,
): Liveness => {
  const isWaiting = ({ state }: State<LocalStateVariables>, c: string) =>
    (state[c] as StateOf<ReturnType<typeof multiPaxosClient>>).waiting
  return leadsTo({ c: clients }, (s, { c }) => isWaiting(s, c), (s, { c }) => !isWaiting(s, c))
}

/**
 * The variable that the properties read: the local states.
 *
 * @category Multi-Paxos
 */
export type LocalStateVariables = Pick<CommonVariables<Processes>, "state">

type Server = StateOf<ReturnType<typeof multiPaxosServer>>

const isDistinct = (values: ReadonlyArray<unknown>): boolean => new Set(values).size === values.length

/**
 * A server's state stays bounded, however often a message is duplicated.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `oneVoteKept` | a server stores one vote per slot, in slot order | `∀ s, i < j : votes[s][i].slot < votes[s][j].slot` |
 * | `keptAhead` | a chosen entry beyond the log is stored once, and only until it joins the log | `∀ s : distinct(slots(ahead[s])) ∧ ∀ e ∈ ahead[s] : e.slot > Len(log[s])` |
 * | `heardOnce` | each server's promise or vote is counted once | `∀ s : distinct(promised[s]) ∧ ∀ p ∈ proposals[s] : distinct(p.accepted)` |
 *
 * @param language - the property constructors of the service.
 * @category Multi-Paxos
 */
export const boundedServerState = (
  { always }: Pick<Language<LocalStateVariables>, "always">,
  servers: ReadonlyArray<string>,
): Properties => asLemmas({
  oneVoteKept: always({ s: servers }, ({ state }, { s }) => {
    const { votes } = state[s] as Server
    return votes.every(({ slot }, index) => index === 0 || votes[index - 1].slot < slot)
  }),
  keptAhead: always({ s: servers }, ({ state }, { s }) => {
    const { ahead, log } = state[s] as Server
    return isDistinct(ahead.map(({ slot }) => slot)) && ahead.every(({ slot }) => slot > log.length)
  }),
  heardOnce: always({ s: servers }, ({ state }, { s }) => {
    const { role } = state[s] as Server
    if (role._tag === "Follower") return true
    return role._tag === "Candidate"
      ? isDistinct(role.promised)
      : role.proposals.every(({ accepted }) => isDistinct(accepted))
  }),
})

/**
 * The variables that the properties read: the servers' states, logs and status, and the clients' history.
 *
 * @category Multi-Paxos
 */
export type LeaderProgressVariables = Pick<CommonVariables<Processes>, "status" | "state"> & LogVariables & {
  readonly promised: RecordOf<string, Schema.Schema<number>>
}

/** The live leader that no live server has preempted, if any. */
const leaderOf = (s: State<LeaderProgressVariables>, servers: ReadonlyArray<string>): string | undefined => {
  const up = servers.filter((name) => s.status[name] === "up")
  return up.find((name) => {
    const { role } = s.state[name] as Server
    return role._tag === "Leader" && up.every((other) => (s.promised[other] ?? 0) <= role.ballot)
  })
}

/**
 * The guarantees of Multi-Paxos while there is a leader: a process that crashed catches up, and its retries are
 * answered. Both properties are true in a state without a leader, so check them together with {@link electsLeader}.
 * They say nothing about infinite runs.
 *
 * | property | meaning |
 * |---|---|
 * | `answersWhileLed` | in every terminal state with a leader, all requests have been answered |
 * | `learnsWhileLed` | in every terminal state with a leader, all live servers have the leader's log |
 *
 * They hold only if a quorum of each phase is eventually up.
 *
 * @param language - the property constructors of a service that records {@link clientHistoryRecording}.
 * @category Multi-Paxos
 */
export const progressWithLeader = (
  { deadlockFree }: Pick<Language<LeaderProgressVariables>, "deadlockFree">,
  servers: ReadonlyArray<string>,
): Properties => ({
  answersWhileLed: deadlockFree((s) =>
    leaderOf(s, servers) === undefined ||
    Object.values(s.history).every(({ abandoned = [], pending }) => pending === null && abandoned.length === 0)
  ),
  learnsWhileLed: deadlockFree((s) => {
    const leader = leaderOf(s, servers)
    return leader === undefined ||
      servers.every((name) => s.status[name] !== "up" || encode(s.log[name]) === encode(s.log[leader]))
  }),
})

/**
 * A leader is elected. A run may end without one only because the model bounds elections: every live follower has used
 * all its candidacies, and the candidate with the highest ballot has crashed.
 *
 * It holds only if a phase 1 quorum is eventually up.
 *
 * @param language - the property constructors of the service.
 * @param definition - the definition of the service.
 *
 * @category Multi-Paxos
 * @example
 * ```ts
 * import { check, unordered } from "touchstone"
 * import { majority, multiPaxos } from "touchstone/consensus"
 * import { clientHistoryRecording, counter, electsLeader } from "touchstone/spec/consensus"
 * import { Effect } from "effect"
 *
 * const definition = { quorums: majority(["s1", "s2"]), rounds: [1, 0] }
 * const service = multiPaxos({
 *   ...definition,
 *   object: counter,
 *   operations: ["increment"],
 *   requests: [0],
 *   network: unordered({ duplication: "unbounded" }),
 *   pacedRetransmission: false,
 *   recording: clientHistoryRecording,
 * })
 * const model = service.model({ electsLeader: electsLeader(service, definition) })
 * Effect.runSync(check(model)).verdict // => "holds"
 * ```
 */
export const electsLeader = (
  { deadlockFree }: Pick<Language<LeaderProgressVariables>, "deadlockFree">,
  { quorums: { members: servers }, rounds }: Pick<Parameters<typeof multiPaxos>[0], "quorums" | "rounds">,
): DeadlockFree =>
  deadlockFree((s) => {
    if (leaderOf(s, servers) !== undefined) return true
    const up = servers.filter((name) => s.status[name] === "up")
    return up.every((name) => {
      const { begun, role } = s.state[name] as Server
      return role._tag === "Follower"
        ? begun === rounds[servers.indexOf(name)]
        : up.some((other) => s.promised[other] > role.ballot)
    })
  })

/**
 * The clients' history and their replies.
 *
 * @category Multi-Paxos
 */
export type ClientReplyVariables = Pick<LogVariables, "history"> & {
  readonly replies: SetOf<Reply<string, Schema.Json>>
}

/**
 * A client that retries after a crash may report a result to its application twice, but it is always the same result.
 *
 * @category Multi-Paxos
 */
export const retriesReturnSameResult = (
  { always }: Pick<Language<ClientReplyVariables>, "always">,
  clients: ReadonlyArray<string>,
) =>
  always(
    { c: clients },
    ({ history, replies }, { c }) =>
      [...replies.where({ _tag: "Reply", from: c })].every(({ value }) =>
        history[c]?.completed.some(({ result }) => encode(result) === encode(value)) === true
      ),
  )

/** The ballot of the leader among some servers, if it has no open proposal and all of them have its log. */
export const convergedBallot = (s: State<LeaderProgressVariables>, servers: ReadonlyArray<string>): number | false => {
  const leader = leaderOf(s, servers)
  if (leader === undefined) return false
  const { log, role } = s.state[leader] as Server
  return role._tag === "Leader" && role.proposals.length === 0 &&
    servers.every((name) => (s.state[name] as Server).log.length === log.length) && role.ballot
}
