/**
 * Clusters of Raft as the suite explores them: what may go wrong, and what is claimed.
 *
 * @module
 */
import { Schema } from "effect"
import { counter } from "../../../../spec/consensus/multi-paxos.ts"
import { askedAndReplied } from "../../../../spec/consensus/replicated-log.ts"
import { conduct, keeping } from "../../../../spec/replication/conduct.ts"
import {
  achievesWhileLed,
  catchUp,
  changingMembers,
  raftClusterProperties,
  refinesRaft,
  replicatedService,
  seekingClients,
  serviceAnswers,
  simulatedRaft,
  simulatingRaft,
} from "../../../../spec/replication/index.ts"
import { lastIndex } from "../../../../spec/replication/raft-cluster.ts"
import { clientRules, raftLemmas, raftRules, settles } from "../../../../spec/replication/raft-lemmas.ts"
import { lasts } from "../../../../spec/timer-discipline.ts"
import {
  type Faults,
  fifo,
  isQuiet,
  type Model,
  names,
  type Network,
  range,
  type StateOf,
  system,
  unordered,
  variant,
} from "../../../../src/index.ts"
import {
  type HeartbeatClock,
  raftCluster,
  type RaftSeeking,
  type raftServer,
} from "../../../../src/replication/index.ts"
import type { ConstantsOf } from "../../../suite-definition/constant.ts"
import { type Claim, claims, type Timing } from "../../claims.ts"
import { withTiming } from "../../consensus/timers.ts"
import { atLeast } from "../../constants.ts"
import { type Past, withPast } from "./past.ts"
import { stepsWhen } from "./steps-when.ts"

/** What a configuration of the suite says. */
export const constants = {
  terms: Schema.Array(Schema.Int.check(Schema.isGreaterThanOrEqualTo(0))).annotate({
    description: "for each server the last term in which it becomes a candidate",
  }),
  clients: atLeast(0, "clients"),
  requests: atLeast(0, "requests of each client, one after the other"),
  crashes: atLeast(0, "crashes, each followed by a recovery"),
}

type Constants = ConstantsOf<typeof constants>

/** What may go wrong. */
interface Circumstances extends Timing {
  readonly faults?: Faults
  readonly network?: Network
  readonly takesSnapshots?: boolean
  readonly clock?: HeartbeatClock
  /** How clients find the leader themselves, if they do. */
  readonly seeking?: RaftSeeking & { readonly numbers: number }
  /** Who is a member at first, and how many changes of that there are. */
  readonly members?: ReadonlyArray<string>
  readonly changes?: number
  /** What servers have on their disks at first; nothing unless given. */
  readonly past?: Past
  /** Whether it is remembered which rules are broken: by clients, if they are seeking, and else by servers. */
  readonly isWatched?: boolean
}

type Server = StateOf<ReturnType<typeof raftServer>>

const serversOf = ({ terms }: Constants) => names("s", terms.length)
const termsOf = ({ terms }: Constants) => Object.fromEntries(terms.map((last, index) => [`s${index + 1}`, last]))

const clusters = (
  constants: Constants,
  {
    clock,
    faults = {},
    isWatched = false,
    network = fifo(),
    past,
    seeking,
    takesSnapshots = false,
    members,
    changes = 0,
  }: Circumstances,
) => {
  const { clients, requests } = constants
  const servers = serversOf(constants)
  const { definition } = raftCluster({
    object: counter,
    servers,
    terms: termsOf(constants),
    clients: range(1, clients).map(() => ({ operations: ["increment"], requests })),
    network,
    faults,
    takesSnapshots,
    changes,
    ...members !== undefined && { members },
    ...clock !== undefined && { clock },
    ...seeking !== undefined && { seeking },
    recording: askedAndReplied,
  })
  const simulated = simulatedRaft(servers as [string, ...Array<string>])
  const watching = isWatched && {
    conduct: seeking === undefined
      ? conduct(servers, raftRules)
      : conduct(names("c", clients), clientRules(seeking.numbers)),
  }
  return system({
    ...definition,
    processes: past === undefined ? definition.processes : withPast(definition.processes, past),
    ghosts: { simulated, ...watching },
  })
}

type Claims = Claim<ReturnType<typeof clusters>, Constants, Circumstances>

/** What clients see. */
export const looksLikeOne: Claims = (system, { clients, requests }) =>
  replicatedService(system, { object: counter, requests: clients * requests })

/** What clients do that find the leader themselves. */
export const seek: Claims = (system, { clients, requests }) =>
  seekingClients(system, { clients: names("c", clients), requests })

/** What holds whatever arrives, and when. */
export const safe: Claims = (system, constants) => ({
  ...looksLikeOne(system, constants, {}),
  ...raftClusterProperties(system, { object: counter, terms: termsOf(constants) }),
})

/** Why it is safe, where servers are watched. */
export const lemmas: Claims = (system, constants) => ({
  ...raftLemmas(system, serversOf(constants)),
  ...keeping(system, raftRules),
})

/** Where all that is sent arrives, once. */
export const settled: Claims = (system, constants) => settles(system, serversOf(constants))

/** Where all that is sent arrives, or is sent again. */
export const achieves: Claims = (system, constants) => ({
  achievesWhileLed: achievesWhileLed(system, {
    clients: names("c", constants.clients),
    servers: serversOf(constants),
  }),
})

/** Who has missed what the first leader has committed does not stay behind the second one. */
export const catches: Claims = (system, constants) => ({
  catchUp: catchUp(system, { leader: "s2", servers: serversOf(constants) }),
})

