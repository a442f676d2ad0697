/**
 * The parts that the suites of replicated services share: workloads, features for pairwise coverage, and seeded bugs in
 * client sessions.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type Faults,
  ghost,
  type GhostStep,
  type Processes,
  range,
  register,
  type SequentialObject,
} from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { withChunkedTransfer } from "../../../src/replication/chunked-transfer.ts"
import type { ServiceRequests, SessionLimit } from "../../../src/replication/index.ts"
import { restricted } from "../restriction.ts"
import { type Change, type HandlerOverride, next } from "../sabotage.ts"

/** The object and the requests of a configuration. */
export interface Workload extends SessionLimit {
  /** Whether writers increment a counter. Unlike a write to a register, a second increment changes the result. */
  readonly counts?: boolean
  /** The number of requests of each writer. Defaults to 1. */
  readonly writes?: number
  /** The length above which a state transfer is split. By default, no model reaches it. */
  readonly chunkLength?: number
}

const READ = { _tag: "Read" }

const counter: SequentialObject<number, { readonly _tag: string }, Schema.Json> = {
  initial: 0,
  isQuery: ({ _tag }) => _tag === "Read",
  apply: (value, { _tag }) =>
    _tag === "Read" ? [value, { _tag: "ReadOk", value }] : [value + 1, { _tag: "IncrementOk", value: value + 1 }],
}
const value = register("v0")

/** The replicated object. */
export const objectOf = ({ counts = false }: Workload): SequentialObject<any, any, any> => counts ? counter : value

/** The clients: first the writers, then the readers. */
export const workloadOf = (
  { readers, reads = 1, writers }: { readonly writers: number; readonly readers: number; readonly reads?: number },
  { counts = false, writes = 1 }: Workload,
): ReadonlyArray<ServiceRequests> => [
  ...range(1, writers).map((writer) => ({
    operations: [counts ? { _tag: "Increment" } : { _tag: "Write", value: `v${writer}` }],
    requests: writes,
  })),
  ...range(1, readers).map(() => ({ operations: [READ], requests: reads })),
]

const TRANSFERS = ["State", "History", "DoViewChange", "StartView", "RecoveryResponse"]

/** The definition of a system whose servers use the workload's `chunkLength`. */
export const chunking = <D extends { readonly processes: Processes }>(definition: D, { chunkLength }: Workload): D => ({
  ...definition,
  processes: definition.processes.map((one) =>
    chunkLength === undefined || !("Chunk" in one.process.receive)
      ? one
      : {
        ...one,
        process: {
          ...one.process,
          ...withChunkedTransfer(one.process.wrapped!.roles!["unchunked"], TRANSFERS, chunkLength),
        },
      }
  ),
})

/** The number of requests of all clients, if none restarts. */
export const requestsOf = (...given: Parameters<typeof workloadOf>): number =>
  workloadOf(...given).reduce((sum, { requests }) => sum + Number(requests), 0)

/** The workload of the fuzzed configurations: a counter, and fewer sessions than there are clients. */
export const busy: Workload = { counts: true, writes: 2, maxSessions: 1 }

/** One server stops, one restarts, and one client restarts. */
export const everyCrash = (servers: ReadonlyArray<string>, clients: ReadonlyArray<string>): Faults => ({
  crashStop: { total: 1, of: servers },
  crashRecovery: {
    total: 2,
    each: 1,
    of: [...servers, ...clients],
    domains: [{ of: servers, maxConcurrent: 1, total: 1 }, { of: clients, maxConcurrent: 1, total: 1 }],
  },
})

/** One server is wrongly suspected, and one of these crashes. */
export const suspicionAnd = (fault: "crashRecovery" | "crashStop", of: ReadonlyArray<string>) => ({
  detector: { kind: "eventuallyPerfect", wrongSuspicions: 1 } as const,
  faults: { [fault]: { total: 1, of } },
})

/** The first client restarts. */
export const clientCrash: Faults = { crashRecovery: { total: 1, of: ["c1"] } }

