/**
 * Model-written models in the style of application code, with Sets, records and arrays as values. Unlike the shipped
 * suites, they pay for the order audit. Do not tune them: they measure what a first model costs.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, ignore, machine, named, names, system, unordered, variables } from "../../src/index.ts"

const Names = Schema.ReadonlySet(Schema.String)

/** Three workers take jobs from a queue, and finish them or put them back. */
export const workQueue = (count: number): AnyModel => {
  const [job, worker] = [names("j", count), names("w", 3)]
  const Owners = Schema.Record(Schema.String, Schema.String)
  const { action, always, model } = variables({ pending: Names, owner: Owners, done: Names })
  const released = (owner: typeof Owners.Type, job: string): typeof Owners.Type =>
    Object.fromEntries(Object.entries(owner).filter(([other]) => other !== job))
  return model({
    name: "A job queue",
    initial: { pending: new Set(job), owner: {}, done: new Set() },
    actions: {
      take: action(
        { job, worker },
        (s, { job, worker }) =>
          s.pending.has(job) && !Object.values(s.owner).includes(worker) && {
            pending: new Set([...s.pending].filter((other) => other !== job)),
            owner: { ...s.owner, [job]: worker },
          },
      ),
      fail: action(
        { job },
        (s, { job }) => job in s.owner && { pending: new Set([...s.pending, job]), owner: released(s.owner, job) },
      ),
      finish: action(
        { job },
        (s, { job }) => job in s.owner && { done: new Set([...s.done, job]), owner: released(s.owner, job) },
      ),
    },
    properties: { noJobLost: always((s) => s.pending.size + Object.keys(s.owner).length + s.done.size === count) },
  })
}

const Log = Schema.Array(Schema.Struct({ term: Schema.Int, value: Schema.Int }))
const durable = { term: Schema.Int, votedFor: Schema.NullOr(Schema.String), log: Log }
const volatile = {
  role: Schema.Literals(["follower", "candidate", "leader"]),
  votes: Names,
  matched: Schema.Record(Schema.String, Schema.Int),
  committed: Schema.Int,
}
type Server = Schema.Struct.Type<typeof durable & typeof volatile>

const { broadcast, input, next, process, send, setTimer } = machine({
  durable,
  volatile,
  messages: Schema.TaggedUnion({
    RequestVote: { term: Schema.Int, lastTerm: Schema.Int, length: Schema.Int },
    Vote: { term: Schema.Int },
    Append: { term: Schema.Int, log: Log },
    Appended: { term: Schema.Int, length: Schema.Int },
  }),
  timers: ["election"],
})

/** The bounds and faults of {@link wholeLogRaft}. */
export interface RaftBounds {
  readonly servers: number
  /** The number of servers that start elections. */
  readonly candidates: number
  readonly terms: number
  readonly entries: number
  readonly loss?: number
  readonly crashes?: number
}

const lastTermOf = ({ log }: Server): number => log.at(-1)?.term ?? 0

const inTerm = (s: Server, term: number): Server =>
  term > s.term ? { ...s, term, votedFor: null, role: "follower", votes: new Set(), matched: {} } : s

const server = (self: string, all: ReadonlyArray<string>, { candidates, entries, terms }: RaftBounds) => {
  const others = all.filter((other) => other !== self)
  const isMajority = (count: number): boolean => 2 * count > all.length
  const start = (s: Server) => all.indexOf(self) < candidates ? next(s, setTimer("election")) : next(s)
  return process({
    initial: { term: 0, votedFor: null, log: [], role: "follower", votes: new Set(), matched: {}, committed: 0 },
    start,
    restart: start,
    timers: {
      election: (s) => {
        const term = s.term + 1
        return term > terms ? ignore : next(
          { ...inTerm(s, term), votedFor: self, role: "candidate", votes: new Set([self]) },
          setTimer("election"),
          broadcast(others, { _tag: "RequestVote", term, lastTerm: lastTermOf(s), length: s.log.length }),
        )
      },
    },
    inputs: {
      write: input((s) => {
        if (s.role !== "leader" || s.log.length >= entries) return ignore
        if (s.log.filter(({ term }) => term === s.term).length >= 2) return ignore
        const log = [...s.log, { term: s.term, value: s.log.length }]
        return next({ ...s, log }, broadcast(others, { _tag: "Append", term: s.term, log }))
      }),
    },
    receive: {
      RequestVote: (before, { lastTerm, length, term }, { from }) => {
        const s = inTerm(before, term)
        const isUpToDate = lastTerm === lastTermOf(s) ? length >= s.log.length : lastTerm > lastTermOf(s)
        return term === s.term && s.votedFor === null && isUpToDate
          ? next({ ...s, votedFor: from }, send(from, { _tag: "Vote", term }))
          : next(s)
      },
      Vote: (s, { term }, { from }) => {
        if (term !== s.term || s.role !== "candidate") return ignore
        const votes = new Set([...s.votes, from])
        return next({ ...s, votes, role: isMajority(votes.size) ? "leader" : s.role })
      },
      Append: (s, { log, term }, { from }) =>
        term < s.term || (lastTermOf(s) === term && s.log.length >= log.length) ? ignore : next(
          { ...inTerm(s, term), role: "follower", log },
          send(from, { _tag: "Appended", term, length: log.length }),
        ),
      Appended: (s, { length, term }, { from }) => {
        if (term !== s.term || s.role !== "leader") return ignore
        const matched = { ...s.matched, [from]: Math.max(length, s.matched[from] ?? 0) }
        const copies = 1 + Object.values(matched).filter((held) => held >= length).length
        return next({ ...s, matched, committed: isMajority(copies) ? Math.max(s.committed, length) : s.committed })
      },
    },
  })
}

