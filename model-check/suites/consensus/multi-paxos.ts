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
import { ignore } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { becomes } from "../progress.ts"
import { suite } from "../shipped-suite.ts"
import { multiPaxosPage } from "./multi-paxos.page.ts"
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

/** The suite `multi-paxos`. */
export const multiPaxosSuite: Suite = suite({
  name: "consensus/multi-paxos",
  page: multiPaxosPage,
  aliases: ["multi-paxos"],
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
  configurations: [
    holds("one-leader", stable, answered),
    holds("leader-change", changing, answered),
    holds("three-leaders", { ...base, leaders: 3 }, answered),
    holds("two-entries", rivals, agreed),
    {
      ...holds("two-entries-asked-of-all", { ...rivals, contacts: "all" }, agreed),
      long: true,
    },
    holds("two-operations", { ...stable, decrements: true }, answered),
    // A phase 1 quorum is a single server here, which promises and votes in one step, so the votes do not refine
    // Voting.
    holds("gaps", { ...stable, servers: 2, leaders: 2 }, serve(onePromiseElects, answering)),
    // Both servers lead, and receive different requests. One vote chooses an entry, so the next leader must re-propose
    // it.
    holds("one-vote-chooses", { ...pair, candidacies: 2 }, serve(oneVoteChooses, slotVotes, ownContacts)),
    // A server that cast the only vote must remember it after a crash.
    holds("one-vote-remembered", { ...pair, ...oneCrash }, serve(oneVoteChooses, slotVotes)),
    inTurn(
      holds("request-twice", twice, serve(onePromiseElects, answering, leaderProgress, repeating)),
    ),
    holds("crash", { ...base, leaders: 2, crashes: 1 }, learnt),
    { ...holds("two-entries-crash", { ...rivals, ...oneCrash }, agreed), long: true },
    holds("stop", { ...base, leaders: 2, stops: 1 }, answered),
    // Two of the five servers crash permanently.
    holds("five-servers", fiveServers, answered),
    {
      ...holds("five-servers-leader-change", { ...base, servers: 5, leaders: 2 }, unannounced(agreed)),
      long: true,
    },
    // Two entries compete. If the leaders also reach each other, there are more than 16 million states.
    holds("five-servers-two-leaders", { ...rivals, servers: 5 }, leadersApart(unannounced(agreed))),
    holds("leader-stops", { ...base, leaders: 2, stops: 1, stopping: "all" }, learnt),
    // A server that has crashed can lead again.
    holds("leads-again", leadingAgain, learnt),
    holds("client-crashes", clientCrashing, serve(majority, slotVotes, answering, leaderProgress, consistentRetries)),
    holds("dropped", { ...oneLoss, losses: 2 }, answeredAndLearnt),
    holds("fifo", { ...oneLoss, requests: 2, network: "fifo" }, answeredAndLearnt),
    holds("fifo-leader-change", { ...oneLoss, leaders: 2, network: "fifo" }, serve(majority, slotVotes, lemmas)),
    // On this network, only a loss permits a heartbeat, so the progress after a server's restart is not checked.
    holds("fifo-crash", { ...pair, ...oneCrash, ...deployedOnFifo }, serve(oneVoteChooses, slotVotes)),
    holds("fifo-stop", { ...base, leaders: 2, stops: 1, ...deployedOnFifo }, answered),
    holds(
      "fifo-client-crashes",
      { ...clientCrashing, ...deployedOnFifo },
      serve(majority, slotVotes, answering, leaderProgress, consistentRetries),
    ),
    holds("outbid", { ...withNacks, leaders: 2 }, serve(majority, slotVotes, answering, acceptorsRespond)),
    holds("outbid-crash-loss", { ...withNacks, servers: 2, leaders: 2, crashes: 1, crashing: 2, losses: 1 }, nacked),
    // All servers can lead and there are no requests, so only the ballots are exercised.
    holds("outbid-ballots", { ...withNacks, leaders: 3, requests: 0 }, serve(majority, acceptorsRespond)),
    { ...holds("outbid-entries", { ...rivals, negativeAnswers: true }, nacked), long: true },
    holds("outbid-crash", { ...withNacks, leaders: 2, ...oneCrash }, nacked),
    holds(
      "outbid-unaided",
      { ...withNacks, servers: 2, leaders: 2 },
      serve(majority, acceptorsRespond, withoutRedelivery),
    ),
    // A lost response is sent again when the request is repeated.
    holds("outbid-loss", { ...withNacks, losses: 2 }, nacked),
    // One server leads. Messages are lost without bound, and are retransmitted until they arrive.
    holds("answered-in-the-end", { ...base, servers: 2 }, lossy()),
    ...fuzzedServices(),
    violated("outbid-forever", { ...base, servers: 2, leaders: 2 }, duellingLeaders, "everybodyIsAnswered", 12),
    // Nacks and acknowledged heartbeats do not end the duel.
    violated(
      "outbid-forever-deployed",
      { ...deployed, servers: 2, leaders: 2 },
      duellingLeaders,
      "everybodyIsAnswered",
      12,
    ),
    // A client never retries.
    violated(
      "sabotage-request-not-repeated",
      { ...base, servers: 2 },
      lossy({ target: "c", change: { timers: { retry: () => ignore } } }),
      "everybodyIsAnswered",
      5,
    ),
    // A leader never retransmits.
    violated(
      "sabotage-heartbeat-forgotten",
      { ...base, servers: 2 },
      lossy({ target: "s", change: { timers: { heartbeat: () => ignore } } }),
      "everybodyIsAnswered",
      4,
    ),
    ...earlyTimeouts,
    ...flowControl,
    ...seededBugs,
  ],
})
