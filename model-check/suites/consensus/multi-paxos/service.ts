/**
 * The Multi-Paxos models of the suite, with their faults and properties.
 *
 * @module
 */
import { Schema } from "effect"
import { multiPaxosLemmas } from "../../../../spec/consensus/ballot-lemmas.ts"
import {
  allClientsGetResponses,
  boundedServerState,
  counter,
  electsLeader,
  multiDecree,
  progressWithLeader,
  retriesReturnSameResult,
} from "../../../../spec/consensus/multi-paxos.ts"
import { multiPaxosNacks } from "../../../../spec/consensus/nack.ts"
import { answers, clientHistoryRecording } from "../../../../spec/consensus/replicated-log.ts"
import { slotVotes, withSlotVotes } from "../../../../spec/consensus/slot-votes.ts"
import { logWaits } from "../../../../spec/consensus/timer-discipline.ts"
import { asLemma } from "../../../../spec/lemma.ts"
import {
  flexible,
  majority,
  multiPaxos,
  type multiPaxosClient,
  type multiPaxosServer,
  type QuorumSystem,
} from "../../../../src/consensus/index.ts"
import {
  type AnyModel,
  type Budget,
  encode,
  fifo,
  names,
  type Network,
  type Properties,
  range,
  type StateOf,
  system,
  unordered,
  variant,
  view,
} from "../../../../src/index.ts"
import type { ConstantsOf } from "../../../suite-definition/constant.ts"
import type { Configuration } from "../../../suite-definition/suite.ts"
import { overriding } from "../../../suite-definition/used-constants.ts"
import { atLeast } from "../../constants.ts"
import { swap, SWAPS } from "../../falsy-values.ts"
import { countingOnRepeats } from "../../repeats.ts"
import { restricted } from "../../restriction.ts"
import { violated, type Violation } from "../../rows.ts"
import { type Change, type Sabotage, sabotage } from "../../sabotage.ts"
import { ballotAbstraction, retransmissionCount, withLongTimeouts, withTiming } from "../timers.ts"

/** The constants of the suite. */
export const constants = {
  servers: atLeast(1, "servers"),
  leaders: atLeast(0, "servers that may lead, starting from the first"),
  clients: atLeast(1, "clients"),
  requests: atLeast(0, "sequential requests per client"),
  decrements: Schema.Boolean.annotate({ description: "whether a client may choose to decrement the counter" }),
  contacts: Schema.Literals(["all", "own"]).annotate({
    description: "the servers that a client contacts: all, or only its own (c1 contacts s1, c2 contacts s2)",
  }),
  candidacies: atLeast(1, "maximum candidacies per potential leader"),
  crashes: atLeast(0, "crashes, each followed by a recovery"),
  crashing: atLeast(0, "servers that may crash, starting from the first"),
  clientsCrash: Schema.Boolean.annotate({ description: "whether clients may crash" }),
  stops: atLeast(0, "servers that crash permanently"),
  stopping: Schema.Literals(["all", "followers"]).annotate({
    description: "the servers that may crash permanently: all, or those that never lead",
  }),
  network: Schema.Literals(["kept", "dropped", "fifo"]).annotate({
    description:
      "kept: a message can be redelivered forever, or stay pending; dropped: it is delivered once; fifo: once, and in order",
  }),
  losses: atLeast(0, "messages that may be lost"),
  negativeAnswers: Schema.Boolean.annotate({ description: "whether servers send nacks" }),
  acknowledgedHeartbeats: Schema.Boolean.annotate({
    description: "whether servers retransmit only what a peer reports missing",
  }),
}

type Constants = ConstantsOf<typeof constants>

type Servers = ReadonlyArray<string>

/** The arguments of `multiPaxos` for some constants. */
export const definitionOf = (
  {
    acknowledgedHeartbeats,
    candidacies,
    clients,
    clientsCrash,
    contacts,
    crashes,
    crashing,
    decrements,
    leaders,
    losses,
    negativeAnswers,
    network,
    requests,
    servers,
    stopping,
    stops,
  }: Constants,
  quorums: (servers: Servers) => QuorumSystem,
) => ({
  object: counter,
  operations: decrements ? ["increment", "decrement"] : ["increment"],
  quorums: quorums(names("s", servers)),
  rounds: range(1, servers).map((index) => index <= leaders ? candidacies : 0),
  requests: range(1, clients).map(() => requests),
  contacts: names("c", clients).map((_, index) => contacts === "all" ? names("s", servers) : [`s${index + 1}`]),
  profile: "full" as const,
  ...!negativeAnswers && { sendsNacks: false },
  ...!acknowledgedHeartbeats && { acknowledgedHeartbeats: false, pacedRetransmission: false },
  network: network === "fifo"
    ? fifo({ loss: losses })
    : unordered({ loss: losses, duplication: network === "kept" ? "unbounded" : 0 }),
  faults: {
    crashRecovery: {
      total: crashes,
      of: [...names("s", servers).slice(0, crashing), ...clientsCrash ? names("c", clients) : []],
    },
    crashStop: { total: stops, of: names("s", servers).slice(stopping === "all" ? 0 : leaders) },
  },
  recording: clientHistoryRecording,
})