/** A ghost that records whether a client has retried a request in a new view. */
export const retries = (clients: ReadonlyArray<string>) =>
  ghost({
    of: clients,
    schema: Schema.Boolean,
    initial: false,
    next: (retried, { event, reaction }: GhostStep<unknown>) =>
      retried || (event._tag === "Message" && event.message._tag === "NewView" && reaction.commands.length > 0),
  })

const isClient = (name: string): boolean => /^c\d/.test(name)
const clientsIn = ({ state }: AnyState) => Object.keys(state).filter(isClient)
const serversIn = ({ state }: AnyState) => Object.keys(state).filter((name) => /^[rs]\d/.test(name))
const completedIn = ({ history }: AnyState): ReadonlyArray<any> =>
  Object.values<any>(history).flatMap(({ completed }) => completed)

/** The features of every replicated service. `retry` needs the ghost {@link retries}, named `retried`. */
export const serviceFeatures = {
  reads: (s: AnyState) => completedIn(s).some(({ operation }) => operation._tag === "Read"),
  retry: (s: AnyState) => clientsIn(s).some((client) => s.retried[client]),
  expiry: (s: AnyState) => serversIn(s).some((server) => s.state[server].sessions?.expiry?.upTo > 0),
  clientRestart: (s: AnyState) => clientsIn(s).some((client) => s.state[client].reserved !== undefined),
  // The budget `crashRecovery` alone does not tell a server's crash from a client's.
  serverRestart: (s: AnyState) =>
    serversIn(s).some((name) => s.leftOf.crashRecovery[name] === 0 && s.status[name] === "up"),
}

/** The feature `join`: the last server, which is not in the first view, has received the state. */
export const hasJoined = (s: AnyState): boolean => s.state[serversIn(s).toSorted().at(-1)!].sessions !== null

/** A request completes. */
export const completes = (before: AnyState, after: AnyState): boolean =>
  completedIn(after).length > completedIn(before).length

/** Six witnesses that cover every pair of these features and fault kinds: each joins two of four groups. */
export const everyPair = (...names: ReadonlyArray<string>): ReadonlyArray<string> => {
  const groups = [0, 1, 2, 3].map((group) => names.filter((_, index) => index % 4 === group))
  return groups.flatMap((first, index) => groups.slice(index + 1).map((second) => [...first, ...second].join(" + ")))
}

/** s2 joins s1, which then stops or restarts. No protocol can survive an earlier failure of the only copy. */
export const leaderFailsAfterJoin = {
  faults: { crashStop: { total: 1, of: ["s1"] }, crashRecovery: { total: 1, of: ["s1"] } },
  timers: restricted(
    "s1 fails only once s2 has the state",
    (action, s) => !/(crash|stop)$/i.test(action) || s.state.s2.sessions !== null,
  ),
}

/** Seeded bug: a restarted client numbers its requests from 1 again. */
export const reusesNumbers: Change = { restart: (_, state) => next(state) }

const changingSessions = (change: (sessions: any) => object): HandlerOverride => (original, state) =>
  original({ ...state, sessions: state.sessions && { ...state.sessions, ...change(state.sessions) } })

/** Seeded bug: a server executes the requests in these messages without consulting the session table. */
export const executesAgain = (...tags: ReadonlyArray<string>): Change => ({
  receive: Object.fromEntries(tags.map((tag) => [tag, changingSessions(() => ({ answers: {} }))])),
})

/** Seeded bug: a server treats a client whose session has expired as a new one. */
export const forgetsExpiry: Change = {
  receive: changingSessions(({ expiry }) => ({ expiry: { ...expiry, upTo: 0 } })),
}

/** Seeded bug: a `Join` that cannot be served yet is dropped. */
export const dropsJoin: Change = {
  receive: {
    Join: (original, state) => {
      const reaction = original()
      return reaction._tag === "Next" && reaction.state.vacancy !== undefined ? next(state) : reaction
    },
  },
}
