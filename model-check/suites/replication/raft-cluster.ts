/**
 * Raft: servers that elect leaders and replicate a log, for clients that increment a counter; and ways to break it.
 *
 * @module
 */
import { Schema } from "effect"
import { counter } from "../../../spec/consensus/multi-paxos.ts"
import { askedAndReplied } from "../../../spec/consensus/replicated-log.ts"
import { conduct, keeping } from "../../../spec/replication/conduct.ts"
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
} from "../../../spec/replication/index.ts"
import { lastIndex } from "../../../spec/replication/raft-cluster.ts"
import { clientRules, raftLemmas, raftRules, settles } from "../../../spec/replication/raft-lemmas.ts"
import { lasts } from "../../../spec/timer-discipline.ts"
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
} from "../../../src/index.ts"
import { type HeartbeatClock, raftCluster, type RaftSeeking, type raftServer } from "../../../src/replication/index.ts"
import type { ConstantsOf } from "../../constant.ts"
import { holds, type Suite, suite } from "../../suite.ts"
import { type Claim, claims, type Timing } from "../claims.ts"
import { timersWhen } from "../consensus/timers.ts"
import { atLeast } from "../constants.ts"
import { raftClusterPage } from "./raft-cluster/page.ts"
import { type Past, withPast } from "./raft-cluster/past.ts"
import { raftSabotage } from "./raft-cluster/sabotage.ts"
import { stepsWhen } from "./raft-cluster/steps-when.ts"

