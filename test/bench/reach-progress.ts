/**
 * The systems of `reach.ts` that have a liveness property. Each has a lost message and a crash, and is written as a user
 * would write it, without any reduction coded in the model.
 *
 * @module
 */
import { Schema } from "effect"
import { terminates } from "../../spec/commit/index.ts"
import { twoPhaseCommit } from "../../src/commit/index.ts"
import { majority, singleDecreePaxos } from "../../src/consensus/index.ts"
import { type AnyModel, ignore, longTimeouts, machine, named, names, system, unordered } from "../../src/index.ts"
import { minLease, pessimisticLock, tokenLock } from "../../src/lock/index.ts"
import { FAULTY } from "./reach-systems.ts"

/** Retries would fill a network that counts its messages, so this one keeps a set of them. */
const RETRYING = { ...FAULTY, network: unordered({ loss: 1, duplication: "unbounded" }) }

/** Two-phase commit, in which a participant asks for the decision until it learns it. */
export const commitWithRetries = (participants: number): AnyModel => {
  const committing = twoPhaseCommit({ participants, maxDecisionRequests: "unbounded", ...RETRYING })
  return committing.model({ terminates: terminates(committing) })
}

/** Two-phase commit, in which a participant asks once, and an early request stays in flight. */
export const commitAskingOnce = (participants: number): AnyModel => {
  const network = unordered({ loss: 1, ignored: "kept" })
  const committing = twoPhaseCommit({ participants, maxDecisionRequests: 1, ...FAULTY, network })
  return committing.model({ terminates: terminates(committing) })
}

/** Paxos under long timeouts, in which each proposer has this many ballots. The last proposer must decide. */
export const decidingPaxos = (acceptors: number, ...ballots: ReadonlyArray<number>): AnyModel => {
  const proposals = ballots.map((rounds, at) => ({ value: `v${at + 1}`, rounds }))
  const { eventually, model } = singleDecreePaxos({ proposals, quorums: majority(names("a", acceptors)), ...FAULTY })
  return longTimeouts(model({ decides: eventually((s) => s.decided[`p${ballots.length}`] !== null) }))
}

const LEASED = { lease: { term: 1, lease: minLease(1, {}) }, clock: {}, ...FAULTY }

/** The pessimistic lock, whose holder may extend its lease once. The lock is free infinitely often. */
export const freedLock = (clients: number): AnyModel => {
  const { infinitelyOften, model } = pessimisticLock({ clients, requests: 1, extensions: 1, ...LEASED })
  return model({ isFreed: infinitelyOften((s) => s.owner.server === null) })
}

/** The lock with fencing tokens, which each client requests twice. No client waits forever. */
export const fencedLock = (clients: number): AnyModel => {
  const { leadsTo, model } = tokenLock({ clients, requests: 2, ...LEASED })
  return model({
    waitsEnd: leadsTo(
      { c: names("c", clients) },
      (s, { c }) => s.phase[c] === "waiting",
      (s, { c }) => s.phase[c] !== "waiting",
    ),
  })
}

