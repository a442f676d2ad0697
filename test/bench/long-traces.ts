/**
 * Systems whose messages never repeat, and their endless correct traces.
 *
 * @module
 */
import { Schema } from "effect"
import type { TraceEvent } from "../../model-check/oracle/traces/trace-event.ts"
import { type AnyModel, fifo, ignore, machine, named, system, unordered } from "../../src/index.ts"

const messages = Schema.TaggedUnion({ Put: { id: Schema.Int }, Done: { id: Schema.Int } })
const { input, next, process, send } = machine({ durable: { id: Schema.Int, waits: Schema.Boolean }, messages })
const initial = { id: 0, waits: false }

/** A client that numbers its requests, and a server that responds to each number once. */
const processes = [
  named(
    "client",
    process({
      initial,
      inputs: {
        request: input(({ id, waits }) =>
          waits ? ignore : next({ id: id + 1, waits: true }, send("server", { _tag: "Put", id: id + 1 }))
        ),
      },
      receive: { Done: (s, { id }) => id === s.id && s.waits ? next({ id, waits: false }) : ignore },
    }),
  ),
  named(
    "server",
    process({
      initial,
      receive: {
        Put: (s, { id }, { from }) => id > s.id ? next({ ...s, id }, send(from, { _tag: "Done", id })) : ignore,
      },
    }),
  ),
]

/** The delivery of a request or a response. */
export const delivery = (_tag: "Put" | "Done", id: number): TraceEvent => ({
  action: "deliver",
  parameters: { envelope: { to: _tag === "Put" ? "server" : "client", message: { _tag, id } } },
})

const fromChannel = (from: string, to: string): TraceEvent => ({
  action: "deliver",
  parameters: { channel: { from, to } },
})
const request = { action: "client.request" }

/** A model, and the events of its request with this number, from 1. */
interface LongTrace {
  readonly model: () => AnyModel
  readonly eventsOf: (id: number) => ReadonlyArray<TraceEvent>
}

export const longTraces = {
  "numbered requests": {
    model: () => system({ name: "requests", processes, network: unordered() }).model(),
    eventsOf: (id) => [request, delivery("Put", id), delivery("Done", id)],
  },
  "late duplicates": {
    model: () => system({ name: "requests", processes, network: unordered({ duplication: 4_000 }) }).model(),
    eventsOf: (
      id,
    ) => [request, delivery("Put", id), delivery("Done", id), ...id % 100 === 0 ? [delivery("Put", id - 10)] : []],
  },
  "duplicates on channels": {
    model: () => system({ name: "requests", processes, network: fifo({ duplication: "unbounded" }) }).model(),
    eventsOf: (
      id,
    ) => [
      request,
      ...Array(id % 100 === 0 ? 2 : 1).fill(fromChannel("client", "server")),
      fromChannel("server", "client"),
    ],
  },
  "drifting clocks": {
    model: () => {
      const clock = { horizon: 1, rate: { min: 9, max: 10 } }
      return system({ name: "requests", processes, network: unordered({ delay: { min: 0, max: 5 } }), clock }).model()
    },
    eventsOf: (id): ReadonlyArray<TraceEvent> => [
      ...id > 1 ? [] : processes.map(({ name }) => ({ action: "begin", parameters: { process: name }, ticks: 0 })),
      { ...request, ticks: 3 * id, sends: [`put ${id}`] },
      { ...delivery("Put", id), ticks: 3 * id + 1, receives: [`put ${id}`], sends: [`done ${id}`] },
      { ...delivery("Done", id), ticks: 3 * id + 2, receives: [`done ${id}`] },
    ],
  },
} satisfies { readonly [name: string]: LongTrace }