const constants = {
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
const looksLikeOne: Claims = (system, { clients, requests }) =>
  replicatedService(system, { object: counter, requests: clients * requests })

/** What clients do that find the leader themselves. */
const seek: Claims = (system, { clients, requests }) =>
  seekingClients(system, { clients: names("c", clients), requests })

const safe: Claims = (system, constants) => ({
  ...looksLikeOne(system, constants, {}),
  ...raftClusterProperties(system, { object: counter, terms: termsOf(constants) }),
})

/** Why it is safe, where servers are watched. */
const lemmas: Claims = (system, constants) => ({
  ...raftLemmas(system, serversOf(constants)),
  ...keeping(system as any, raftRules),
})

/** Where all that is sent arrives, once. */
const settled: Claims = (system, constants) => settles(system as any, serversOf(constants))

/** Where all that is sent arrives, or is sent again. */
const achieves: Claims = (system, constants) => ({
  achievesWhileLed: achievesWhileLed(system, {
    clients: names("c", constants.clients),
    servers: serversOf(constants),
  }),
})

/** Who has missed what the first leader has committed does not stay behind the second one. */
const catches: Claims = (system, constants) => ({
  catchUp: catchUp(system, { leader: "s2", servers: serversOf(constants) }),
})

/** Where members may change. */
const changes: Claims = (system, constants, { changes = 0, members = serversOf(constants) }) =>
  changingMembers(system, { changes, first: members, servers: serversOf(constants) })

/** How long servers wait, unless they are told otherwise. */
const inTime: Claims = (system) => lasts(system, "s1", { heartbeat: 1, election: 2 })

/** How long a client waits for an answer, and how it numbers its requests. */
const patience: Claims = (system, _, { seeking: { numbers, patience = 1 } = { numbers: 1 } }) => ({
  ...lasts(system, "c1", { retry: patience }),
  ...keeping(system as any, clientRules(numbers)),
})

/** Where one server alone may lead. */
const answers: Claims = (system, { clients }) => ({ answers: serviceAnswers(system, names("c", clients)) })

const simulates: Claims = (system, constants) => {
  const { clients, requests, terms } = constants
  const last = Math.max(...terms)
  return refinesRaft(system, { servers: serversOf(constants), terms: last, entries: last * clients * requests })
}

const sabotage = raftSabotage(counter)

const { broken, claiming, violating } = claims(clusters, [safe, simulates, achieves, answers], {})

/** A leader sends heartbeats when nothing is on its way, and somebody has yet to learn something. */
const patient = (model: Model<any>): Model<any> =>
  timersWhen(model, "heartbeats when needed", (s, { process, timer }) => {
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
  })
/** The same, and the client asks when it has heard of a leader. */
const askingLeaders = (model: Model<any>): Model<any> =>
  stepsWhen(patient(model), "asking a leader", { "c1.ask": ({ state }) => state.c1.view.number > 0 })
/** The same, and a client asks again when nothing is on its way. */
const retrying = (model: Model<any>): Model<any> =>
  timersWhen(patient(model), "asking again", (s, { timer }) => timer !== "retry" || isQuiet(s))
/** The same, and members change in the first three entries only: a log that is cut would have room for more and more changes. */
const changingTwice = (model: Model<any>): Model<any> => {
  const isEarly = (server: string) => ({ state }: any) => lastIndex(state[server]) < 3
  return stepsWhen(patient(model), "changing early", { "s1.change": isEarly("s1"), "s2.change": isEarly("s2") })
}
/** The same, and it is remembered what the steps of the servers mean to the abstract Raft. */
const simulated = (model: Model<any>): Model<any> => simulatingRaft(patient(model))

/**
 * The third server is cut off from the first one for good, and from the second one until that leads: when the first one has committed all that is asked for. So it has
 * missed several entries, of an earlier term, when it hears of its leader; and if there are snapshots, the leader has nothing else to give.
 */
const fallingBehind = (requests: number) => (model: Model<any>): Model<any> => {
  const inTurn = timersWhen(
    patient(model),
    "leading in turn",
    (s, { process, timer }) =>
      timer !== "election" || process !== "s2" || (s.state["s1"] as Server).commitIndex >= requests,
  )
  const leads = (s: any): boolean => (s.state.s2 as Server).role._tag === "Leader"
  const { deliver, "s2.compact": compact } = model.actions
  const behind = variant(inTurn, `${inTurn.name}, and one falls behind`, () => ({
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

const base = { terms: [1, 0, 0], clients: 1, requests: 1, crashes: 0 }
/** The first two servers lead in turn. */
const changing = { ...base, terms: [1, 2, 0] }
/** The first two servers lead in turn, and nobody asks for anything. */
const undisturbed = { ...changing, clients: 0, requests: 0 }
/** All servers may lead, and nobody asks for anything. */
const elections = { terms: [1, 1, 1], clients: 0, requests: 0, crashes: 0 }

/** Servers may crash: all, unless given. */
const crashing =
  ({ of, ...more }: Circumstances & { readonly of?: ReadonlyArray<string> } = {}) =>
  (constants: Constants): Circumstances => ({
    faults: { crashRecovery: { total: constants.crashes, of: of ?? serversOf(constants) } },
    timers: patient,
    ...more,
  })

/** What is sent may arrive again forever. */
const repeating: Circumstances = { network: unordered({ duplication: "unbounded" }) }

/** What is set aside is used up in a crash: so it is as little as can be. */
const seeking = { numbers: 1 }

const watched: Circumstances = { isWatched: true, timers: patient }

/**
 * Like figure 7 of the paper. All have the first entry. The second server has led the second term, and the first one the third, and no other has what they took then. The
 * third server has voted for both.
 */
const diverged: Past = {
  s1: { term: 3, votedFor: "s1", log: [1, 3] },
  s2: { term: 2, votedFor: "s2", log: [1, 2, 2] },
  s3: { term: 3, votedFor: "s1", log: [1] },
}

/** The first server has committed two entries with the third one, which hears nothing any more, and has taken a snapshot. The second one has others, of the first term. */
const compacted: Past = {
  s1: { term: 2, votedFor: "s1", log: [1, 2, 2], compacted: 2 },
  s2: { term: 1, votedFor: "s2", log: [1, 1, 1] },
  s3: { term: 2, votedFor: "s1", log: [1, 2], isDeaf: true },
}

/** The second server has missed two terms. */
const ahead = { term: 2, votedFor: "s1", log: [] }

/** The suite `replication/raft-cluster`. */
export const raftClusterSuite: Suite = suite({
  name: "replication/raft-cluster",
  description: "Servers that elect leaders and replicate a log by Raft, for clients that increment a counter",
  source: "Ongaro and Ousterhout, In search of an understandable consensus algorithm (2014)",
  constants,
  page: raftClusterPage,
  unreachable: {
    "s3.change": "the third server does not lead where members change",
    ...Object.fromEntries(
      ["s1", "s2", "s3"].map((server) => [`${server}.compactAndCrash`, "who takes a snapshot sends nothing"]),
    ),
    "s1 receives InstallSnapshot": "the first server leads where another one falls behind a snapshot",
    ...Object.fromEntries(
      ["Confirm is sent", "Confirmed is sent", ...["s1", "s2", "s3"].map((server) => `${server}: timer lease`)]
        .map((event) => [event, "reads go through the log here; replication/raft-reads has the others"]),
    ),
  },
  configurations: [
    holds("one-leader", { ...base, requests: 2 }, claiming(repeating, safe), 24418, 294128, 27),
    holds("answered-in-the-end", base, claiming(repeating, answers), 6310, 57056, 21),
    holds(
      "client-seeks",
      { ...base, terms: [1, 2] },
      claiming({ ...repeating, seeking }, safe, seek),
      4226,
      34281,
      25,
    ),
    // The client asks the first server, and the second one leads.
    holds(
      "client-asks-another",
      { ...base, terms: [0, 1] },
      claiming({ ...repeating, seeking }, safe, seek),
      52,
      241,
      14,
    ),
    // A request that its client has forgotten may come after the next one, and is not executed then.
    holds(
      "client-crashes",
      { ...base, terms: [1, 0], requests: 2, crashes: 1 },
      claiming(crashing({ ...repeating, seeking, of: ["c1"] }), looksLikeOne, seek),
      860,
      4215,
      19,
    ),
    // It gives its next request the number of one that was answered before it had crashed.
    broken(
      "sabotage-numbers-forgotten",
      { ...base, terms: [1, 0], requests: 2, crashes: 1 },
      "linearizable",
      12,
      "c",
      { forgets: ["reserved"] },
      crashing({ ...repeating, seeking, of: ["c1"] }),
    ),
    holds("leader-change", changing, claiming({ timers: simulated }, safe, achieves, simulates), 135298, 555773, 40),
    holds(
      "split-vote",
      { ...base, terms: [1, 1, 1] },
      claiming({ timers: simulated }, safe, achieves, simulates),
      3763,
      11367,
      25,
    ),
    holds(
      "leads-again",
      { ...base, terms: [3, 2], clients: 2 },
      claiming({ timers: simulated }, safe, achieves, simulates),
      134228,
      454224,
      46,
    ),
    // Nobody asks for anything: a leader that hears of a later term follows, and may lead again.
    holds("rivals", { ...elections, terms: [2, 2, 0] }, claiming(watched, safe, lemmas, settled), 7522, 24253, 20),
    holds(
      "falls-behind",
      { ...changing, requests: 2 },
      claiming({ isWatched: true, timers: fallingBehind(2) }, safe, lemmas, achieves, catches),
      4395,
      15983,
      44,
    ),
    holds(
      "falls-behind-snapshot",
      { ...changing, requests: 2 },
      claiming({ isWatched: true, takesSnapshots: true, timers: fallingBehind(2) }, safe, lemmas, achieves, catches),
      13660,
      55011,
      46,
    ),
    holds(
      "repeated",
      { ...base, terms: [1, 2] },
      claiming({ ...repeating, isWatched: true }, safe, lemmas),
      2524,
      19102,
      25,
    ),
    holds(
      "later-log-leads",
      { ...base, terms: [4, 0, 0] },
      claiming({ ...watched, past: diverged, timers: askingLeaders }, safe, lemmas, settled, achieves),
      591,
      1457,
      27,
    ),
    holds(
      "longer-log-leads",
      { ...base, terms: [0, 4, 0] },
      claiming({ ...watched, past: diverged, timers: askingLeaders }, safe, lemmas, settled, achieves),
      876,
      2072,
      33,
    ),
    holds(
      "logs-differ",
      { ...undisturbed, terms: [4, 4, 4] },
      claiming({ ...watched, past: diverged }, safe, lemmas, settled),
      2403,
      7493,
      23,
    ),
    holds(
      "candidate-behind",
      { ...undisturbed, terms: [0, 1, 0] },
      claiming({ ...watched, past: { s1: ahead, s3: ahead } }, safe, lemmas, settled),
      10,
      14,
      6,
    ),
    holds(
      "crash-repeated",
      { ...base, terms: [2, 0], crashes: 1 },
      claiming(crashing({ ...repeating, isWatched: true, of: ["s1"], timers: (model) => model }), safe, lemmas),
      9132,
      83908,
      30,
    ),
    holds(
      "answer-lost",
      { ...base, terms: [1] },
      claiming({ network: fifo({ loss: 1 }), seeking, timers: retrying }, looksLikeOne, seek, answers),
      16,
      23,
      7,
    ),
    holds(
      "snapshot-repeated",
      { ...base, terms: [3, 0, 0] },
      claiming({ ...repeating, isWatched: true, takesSnapshots: true, past: compacted }, safe, lemmas),
      249,
      1840,
      23,
    ),
    holds(
      "snapshot-late",
      { ...undisturbed, terms: [3, 4, 0] },
      claiming({ ...repeating, isWatched: true, past: compacted }, safe, lemmas),
      1120,
      7669,
      22,
    ),
    holds(
      "entries-repeated",
      { ...base, terms: [1, 0], requests: 2 },
      claiming({ ...repeating, isWatched: true, takesSnapshots: true }, safe, lemmas),
      266,
      1934,
      21,
    ),
    holds(
      "terms-repeated",
      { ...undisturbed, terms: [3, 2] },
      claiming({ ...repeating, isWatched: true }, safe, lemmas),
      3274,
      18681,
      19,
    ),
    holds(
      "members-compacted",
      { ...undisturbed, terms: [2, 2] },
      claiming(
        { ...watched, members: ["s1"], changes: 2, takesSnapshots: true, timers: changingTwice },
        safe,
        lemmas,
        changes,
      ),
      557,
      1541,
      18,
    ),
    holds(
      "client-waits",
      { ...base, terms: [1], requests: 3 },
      claiming(
        { ...repeating, isWatched: true, clock: {}, seeking: { numbers: 2, patience: 3 } },
        looksLikeOne,
        seek,
        patience,
      ),
      65,
      175,
      17,
    ),
    holds(
      "crash",
      { ...base, terms: [2, 0, 0], crashes: 1 },
      claiming(crashing(), safe, achieves),
      15745,
      50677,
      37,
    ),
    holds("lost", { ...base }, claiming({ ...watched, network: fifo({ loss: 1 }) }, safe, lemmas), 849, 2422, 25),
    holds(
      "snapshots-leader-change",
      changing,
      claiming({ takesSnapshots: true, timers: patient }, safe, achieves),
      118224,
      506948,
      43,
    ),
    holds(
      "snapshots",
      { ...base, terms: [2, 0, 0], crashes: 1 },
      claiming(crashing({ takesSnapshots: true }), safe, achieves),
      22779,
      73677,
      39,
    ),
    holds(
      "joins",
      base,
      claiming({ ...watched, members: ["s1", "s2"], changes: 1 }, safe, lemmas, changes, achieves),
      545,
      1139,
      24,
    ),
    holds(
      "leaves",
      { ...undisturbed, terms: [1, 0, 0] },
      claiming({ ...watched, changes: 2 }, safe, lemmas, changes, achieves),
      470,
      939,
      23,
    ),
    holds("every-tick", { ...undisturbed, terms: [1] }, claiming({ clock: {} }, safe, inTime), 5, 6, 5),
    holds("members-change", undisturbed, claiming({ changes: 2, timers: patient }, safe, changes), 67606, 208707, 35),
    broken(
      "sabotage-changes-at-once",
      undisturbed,
      "leaderCompleteness",
      8,
      "s",
      sabotage.changesAtOnce,
      { changes: 2 },
    ),
    broken(
      "sabotage-vote-forgotten",
      { ...elections, crashes: 1 },
      "electionSafety",
      8,
      "s",
      sabotage.voteForgotten,
      crashing({ of: ["s3"] }),
    ),
    broken("sabotage-any-log-wins", changing, "leaderCompleteness", 14, "s", sabotage.anyLogWins),
    broken(
      "sabotage-not-consistent",
      { ...base, terms: [2, 0], crashes: 1 },
      "stateMachineSafety",
      21,
      "s",
      sabotage.notConsistent,
      crashing({ of: ["s1"] }),
    ),
    // What harm that does takes more terms; but the abstract Raft commits nothing then.
    broken(
      "sabotage-earlier-term-committed",
      { ...base, terms: [2, 0], crashes: 1 },
      "committedThere",
      15,
      "s",
      sabotage.earlierTermCommitted,
      crashing({ of: ["s1"], timers: simulated }),
    ),
    broken("sabotage-answered-early", { ...changing, requests: 2 }, "linearizable", 14, "s", sabotage.answeredEarly),
    broken("sabotage-nobody-told", base, "answers", 7, "s", sabotage.nobodyTold, repeating),
    broken("sabotage-applied-twice", { ...base, terms: [1, 2] }, "runsOnce", 21, "s", sabotage.appliedTwice),
    broken(
      "sabotage-snapshot-without-answers",
      { ...base, terms: [1, 2], crashes: 1 },
      "linearizable",
      24,
      "s",
      sabotage.snapshotWithoutAnswers,
      crashing({ takesSnapshots: true }),
    ),
    broken(
      "sabotage-log-forgotten",
      { ...changing, crashes: 1 },
      "leaderCompleteness",
      16,
      "s",
      sabotage.logForgotten,
      crashing({ of: ["s3"] }),
    ),
    broken(
      "sabotage-term-forgotten",
      { ...elections, crashes: 1 },
      "electionSafety",
      8,
      "s",
      sabotage.termForgotten,
      crashing({ of: ["s3"] }),
    ),
    violating("disk-lost", elections, "electionSafety", 8, { faults: { replacement: { total: 1, of: ["s3"] } } }),
  ],
})
