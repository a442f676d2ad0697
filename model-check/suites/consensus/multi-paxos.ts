/**
 * The suite for Multi-Paxos: clients increment a replicated counter while several servers lead in turn. Seeded bugs
 * follow.
 *
 * In most configurations, a message can be delayed, reordered, duplicated without bound, or never delivered, so
 * heartbeats add nothing. Where each message is delivered once, heartbeats would make the state space infinite, so
 * those configurations assume long timeouts.
 *
 * With unbounded duplication, the properties of terminal states allow a redelivery to unblock a waiting process. Other
 * configurations show that the protocol does not depend on this: each message is delivered once (`dropped`, `fifo`), or
 * only its first delivery is guaranteed (`outbid-unaided`, `answered-in-the-end`), and waiting processes retry.
 *
 * A network that keeps every message multiplies the states of nacks and acknowledged heartbeats, so most configurations
 * on it turn these rules off by their constants. Those on the other networks have all rules of a deployment.
 *
 * Agreement is exercised only if two entries compete for a slot. That takes two clients that contact different leaders,
 * or a second request.
 *
 * @module
 */
import { slotVotes } from "../../../spec/consensus/slot-votes.ts"
import { majority } from "../../../src/consensus/index.ts"
import { andThen, ignore } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { defaultsOperation, withDefaultState } from "../falsy-values.ts"
import { becomes } from "../progress.ts"
import { holds, violated } from "../rows.ts"
import { next } from "../sabotage.ts"
import { suite } from "../shipped-suite.ts"
import { multiPaxosPage } from "./multi-paxos.page.ts"
import { duties } from "./multi-paxos/duties.ts"
import { earlyTimeouts } from "./multi-paxos/early-timeouts.ts"
import { flowControl } from "./multi-paxos/flow-control.ts"
import { fuzzedServices } from "./multi-paxos/fuzzed.ts"
import { seededBugs } from "./multi-paxos/sabotage.ts"
import {
  acceptorsRespond,
  answering,
  base,
  changing,
  clientCrashing,
  consistentRetries,
  constants,
  deployed,
  duellingLeaders,
  fiveServers,
  inTurn,
  leaderProgress,
  leadersApart,
  leadingAgain,
  lemmas,
  lossy,
  oneCrash,
  oneLoss,
  onePromiseElects,
  oneVoteChooses,
  ownContacts,
  pair,
  repeating,
  rivals,
  serve,
  stable,
  swapping,
  twice,
  unannounced,
  withNacks,
  withoutRedelivery,
} from "./multi-paxos/service.ts"

const agreed = serve(majority, slotVotes)
const answered = serve(majority, slotVotes, answering)
const learnt = serve(majority, slotVotes, leaderProgress)
const answeredAndLearnt = serve(majority, slotVotes, answering, leaderProgress)
const nacked = serve(majority, slotVotes, acceptorsRespond)

const deployedOnFifo = { negativeAnswers: true, acknowledgedHeartbeats: true, network: "fifo" } as const
/** The second server takes over the entries of the first. */
const twoInTurn = { ...changing, servers: 2 }
const replaying = { ...leadingAgain, servers: 1, requests: 2 }