type ServerState = StateOf<ReturnType<typeof multiPaxosServer>>
type ClientState = StateOf<ReturnType<typeof multiPaxosClient>>
/** The definition of a service, with any object. */
export type Definition =
  & Omit<ReturnType<typeof definitionOf>, "object" | "operations">
  & Pick<Parameters<typeof multiPaxos>[0], "object" | "operations">
type Service = ReturnType<typeof withSlotVotes<typeof clientHistoryRecording>>
type PropertySet = (service: Service, definition: Definition) => Properties

/** All requests are answered. For configurations in which every needed process recovers. */
export const answering: PropertySet = (service, { requests }) => ({
  answers: answers(service, { requests: requests.reduce((sum, count) => sum + count, 0) }),
})

/**
 * For configurations with permanent failures: a leader is elected, it answers all requests, and all servers catch up.
 */
export const leaderProgress: PropertySet = (service, definition) => ({
  ...progressWithLeader(service, definition.quorums.members),
  electsLeader: electsLeader(service, definition),
})

/** For configurations in which clients crash: a retry returns the same result. */
export const consistentRetries: PropertySet = (service, { requests }) => ({
  toldAlike: retriesReturnSameResult(service, names("c", requests.length)),
})

/** For networks that retain messages: every `Prepare` and `Accept` gets a response. */
export const acceptorsRespond: PropertySet = (service, { quorums }) => multiPaxosNacks(service, quorums.members)

/** The step lemmas about ballots. */
export const lemmas: PropertySet = (service, { quorums }) => multiPaxosLemmas(service, quorums.members)

/** The properties that every configuration checks. */
export const always: PropertySet = (service, definition) => ({
  ...multiDecree(service, definition),
  ...boundedServerState(service, definition.quorums.members),
  ...logWaits(service, {
    rounds: Object.fromEntries(definition.rounds.map((count, index) => [`s${index + 1}`, count])),
    clients: names("c", definition.requests.length),
  }),
})

/** Builds the service. On networks that deliver each message once, a ghost counts retransmissions. */
export const serviceOf = ({ network }: Constants, definition: Definition, believed = definition): Service => {
  const service = withSlotVotes(multiPaxos(believed), definition)
  if (network === "kept") return service
  const repeated = retransmissionCount(service.definition.processes.map(({ name }) => name))
  return system({ ...service.definition, ghosts: { ...service.definition.ghosts!, repeated } })
}

/** Marks a configuration whose properties must hold without redelivery. */
export const withoutRedelivery: PropertySet = () => ({})

/**
 * Collects the properties. Under unbounded duplication, terminal-state properties may rely on redelivery, unless the
 * list includes `withoutRedelivery`.
 */
const propertiesOf = (
  { network }: Constants,
  service: Service,
  definition: Definition,
  propertySets: ReadonlyArray<PropertySet>,
): Properties => {
  const properties = Object.assign(
    {},
    ...[always, ...propertySets].map((propertySet) => propertySet(service, definition)),
  )
  return network === "kept" && !propertySets.includes(withoutRedelivery) ? countingOnRepeats(properties) : properties
}

/** Assumes long timeouts on networks that deliver each message once. */
const timed = ({ losses, network }: Constants, model: AnyModel, { quorums }: Definition): AnyModel =>
  network === "kept" ? model : withLongTimeouts(model, { losses, servers: quorums.members })

/** Builds the model of a service with these quorums, and these properties in addition to the safety properties. */
export const serve =
  (quorums: (servers: Servers) => QuorumSystem, ...propertySets: ReadonlyArray<PropertySet>) =>
  (constants: Constants): AnyModel => {
    const definition = definitionOf(constants, quorums)
    const service = serviceOf(constants, definition)
    return timed(constants, service.model(propertiesOf(constants, service, definition, propertySets)), definition)
  }

