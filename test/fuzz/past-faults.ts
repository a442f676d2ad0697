/**
 * Faults that released versions of Raft and Multi-Paxos had, as seeded bugs.
 *
 * @module
 */
import { Struct } from "effect"
import { raftSabotage } from "../../model-check/suites/replication/raft-cluster/sabotage.ts"
import { type HandlerOverride, mapCommands, type SeededChange } from "../../model-check/suites/sabotage.ts"
import { counter } from "../../spec/consensus/multi-paxos.ts"
import { andThen, ignore } from "../../src/index.ts"
import { untyped } from "../../src/system/process/machine.ts"

/** A fault, with a general fuzzed configuration that finds it, and the property that it violates there first. */
export interface PastFault {
  readonly symptom: string
  readonly bug: SeededChange
  readonly configuration: string
  readonly property: string
}

const raft = raftSabotage(counter)
const servers = (change: SeededChange["change"] & {}): SeededChange => ({ target: "s", change })

const blankClient: SeededChange = { target: "c", change: () => ({ afterDataLoss: (state: unknown) => state }) }

/** The runtime dropped a step whose operation threw. */
const droppingFailures = (field: string): HandlerOverride => (original) => {
  const reaction = original()
  const answers = reaction._tag === "Next" ? Object.values<any>(reaction.state[field].answers) : []
  return answers.some(({ result }) => result._tag === "OperationFailed") ? ignore : reaction
}

const mapMessages = (change: (message: any, to: string, state: any) => unknown): HandlerOverride => (original) => {
  const reaction = original()
  const changed = (one: any) => ({ ...one, message: change(one.message, one.to, Object(reaction).state) })
  return mapCommands(reaction, (commands) => commands.map((one) => one._tag === "Send" ? changed(one) : one))
}

const resendingEntries = mapMessages((message, to, { log, role, snapshot }) => {
  const at = role.nextIndex?.[to] - 1 - snapshot.lastIncludedIndex
  if (message._tag !== "AppendEntries" || at < 0) return message
  const prevLogTerm = log[at - 1]?.term ?? snapshot.lastIncludedTerm
  return { ...message, prevLogIndex: role.nextIndex[to] - 1, prevLogTerm, entries: log.slice(at, at + 2) }
})

const toggling: SeededChange["change"] = ({ inputs }) => {
  const { addServer, removeServer } = inputs
  if (addServer === undefined) return {}
  const on: typeof addServer.on = (state, ...event) => {
    const added = addServer.on(state, ...event)
    return Object(added).state === state ? removeServer.on(state, ...event) : added
  }
  return { inputs: { ...inputs, addServer: { ...addServer, on } } }
}

const promisingAll: HandlerOverride = (original, state, { slot }) =>
  mapMessages((message) =>
    message._tag === "PartialPromise"
      ? { _tag: "Promise", ballot: message.ballot, votes: state.votes.filter((vote: any) => vote.slot >= slot) }
      : message
  )(original)

/** The faults of Raft. */
export const RAFT_FAULTS: ReadonlyArray<PastFault> = [
  {
    symptom: "a leader that joined, removed itself and restarted never campaigns",
    bug: servers(raft.joinedNeverCampaigns),
    configuration: "churn-all-faults-2",
    property: "recoversInTime",
  },
  {
    symptom: "a server that is being removed never campaigns",
    bug: servers(raft.removedNeverCampaigns),
    configuration: "everything-2",
    property: "recoversInTime",
  },
  {
    symptom: "a server with a new disk never catches up",
    bug: servers(raft.matchIndexKept),
    configuration: "replaced-all-faults-3",
    property: "recoversInTime",
  },
  {
    symptom: "a snapshot discards the entries that a lagging follower needs",
    bug: servers({
      receive: (original) => andThen(original(), (state) => untyped.next(Struct.omit(state, ["retained"]))),
    }),
    configuration: "everything-5",
    property: "retainsForFollowers",
  },
  {
    symptom: "each new entry is sent with all unacknowledged ones",
    bug: servers({ receive: { Request: resendingEntries } }),
    configuration: "everything-2",
    property: "sendsEntriesOnce",
  },
  {
    symptom: "a repeated add removes the server",
    bug: servers(toggling),
    configuration: "everything-5",
    property: "changesTakeEffect",
  },
  {
    symptom: "an operation that throws blocks all clients",
    bug: servers({ receive: droppingFailures("sessions") }),
    configuration: "basic-all-faults-3",
    property: "recoversInTime",
  },
  {
    symptom: "a new client starts below the live sessions",
    bug: servers({ receive: { Request: mapMessages((message) => Struct.omit(message, ["highest"])) } }),
    configuration: "everything-2",
    property: "reportsLiveSessions",
  },
  {
    symptom: "hints trap a client in a minority",
    bug: {
      target: "c",
      change: { timers: { retry: (original, state) => original({ ...state, redirectedBy: state.server }) } },
    },
    configuration: "store-all-faults-5",
    property: "recoversInTime",
  },
  {
    symptom: "a client that has lost its disk reuses its numbers",
    bug: blankClient,
    configuration: "basic-all-faults-3",
    property: "linearizable",
  },
]

/** The faults of Multi-Paxos. */
export const MULTI_PAXOS_FAULTS: ReadonlyArray<PastFault> = [
  {
    symptom: "a promise has all votes, however many",
    bug: servers({ receive: { Prepare: promisingAll } }),
    configuration: "all-faults-5",
    property: "messagesAreBounded",
  },
  {
    symptom: "a candidate that cannot receive raises its ballot forever",
    bug: servers({ timers: { election: (original, state) => original({ ...state, role: { _tag: "Follower" } }) } }),
    configuration: "all-faults-5",
    property: "recoversInTime",
  },
  {
    symptom: "a candidate that cannot receive keeps the others from campaigning",
    bug: servers({
      timers: { heartbeat: mapMessages((_, __, { role: { ballot, slot } }) => ({ _tag: "Prepare", ballot, slot })) },
    }),
    configuration: "all-faults-5",
    property: "recoversInTime",
  },
  {
    symptom: "an operation that throws blocks all clients",
    bug: servers({ receive: droppingFailures("applied") }),
    configuration: "all-faults-3",
    property: "recoversInTime",
  },
  {
    symptom: "a client that has lost its disk reuses its numbers",
    bug: blankClient,
    configuration: "all-faults-client-disks",
    property: "linearizable",
  },
]
