/**
 * # Negative acknowledgements (nacks)
 *
 * A Paxos acceptor that has promised a higher ballot tells the proposer, which then retries above that ballot. Lamport
 * recommends this in *Paxos made simple* (2001), section 2.2, and van Renesse and Altinbuken call such leaders
 * *preempted* in *Paxos made moderately complex* (2015), section 3. Safety does not need nacks. Without them, a
 * proposer whose ballot is far too low must try each ballot in turn.
 *
 * These properties need a network that retains every sent message, so that the state shows which requests were made.
 *
 * @module
 */
import { Schema } from "effect"
import { type LogMessage, type multiPaxosServer, PaxosMessage, type paxosProposer } from "../../src/consensus/index.ts"
import {
  type BagOf,
  type CommonVariables,
  type Envelope,
  ghost,
  type GhostStep,
  type Language,
  type Processes,
  type Properties,
  type RecordOf,
  type State,
  type StateOf,
} from "../../src/index.ts"
import { asLemma } from "../lemma.ts"
import type { CastVote } from "./agreement.ts"

/**
 * The variables that the properties read: each proposer's ballots and nacks, the messages in flight, and all votes.
 *
 * @category Nacks
 */
export type NackVariables = Pick<CommonVariables<Processes>, "status"> & {
  readonly begun: RecordOf<string, Schema.Schema<number>>
  readonly highest: RecordOf<string, Schema.Schema<number>>
  readonly told: RecordOf<string, Schema.Schema<number>>
  readonly votes: RecordOf<string, Schema.Schema<ReadonlyArray<CastVote>>>
  readonly network: BagOf<Envelope<typeof PaxosMessage.Type>>
}

type Observed = State<NackVariables>

/**
 * A ghost variable with the highest ballot that each proposer has received in a nack, initially -1. It is independent
 * of how the proposer handles the nack.
 *
 * @category Nacks
 */
export const highestNackBallot = (proposers: ReadonlyArray<string>) =>
  ghost({
    of: proposers,
    schema: Schema.Int,
    initial: -1,
    next: (received, { event }: GhostStep<StateOf<ReturnType<typeof paxosProposer>>>) =>
      event._tag === "Message" && Schema.is(PaxosMessage.cases.Preempted)(event.message)
        ? Math.max(received, event.message.ballot)
        : received,
  })

/**
 * The properties of nacks.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `allIsAnswered` | in every terminal state, each live acceptor has responded to every request with a promise, a vote or a nack | |
 * | `beginsAbove` | a proposer starts only ballots above every nack that it has received | `∀ p : begun′[p] ≠ begun[p] ⇒ highest′[p] > told[p]` |
 *
 * @param language - the property constructors of a system built by `withVotes`, on a network that retains messages.
 * @param roles - the names of the proposers and of the acceptors.
 * @category Nacks
 */
export const nacks = (
  { deadlockFree, step }: Pick<Language<NackVariables>, "deadlockFree" | "step">,
  { acceptors, proposers }: { readonly acceptors: ReadonlyArray<string>; readonly proposers: ReadonlyArray<string> },
): Properties => {
  const isSent = (
    s: Observed,
    from: string,
    to: string,
    matches: (message: typeof PaxosMessage.Type) => boolean,
  ): boolean => [...s.network.where({ _tag: "Envelope", from, to })].some(({ message }) => matches(message))
  const isAnswered = (s: Observed, acceptor: string, proposer: string, request: typeof PaxosMessage.Type): boolean => {
    if (request._tag !== "Prepare" && request._tag !== "Accept") return true
    const { ballot } = request
    // A proposer that has a vote in its ballot is past phase 1.
    const isPastPhase1 = request._tag === "Prepare" &&
      s.votes[acceptor]?.some((vote) => vote.ballot === ballot) === true
    return isPastPhase1 ||
      isSent(
        s,
        acceptor,
        proposer,
        (response) =>
          response._tag === "Preempted" ?
            response.ballot > ballot :
            response._tag === (request._tag === "Prepare" ? "Promise" : "Accepted") &&
            response.ballot === ballot,
      )
  }
  return {
    allIsAnswered: asLemma(deadlockFree((s) =>
      acceptors.every((acceptor) =>
        s.status[acceptor] !== "up" ||
        proposers.every((proposer) =>
          [...s.network.where({ _tag: "Envelope", from: proposer, to: acceptor })].every(({ message }) =>
            isAnswered(s, acceptor, proposer, message)
          )
        )
      )
    )),
    beginsAbove: asLemma(step(
      { p: proposers },
      (before, after, { p }) => after.begun[p] === before.begun[p] || (after.highest[p] ?? -1) > (before.told[p] ?? -1),
    )),
  }
}

