/**
 * Lamport's mutual exclusion with logical clocks (1978), after the specification `LamportMutex` of `tlaplus/Examples`:
 * a model with FIFO channels and a state constraint.
 *
 * @module
 */
import { Schema } from "effect"
import { add, type AnyModel, append, list, range, record, remove, set, tail, variables } from "../../src/index.ts"

/** A request is its sender's clock. */
const Message = Schema.Union([Schema.Int, Schema.Literals(["ack", "release"])])

/** @param maxClock - the state constraint on each clock. */
export const LamportMutex = (n: number, maxClock: number): AnyModel => {
  const PROCESSES = range(1, n)
  const { action, always, model } = variables({
    clock: record(PROCESSES, Schema.Int),
    /** Per process, the clock of each request that it knows of, or 0. */
    requests: record(PROCESSES, record(PROCESSES, Schema.Int)),
    acks: record(PROCESSES, set(PROCESSES)),
    channels: record(PROCESSES, record(PROCESSES, list(Message, 4))),
    critical: set(PROCESSES),
  })
  const others = (p: number): ReadonlyArray<number> => PROCESSES.filter((q) => q !== p)
  const broadcast = (from: number, message: typeof Message.Type) => ({
    [from]: Object.fromEntries(others(from).map((to) => [to, append(message)])),
  })
  return model({
    name: "LamportMutex",
    initial: { clock: () => 1, requests: () => () => 0, acks: () => [], channels: () => () => [], critical: [] },
    actions: {
      request: action({ p: PROCESSES }, (s, { p }) =>
        s.requests[p][p] === 0 && {
          requests: { [p]: { [p]: s.clock[p] } },
          acks: { [p]: [p] },
          channels: broadcast(p, s.clock[p]),
        }),
      receive: action({ p: PROCESSES, from: PROCESSES }, (s, { from, p }) => {
        const message = s.channels[from][p][0]
        const channels = { [from]: { [p]: tail } }
        if (message === undefined) return false
        if (message === "ack") return { channels, acks: { [p]: add(from) } }
        if (message === "release") return { channels, requests: { [p]: { [from]: 0 } } }
        return {
          channels: { ...channels, [p]: { [from]: append("ack" as const) } },
          requests: { [p]: { [from]: message } },
          clock: { [p]: Math.max(message, s.clock[p]) + 1 },
        }
      }),
      enter: action({ p: PROCESSES }, (s, { p }) => {
        const precedes = (q: number): boolean => {
          const [own, other] = [s.requests[p][p], s.requests[p][q]]
          return other === 0 || own < other || (own === other && p < q)
        }
        return s.acks[p].size === n && others(p).every(precedes) && { critical: add(p) }
      }),
      exit: action({ p: PROCESSES }, (s, { p }) =>
        s.critical.has(p) && {
          critical: remove(p),
          requests: { [p]: { [p]: 0 } },
          acks: { [p]: [] },
          channels: broadcast(p, "release"),
        }),
    },
    properties: {
      exclusive: always((s) => s.critical.size <= 1),
      shortChannels: always({ p: PROCESSES, q: PROCESSES }, (s, { p, q }) => s.channels[p][q].length <= 3),
    },
    constraint: (s) => PROCESSES.every((p) => s.clock[p] <= maxClock),
  })
}