/** Where members may change. */
export const changes: Claims = (system, constants, { changes = 0, members = serversOf(constants) }) =>
  changingMembers(system, { changes, first: members, servers: serversOf(constants) })

/** How long servers wait, unless they are told otherwise. */
export const inTime: Claims = (system) => lasts(system, "s1", { heartbeat: 1, election: 2 })

/** How long a client waits for an answer, and how it numbers its requests. */
export const patience: Claims = (system, _, { seeking: { numbers, patience = 1 } = { numbers: 1 } }) => ({
  ...lasts(system, "c1", { retry: patience }),
  ...keeping(system, clientRules(numbers)),
})

/** Where one server alone may lead. */
export const answers: Claims = (system, { clients }) => ({ answers: serviceAnswers(system, names("c", clients)) })

/** Where it is remembered what the steps mean to the abstract Raft: they are steps of that. */
export const simulates: Claims = (system, constants) => {
  const { clients, requests, terms } = constants
  const last = Math.max(...terms)
  return refinesRaft(system, { servers: serversOf(constants), terms: last, entries: last * clients * requests })
}

export const { broken, claiming, violating } = claims(clusters, [safe, simulates, achieves, answers], {})

/** A leader sends heartbeats when nothing is on its way, and somebody has yet to learn something. */
export const patient = (model: Model<any>): Model<any> =>
  withTiming(
    model,
    "heartbeats when needed",
    "a leader sends a heartbeat only when no message is in flight and a follower has something to learn",
    (s, { process, timer }) => {
      if (timer !== "heartbeat") return true
      if (!isQuiet(s)) return false
      const { commitIndex, currentTerm, log, role, snapshot } = s.state[process] as Server
      const members = log.findLast(({ members }) => members !== null)?.members ?? snapshot.members
      if (role._tag !== "Leader") return false
      return Object.entries(role.matchIndex).some(([follower, matched]) => {
        const other = s.state[follower] as Server
        return members.includes(follower) && s.status[follower] === "up" &&
          (matched < snapshot.lastIncludedIndex + log.length || other.commitIndex < commitIndex ||
            other.currentTerm > currentTerm)
      })
    },
  )
/** The same, and the client asks when it has heard of a leader. */
export const askingLeaders = (model: Model<any>): Model<any> =>
  stepsWhen(patient(model), "asking a leader", "c1 sends a request only after it has heard of a leader", {
    "c1.ask": ({ state }) => state.c1.view.number > 0,
  })
/** The same, and a client asks again when nothing is on its way. */
export const retrying = (model: Model<any>): Model<any> =>
  withTiming(
    patient(model),
    "asking again",
    "a client retries only when no message is in flight",
    (s, { timer }) => timer !== "retry" || isQuiet(s),
  )
/** The same, and members change in the first three entries only: a log that is cut would have room for more and more changes. */
export const changingTwice = (model: Model<any>): Model<any> => {
  const isEarly = (server: string) => ({ state }: any) => lastIndex(state[server]) < 3
  return stepsWhen(patient(model), "changing early", "membership changes only in the first three log entries", {
    "s1.change": isEarly("s1"),
    "s2.change": isEarly("s2"),
  })
}
/** The same, and it is remembered what the steps of the servers mean to the abstract Raft. */
export const simulated = (model: Model<any>): Model<any> => simulatingRaft(patient(model))

/**
 * The third server is cut off from the first one for good, and from the second one until that leads: when the first one has committed all that is asked for. So it has
 * missed several entries, of an earlier term, when it hears of its leader; and if there are snapshots, the leader has nothing else to give.
 */
export const fallingBehind = (requests: number) => (model: Model<any>): Model<any> => {
  const inTurn = withTiming(
    patient(model),
    "leading in turn",
    "s2 starts an election only after s1 has committed all requests",
    (s, { process, timer }) =>
      timer !== "election" || process !== "s2" || (s.state["s1"] as Server).commitIndex >= requests,
  )
  const leads = (s: any): boolean => (s.state.s2 as Server).role._tag === "Leader"
  const { deliver, "s2.compact": compact } = model.actions
  const behind = variant(inTurn, `${inTurn.name}, and one falls behind`, () => ({
    assumption: "s3 receives nothing from s1, and nothing else until s2 leads; only s2 compacts its log, as the leader",
    actions: {
      deliver: {
        ...deliver!,
        run: (s: any, args: any) => {
          const { from, to } = args.channel
          if (to !== "s3") return deliver!.run(s, args)
          return from === "s1" ? { channels: { "s1 → s3": [] } } : leads(s) && deliver!.run(s, args)
        },
      },
      ...compact !== undefined && {
        "s1.compact": { ...compact, run: () => false },
        "s2.compact": { ...compact, run: (s: any, args: any) => leads(s) && compact.run(s, args) },
        "s3.compact": { ...compact, run: () => false },
      },
    },
  }))
  // That others may not lead any more excuses nothing that a leader does not do.
  return { ...behind, boundOf: () => undefined }
}

/** Servers may crash: all, unless given. */
export const crashing =
  ({ of, ...more }: Circumstances & { readonly of?: ReadonlyArray<string> } = {}) =>
  (constants: Constants): Circumstances => ({
    faults: { crashRecovery: { total: constants.crashes, of: of ?? serversOf(constants) } },
    timers: patient,
    ...more,
  })

/** What is sent may arrive again forever. */
export const repeating: Circumstances = { network: unordered({ duplication: "unbounded" }) }

/** Servers are watched, and leaders are patient. */
export const watched: Circumstances = { isWatched: true, timers: patient }
