/**
 * Seeded bugs for Multi-Paxos.
 *
 * @module
 */
import { counter } from "../../../../spec/consensus/multi-paxos.ts"
import { applyEntry, type SlotVote, unanimous } from "../../../../src/consensus/index.ts"
import { andThen, ignore } from "../../../../src/index.ts"
import { type Change, type HandlerOverride, next, send, without } from "../../sabotage.ts"
import {
  base,
  broken,
  changing,
  clientCrashing,
  deployed,
  fiveServers,
  inTurn,
  leadersApart,
  leadingAgain,
  oneLoss,
  onePromiseElects,
  rivals,
  twice,
  unannounced,
  withNacks,
} from "./service.ts"

/** A server applies every log entry, including duplicates of applied requests. */
const applyingTwice: HandlerOverride = (original, state) =>
  andThen(original({ ...state, applied: { ...state.applied, answers: {} } }), ({ applied, ...after }) => {
    const answers = { ...state.applied.answers, ...applied.answers }
    return next({ ...after, applied: { ...applied, answers } })
  })

/** A new leader re-proposes the vote with the *lowest* reported ballot in each slot. */
const takingLowestVote: HandlerOverride = (original, state, message) => {
  const { role } = state
  if (role._tag !== "Candidate") return original()
  // Keep only the lower of two votes for a slot, so that the unmodified handler picks the lowest.
  const lower = (votes: ReadonlyArray<SlotVote>, others: ReadonlyArray<SlotVote>) =>
    votes.filter(({ ballot, slot }) => !others.some((other) => other.slot === slot && other.ballot < ballot))
  const reported = { ...message, votes: lower(message.votes, role.votes) }
  return original({ ...state, role: { ...role, votes: lower(role.votes, message.votes) } }, reported)
}

/** A leader or candidate takes a response for one of its current ballot. */
const inAnyBallot: HandlerOverride = (original, state, message) =>
  original(state, { ...message, ballot: state.promised })

/** A server stops responding after its first vote. */
const unlessVoted: HandlerOverride = (original, state) => state.votes.length > 0 ? ignore : original()

/** A leader or candidate retransmits only messages with these tags. */
const retransmittingOnly = (...tags: ReadonlyArray<string>) => ({
  receive: {
    HeartbeatAck: (original) =>
      without(original(), (command) => command._tag === "Send" && !tags.includes(command.message._tag)),
  },
} satisfies Change)

/** Two promises elect a leader, which is correct with three servers, and harmless with one leader. */
const twoPromises = broken("sabotage-two-promises-of-five", { ...rivals, servers: 5 }, "prefixAgreement", 18, {}, {
  believes: ({ quorums, ...definition }) => ({
    ...definition,
    quorums: { ...quorums, phase1: quorums.phase1.map((quorum) => quorum.slice(0, 2)) },
  }),
})