/**
 * A row with a seeded bug, in the servers by default. With `believes`, the processes are built from a different
 * definition than their specification.
 */
export const broken = (
  name: string,
  description: string,
  { believes = (definition) => definition, bug = {}, quorums = majority, target = "s", ...row }:
    & Violation<Constants>
    & {
      readonly bug?: Change
      readonly believes?: (definition: Definition) => Definition
      readonly quorums?: (servers: Servers) => QuorumSystem
      readonly target?: "s" | "c"
    },
) => {
  const model = (constants: Constants) => {
    const definition = definitionOf(constants, quorums)
    const service = serviceOf(constants, definition, believes(definition))
    const propertySets = [
      slotVotes,
      answering,
      leaderProgress,
      consistentRetries,
      acceptorsRespond,
      lemmas,
      ownContacts,
    ]
    const model = sabotage(
      service,
      { target, change: bug, property: row.violates },
      (broken) => propertiesOf(constants, broken, definition, propertySets),
    )
    return timed(constants, model, definition)
  }
  return violated(name, description, { ...row, model })
}

/** Builds the model of a service with falsy values, optionally with a seeded bug. */
export const swapping = (bug?: Sabotage) => (constants: Constants): AnyModel => {
  const definition = definitionOf(constants, majority)
  const swapped = { ...definition, object: swap, operations: SWAPS }
  const service = serviceOf(constants, swapped)
  const all = (made: Service) => propertiesOf(constants, made, swapped, [answering])
  const model = bug === undefined
    ? service.model(all(service))
    : sabotage(service, bug, all)
  return timed(constants, model, definition)
}

/** All servers must vote, so any single server can take over. */
export const onePromiseElects = (servers: Servers): QuorumSystem =>
  flexible(servers, { phase1: 1, phase2: servers.length })

/** A single vote chooses an entry, so a leader needs promises from all servers. */
export const oneVoteChooses = (servers: Servers): QuorumSystem =>
  flexible(servers, { phase1: servers.length, phase2: 1 })

/**
 * Makes the two servers of {@link onePromiseElects} lead in turn. The first leads once both clients have a request. The
 * second leads once the first has voted for both requests. The first leads again once it has voted for one request in
 * two slots, and re-proposes both.
 */
export const inTurn = (
  { model, ...configuration }: Configuration<typeof constants>,
): Configuration<typeof constants> => ({
  ...configuration,
  model: (constants) =>
    withTiming(
      model(constants),
      "leading in turn",
      "s1 runs first, once both clients have a request; s2 runs once, after two votes; s1 runs again only if an entry has two slots",
      ({ state }, { process, timer }) => {
        if (timer !== "election") return true
        const { begun, votes } = state["s1"] as ServerState
        const hasRequest = (client: string) => (state[client] as ClientState).asked !== null
        if (begun === 0) return process === "s1" && hasRequest("c1") && hasRequest("c2")
        if (process === "s2") return votes.length === 2 && (state["s2"] as ServerState).begun === 0
        return new Set(votes.map(({ entry }) => encode(entry))).size < votes.length
      },
    ),
})

/** Delivers no `Chosen`, to save states. Only leaders learn entries, so every candidate lags. */
export const unannounced = (modelOf: (constants: Constants) => AnyModel) => (constants: Constants): AnyModel =>
  restricted("no Chosen message arrives", (_, __, { envelope }) => envelope?.message._tag !== "Chosen")(
    modelOf(constants),
  )

/** Partitions the two leaders from each other, so that they meet only in the other servers' promises and votes. */
export const leadersApart = (modelOf: (constants: Constants) => AnyModel) => (constants: Constants): AnyModel =>
  restricted(
    "no message between s1 and s2 arrives",
    (_, __, { envelope }) => ![envelope?.from, envelope?.to].every((end) => end === "s1" || end === "s2"),
  )(modelOf(constants))

/** Clients send only to their contacts. */
export const ownContacts: PropertySet = (service, { contacts, quorums }) => ({
  askingTheirOwn: asLemma(service.always(
    { c: names("c", contacts.length), s: quorums.members },
    (state, { c, s }) =>
      contacts[Number(c.slice(1)) - 1].some((contact) => contact === s) ||
      !state.network.some({ _tag: "Envelope", from: c, to: s }),
  )),
})