/** An orchestrator calls services in turn, and compensates if one refuses. It retries each call until it is answered. */
export const saga = (size: number): AnyModel => {
  const services = names("s", size)
  const messages = Schema.TaggedUnion({ Do: {}, Did: {}, Refused: {}, Undo: {}, Undid: {} })
  const s = machine({ durable: { order: Schema.Literals(["open", "soldOut", "done", "undone"]) }, messages })
  const service = s.process({
    initial: { order: "open" },
    inputs: { sellOut: s.input(({ order }) => order === "open" ? s.next({ order: "soldOut" }) : ignore) },
    receive: {
      Do: ({ order }, _, { from }) => {
        if (order === "undone") return ignore
        return order === "soldOut"
          ? s.next({ order }, s.send(from, { _tag: "Refused" }))
          : s.next({ order: "done" }, s.send(from, { _tag: "Did" }))
      },
      Undo: (_, __, { from }) => s.next({ order: "undone" }, s.send(from, { _tag: "Undid" })),
    },
  })
  const o = machine({ durable: { isUndoing: Schema.Boolean, at: Schema.Int }, messages, timers: ["retry"] })
  const isOver = (at: number): boolean => at < 0 || at === size
  const call = (isUndoing: boolean, at: number) =>
    isOver(at)
      ? o.next({ isUndoing, at }, o.cancelTimer("retry"))
      : o.next({ isUndoing, at }, o.send(services[at], { _tag: isUndoing ? "Undo" : "Do" }), o.setTimer("retry"))
  const orchestrator = o.process({
    initial: { isUndoing: false, at: 0 },
    start: ({ at, isUndoing }) => call(isUndoing, at),
    timers: { retry: ({ at, isUndoing }) => call(isUndoing, at) },
    receive: {
      Did: ({ at, isUndoing }, _, { from }) => !isUndoing && from === services[at] ? call(false, at + 1) : ignore,
      Refused: ({ at, isUndoing }, _, { from }) => !isUndoing && from === services[at] ? call(true, at - 1) : ignore,
      Undid: ({ at, isUndoing }, _, { from }) => isUndoing && from === services[at] ? call(true, at - 1) : ignore,
    },
  })
  const { eventually, model } = system({
    name: "Saga",
    processes: [named("orchestrator", orchestrator), ...services.map((one) => named(one, service))],
    ...RETRYING,
  })
  return model({ ends: eventually(({ state }) => isOver(state.orchestrator.at)) })
}

/** Each node of a ring repeats the highest number that it knows. The node whose own number returns is the leader. */
export const ringElection = (size: number): AnyModel => {
  const nodes = names("n", size)
  const { next, process, send, setTimer } = machine({
    volatile: { highest: Schema.Int, leads: Schema.Boolean },
    messages: Schema.TaggedUnion({ Candidate: { number: Schema.Int } }),
    timers: ["repeat"],
  })
  const node = (at: number) => {
    const pass = (highest: number, leads: boolean) =>
      next({ highest, leads }, send(nodes[(at + 1) % size], { _tag: "Candidate", number: highest }), setTimer("repeat"))
    return process({
      initial: { highest: at, leads: false },
      start: ({ highest, leads }) => pass(highest, leads),
      timers: { repeat: ({ highest, leads }) => pass(highest, leads) },
      receive: {
        Candidate: ({ highest, leads }, { number }) => {
          if (number === at && !leads) return next({ highest, leads: true })
          return number > highest ? pass(number, false) : ignore
        },
      },
    })
  }
  const { eventuallyAlways, model } = system({
    name: "Ring election",
    processes: nodes.map((one, at) => named(one, node(at))),
    ...RETRYING,
  })
  return model({ oneLeader: eventuallyAlways((s) => nodes.filter((one) => s.state[one].leads).length === 1) })
}

/** A server queues the requests for a lock. Each client takes it once, and retries its request and its release. */
export const queuedLock = (size: number): AnyModel => {
  const clients = names("c", size)
  const messages = Schema.TaggedUnion({ Acquire: {}, Granted: {}, Release: {}, Released: {} })
  const Clients = Schema.Array(Schema.String)
  const s = machine({ durable: { queue: Clients, served: Clients }, messages })
  const server = s.process({
    initial: { queue: [], served: [] },
    receive: {
      Acquire: ({ queue, served }, _, { from }) => {
        if (served.includes(from)) return ignore
        const longer = queue.includes(from) ? queue : [...queue, from]
        return s.next({ queue: longer, served }, longer[0] === from ? [s.send(from, { _tag: "Granted" })] : [])
      },
      Release: ({ queue, served }, _, { from }) =>
        s.next(
          queue[0] === from ? { queue: queue.slice(1), served: [...served, from] } : { queue, served },
          s.send(from, { _tag: "Released" }),
        ),
    },
  })
  const Phase = Schema.Literals(["waiting", "holding", "releasing", "done"])
  const c = machine({ durable: { phase: Phase }, messages, timers: ["retry"] })
  const enter = (phase: typeof Phase.Type) =>
    phase === "holding" || phase === "done"
      ? c.next({ phase }, c.cancelTimer("retry"))
      : c.next({ phase }, c.send("server", { _tag: phase === "waiting" ? "Acquire" : "Release" }), c.setTimer("retry"))
  const client = c.process({
    initial: { phase: "waiting" },
    start: ({ phase }) => enter(phase),
    inputs: { release: c.due(c.input(({ phase }) => phase === "holding" ? enter("releasing") : ignore)) },
    timers: { retry: ({ phase }) => enter(phase) },
    receive: {
      Granted: ({ phase }) => phase === "waiting" ? enter("holding") : ignore,
      Released: ({ phase }) => phase === "releasing" ? enter("done") : ignore,
    },
    observed: ["phase"],
  })
  const { leadsTo, model } = system({
    name: "Queued lock",
    processes: [named("server", server), ...clients.map((one) => named(one, client))],
    symmetric: [clients],
    ...RETRYING,
  })
  return model({
    starvationFree: leadsTo(
      { one: clients },
      ({ phase }, { one }) => phase[one] === "waiting",
      ({ phase }, { one }) => phase[one] === "holding",
    ),
  })
}