/** The suite `multi-paxos`. */
export const multiPaxosSuite: Suite = suite({
  name: "consensus/multi-paxos",
  page: multiPaxosPage,
  description: "Multi-Paxos servers that replicate a counter, and clients that increment it",
  source:
    "Lamport, Paxos made simple (2001), section 3; van Renesse and Altinbuken, Paxos made moderately complex (2015)",
  constants,
  unreachable: Object.fromEntries([
    ...["s3", "s4", "s5"].flatMap((server) =>
      ["PartialPromise", "HeartbeatAck"].map((
        message,
      ) => [`${server} receives ${message}`, "with flow control only two servers lead"])
    ),
    ...["s4", "s5"].map((server) => [`${server} receives Heartbeat`, "flow control is explored with three servers"]),
    ...["s4", "s5"].flatMap((server) => [
      ...["Preempted", "Request", "Promise", "Accepted"].map((message) => `${server} receives ${message}`),
      ...["election", "heartbeat"].map((timer) => `${server}: timer ${timer}`),
    ]).map((name) => [name, "of five servers only the first two lead"]),
  ]),
  pairwise: {
    features: {
      leaderChange: (s) => Object.values<AnyState>(s.state).filter(({ begun }) => begun > 0).length > 1,
      clientRestart: (s, { crashes, crashing }) => crashing === 0 && s.left.crashRecovery < crashes,
    },
    progress: becomes(({ log }) => log?.length > 0),
  },
  // dprint-ignore
  configurations: [
    holds("one-leader", "One leader; delayed and duplicated messages", { constants: stable, model: answered }),
    holds("leader-change", "Another server takes over", { constants: changing, model: answered }),
    holds("three-leaders", "All three servers compete to lead", {
      constants: { ...base, leaders: 3 }, model: answered,
    }),
    holds("two-entries", "Two requests compete for one slot", { constants: rivals, model: agreed }),
    holds("two-entries-asked-of-all", "Two requests compete for one slot, and reach all servers", {
      constants: { ...rivals, contacts: "all" }, model: agreed, long: true,
    }),
    holds("two-operations", "Increments and decrements", {
      constants: { ...stable, decrements: true }, model: answered,
    }),
    // A phase 1 quorum is a single server here, which promises and votes in one step, so the votes do not refine
    // Voting.
    holds("gaps", "A gap in the log", {
      constants: { ...stable, servers: 2, leaders: 2 }, model: serve(onePromiseElects, answering),
    }),
    // Both servers lead, and receive different requests. One vote chooses an entry, so the next leader must re-propose
    // it.
    holds("one-vote-chooses", "One vote chooses, and all servers must promise", {
      constants: { ...pair, candidacies: 2 }, model: serve(oneVoteChooses, slotVotes, ownContacts),
    }),
    // A server that cast the only vote must remember it after a crash.
    holds("one-vote-remembered", "One vote chooses, and a server crashes", {
      constants: { ...pair, ...oneCrash }, model: serve(oneVoteChooses, slotVotes),
    }),
    inTurn(
      holds("request-twice", "A request appears twice in the log", {
        constants: twice, model: serve(onePromiseElects, answering, leaderProgress, repeating),
      }),
    ),
    holds("crash", "A server crashes and recovers", { constants: { ...base, leaders: 2, crashes: 1 }, model: learnt }),
    holds("two-entries-crash", "Two requests compete for one slot, and a server crashes", {
      constants: { ...rivals, ...oneCrash }, model: agreed, long: true,
    }),
    holds("stop", "A server crashes permanently", { constants: { ...base, leaders: 2, stops: 1 }, model: answered }),
    holds("five-servers", "Two of five servers crash permanently", { constants: fiveServers, model: answered }),
    holds("five-servers-elect", "A candidate collects the promises of five servers, which may be duplicated", {
      constants: { ...base, servers: 5, requests: 0 }, model: serve(majority, lemmas),
    }),
    holds("five-servers-vote", "A leader collects the votes of five servers, which may be duplicated", {
      constants: { ...base, servers: 5 }, model: unannounced(agreed),
    }),
    holds("five-servers-leader-change", "Two of five servers lead in turn", {
      constants: { ...base, servers: 5, leaders: 2 }, model: unannounced(agreed), long: true,
    }),
    // Two entries compete. If the leaders also reach each other, there are more than 16 million states.
    holds("five-servers-two-leaders", "Two of five servers lead, and cannot reach each other", {
      constants: { ...rivals, servers: 5 }, model: leadersApart(unannounced(agreed)),
    }),
    holds("leader-stops", "The leader crashes permanently", {
      constants: { ...base, leaders: 2, stops: 1, stopping: "all" }, model: learnt,
    }),
    // A server that has crashed can lead again.
    holds("leads-again", "The leader crashes, and leads again", { constants: leadingAgain, model: learnt }),
    holds("client-crashes", "A client crashes and retries", {
      constants: clientCrashing, model: serve(majority, slotVotes, answering, leaderProgress, consistentRetries),
    }),
    holds("dropped-once", "A message is lost", { constants: oneLoss, model: answeredAndLearnt }),
    holds("dropped", "Two messages are lost", { constants: { ...oneLoss, losses: 2 }, model: answeredAndLearnt }),
    holds("fifo", "One lost message on FIFO channels", {
      constants: { ...oneLoss, requests: 2, network: "fifo" }, model: answeredAndLearnt,
    }),
    holds("fifo-leader-change", "Another server takes over, and a message is lost", {
      constants: { ...oneLoss, leaders: 2, network: "fifo" }, model: serve(majority, slotVotes, lemmas),
    }),
    holds("step-lemmas", "The rules of single steps, while two servers compete", {
      constants: pair, model: serve(majority, slotVotes, lemmas, ownContacts, duties),
    }),
    // On this network, only a loss permits a heartbeat, so the progress after a server's restart is not checked.
    holds("fifo-crash", "Two entries compete, and the server that cast the only vote restarts", {
      constants: { ...pair, ...oneCrash, ...deployedOnFifo }, model: serve(oneVoteChooses, slotVotes),
    }),
    holds("fifo-stop", "Another server takes over, and a follower crashes permanently", {
      constants: { ...base, leaders: 2, stops: 1, ...deployedOnFifo }, model: answered,
    }),
    holds("fifo-client-crashes", "A client restarts, on FIFO channels", {
      constants: { ...clientCrashing, ...deployedOnFifo },
      model: serve(majority, slotVotes, answering, leaderProgress, consistentRetries),
    }),
    holds("outbid", "Two candidates, with nacks", {
      constants: { ...withNacks, leaders: 2 }, model: serve(majority, slotVotes, answering, acceptorsRespond),
    }),
    holds("outbid-crash-loss", "Two servers that both lead, with nacks, one crash and one lost message", {
      constants: { ...withNacks, servers: 2, leaders: 2, crashes: 1, crashing: 2, losses: 1 }, model: nacked,
    }),
    holds("outbid-crash-loss-idle", "Two servers that both lead, with one crash and one lost message, but no request", {
      constants: { ...withNacks, servers: 2, leaders: 2, requests: 0, crashes: 1, crashing: 2, losses: 1 },
      model: nacked,
    }),
    // All servers can lead and there are no requests, so only the ballots are exercised.
    holds("outbid-ballots", "Three candidates, with nacks", {
      constants: { ...withNacks, leaders: 3, requests: 0 }, model: serve(majority, acceptorsRespond),
    }),
    holds("outbid-entries", "Two requests, two leaders", {
      constants: { ...rivals, negativeAnswers: true }, model: nacked, long: true,
    }),
    holds("outbid-crash", "Two candidates, and a server crashes", {
      constants: { ...withNacks, leaders: 2, ...oneCrash }, model: nacked,
    }),
    holds("outbid-unaided", "Two candidates, without relying on redelivery", {
      constants: { ...withNacks, servers: 2, leaders: 2 }, model: serve(majority, acceptorsRespond, withoutRedelivery),
    }),
    // A lost response is sent again when the request is repeated.
    holds("outbid-loss", "Two messages are lost during an election", {
      constants: { ...withNacks, losses: 2 }, model: nacked,
    }),
    // One server leads. Messages are lost without bound, and are retransmitted until they arrive.
    holds("answered-in-the-end", "Unbounded message loss", { constants: { ...base, servers: 2 }, model: lossy() }),
    ...fuzzedServices(),
    violated("outbid-forever", "Two servers repeatedly become candidates", {
      constants: { ...base, servers: 2, leaders: 2 }, model: duellingLeaders,
      violates: "everybodyIsAnswered", steps: 12,
    }),
    // Nacks and acknowledged heartbeats do not end the duel.
    violated("outbid-forever-deployed", "Two servers repeatedly become candidates, despite nacks", {
      constants: { ...deployed, servers: 2, leaders: 2 }, model: duellingLeaders,
      violates: "everybodyIsAnswered", steps: 12,
    }),
    violated("sabotage-request-not-repeated", "A client never retries", {
      constants: { ...base, servers: 2 }, model: lossy({ target: "c", change: { timers: { retry: () => ignore } } }),
      violates: "everybodyIsAnswered", steps: 5,
    }),
    violated("sabotage-heartbeat-forgotten", "A leader never retransmits", {
      constants: { ...base, servers: 2 }, violates: "everybodyIsAnswered", steps: 4,
      model: lossy({ target: "s", change: { timers: { heartbeat: () => ignore } } }),
    }),
    holds("falsy-values", "Another server takes over; an operation, the state and a result may be null or 0", {
      constants: twoInTurn, model: swapping(), ignores: ["decrements"],
    }),
    violated("sabotage-falsy-operation-replaced", "A client replaces a falsy operation with a default", {
      constants: twoInTurn, violates: "validity", steps: 7, ignores: ["decrements"],
      model: swapping({ target: "c", property: "validity", change: defaultsOperation }),
    }),
    holds("falsy-values-replayed", "The only server restarts, and replays operations that are null or 0", {
      constants: replaying, model: swapping(), ignores: ["decrements"],
    }),
    violated("sabotage-null-state-replaced", "After a restart, a state of null is replaced by the initial one", {
      constants: replaying, violates: "linearizable", steps: 10, ignores: ["decrements"],
      model: swapping({
        target: "s", property: "linearizable",
        change: {
          restart: (original) =>
            andThen(original(), (after) => next({ ...after, applied: withDefaultState(after.applied) })),
        },
      }),
    }),
    ...earlyTimeouts,
    ...flowControl,
    ...seededBugs,
  ],
})