/** A witness that a request can appear twice in a log. */
export const repeating: PropertySet = (service, { quorums }) => ({
  mayStandTwice: service.reachable({ s: quorums.members }, ({ log }, { s }) => {
    const entries = (log[s] ?? []).filter(({ _tag }) => _tag === "Operation").map((entry) => encode(entry))
    return new Set(entries).size < entries.length
  }),
})

/** A model that checks that every request is eventually answered, optionally with a seeded bug. */
const livenessModel = (
  constants: Constants,
  definition: { readonly rounds: ReadonlyArray<Budget>; readonly network: Network },
  bug?: Omit<Sabotage, "property">,
): AnyModel => {
  const leaders = definition.rounds.filter((rounds) => rounds !== 0).length
  const replaced = overriding(constants, { leaders, candidacies: 1, network: "kept", losses: 0 })
  const { recording: _, ...given } = definitionOf(replaced, majority)
  const system = multiPaxos({ ...given, ...definition })
  const propertySets = (of: typeof system) => ({
    everybodyIsAnswered: allClientsGetResponses(of, names("c", constants.clients)),
  })
  return bug === undefined
    ? system.model(propertySets(system))
    : sabotage(system, { ...bug, property: "everybodyIsAnswered" }, propertySets)
}

/** The first server leads, any message can be lost at any time, and waiting processes retransmit. */
export const lossy = (bug?: Omit<Sabotage, "property">) => (constants: Constants): AnyModel =>
  livenessModel(constants, { rounds: [1, 0], network: unordered({ loss: "unbounded", duplication: "unbounded" }) }, bug)

/**
 * Two servers become candidates without bound, each as soon as it follows the other. The client retries when it has had
 * no response, and servers do not retransmit messages that are still in flight.
 */
export const duellingLeaders = (constants: Constants): AnyModel => {
  const rounds = names("s", constants.servers).map(() => "unbounded" as const)
  const guarded = withTiming(
    livenessModel(constants, { rounds, network: fifo() }),
    "each a candidate as soon as it follows",
    "only followers start elections, and nothing is retransmitted while a message that it waits for is in flight",
    ({ channels, state }, { process, timer }) => {
      if (timer === "election") return (state[process] as ServerState).role._tag === "Follower"
      const isAwaited = (channel: string) => timer !== "retry" || channel.includes(process)
      return Object.entries(channels).every(([channel, { length }]) => length === 0 || !isAwaited(channel))
    },
  )
  const bounded = variant(guarded, guarded.name, () => ({
    constraint: ({ promised }) => Object.values(promised as object).every((ballot) => ballot < 4),
  }))
  return view(bounded, ballotAbstraction(constants.servers))
}

/** Three servers with one leader, one client with one request, and no faults. Two rules are off, to save states. */
export const base = {
  servers: 3,
  leaders: 1,
  clients: 1,
  requests: 1,
  decrements: false,
  contacts: "all",
  candidacies: 1,
  crashes: 0,
  crashing: 3,
  clientsCrash: false,
  stops: 0,
  stopping: "followers",
  network: "kept",
  losses: 0,
  negativeAnswers: false,
  acknowledgedHeartbeats: false,
} as const
/** The same with all rules of a deployment. */
export const deployed = { ...base, negativeAnswers: true, acknowledgedHeartbeats: true } as const
/** Two clients. */
export const stable = { ...base, clients: 2 }
/** Two servers lead in turn. */
export const changing = { ...base, leaders: 2, requests: 2 }
/** The leader can crash, and lead again. */
export const leadingAgain = { ...base, candidacies: 2, crashes: 1, crashing: 1 } as const
/** A client crashes between its requests. */
export const clientCrashing = { ...base, requests: 2, crashes: 1, crashing: 0, clientsCrash: true } as const
/** One message is lost, and early messages are dropped. */
export const oneLoss = { ...deployed, losses: 1, network: "dropped" } as const
/** Two of five servers stop. */
export const fiveServers = { ...base, servers: 5, stops: 2 } as const
/** The first server leads again after the second. */
export const twice = { ...stable, servers: 2, leaders: 2, candidacies: 2 } as const
/** Each leader receives a different request, so two entries compete for one slot. */
export const rivals = { ...base, leaders: 2, clients: 2, contacts: "own" } as const
/** Two servers, which lead in turn. */
export const pair = { ...rivals, servers: 2 } as const
/** The first server, which leads, crashes. */
export const oneCrash = { crashes: 1, crashing: 1 } as const
/** Servers send nacks. */
export const withNacks = { ...base, negativeAnswers: true } as const
