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
// dprint-ignore
const twoPromises = broken("sabotage-two-promises-of-five", "Two promises of five elect a leader", {
  constants: { ...rivals, servers: 5 }, violates: "prefixAgreement", steps: 18,
  believes: ({ quorums, ...definition }) => ({
    ...definition,
    quorums: { ...quorums, phase1: quorums.phase1.map((quorum) => quorum.slice(0, 2)) },
  }),
})

/** The seeded bugs. Each breaks one rule. */
// dprint-ignore
export const seededBugs = [
  broken("sabotage-votes-ignored", "A new leader ignores the votes reported in phase 1", {
    constants: changing, violates: "linearizable", steps: 16,
    bug: {
      receive: {
        Promise: (original, { role, ...state }, message) =>
          original({ ...state, role: role._tag === "Candidate" ? { ...role, votes: [] } : role }, {
            ...message,
            votes: [],
          }),
      },
    },
  }),
  broken("sabotage-gaps-skipped", "A server applies chosen entries in the order in which it learns of them", {
    constants: { ...deployed, clients: 2 }, violates: "prefixAgreement", steps: 12,
    bug: {
      receive: { Chosen: (original, state, message) => original(state, { ...message, slot: state.log.length }) },
    },
  }),
  broken("sabotage-answers-forgotten", "A server does not record its responses to clients", {
    constants: deployed, violates: "linearizable", steps: 11,
    bug: { receive: (original, state) => original({ ...state, applied: { ...state.applied, answers: {} } }) },
  }),
  inTurn(
    broken("sabotage-applied-twice", "A server applies every log entry, including duplicates of applied requests", {
      constants: twice, quorums: onePromiseElects, violates: "linearizable", steps: 16,
      bug: { receive: { Accepted: applyingTwice, Chosen: applyingTwice } },
    }),
  ),
  broken("sabotage-answered-early", "A leader responds to a request as soon as it proposes it", {
    constants: changing, violates: "linearizable", steps: 12,
    bug: {
      receive: {
        Request: (original, _, { sequence }, { from }) =>
          andThen(original(), (after) => {
            if (after.role._tag !== "Leader") return ignore
            const { object: result } = (after.role.proposals as ReadonlyArray<any>)
              .reduce((applied, { entry }) => applyEntry(counter, applied, entry), after.applied)
            return next(after, send(from, { _tag: "Response", sequence, result }))
          }),
      },
    },
  }),
  broken("sabotage-promise-broken", "A server votes in ballots below its promise", {
    constants: changing, violates: "linearizable", steps: 16,
    bug: { receive: { Accept: (original, state) => original({ ...state, promised: -1 }) } },
  }),
  broken("sabotage-votes-volatile", "A server does not persist its votes", {
    constants: { ...changing, crashes: 1 }, violates: "linearizable", steps: 18, bug: { forgets: ["votes"] },
  }),
  broken("sabotage-promise-volatile", "A server does not persist its promise", {
    constants: { ...rivals, crashes: 1 }, violates: "prefixAgreement", steps: 15, bug: { forgets: ["promised"] },
  }),
  broken(
    "sabotage-lowest-vote-taken",
    "A new leader re-proposes the vote with the *lowest* reported ballot in each slot",
    {
      constants: { ...rivals, leaders: 3 }, violates: "votes in slot 0", steps: 14,
      bug: { receive: { Promise: takingLowestVote } },
    },
  ),
  broken("sabotage-reports-dropped", "A candidate ignores the votes that the promises report", {
    constants: rivals, violates: "votes in slot 0", steps: 10,
    bug: { receive: { Promise: (original, state, message) => original(state, { ...message, votes: [] }) } },
  }),
  broken("sabotage-deaf-leader-2", "A leader ignores nacks, with two servers", {
    constants: { ...withNacks, servers: 2, leaders: 2, crashes: 1, crashing: 2, losses: 1 },
    violates: "outbidGivesUp", steps: 7, bug: { receive: { Preempted: () => ignore } },
  }),
  broken("sabotage-all-votes-reported-1", "A promise reports the votes of decided slots too, with a single request", {
    constants: { ...withNacks, leaders: 2 }, violates: "promisesNoMore", steps: 10,
    bug: { receive: { Prepare: (original, state, message) => original(state, { ...message, slot: 0 }) } },
  }),
  broken("sabotage-result-dropped", "A leader keeps no results, and responds to a repeated request without one", {
    constants: clientCrashing, violates: "toldAlike", steps: 12,
    bug: {
      receive: {
        Request: (original, state, { sequence }, { from }) =>
          state.role._tag === "Leader" && state.applied.answers[from]?.sequence === sequence
            ? next(state, send(from, { _tag: "Response", sequence, result: null }))
            : original(),
      },
    },
  }),
  broken("sabotage-operation-altered", "A leader replaces a client's operation with its opposite", {
    constants: { ...deployed, decrements: true }, violates: "validity", steps: 7,
    bug: {
      receive: { Request: (original, state, message) => original(state, { ...message, operation: "decrement" }) },
    },
  }),
  broken("sabotage-mute-after-vote", "A server stops responding after its first vote", {
    constants: { ...base, leaders: 2, stops: 1 }, violates: "answers", steps: 7,
    bug: { receive: { Accept: unlessVoted, Prepare: unlessVoted } },
  }),
  broken("sabotage-silent-refusal", "A server rejects a ballot without sending a nack", {
    constants: { ...withNacks, leaders: 2 }, violates: "allIsAnswered", steps: 12,
    believes: (definition) => ({ ...definition, sendsNacks: false }),
  }),
  broken("sabotage-deaf-leader", "A leader ignores nacks", {
    constants: { ...withNacks, leaders: 2, crashes: 1, crashing: 2, losses: 1 }, violates: "outbidGivesUp", steps: 9,
    bug: { receive: { Preempted: () => ignore } },
  }),
  broken("sabotage-promised-once", "A server ignores a repeated `Prepare`, although its promise may have been lost", {
    constants: { ...withNacks, losses: 2 }, violates: "allIsAnswered", steps: 6,
    bug: {
      receive: { Prepare: (original, { promised }, { ballot }) => promised === ballot ? ignore : original() },
    },
  }),
  broken(
    "sabotage-own-log-left-out",
    "A promise omits the slots that the acceptor knows to be chosen, instead of those that the candidate knows",
    {
      constants: rivals, violates: "prefixAgreement", steps: 14,
      bug: {
        receive: { Prepare: (original, state, message) => original(state, { ...message, slot: state.log.length }) },
      },
    },
  ),
  broken("sabotage-all-votes-reported", "A server reports all its votes", {
    constants: changing, violates: "promisesNoMore", steps: 10,
    bug: { receive: { Prepare: (original, state, message) => original(state, { ...message, slot: 0 }) } },
  }),
  broken("sabotage-request-forgotten", "A client does not retry after a crash", {
    constants: clientCrashing, violates: "answers", steps: 13, target: "c", bug: { restart: () => ignore },
  }),
  broken("sabotage-asked-once", "A client never retries, although its request may be lost", {
    constants: oneLoss, violates: "answers", steps: 10, target: "c", bug: { timers: { retry: () => ignore } },
  }),
  broken("sabotage-answered-once", "A leader responds when it applies a request, but not to retries", {
    constants: leadingAgain, violates: "answersWhileLed", steps: 15,
    bug: {
      receive: {
        Request: (original, { applied }, { sequence }, { from }) =>
          applied.answers[from]?.sequence === sequence ? ignore : original(),
      },
    },
  }),
  broken("sabotage-answered-anew", "A leader responds to a retry with the object's current value", {
    constants: { ...clientCrashing, clients: 2, requests: 1 }, violates: "toldAlike", steps: 16,
    bug: {
      receive: {
        Request: (original, state, { sequence }, { from }) =>
          state.role._tag === "Leader" && state.applied.answers[from]?.sequence === sequence
            ? next(state, send(from, { _tag: "Response", sequence, result: state.applied.object }))
            : original(),
      },
    },
  }),
  broken("sabotage-votes-hoarded", "A server stores every vote that it casts, even within one slot", {
    constants: deployed, violates: "oneVoteKept", steps: 7,
    bug: {
      receive: {
        Accept: (original, state, message) =>
          andThen(original(), (after) => {
            const vote = after.votes.find(({ slot }: SlotVote) => slot === message.slot)
            return next({ ...after, votes: [...state.votes, vote] })
          }),
      },
    },
  }),
  broken("sabotage-learnt-again", "A server buffers entries that are already in its log", {
    constants: deployed, violates: "keptAhead", steps: 9,
    bug: {
      receive: {
        Chosen: (original, state, { entry, slot }) =>
          slot < state.log.length ? next({ ...state, ahead: [...state.ahead, { slot, entry }] }) : original(),
      },
    },
  }),
  broken("sabotage-counted-twice", "A candidate counts duplicate promises", {
    constants: { ...deployed, servers: 5 }, violates: "heardOnce", steps: 4,
    bug: {
      receive: {
        Promise: (original, { role, ...state }, _, { from }) =>
          role._tag === "Candidate" && role.promised.includes(from)
            ? next({ ...state, role: { ...role, promised: [...role.promised, from] } })
            : original(),
      },
    },
  }),
  broken("sabotage-stale-promise-counted", "A candidate counts a promise for an earlier ballot", {
    constants: { ...deployed, leaders: 2 }, violates: "countsCurrentBallot", steps: 1,
    bug: { receive: { Promise: inAnyBallot } },
  }),
  broken("sabotage-stale-vote-counted", "A leader counts a vote of an earlier ballot", {
    constants: { ...deployed, leaders: 2 }, violates: "countsCurrentBallot", steps: 5,
    bug: { receive: { Accepted: inAnyBallot } },
  }),
  broken("sabotage-vote-final", "A server that has voted in a slot ignores its proposals in higher ballots", {
    constants: deployed, violates: "acceptsProposals", steps: 5,
    bug: {
      receive: {
        Accept: (original, { votes }, { ballot, slot }) =>
          votes.some((vote: SlotVote) => vote.slot === slot && vote.ballot < ballot) ? ignore : original(),
      },
    },
  }),
  broken("sabotage-all-awaited", "A leader waits for all votes, although a majority suffices", {
    constants: fiveServers, violates: "answers", steps: 8,
    believes: ({ quorums, ...definition }) => ({ ...definition, quorums: unanimous(quorums.members) }),
  }),
  broken("sabotage-contacts-ignored", "A client sends its request to every server, and not only to its contacts", {
    constants: { ...base, servers: 2, contacts: "own" }, violates: "askingTheirOwn", steps: 1,
    believes: (definition) => ({
      ...definition,
      contacts: definition.contacts.map(() => [...definition.quorums.members]),
    }),
  }),
  broken("sabotage-promises-ignored", "A candidate ignores promises, so no server ever leads", {
    constants: base, violates: "electsLeader", steps: 4, bug: { receive: { Promise: () => ignore } },
  }),
  broken("sabotage-deaf-follower", "A follower ignores chosen entries", {
    constants: base, violates: "learnsWhileLed", steps: 9, bug: { receive: { Chosen: () => ignore } },
  }),
  broken("sabotage-prepared-once", "A candidate never retransmits `Prepare`", {
    constants: { ...oneLoss, losses: 2 }, violates: "answers", steps: 17, bug: retransmittingOnly("Accept", "Chosen"),
  }),
  broken("sabotage-proposed-once", "A leader never retransmits `Accept`", {
    constants: { ...oneLoss, losses: 2 }, violates: "answers", steps: 37, bug: retransmittingOnly("Prepare", "Chosen"),
  }),
  broken("sabotage-announced-once", "A leader never retransmits `Chosen`", {
    constants: oneLoss, violates: "learnsWhileLed", steps: 22, bug: retransmittingOnly("Prepare", "Accept"),
  }),
  broken("sabotage-object-lost", "A recovering server does not rebuild its object from the log", {
    constants: { ...leadingAgain, requests: 2 }, violates: "linearizable", steps: 17,
    bug: { restart: (original, { applied }) => andThen(original(), (after) => next({ ...after, applied })) },
  }),
  broken("sabotage-vote-missing", "A leader treats an entry as chosen with one vote less than a quorum", {
    constants: deployed, violates: "logIsChosen", steps: 5,
    believes: ({ quorums, ...definition }) => ({
      ...definition,
      quorums: { ...quorums, phase2: quorums.phase2.map((quorum) => quorum.slice(0, -1)) },
    }),
  }),
  broken("sabotage-promise-missing", "A leader starts phase 2 with one promise less than a quorum", {
    constants: changing, violates: "linearizable", steps: 14,
    believes: ({ quorums, ...definition }) => ({
      ...definition,
      quorums: { ...quorums, phase1: quorums.phase1.map((quorum) => quorum.slice(1)) },
    }),
  }),
  { ...twoPromises, model: leadersApart(unannounced(twoPromises.model)) },
  broken("sabotage-log-volatile", "A server does not persist its log", {
    constants: { ...deployed, crashes: 1 }, violates: "grows", steps: 8, bug: { forgets: ["log"] },
  }),
  broken("sabotage-request-invented", "A leader logs a request under the next sequence number", {
    constants: deployed, violates: "validity", steps: 7,
    bug: {
      receive: {
        Request: (original, state, message) => original(state, { ...message, sequence: message.sequence + 1 }),
      },
    },
  }),
]