/**
 * The variables that the properties read: the servers' states and status, and the messages in flight.
 *
 * @category Nacks
 */
export type MultiPaxosNackVariables = Pick<CommonVariables<Processes>, "status" | "state"> & {
  readonly network: BagOf<Envelope<typeof LogMessage.Type>>
}

/**
 * The properties of nacks, and of promises, in Multi-Paxos.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `allIsAnswered` | in every terminal state, each live server has responded to every request with a promise, a vote or a nack | |
 * | `outbidGivesUp` | in every terminal state, no leader or candidate has been sent a nack with a higher ballot | |
 * | `promisesNoMore` | a promise carries no votes for slots whose outcome the candidate knew | `∀ Promise(b, votes), Prepare(b, slot) ∈ network : ∀ v ∈ votes : v.slot ≥ slot` |
 *
 * @param language - the property constructors of the service, on a network that retains messages.
 * @category Nacks
 */
export const multiPaxosNacks = (
  { always, deadlockFree, each }: Pick<Language<MultiPaxosNackVariables>, "always" | "deadlockFree" | "each">,
  servers: ReadonlyArray<string>,
): Properties => {
  type Service = State<MultiPaxosNackVariables>
  type Message = typeof LogMessage.Type
  type Server = StateOf<ReturnType<typeof multiPaxosServer>>
  const serverOf = (s: Service, name: string) => s.state[name] as Server
  const sent = (s: Service, from: string, to: string): ReadonlyArray<Message> =>
    [...s.network.where({ _tag: "Envelope", from, to })].map(({ message }) => message)
  const isAnswered = (s: Service, server: string, requester: string, request: Message): boolean => {
    if (request._tag !== "Prepare" && request._tag !== "Accept") return true
    const { ballot } = request
    const needsNoPromise = request._tag === "Prepare" &&
      (request.keepAlive || serverOf(s, server).votes.some((vote) => vote.ballot === ballot))
    return needsNoPromise || sent(s, server, requester).some((response) => {
      if (response._tag === "Preempted") return response.ballot > ballot
      return request._tag === "Prepare"
        ? (response._tag === "Promise" || response._tag === "PartialPromise") && response.ballot === ballot
        : response._tag === "Accepted" && response.ballot === ballot && response.slot === request.slot
    })
  }
  const isUp = (s: Service, name: string) => s.status[name] === "up"
  return {
    allIsAnswered: asLemma(deadlockFree((s) =>
      servers.every((server) =>
        !isUp(s, server) ||
        servers.every((requester) =>
          sent(s, requester, server).every((request) => isAnswered(s, server, requester, request))
        )
      )
    )),
    outbidGivesUp: asLemma(deadlockFree((s) =>
      servers.every((name) => {
        const { role } = serverOf(s, name)
        return !isUp(s, name) || role._tag === "Follower" ||
          servers.every((other) =>
            sent(s, other, name).every((received) => received._tag !== "Preempted" || received.ballot < role.ballot)
          )
      })
    )),
    promisesNoMore: asLemma(always(
      { envelope: each("network") },
      (s, { envelope: { from, message, to } }) =>
        message._tag !== "Promise" ||
        sent(s, to, from).every((request) =>
          request._tag !== "Prepare" || request.ballot !== message.ballot ||
          message.votes.every(({ slot }) => slot >= request.slot)
        ),
    )),
  }
}