/** A Raft whose leaders send their whole log, and append at most two entries per term. */
export const wholeLogRaft = (bounds: RaftBounds): AnyModel => {
  const { crashes = 0, loss = 0 } = bounds
  const all = names("s", bounds.servers)
  const { always, model } = system({
    name: "A Raft that sends whole logs",
    processes: all.map((name) => named(name, server(name, all, bounds))),
    network: unordered({ loss }),
    ...(crashes > 0 && { faults: { crashRecovery: crashes } }),
  })
  const forAllPairs = (holds: (one: Server, other: Server) => boolean) =>
    always(({ state }) => {
      const servers: ReadonlyArray<Server> = Object.values(state)
      return servers.every((one, index) => servers.slice(index + 1).every((other) => holds(one, other)))
    })
  return model({
    electionSafety: forAllPairs((one, other) =>
      one.role !== "leader" || other.role !== "leader" || one.term !== other.term
    ),
    stateMachineSafety: forAllPairs((one, other) =>
      one.log.slice(0, Math.min(one.committed, other.committed)).every(({ term }, at) => term === other.log[at]?.term)
    ),
  })
}

/** An issuer rotates its signing key, and waits until an API that caches the keys for `ttl` ticks has the new one. */
export const keyRotation = (ttl: number): AnyModel => {
  const Keys = Schema.Array(Schema.Int)
  const messages = Schema.TaggedUnion({ GetKeys: {}, Keys: { keys: Keys }, Token: { key: Schema.Int } })
  const i = machine({
    durable: { keys: Keys, signing: Schema.Int, issued: Schema.Int },
    messages,
    timers: ["activate"],
  })
  const issuer = i.process({
    initial: { keys: [1], signing: 1, issued: 0 },
    inputs: {
      rotate: i.input((s) =>
        s.keys.includes(2) ? ignore : i.next({ ...s, keys: [1, 2] }, i.setTimer("activate", ttl + 3))
      ),
      login: i.input((s) =>
        s.issued >= 2
          ? ignore
          : i.next({ ...s, issued: s.issued + 1 }, i.send("api", { _tag: "Token", key: s.signing }))
      ),
    },
    receive: { GetKeys: (s, _, { from }) => i.next(s, i.send(from, { _tag: "Keys", keys: s.keys })) },
    timers: { activate: (s) => i.next({ ...s, signing: 2 }) },
  })
  const a = machine({ volatile: { keys: Keys, rejected: Schema.Boolean }, messages, timers: ["refresh"] })
  const api = a.process({
    initial: { keys: [1], rejected: false },
    start: (s) => a.next(s, a.setTimer("refresh", ttl)),
    receive: {
      Keys: (s, { keys }) => a.next({ ...s, keys }),
      Token: (s, { key }) => a.next({ ...s, rejected: s.rejected || !s.keys.includes(key) }),
    },
    timers: { refresh: (s) => a.next(s, a.send("issuer", { _tag: "GetKeys" }), a.setTimer("refresh", ttl)) },
    observed: ["rejected"],
  })
  const { always, model } = system({
    name: "Key rotation",
    processes: [named("issuer", issuer), named("api", api)],
    network: unordered({ delay: { min: 0, max: 1 } }),
    clock: {},
  })
  return model({ accepted: always((s) => !s.rejected.api) })
}