/** The seeded bugs. Each breaks one rule. */
export const seededBugs = [
  // A new leader ignores the votes reported in phase 1.
  broken("sabotage-votes-ignored", changing, "linearizable", 16, {
    receive: {
      Promise: (original, { role, ...state }, message) =>
        original({ ...state, role: role._tag === "Candidate" ? { ...role, votes: [] } : role }, {
          ...message,
          votes: [],
        }),
    },
  }),
  // A server applies chosen entries in the order in which it learns of them.
  broken("sabotage-gaps-skipped", { ...deployed, clients: 2 }, "prefixAgreement", 12, {
    receive: { Chosen: (original, state, message) => original(state, { ...message, slot: state.log.length }) },
  }),
  // A server does not record its responses to clients.
  broken("sabotage-answers-forgotten", deployed, "linearizable", 11, {
    receive: (original, state) => original({ ...state, applied: { ...state.applied, answers: {} } }),
  }),
  // A server applies every log entry, including duplicates of applied requests.
  inTurn(broken("sabotage-applied-twice", twice, "linearizable", 16, {
    receive: { Accepted: applyingTwice, Chosen: applyingTwice },
  }, { quorums: onePromiseElects })),
  // A leader responds to a request as soon as it proposes it.
  broken("sabotage-answered-early", changing, "linearizable", 12, {
    receive: {
      Request: (original, _, { sequence }, { from }) =>
        andThen(original(), (after) => {
          if (after.role._tag !== "Leader") return ignore
          const { object: result } = (after.role.proposals as ReadonlyArray<any>)
            .reduce((applied, { entry }) => applyEntry(counter, applied, entry), after.applied)
          return next(after, send(from, { _tag: "Response", sequence, result }))
        }),
    },
  }),
  // A server votes in ballots below its promise.
  broken("sabotage-promise-broken", changing, "linearizable", 16, {
    receive: { Accept: (original, state) => original({ ...state, promised: -1 }) },
  }),
  broken("sabotage-votes-volatile", { ...changing, crashes: 1 }, "linearizable", 18, { forgets: ["votes"] }),
  broken("sabotage-promise-volatile", { ...rivals, crashes: 1 }, "prefixAgreement", 15, { forgets: ["promised"] }),
  // A new leader re-proposes the vote with the *lowest* reported ballot in each slot.
  broken("sabotage-lowest-vote-taken", { ...rivals, leaders: 3 }, "votes in slot 0", 14, {
    receive: { Promise: takingLowestVote },
  }),
  // A candidate ignores the votes that the promises report.
  broken("sabotage-reports-dropped", rivals, "votes in slot 0", 10, {
    receive: { Promise: (original, state, message) => original(state, { ...message, votes: [] }) },
  }),
  // A leader ignores nacks, with two servers.
  broken(
    "sabotage-deaf-leader-2",
    { ...withNacks, servers: 2, leaders: 2, crashes: 1, crashing: 2, losses: 1 },
    "outbidGivesUp",
    7,
    {
      receive: { Preempted: () => ignore },
    },
  ),
  // A promise reports the votes of decided slots too, with a single request.
  broken("sabotage-all-votes-reported-1", { ...withNacks, leaders: 2 }, "promisesNoMore", 10, {
    receive: { Prepare: (original, state, message) => original(state, { ...message, slot: 0 }) },
  }),
  // A leader keeps no results, and responds to a repeated request without one.
  broken("sabotage-result-dropped", clientCrashing, "toldAlike", 12, {
    receive: {
      Request: (original, state, { sequence }, { from }) =>
        state.role._tag === "Leader" && state.applied.answers[from]?.sequence === sequence
          ? next(state, send(from, { _tag: "Response", sequence, result: null }))
          : original(),
    },
  }),
  // A leader replaces a client's operation with its opposite.
  broken("sabotage-operation-altered", { ...deployed, decrements: true }, "validity", 7, {
    receive: { Request: (original, state, message) => original(state, { ...message, operation: "decrement" }) },
  }),
  // A server stops responding after its first vote.
  broken("sabotage-mute-after-vote", { ...base, leaders: 2, stops: 1 }, "answers", 7, {
    receive: { Accept: unlessVoted, Prepare: unlessVoted },
  }),
  // A server rejects a ballot without sending a nack.
  broken("sabotage-silent-refusal", { ...withNacks, leaders: 2 }, "allIsAnswered", 12, {}, {
    believes: (definition) => ({ ...definition, sendsNacks: false }),
  }),
  // A leader ignores nacks.
  broken(
    "sabotage-deaf-leader",
    { ...withNacks, leaders: 2, crashes: 1, crashing: 2, losses: 1 },
    "outbidGivesUp",
    9,
    {
      receive: { Preempted: () => ignore },
    },
  ),
  // A server ignores a repeated `Prepare`, although its promise may have been lost.
  broken("sabotage-promised-once", { ...withNacks, losses: 2 }, "allIsAnswered", 6, {
    receive: { Prepare: (original, { promised }, { ballot }) => promised === ballot ? ignore : original() },
  }),
  // A promise omits the slots that the acceptor knows to be chosen, instead of those that the candidate knows.
  broken("sabotage-own-log-left-out", rivals, "prefixAgreement", 14, {
    receive: { Prepare: (original, state, message) => original(state, { ...message, slot: state.log.length }) },
  }),
  // A server reports all its votes.
  broken("sabotage-all-votes-reported", changing, "promisesNoMore", 10, {
    receive: { Prepare: (original, state, message) => original(state, { ...message, slot: 0 }) },
  }),
  // A client does not retry after a crash.
  broken("sabotage-request-forgotten", clientCrashing, "answers", 13, { restart: () => ignore }, { target: "c" }),
  // A client never retries, although its request may be lost.
  broken("sabotage-asked-once", oneLoss, "answers", 10, { timers: { retry: () => ignore } }, { target: "c" }),
  // A leader responds when it applies a request, but not to retries.
  broken("sabotage-answered-once", leadingAgain, "answersWhileLed", 15, {
    receive: {
      Request: (original, { applied }, { sequence }, { from }) =>
        applied.answers[from]?.sequence === sequence ? ignore : original(),
    },
  }),
  // A leader responds to a retry with the object's current value.
  broken("sabotage-answered-anew", { ...clientCrashing, clients: 2, requests: 1 }, "toldAlike", 16, {
    receive: {
      Request: (original, state, { sequence }, { from }) =>
        state.role._tag === "Leader" && state.applied.answers[from]?.sequence === sequence
          ? next(state, send(from, { _tag: "Response", sequence, result: state.applied.object }))
          : original(),
    },
  }),
  // A server stores every vote that it casts, even within one slot.
  broken("sabotage-votes-hoarded", deployed, "oneVoteKept", 7, {
    receive: {
      Accept: (original, state, message) =>
        andThen(original(), (after) => {
          const vote = after.votes.find(({ slot }: SlotVote) => slot === message.slot)
          return next({ ...after, votes: [...state.votes, vote] })
        }),
    },
  }),
  // A server buffers entries that are already in its log.
  broken("sabotage-learnt-again", deployed, "keptAhead", 9, {
    receive: {
      Chosen: (original, state, { entry, slot }) =>
        slot < state.log.length ? next({ ...state, ahead: [...state.ahead, { slot, entry }] }) : original(),
    },
  }),
  // A candidate counts duplicate promises.
  broken("sabotage-counted-twice", { ...deployed, servers: 5 }, "heardOnce", 4, {
    receive: {
      Promise: (original, { role, ...state }, _, { from }) =>
        role._tag === "Candidate" && role.promised.includes(from)
          ? next({ ...state, role: { ...role, promised: [...role.promised, from] } })
          : original(),
    },
  }),
  // A candidate counts a promise for an earlier ballot.
  broken("sabotage-stale-promise-counted", { ...deployed, leaders: 2 }, "countsCurrentBallot", 1, {
    receive: { Promise: inAnyBallot },
  }),
  // A leader counts a vote of an earlier ballot.
  broken("sabotage-stale-vote-counted", { ...deployed, leaders: 2 }, "countsCurrentBallot", 5, {
    receive: { Accepted: inAnyBallot },
  }),
  // A server that has voted in a slot ignores its proposals in higher ballots.
  broken("sabotage-vote-final", deployed, "acceptsProposals", 5, {
    receive: {
      Accept: (original, { votes }, { ballot, slot }) =>
        votes.some((vote: SlotVote) => vote.slot === slot && vote.ballot < ballot) ? ignore : original(),
    },
  }),
  // A leader waits for all votes, although a majority suffices.
  broken("sabotage-all-awaited", fiveServers, "answers", 8, {}, {
    believes: ({ quorums, ...definition }) => ({ ...definition, quorums: unanimous(quorums.members) }),
  }),
  // A client sends its request to every server, and not only to its contacts.
  broken("sabotage-contacts-ignored", { ...base, servers: 2, contacts: "own" }, "askingTheirOwn", 1, {}, {
    believes: (definition) => ({
      ...definition,
      contacts: definition.contacts.map(() => [...definition.quorums.members]),
    }),
  }),
  // A candidate ignores promises, so no server ever leads.
  broken("sabotage-promises-ignored", base, "electsLeader", 4, { receive: { Promise: () => ignore } }),
  // A follower ignores chosen entries.
  broken("sabotage-deaf-follower", base, "learnsWhileLed", 9, { receive: { Chosen: () => ignore } }),
  // A candidate never retransmits `Prepare`.
  broken("sabotage-prepared-once", { ...oneLoss, losses: 2 }, "answers", 17, retransmittingOnly("Accept", "Chosen")),
  broken("sabotage-proposed-once", { ...oneLoss, losses: 2 }, "answers", 37, retransmittingOnly("Prepare", "Chosen")),
  broken("sabotage-announced-once", oneLoss, "learnsWhileLed", 22, retransmittingOnly("Prepare", "Accept")),
  // A recovering server does not rebuild its object from the log.
  broken("sabotage-object-lost", { ...leadingAgain, requests: 2 }, "linearizable", 17, {
    restart: (original, { applied }) => andThen(original(), (after) => next({ ...after, applied })),
  }),
  // A leader treats an entry as chosen with one vote less than a quorum.
  broken("sabotage-vote-missing", deployed, "logIsChosen", 5, {}, {
    believes: ({ quorums, ...definition }) => ({
      ...definition,
      quorums: { ...quorums, phase2: quorums.phase2.map((quorum) => quorum.slice(0, -1)) },
    }),
  }),
  // A leader starts phase 2 with one promise less than a quorum.
  broken("sabotage-promise-missing", changing, "linearizable", 14, {}, {
    believes: ({ quorums, ...definition }) => ({
      ...definition,
      quorums: { ...quorums, phase1: quorums.phase1.map((quorum) => quorum.slice(1)) },
    }),
  }),
  { ...twoPromises, model: leadersApart(unannounced(twoPromises.model)) },
  broken("sabotage-log-volatile", { ...deployed, crashes: 1 }, "grows", 8, { forgets: ["log"] }),
  // A leader logs a request under the next sequence number.
  broken("sabotage-request-invented", deployed, "validity", 7, {
    receive: { Request: (original, state, message) => original(state, { ...message, sequence: message.sequence + 1 }) },
  }),
]
