/**
 * The systems of `reach.ts`: shipped protocols with a lost message and a crash, and four that a user might write.
 *
 * @module
 */
import { Schema } from "effect"
import { atomicCommitment } from "../../spec/commit/index.ts"
import { singleDecree, withVotes } from "../../spec/consensus/index.ts"
import { twoPhaseCommit } from "../../src/commit/index.ts"
import { majority, singleDecreePaxos } from "../../src/consensus/index.ts"
import { type AnyModel, connections, fifo, ignore, machine, named, names, system, unordered } from "../../src/index.ts"

/** The network and the faults of a system with a lost message and a crash. */
export const FAULTY = { network: unordered({ loss: 1 }), faults: { crashRecovery: 1 } }

/** Paxos with two proposers of one ballot each. */
export const paxos = (acceptors: number): AnyModel => {
  const proposals = [{ value: "v1", rounds: 1 }, { value: "v2", rounds: 1 }]
  const definition = { proposals, quorums: majority(names("a", acceptors)), ...FAULTY }
  const voting = withVotes(singleDecreePaxos(definition), definition)
  return voting.model({ agreement: singleDecree(voting, definition)["agreement"] })
}

/** Two-phase commit, in which a participant asks for the decision once. */
export const commit = (participants: number): AnyModel => {
  const committing = twoPhaseCommit({ participants, maxDecisionRequests: 1, ...FAULTY })
  return committing.model({ agreement: atomicCommitment(committing)["agreement"] })
}

/** Any node may stand for election once, and leads with a majority. If a restart forgets the vote, two can lead. */
export const election = (size: number, forgets = false): AnyModel => {
  const nodes = names("n", size)
  const { broadcast, input, next, process, send } = machine({
    durable: { hasVoted: Schema.Boolean },
    volatile: { votes: Schema.Int },
    messages: Schema.TaggedUnion({ Ask: {}, Vote: {} }),
  })
  const node = (self: string) =>
    process({
      initial: { hasVoted: false, votes: 0 },
      restart: (s) => next({ ...s, hasVoted: s.hasVoted && !forgets }),
      inputs: {
        stand: input((s) =>
          s.hasVoted
            ? ignore
            : next({ hasVoted: true, votes: 1 }, broadcast(nodes.filter((peer) => peer !== self), { _tag: "Ask" }))
        ),
      },
      receive: {
        Ask: (s, _, { from }) => s.hasVoted ? ignore : next({ ...s, hasVoted: true }, send(from, { _tag: "Vote" })),
        Vote: (s) => s.votes === 0 ? ignore : next({ ...s, votes: s.votes + 1 }),
      },
    })
  const { always, model } = system({
    name: "Election",
    processes: nodes.map((one) => named(one, node(one))),
    ...FAULTY,
  })
  return model({ oneLeader: always((s) => nodes.filter((one) => 2 * s.state[one].votes > size).length <= 1) })
}

/** Each node passes on every higher number that it learns. Nearly every step sends, so decoupling saves little. */
export const gossip = (size: number, isOrdered = false): AnyModel => {
  const nodes = names("n", size)
  const { next, process, send } = machine({
    durable: { highest: Schema.Int },
    messages: Schema.TaggedUnion({ Seen: { number: Schema.Int } }),
  })
  const node = (at: number) => {
    const learn = (number: number) =>
      next({ highest: number }, ...[1, 2].map((hop) => send(nodes[(at + hop) % size], { _tag: "Seen", number })))
    return process({
      initial: { highest: at },
      start: ({ highest }) => learn(highest),
      receive: { Seen: ({ highest }, { number }) => number > highest ? learn(number) : ignore },
    })
  }
  const { always, model } = system({
    name: "Gossip",
    processes: nodes.map((one, at) => named(one, node(at))),
    network: isOrdered ? fifo() : unordered(),
  })
  return model({ inRange: always({ node: nodes }, (s, { node }) => s.state[node].highest < size) })
}

const { input, next, process, send, setTimer } = machine({
  durable: { phase: Schema.Literals(["idle", "waiting", "holding", "done"]) },
  messages: Schema.TaggedUnion({ Acquire: {}, Granted: {}, Busy: {}, Release: {} }),
  timers: ["expiry"],
})

/** Clients try once to take a lock over connections, one of which may break. */
export const tryLock = (size: number): AnyModel => {
  const clients = names("c", size)
  const server = process({
    initial: { phase: "idle" },
    timers: { expiry: () => ignore },
    receive: {
      Acquire: ({ phase }, _, { from }) =>
        next({ phase: "holding" }, send(from, phase === "idle" ? { _tag: "Granted" } : { _tag: "Busy" })),
      Release: () => next({ phase: "idle" }),
    },
  })
  const client = process({
    initial: { phase: "idle" },
    inputs: {
      ask: input((s) => s.phase === "idle" ? next({ phase: "waiting" }, send("server", { _tag: "Acquire" })) : ignore),
    },
    timers: { expiry: () => next({ phase: "done" }, send("server", { _tag: "Release" })) },
    receive: { Granted: () => next({ phase: "holding" }, setTimer("expiry", 1)), Busy: () => next({ phase: "done" }) },
  })
  const { always, model } = system({
    name: "Try-lock",
    processes: [named("server", server), ...clients.map((one) => named(one, client))],
    network: connections({ disconnects: 1 }),
  })
  return model({ exclusive: always((s) => clients.filter((one) => s.state[one].phase === "holding").length <= 1) })
}

/** A server grants a lease, which each client counts from its request. */
export const lease = (size: number): AnyModel => {
  const clients = names("c", size)
  const server = process({
    initial: { phase: "idle" },
    timers: { expiry: () => next({ phase: "idle" }) },
    receive: {
      Acquire: ({ phase }, _, { from }) =>
        phase === "idle" ? next({ phase: "holding" }, send(from, { _tag: "Granted" }), setTimer("expiry", 3)) : ignore,
    },
  })
  const client = process({
    initial: { phase: "idle" },
    inputs: {
      ask: input(({ phase }) =>
        phase === "idle"
          ? next({ phase: "waiting" }, send("server", { _tag: "Acquire" }), setTimer("expiry", 2))
          : ignore
      ),
    },
    timers: { expiry: () => next({ phase: "done" }) },
    receive: { Granted: ({ phase }) => phase === "waiting" ? next({ phase: "holding" }) : ignore },
  })
  const { always, model } = system({
    name: "Lease",
    processes: [named("server", server), ...clients.map((one) => named(one, client))],
    network: unordered({ loss: 1 }),
    clock: {},
  })
  return model({ exclusive: always((s) => clients.filter((one) => s.state[one].phase === "holding").length <= 1) })
}
