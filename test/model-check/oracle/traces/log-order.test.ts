import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { logOrder } from "../../../../model-check/oracle/traces/log-order.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { models, replay } from "../../../support/replay.ts"

const MACHINES = ["a", "b", "c"] as const

interface RunEvent {
  readonly log: number
  readonly event: number
  readonly sends: string
  readonly receives: ReadonlyArray<string>
  readonly lamport: number
  readonly vector: { readonly [machine: string]: number }
  /** The events that happened before it, by messages or program order. */
  readonly causes: ReadonlySet<RunEvent>
}

/** A random run of communicating machines, in real-time order. */
const run = fc.array(fc.record({ log: fc.nat(2), heard: fc.option(fc.nat(20), { nil: undefined }) }), { maxLength: 12 })
  .map((steps) => {
    const all: Array<RunEvent> = []
    for (const { heard, log } of steps) {
      const own = all.findLast((one) => one.log === log)
      const from = heard === undefined ? undefined : all[heard]
      const known = [own, from].filter((one) => one !== undefined)
      const vector = Object.fromEntries(
        MACHINES.map((machine, index) => [
          machine,
          Math.max(0, ...known.map(({ vector }) => vector[machine])) + (index === log ? 1 : 0),
        ]),
      )
      all.push({
        log,
        event: own === undefined ? 0 : own.event + 1,
        sends: `m${all.length}`,
        receives: from === undefined ? [] : [from.sends],
        lamport: Math.max(0, ...known.map(({ lamport }) => lamport)) + 1,
        vector,
        causes: new Set(known.flatMap((one) => [one, ...one.causes])),
      })
    }
    return all
  })

const logsOf = (
  run: ReadonlyArray<RunEvent>,
  event: (happened: RunEvent) => TraceEvent,
): ReadonlyArray<ReadonlyArray<TraceEvent>> => MACHINES.map((_, log) => run.filter((one) => one.log === log).map(event))

/** The transitive closure of the order that `logOrder` derives. */
const precedes = (logs: ReadonlyArray<ReadonlyArray<TraceEvent>>) => {
  const order = logOrder(logs)
  const before = ({ event, log }: Pick<RunEvent, "log" | "event">): ReadonlyArray<number> => {
    // Follow the dependencies backwards to count the predecessors in each log.
    const counts = logs.map((_, other) => other === log ? event : 0)
    const visit = (log: number, event: number): void => {
      for (const { count, log: other } of order[log]?.[event] ?? []) {
        for (let at = counts[other]; at < count; at++) visit(other, at)
        counts[other] = Math.max(counts[other], count)
      }
    }
    for (let at = 0; at <= event; at++) visit(log, at)
    return counts
  }
  return (one: RunEvent, other: RunEvent): boolean => before(other)[one.log] > one.event
}

describe("the order of several logs", () => {
  it.each([
    ["messages", ({ receives, sends }: RunEvent): TraceEvent => ({ sends: [sends], receives })],
    ["vector clocks", ({ vector }: RunEvent): TraceEvent => ({ clock: vector })],
    ["both", ({ receives, sends, vector }: RunEvent): TraceEvent => ({ sends: [sends], receives, clock: vector })],
  ])("equals happens-before, given %s", async (_, event) => {
    await fc.assert(
      fc.property(run, (run) => {
        const isBefore = precedes(logsOf(run, event))
        for (const one of run) for (const other of run) expect(isBefore(one, other)).toBe(other.causes.has(one))
      }),
      { numRuns: models(500), ...replay },
    )
  })

  it("is not constrained by Lamport clocks", async () => {
    await fc.assert(
      fc.property(run, (run) => {
        const isBefore = precedes(logsOf(run, ({ lamport }) => ({ clock: lamport })))
        for (const one of run) {
          for (const other of run) expect(isBefore(one, other)).toBe(one.log === other.log && one.event < other.event)
        }
        const both = precedes(
          logsOf(run, ({ lamport, receives, sends }) => ({ clock: lamport, receives, sends: [sends] })),
        )
        for (const one of run) for (const other of run) expect(both(one, other)).toBe(other.causes.has(one))
      }),
      { numRuns: models(500), ...replay },
    )
  })

  it.each<readonly [string, ReadonlyArray<ReadonlyArray<TraceEvent>>, string]>([
    [
      "that go back",
      [[{ clock: 2 }, { clock: 1 }]],
      "its clock is 1, but was 2 earlier in the same log; a logical clock never decreases",
    ],
    [
      "that forget",
      [[{ clock: { a: 1, b: 1 } }, { clock: { a: 2 } }]],
      `its clock is {"a":2}, but was {"a":1,"b":1} earlier in the same log; a logical clock never decreases`,
    ],
    [
      "of two kinds",
      [[{ clock: 2 }], [{ clock: { b: 1 } }]],
      `its clock is {"b":1}, but other events use the other kind; use Lamport clocks or vector clocks throughout`,
    ],
    [
      "that do not know of a message",
      [[{ clock: { a: 1 }, sends: ["m"] }], [{ clock: { b: 1 }, receives: ["m"] }]],
      `m is received at the clock {"b":1}, which is not after its send at {"a":1}`,
    ],
    [
      "that a message contradicts",
      [[{ receives: ["m"] }, { clock: 1 }], [{ clock: 2 }, { sends: ["m"] }]],
      "m is received before it can have been sent",
    ],
  ])("is contradictory with clocks %s", (_, logs, reason) => {
    expect(() => logOrder(logs)).toThrow(reason)
  })
})