/** A primary sends each entry to its backups until all have acknowledged it. The bug is never to retry. */
export const replication = (size: number, entries: number, retries = true): AnyModel => {
  const backups = names("b", size)
  const messages = Schema.TaggedUnion({ Append: { index: Schema.Int }, Appended: { index: Schema.Int } })
  const b = machine({ durable: { length: Schema.Int }, messages })
  const backup = b.process({
    initial: { length: 0 },
    receive: {
      Append: ({ length }, { index }, { from }) =>
        b.next({ length: Math.max(length, index + 1) }, b.send(from, { _tag: "Appended", index })),
    },
  })
  const p = machine({
    durable: { committed: Schema.Int },
    volatile: { acknowledged: Schema.Array(Schema.String) },
    messages,
    timers: ["retry"],
  })
  const replicate = (committed: number, acknowledged: ReadonlyArray<string>) =>
    committed === entries ? p.next({ committed, acknowledged }, p.cancelTimer("retry")) : p.next(
      { committed, acknowledged },
      p.broadcast(backups.filter((one) => !acknowledged.includes(one)), { _tag: "Append", index: committed }),
      p.setTimer("retry"),
    )
  const primary = p.process({
    initial: { committed: 0, acknowledged: [] },
    start: ({ committed }) => replicate(committed, []),
    timers: { retry: (state) => retries ? replicate(state.committed, state.acknowledged) : p.next(state) },
    receive: {
      Appended: ({ acknowledged, committed }, { index }, { from }) => {
        if (index !== committed || acknowledged.includes(from)) return ignore
        return acknowledged.length + 1 === size
          ? replicate(committed + 1, [])
          : p.next({ committed, acknowledged: [...acknowledged, from].toSorted() })
      },
    },
    observed: ["committed"],
  })
  const { eventually, model } = system({
    name: "Replication",
    processes: [named("primary", primary), ...backups.map((one) => named(one, backup))],
    ...RETRYING,
  })
  return model({ commits: eventually((s) => s.committed.primary === entries) })
}

/** Each node periodically tells all others the highest number that it knows, and forgets it in a crash. */
export const periodicGossip = (size: number): AnyModel => {
  const nodes = names("n", size)
  const { broadcast, next, process, setTimer } = machine({
    volatile: { highest: Schema.Int },
    messages: Schema.TaggedUnion({ Seen: { number: Schema.Int } }),
    timers: ["round"],
  })
  const node = (at: number) => {
    const peers = nodes.toSpliced(at, 1)
    return process({
      initial: { highest: at },
      start: (state) => next(state, setTimer("round")),
      timers: { round: (s) => next(s, broadcast(peers, { _tag: "Seen", number: s.highest }), setTimer("round")) },
      receive: { Seen: ({ highest }, { number }) => number > highest ? next({ highest: number }) : ignore },
      observed: ["highest"],
    })
  }
  const { eventuallyAlways, model } = system({
    name: "Periodic gossip",
    processes: nodes.map((one, at) => named(one, node(at))),
    ...RETRYING,
  })
  return model({ converges: eventuallyAlways({ one: nodes }, (s, { one }) => s.highest[one] === size - 1) })
}

