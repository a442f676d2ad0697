import { Schema } from "effect"
import { add, fifo, implies, machine, named, names, range, record, set, symmetric, system, unordered, variables } from "touchstone"

export const workers = (() => {
  const W = symmetric(names("w", 3))
  const { action, always, model, reachable } = variables({ done: record(W, range(0, 3)), finished: set(W) })
  return model({
    name: "workers",
    initial: { done: () => 0, finished: [] },
    actions: {
      work: action({ w: W }, (s, { w }) => s.done[w] < 3 && { done: { [w]: s.done[w] + 1 } }),
      finish: action({ w: W }, (s, { w }) => s.done[w] >= 2 && { finished: add(w) }),
    },
    properties: {
      worked: always({ w: W }, implies((s, { w }) => s.finished.has(w), (s, { w }) => s.done[w] >= 2)),
      started: reachable((s) => W.some((w) => s.done[w] > 0)),
      nobodyFinishes: always((s) => s.finished.size < 3),
    },
  })
})()

const Ping = Schema.TaggedStruct("Ping", {})
const Pong = Schema.TaggedStruct("Pong", {})
const { next, process, send, setTimer } = machine({
  durable: { count: Schema.Int },
  messages: Schema.Union([Ping, Pong]),
  timers: ["retry"],
})
const client = process({
  initial: { count: 0 },
  start: (state) => next(state, send("server", Ping.make({})), setTimer("retry", 2)),
  timers: { retry: (state) => next(state, send("server", Ping.make({}))) },
  receive: { Pong: (state) => next({ count: state.count + 1 }) },
  observed: ["count"],
})
const server = process({
  initial: { count: 0 },
  timers: { retry: (state) => next(state) },
  receive: { Ping: (state) => next({ count: state.count + 1 }, send("client", Pong.make({}))) },
  observed: ["count"],
})
const pingPong = (name, world) => {
  const { always, model } = system({ name, processes: [named("client", client), named("server", server)], ...world })
  return model({ answered: always((s) => s.count.client <= s.count.server) })
}

export const lossy = pingPong("lossy", { network: unordered({ loss: 1 }), faults: { crashRecovery: 1 } })
export const timed = pingPong("timed", { network: fifo({ delay: { min: 0, max: 2 } }), clock: {} })
