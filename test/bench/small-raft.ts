/**
 * A small Raft with messages, for benchmarks: leader election and log replication (Ongaro and Ousterhout, *In search of an
 * understandable consensus algorithm*, 2014) among three servers. Each leader appends one entry.
 *
 * The network never forgets a message, so nearly all of the state space is the set of messages that have been sent.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, ignore, machine, named, names, system, unordered } from "../../src/index.ts"

/** The term of each entry. */
const Log = Schema.Array(Schema.Int)
const Message = Schema.TaggedUnion({
  RequestVote: { term: Schema.Int, lastTerm: Schema.Int },
  Vote: { term: Schema.Int, isGranted: Schema.Boolean },
  Append: { term: Schema.Int, log: Log, committed: Schema.Int },
  Appended: { term: Schema.Int, length: Schema.Int },
})

const { broadcast, input, next, process, send } = machine({
  durable: {
    term: Schema.Int,
    role: Schema.Literals(["follower", "candidate", "leader"]),
    votedFor: Schema.NullOr(Schema.String),
    log: Log,
    committed: Schema.Int,
  },
  messages: Message,
})

const servers = names("s", 3)

/** Among three servers, the response of one other server makes a majority. */
const server = (self: string, terms: number) => {
  const others = servers.filter((other) => other !== self)
  return process({
    initial: { term: 0, role: "follower", votedFor: null, log: [], committed: 0 },
    inputs: {
      campaign: input((state) => {
        const term = state.term + 1
        if (term > terms || state.role === "leader") return ignore
        const request = broadcast(others, { _tag: "RequestVote", term, lastTerm: state.log.at(-1) ?? 0 })
        return next({ ...state, term, role: "candidate", votedFor: self }, request)
      }),
      append: input((state) =>
        state.role !== "leader" || state.log.at(-1) === state.term
          ? ignore
          : next({ ...state, log: [...state.log, state.term] })
      ),
      replicate: input((state) => {
        const { committed, log, role, term } = state
        return role === "leader" ? next(state, broadcast(others, { _tag: "Append", term, log, committed })) : ignore
      }),
    },
    receive: {
      RequestVote: (state, { lastTerm, term }, { from }) => {
        if (term < state.term) return ignore
        const current = term > state.term ? { ...state, term, role: "follower" as const, votedFor: null } : state
        // A term has one entry at most, so the last term alone says which log is more up to date.
        const isGranted = (current.votedFor ?? from) === from &&
          lastTerm >= (state.log.at(-1) ?? 0)
        const response = send(from, { _tag: "Vote", term, isGranted })
        return next(isGranted ? { ...current, votedFor: from } : current, response)
      },
      Vote: (state, { isGranted, term }) =>
        isGranted && term === state.term && state.role === "candidate" ? next({ ...state, role: "leader" }) : ignore,
      Append: (state, { committed, log: sent, term }, { from }) => {
        if (term < state.term) return ignore
        const log = sent.every((entry, index) => entry === state.log[index]) ? state.log : sent
        const votedFor = term > state.term ? null : state.votedFor
        return next(
          { term, role: "follower", votedFor, log, committed: Math.max(state.committed, committed) },
          send(from, { _tag: "Appended", term, length: sent.length }),
        )
      },
      Appended: (state, { length, term }) =>
        term === state.term && state.role === "leader" && state.log[length - 1] === term && length > state.committed
          ? next({ ...state, committed: length })
          : ignore,
    },
    observed: ["term", "role", "log", "committed"],
  })
}

/** The model with a bound on the terms. */
export const smallRaft = (terms: number): AnyModel => {
  const { always, model } = system({
    name: "A small Raft",
    processes: servers.map((name) => named(name, server(name, terms))),
    network: unordered({ duplication: "unbounded" }),
  })
  const pairs = servers.flatMap((one, index) => servers.slice(index + 1).map((other) => [one, other] as const))
  return model({
    electionSafety: always(({ role, term }) =>
      pairs.every(([one, other]) => role[one] !== "leader" || role[other] !== "leader" || term[one] !== term[other])
    ),
    stateMachineSafety: always(({ committed, log }) =>
      pairs.every(([one, other]) =>
        log[one].slice(0, Math.min(committed[one], committed[other])).every((entry, index) =>
          entry === log[other][index]
        )
      )
    ),
  })
}
