/**
 * Models that are hard for symmetry reduction: their functions read many names at once.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type AnyModel,
  ignore,
  list,
  machine,
  named,
  names,
  record,
  symmetric,
  system,
  unordered,
  variables,
} from "../../src/index.ts"

/** Workers that take the first job of a queue, which is one value or a `list`. */
export const jobQueue = (
  given: { readonly workers: number; readonly jobs: number; readonly kind: "array" | "list" },
): AnyModel => {
  const [workers, jobs] = [symmetric(names("w", given.workers)), symmetric(names("j", given.jobs))]
  const { action, always, model } = variables({
    queue: given.kind === "list" ? list(jobs, given.jobs) : Schema.Array(Schema.Literals(jobs)),
    runs: record(workers, [...jobs, "idle"]),
  })
  return model({
    name: "job queue",
    initial: { queue: [], runs: () => "idle" },
    actions: {
      add: action(
        { job: jobs },
        (s, { job }) =>
          !s.queue.includes(job) && workers.every((w) => s.runs[w] !== job) && { queue: [...s.queue, job] },
      ),
      take: action(
        { w: workers },
        (s, { w }) =>
          s.runs[w] === "idle" && s.queue.length > 0 && { queue: s.queue.slice(1), runs: { [w]: s.queue[0] } },
      ),
      finish: action({ w: workers }, (s, { w }) => s.runs[w] !== "idle" && { runs: { [w]: "idle" } }),
    },
    properties: {
      once: always(
        { v: workers, w: workers },
        (s, { v, w }) => v === w || s.runs[v] === "idle" || s.runs[v] !== s.runs[w],
      ),
    },
  })
}

const Message = Schema.TaggedUnion({ Renew: {}, Renewed: { isGranted: Schema.Boolean } })

/** Three clients that renew a lease over links that may fail. Each tick reads all timers and all messages. */
export const renewedLease = (interval: number): AnyModel => {
  const storing = machine({ durable: { owner: Schema.NullOr(Schema.String) }, messages: Message, timers: ["expire"] })
  const store = storing.process({
    initial: { owner: null },
    receive: {
      Renew: (s, _, { from }) => {
        const isGranted = s.owner === null || s.owner === from
        const response = storing.send(from, { _tag: "Renewed", isGranted })
        return isGranted
          ? storing.next({ owner: from }, response, storing.setTimer("expire", 3.5 * interval))
          : storing.next(s, response)
      },
    },
    timers: { expire: () => storing.next({ owner: null }) },
  })
  const { cancelTimer, next, process, send, setTimer } = machine({
    volatile: { holds: Schema.Boolean, isLate: Schema.Boolean },
    messages: Message,
    timers: ["renew", "giveUp"],
  })
  const request = [send("store", { _tag: "Renew" }), setTimer("giveUp", interval)]
  const client = process({
    initial: { holds: false, isLate: false },
    start: (s) => next(s, request),
    receive: {
      Renewed: (s, { isGranted }) =>
        next({ holds: isGranted && !s.isLate, isLate: false }, cancelTimer("giveUp"), setTimer("renew", interval)),
    },
    timers: { renew: (s) => next(s, request), giveUp: (s) => s.isLate ? ignore : next({ holds: false, isLate: true }) },
    observed: ["holds"],
  })
  const clients = names("c", 3)
  const { always, model } = system({
    name: "renewed lease",
    processes: [named("store", store), ...clients.map((name) => named(name, client))],
    network: unordered({ delay: { min: 0, max: 1 }, links: 1 }),
    clock: {},
    symmetric: [clients],
  })
  return model({
    exclusive: always({ a: clients, b: clients }, (s, { a, b }) => a === b || !s.holds[a] || !s.holds[b]),
  })
}
