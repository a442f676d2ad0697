import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { replay } from "../../../model-check/testing/testing.ts"
import { fifo, machine, named, system, unordered } from "../../../src/index.ts"

const Note = Schema.TaggedStruct("Note", { n: Schema.Int })
const note = (n: number) => ({ _tag: "Note" as const, n })
const { input, next, process, send } = machine({ volatile: { n: Schema.Int }, messages: Note })
/** Sends one note at the start, and another for each input. */
const sender = process({
  initial: { n: 1 },
  start: (state) => next(state, send("q", note(1))),
  inputs: { more: input(({ n }) => next({ n: n + 1 }, send("q", note(n + 1)))) },
})
const receiver = process({ initial: { n: 0 }, receive: { Note: (_, { n }) => next({ n }) } })

describe("a version 0.2 trace with in-flight messages to a stopped process", () => {
  const modelOf = (network: ReturnType<typeof unordered | typeof fifo>) => {
    const { always, model } = system({
      name: "notes",
      processes: [named("p", sender), named("q", receiver)],
      network,
      faults: { crashStop: { total: 1, of: ["q"] } },
    })
    return model({ few: always((s) => s.state.p.n < 3) })
  }
  const channel = { _tag: "Channel", from: "p", to: "q" }
  const envelope = (n: number) => ({ _tag: "Envelope", from: "p", to: "q", message: note(n) })

  it.each(
    [
      [
        unordered({ loss: 1 }),
        { envelope: envelope(1) },
        (...ns: ReadonlyArray<number>) => ({ network: ns.map(envelope) }),
      ],
      [
        fifo({ loss: 1 }),
        { channel },
        (...ns: ReadonlyArray<number>) => ({
          channels: { "p → p": [], "p → q": ns.map(note), "q → p": [], "q → q": [] },
        }),
      ],
    ] as const,
  )("is replayed without those messages: %j", (network, lost, inFlight) => {
    const model = modelOf(network)
    const none = { p: 0, q: 0 }
    const stateOf = (n: number, loss: number, stops: number, traffic: object) => ({
      state: { p: { n }, q: { n: 0 } },
      status: { p: "up", q: stops === 0 ? "stopped" : "up" },
      timers: [],
      replies: [],
      cut: null,
      cutLinks: [],
      left: {
        loss,
        duplication: 0,
        partitions: 0,
        links: 0,
        disconnects: 0,
        crashStop: stops,
        crashRecovery: 0,
        replacement: 0,
        pause: 0,
        jumps: 0,
        wrongSuspicions: 0,
      },
      leftOf: { crashStop: { p: 0, q: "unbounded" }, crashRecovery: none, replacement: none, pause: none },
      ...traffic,
    })
    const steps = [
      { action: null, parameters: {}, state: stateOf(1, 1, 1, inFlight(1)) },
      { action: "stop", parameters: { process: "q" }, state: stateOf(1, 1, 0, inFlight(1)) },
      { action: "p.more", parameters: {}, state: stateOf(2, 1, 0, inFlight(1, 2)) },
      { action: "lose", parameters: lost, state: stateOf(2, 0, 0, inFlight(2)) },
      { action: "p.more", parameters: {}, state: stateOf(3, 0, 0, inFlight(2, 3)) },
    ]
    const { difference, trace, violation } = replay(model, { steps })
    expect(difference).toBeUndefined()
    expect(violation?.property).toBe("few")
    expect(trace.steps.map(({ action }) => action)).toEqual([null, "stop", "p.more", "p.more"])
    // A real difference is still reported at its original step number.
    const odd = { ...steps[4], state: stateOf(7, 0, 0, inFlight(2, 3)) }
    expect(replay(model, { steps: [...steps.slice(0, 4), odd] }).difference?.step).toBe(4)
  })
})
