/**
 * # Single-decree Paxos behind a register
 *
 * Three servers use single-decree Paxos to decide which client's write a register takes. Each client writes once and
 * then reads. It is a port of Stateright's examples `paxos.rs` and `register.rs`, with the same state counts.
 *
 * Every server is a proposer, an acceptor and a learner. A server that receives a write proposes it in a ballot of its
 * own (Lamport, *Paxos made simple*, 2001), and a server that has learned the decision responds to reads. The clients'
 * history is part of the state. Where the original takes no step because nothing would change, the handler returns
 * `defer`, and the message stays pending.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, defer, isLinearizable, machine, named, names, system, unordered } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { registerClient, registerMessages, requestsAndAnswers, unwritten } from "./register.ts"

/** A ballot: a round, and the index of the server that leads it. */
const Ballot = Schema.Struct({ round: Schema.Int, leader: Schema.Int })
type Ballot = typeof Ballot.Type

/** A client's write request. */
const Proposal = Schema.Struct({ request: Schema.String, client: Schema.String, value: Schema.String })

/** An accepted proposal, with its ballot. */
const Acceptance = Schema.Struct({ ballot: Ballot, proposal: Proposal })
type Acceptance = typeof Acceptance.Type

const { Get, GetOk, Put, PutOk } = registerMessages
const Prepare = Schema.TaggedStruct("Prepare", { ballot: Ballot })
const Prepared = Schema.TaggedStruct("Prepared", { ballot: Ballot, accepted: Schema.NullOr(Acceptance) })
const Accept = Schema.TaggedStruct("Accept", { ballot: Ballot, proposal: Proposal })
const Accepted = Schema.TaggedStruct("Accepted", { ballot: Ballot })
const Decided = Schema.TaggedStruct("Decided", { ballot: Ballot, proposal: Proposal })

/**
 * The messages between clients and servers, and among servers.
 *
 * @category Registers
 */
export const RegisterMessage = Schema.Union([
  Put,
  Get,
  PutOk,
  GetOk,
  Prepare,
  Prepared,
  Accept,
  Accepted,
  Decided,
])

const SERVERS = names("s", 3)
const MAJORITY = 2

const isLower = (one: Ballot, other: Ballot): boolean =>
  one.round < other.round || (one.round === other.round && one.leader < other.leader)
const isSame = (one: Ballot, other: Ballot): boolean => one.round === other.round && one.leader === other.leader

/** The accepted proposal with the highest ballot. */
const latest = (accepted: ReadonlyArray<Acceptance | null>): Acceptance | null =>
  accepted.reduce((one, other) => one === null || (other !== null && isLower(one.ballot, other.ballot)) ? other : one)

const server = machine({
  volatile: {
    ballot: Ballot,
    proposal: Schema.NullOr(Proposal),
    prepares: Schema.Record(Schema.String, Schema.NullOr(Acceptance)),
    accepts: Schema.Array(Schema.String),
    accepted: Schema.NullOr(Acceptance),
    decided: Schema.Boolean,
  },
  messages: RegisterMessage,
})

/**
 * A server of {@link paxosRegister}.
 *
 * @category Registers
 */
export const registerServer = (self: (typeof SERVERS)[number]) => {
  const peers = SERVERS.filter((name) => name !== self)
  const leader = SERVERS.indexOf(self)
  const { broadcast, next, process, send } = server
  return process({
    initial: {
      ballot: { round: 0, leader: 0 },
      proposal: null,
      prepares: {},
      accepts: [],
      accepted: null,
      decided: false,
    },
    receive: {
      /** The server proposes a client's write in a ballot of its own. */
      Put: (state, { request, value }, { from }) => {
        if (state.decided || state.proposal !== null) return defer
        const ballot = { round: state.ballot.round + 1, leader }
        return next(
          {
            ...state,
            ballot,
            proposal: { request, client: from, value },
            prepares: { [self]: state.accepted },
            accepts: [],
          },
          broadcast(peers, Prepare.make({ ballot })),
        )
      },
      /** Only a server that knows the decision responds. */
      Get: (state, { request }, { from }) =>
        state.decided && state.accepted !== null
          ? next(state, send(from, GetOk.make({ request, value: state.accepted.proposal.value })))
          : defer,
      Prepare: (state, { ballot }, { from }) =>
        !state.decided && isLower(state.ballot, ballot)
          ? next({ ...state, ballot }, send(from, Prepared.make({ ballot, accepted: state.accepted })))
          : defer,
      /** A majority has promised, so the latest proposal that it has accepted must be proposed again. */
      Prepared: (state, { accepted, ballot }, { from }) => {
        if (state.decided || !isSame(ballot, state.ballot)) return defer
        const prepares = { ...state.prepares, [from]: accepted }
        if (Object.keys(prepares).length !== MAJORITY) return next({ ...state, prepares })
        const proposal = latest(Object.values(prepares))?.proposal ?? state.proposal
        if (proposal === null) return defer
        return next(
          { ...state, prepares, proposal, accepted: { ballot, proposal }, accepts: [self] },
          broadcast(peers, Accept.make({ ballot, proposal })),
        )
      },
      Accept: (state, { ballot, proposal }, { from }) =>
        !state.decided && !isLower(ballot, state.ballot)
          ? next({ ...state, ballot, accepted: { ballot, proposal } }, send(from, Accepted.make({ ballot })))
          : defer,
      /** A majority has accepted: the proposal is decided. */
      Accepted: (state, { ballot }, { from }) => {
        if (state.decided || !isSame(ballot, state.ballot) || state.proposal === null) return defer
        const accepts = [...new Set([...state.accepts, from])].toSorted()
        if (accepts.length !== MAJORITY) return next({ ...state, accepts })
        const { proposal } = state
        return next(
          { ...state, accepts, decided: true },
          broadcast(peers, Decided.make({ ballot, proposal })),
          send(proposal.client, PutOk.make({ request: proposal.request })),
        )
      },
      Decided: (state, { ballot, proposal }) =>
        state.decided ? defer : next({ ...state, ballot, accepted: { ballot, proposal }, decided: true }),
    },
  })
}

/**
 * Single-decree Paxos behind a register, with three servers and an unordered network without loss or duplication.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `linearizable` | the clients' history is linearizable for a register | `Linearizable(register, history)` |
 * | `valueChosen` | in some run, a read returns | |
 *
 * @param constants - `clients`: the number of clients.
 * @param serverOf - replaces the server, for example to seed a bug.
 * @category Registers
 */
export const paxosRegister = (
  constants: { readonly clients: number },
  serverOf: typeof registerServer = registerServer,
): AnyModel => {
  const { clients } = knownOptions("paxosRegister", constants, ["clients"])
  const { always, each, model, reachable } = system({
    name: "Paxos behind a register",
    processes: [
      ...SERVERS.map((name) => named(name, serverOf(name))),
      ...names("c", clients).map((name, index) => named(name, registerClient(name, index, SERVERS, RegisterMessage))),
    ],
    network: unordered(),
    recording: requestsAndAnswers,
  })
  return model({
    linearizable: always((s) => isLinearizable(unwritten, s.history)),
    valueChosen: reachable({ envelope: each("network") }, (_, { envelope }) => envelope.message._tag === "GetOk"),
  })
}
