/**
 * Services of Multi-Paxos as the suite explores them: what may go wrong, and what is claimed.
 *
 * @module
 */
import { Schema } from "effect"
import {
  counter,
  everybodyIsAnswered,
  keptOnce,
  multiDecree,
  toldAlike,
  whileLed,
} from "../../../../spec/consensus/multi-paxos.ts"
import { logAnswers } from "../../../../spec/consensus/nack.ts"
import { answers, askedAndReplied } from "../../../../spec/consensus/replicated-log.ts"
import { slotVotes, withSlotVotes } from "../../../../spec/consensus/slot-votes.ts"
import { logWaits } from "../../../../spec/consensus/timer-discipline.ts"
import {
  flexible,
  majority,
  multiPaxos,
  type multiPaxosClient,
  type multiPaxosServer,
  type QuorumSystem,
} from "../../../../src/consensus/index.ts"
import {
  type Budget,
  encode,
  fifo,
  type Model,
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
import { type Configuration, violated } from "../../../suite-definition/suite.ts"
import { atLeast } from "../../constants.ts"
import { countingOnRepeats } from "../../repeats.ts"
import { type Change, type Sabotage, sabotage } from "../../sabotage.ts"
import { ballotsThatGrow, patient, timesRepeated, withTiming } from "../timers.ts"

/** What a configuration of the suite says. */
export const constants = {
  servers: atLeast(1, "servers"),
  leaders: atLeast(0, "servers that may become a leader, the first ones"),
  clients: atLeast(1, "clients"),
  requests: atLeast(0, "requests of each client, one after the other"),
  decrements: Schema.Boolean.annotate({ description: "whether a client may choose to decrement the counter" }),
  contacts: Schema.Literals(["all", "own"]).annotate({
    description: "the servers that a client asks: all, or the first client the first one, the second the second one",
  }),
  candidacies: atLeast(1, "how often each of the leaders may become a candidate"),
  crashes: atLeast(0, "crashes, each followed by a recovery"),
  crashing: atLeast(0, "servers that may crash, the first ones"),
  clientsCrash: Schema.Boolean.annotate({ description: "whether clients may crash" }),
  stops: atLeast(0, "servers that stop"),
  stopping: Schema.Literals(["all", "followers"]).annotate({
    description: "the servers that may stop: all, or those that never lead",
  }),
  network: Schema.Literals(["kept", "dropped", "fifo"]).annotate({
    description:
      "kept: what was sent may arrive again forever, or wait; dropped: it arrives once, and is gone; fifo: moreover in order",
  }),
  losses: atLeast(0, "messages that may be lost"),
  negativeAnswers: Schema.Boolean.annotate({ description: "whether servers tell who is outbid" }),
}

type Constants = ConstantsOf<typeof constants>

type Servers = ReadonlyArray<string>

const definitionOf = (
  {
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
  ...!negativeAnswers && { negativeAnswers },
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
  recording: askedAndReplied,
})

type ServerState = StateOf<ReturnType<typeof multiPaxosServer>>
type ClientState = StateOf<ReturnType<typeof multiPaxosClient>>
type Definition = ReturnType<typeof definitionOf>
type Service = ReturnType<typeof withSlotVotes<typeof askedAndReplied>>
type Claims = (service: Service, definition: Definition) => Properties

/** Where nobody is missing for good, every request is answered. */
export const answering: Claims = (service, { requests }) => ({
  answers: answers(service, { requests: requests.reduce((sum, count) => sum + count, 0) }),
})

/** Where somebody may be missing for good: all who were asked are answered while somebody leads, and all servers learn. */
export const led: Claims = (service, { quorums }) => whileLed(service, quorums.members)

/** Where clients crash: they are told the same again. */
export const told: Claims = (service, { requests }) => ({ toldAlike: toldAlike(service, names("c", requests.length)) })

/** Where whatever is sent stays on its way: all that is asked is answered. */
export const asked: Claims = (service, { quorums }) => logAnswers(service, quorums.members)

/** What holds of all services with these quorums. */
const always: Claims = (service, definition) => ({
  ...multiDecree(service, definition),
  ...keptOnce(service, definition.quorums.members),
  ...logWaits(service, {
    rounds: Object.fromEntries(definition.rounds.map((count, index) => [`s${index + 1}`, count])),
    clients: names("c", definition.requests.length),
  }),
})

/** A service; where messages arrive once, it is remembered how often its processes repeat themselves. */
const serviceOf = ({ network }: Constants, definition: Definition, believed = definition): Service => {
  const service = withSlotVotes(multiPaxos(believed), definition)
  if (network === "kept") return service
  const repeated = timesRepeated(service.definition.processes.map(({ name }) => name))
  return system({ ...service.definition, ghosts: { ...service.definition.ghosts!, repeated } })
}

/** Nobody needs a message once more. */
export const unaided: Claims = () => ({})

/** Unless that is claimed, what is said of how it ends counts on repeats, where what was sent may arrive again forever. */
const claimed = (
  { network }: Constants,
  service: Service,
  definition: Definition,
  claims: ReadonlyArray<Claims>,
): Properties => {
  const properties = Object.assign({}, ...[always, ...claims].map((claim) => claim(service, definition)))
  return network === "kept" && !claims.includes(unaided) ? countingOnRepeats(properties) : properties
}

/** Timers are long enough, where messages arrive once. */
const timed = ({ losses, network }: Constants, model: Model<any>, { quorums }: Definition): Model<any> =>
  network === "kept" ? model : patient(model, { losses, servers: quorums.members })

/** The model of a service with these quorums, of which this is claimed besides what always holds. */
export const serve =
  (quorums: (servers: Servers) => QuorumSystem, ...claims: ReadonlyArray<Claims>) =>
  (constants: Constants): Model<any> => {
    const definition = definitionOf(constants, quorums)
    const service = serviceOf(constants, definition)
    return timed(constants, service.model(claimed(constants, service, definition, claims)), definition)
  }

/**
 * A service in which somebody breaks a rule, servers unless given; or which `believes` in another definition than that of its
 * specification.
 */
export const broken = (
  name: string,
  constants: Constants,
  property: string,
  steps: number,
  change: Change,
  { believes = (definition) => definition, quorums = majority, who = "s" }: {
    readonly believes?: (definition: Definition) => Definition
    readonly quorums?: (servers: Servers) => QuorumSystem
    readonly who?: "s" | "c"
  } = {},
) => {
  const model = (constants: Constants) => {
    const definition = definitionOf(constants, quorums)
    const service = serviceOf(constants, definition, believes(definition))
    const claims = [slotVotes, answering, led, told, asked]
    const model = sabotage(
      service,
      { who, change, property },
      (broken) => claimed(constants, broken, definition, claims),
    )
    return timed(constants, model, definition)
  }
  return violated(name, constants, model, property, steps)
}

/** All servers must vote, so any one of them may take over. */
export const anyoneLeads = (servers: Servers): QuorumSystem => flexible(servers, { phase1: 1, phase2: servers.length })

/** Any server alone votes for all, so whoever leads must have heard all. */
export const oneVoteChooses = (servers: Servers): QuorumSystem =>
  flexible(servers, { phase1: servers.length, phase2: 1 })

/**
 * The two servers of {@link anyoneLeads} lead in turn: the first one, when both clients have asked; the second one, when the first has
 * voted for both requests; and the first one again, when it has voted for the same request in two slots. It proposes both again.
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
        const isAsked = (client: string) => (state[client] as ClientState).asked !== null
        if (begun === 0) return process === "s1" && isAsked("c1") && isAsked("c2")
        if (process === "s2") return votes.length === 2 && (state["s2"] as ServerState).begun === 0
        return new Set(votes.map(({ entry }) => encode(entry))).size < votes.length
      },
    ),
})

/** Nobody asks a server that it has no contact with. */
export const own: Claims = (service, { contacts, quorums }) => ({
  askingTheirOwn: service.always(
    { c: names("c", contacts.length), s: quorums.members },
    (state, { c, s }) =>
      contacts[Number(c.slice(1)) - 1]!.some((contact) => contact === s) ||
      !state.network.some({ _tag: "Envelope", from: c, to: s }),
  ),
})

/** A request stands twice in a log. */
export const repeating: Claims = (service, { quorums }) => ({
  mayStandTwice: service.reachable({ s: quorums.members }, ({ log }, { s }) => {
    const entries = (log[s] ?? []).filter(({ _tag }) => _tag === "Operation").map((entry) => encode(entry))
    return new Set(entries).size < entries.length
  }),
})

/** A service of which is claimed that everybody is answered in the end, also if somebody breaks a rule. */
const endless = (
  constants: Constants,
  definition: { readonly rounds: ReadonlyArray<Budget>; readonly network: Network },
  how?: Omit<Sabotage, "property">,
): Model<any> => {
  const { recording: _, ...given } = definitionOf(constants, majority)
  const system = multiPaxos({ ...given, ...definition })
  const claims = (of: typeof system) => ({
    everybodyIsAnswered: everybodyIsAnswered(of, names("c", constants.clients)),
  })
  return how === undefined
    ? system.model(claims(system))
    : sabotage(system, { ...how, property: "everybodyIsAnswered" }, claims)
}

/** The first server leads, and any message may be lost at any time. Whoever waits repeats what it has said. */
export const lossy = (how?: Omit<Sabotage, "property">) => (constants: Constants): Model<any> =>
  endless(constants, { rounds: [1, 0], network: unordered({ loss: "unbounded", duplication: "unbounded" }) }, how)

/**
 * Two servers become candidates without end, each as soon as it follows the other. The client asks again once it has heard nothing, and servers
 * repeat nothing that will arrive.
 */
export const outbidForEver = (constants: Constants): Model<any> => {
  const rounds = names("s", constants.servers).map(() => "unbounded" as const)
  const guarded = withTiming(
    endless(constants, { rounds, network: fifo() }),
    "each a candidate as soon as it follows",
    "only followers start elections, and nothing is retransmitted while a message that it waits for is in flight",
    ({ channels, state }, { process, timer }) => {
      if (timer === "election") return (state[process] as ServerState).role._tag === "Follower"
      const isAwaited = (channel: string) => timer !== "retry" || channel.includes(process)
      return Object.entries(channels).every(([channel, { length }]) => length === 0 || !isAwaited(channel))
    },
  )
  const near = variant(guarded, guarded.name, () => ({
    constraint: ({ promised }) => Object.values(promised as object).every((ballot) => ballot < 4),
  }))
  return view(near, ballotsThatGrow(constants.servers))
}

/** Three servers of which one leads, and a client with one request; nothing goes wrong. */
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
} as const
/** Two clients. */
export const stable = { ...base, clients: 2 }
/** Two servers lead in turn. */
export const changing = { ...base, leaders: 2, requests: 2 }
/** Whoever leads may crash, and lead again. */
export const leadingAgain = { ...base, candidacies: 2, crashes: 1, crashing: 1 } as const
/** A client crashes between its requests. */
export const clientCrashing = { ...base, requests: 2, crashes: 1, crashing: 0, clientsCrash: true } as const
/** A message is lost, and what comes too early is dropped. */
export const patience = { ...base, losses: 1, network: "dropped" } as const
/** Two of five servers stop. */
export const fiveServers = { ...base, servers: 5, stops: 2 } as const
/** The first server leads again after the second. */
export const twice = { ...stable, servers: 2, leaders: 2, candidacies: 2 } as const
/** Whoever leads is asked for something else, so that there are two entries for one slot. */
export const rivals = { ...base, leaders: 2, clients: 2, contacts: "own" } as const
/** Two servers, which lead in turn. */
export const pair = { ...rivals, servers: 2 } as const
/** The first server crashes, which leads. */
export const oneCrash = { crashes: 1, crashing: 1 } as const
/** Servers tell who is outbid. */
export const outbidding = { ...base, negativeAnswers: true } as const