/** A standby suspects the primary on a timeout, and trusts it again on each heartbeat. */
export const heartbeat = (size: number): AnyModel => {
  const standbys = names("s", size)
  const messages = Schema.TaggedUnion({ Beat: {} })
  const p = machine({ messages, timers: ["beat"] })
  const primary = p.process({
    initial: {},
    start: (state) => p.next(state, p.setTimer("beat")),
    timers: { beat: (state) => p.next(state, p.broadcast(standbys, { _tag: "Beat" }), p.setTimer("beat")) },
  })
  const s = machine({ volatile: { trusts: Schema.Boolean }, messages, timers: ["suspect"] })
  const standby = s.process({
    initial: { trusts: false },
    timers: { suspect: () => s.next({ trusts: false }) },
    receive: { Beat: () => s.next({ trusts: true }, s.setTimer("suspect")) },
    observed: ["trusts"],
  })
  const { infinitelyOften, model } = system({
    name: "Heartbeat",
    processes: [named("primary", primary), ...standbys.map((one) => named(one, standby))],
    symmetric: [standbys],
    ...FAULTY,
  })
  const trusting = model({ trusts: infinitelyOften({ one: standbys }, ({ trusts }, { one }) => trusts[one]) })
  return longTimeouts(trusting, { backlog: 2 })
}

/** A dispatcher hands each job to a worker, and to the next one after a timeout. A crash loses a worker's job. */
export const workQueue = (size: number, jobs: number): AnyModel => {
  const workers = names("w", size)
  const messages = Schema.TaggedUnion({ Run: { job: Schema.Int }, Done: { job: Schema.Int } })
  const w = machine({ volatile: { running: Schema.NullOr(Schema.Int) }, messages })
  const worker = w.process({
    initial: { running: null },
    inputs: {
      finish: w.due(
        w.input(({ running: job }) =>
          job === null ? ignore : w.next({ running: null }, w.send("dispatcher", { _tag: "Done", job }))
        ),
      ),
    },
    receive: { Run: ({ running }, { job }) => w.next({ running: Math.max(running ?? job, job) }) },
  })
  const d = machine({ durable: { job: Schema.Int }, volatile: { turn: Schema.Int }, messages, timers: ["retry"] })
  const dispatch = (job: number, turn: number) =>
    job === jobs
      ? d.next({ job, turn: 0 }, d.cancelTimer("retry"))
      : d.next({ job, turn: (turn + 1) % size }, d.send(workers[turn], { _tag: "Run", job }), d.setTimer("retry"))
  const dispatcher = d.process({
    initial: { job: 0, turn: 0 },
    start: ({ job, turn }) => dispatch(job, turn),
    timers: { retry: ({ job, turn }) => dispatch(job, turn) },
    receive: { Done: ({ job, turn }, done) => done.job === job ? dispatch(job + 1, turn) : ignore },
    observed: ["job"],
  })
  const { eventually, model } = system({
    name: "Work queue",
    processes: [named("dispatcher", dispatcher), ...workers.map((one) => named(one, worker))],
    ...RETRYING,
  })
  return model({ drains: eventually((s) => s.job.dispatcher === jobs) })
}

/** Any node may broadcast a message. Each node relays it to all others when it first receives it, and on a restart. */
export const reliableBroadcast = (size: number): AnyModel => {
  const nodes = names("n", size)
  const { broadcast, input, next, process } = machine({
    durable: { isDelivered: Schema.Boolean },
    messages: Schema.TaggedUnion({ Relay: {} }),
  })
  const node = (at: number) => {
    const relay = next({ isDelivered: true }, broadcast(nodes.toSpliced(at, 1), { _tag: "Relay" }))
    return process({
      initial: { isDelivered: false },
      start: (state) => state.isDelivered ? relay : next(state),
      inputs: { originate: input(({ isDelivered }) => isDelivered ? ignore : relay) },
      receive: { Relay: ({ isDelivered }) => isDelivered ? ignore : relay },
      observed: ["isDelivered"],
    })
  }
  const { leadsTo, model } = system({
    name: "Reliable broadcast",
    processes: nodes.map((one, at) => named(one, node(at))),
    ...FAULTY,
  })
  return model({
    agreement: leadsTo((s) => nodes.some((one) => s.isDelivered[one]), (s) => nodes.every((one) => s.isDelivered[one])),
  })
}
