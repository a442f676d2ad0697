/** Bounded delays: when a message may be delivered, and when it blocks the clock. */
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import {
  type AnyModel,
  type AnyNetwork,
  connections,
  defer,
  type Faults,
  fifo,
  ignore,
  InvalidDefinition,
  machine,
  named,
  type Reaction,
  system,
  unordered,
} from "../../../../src/index.ts"
import { enabledWhere, seen } from "../../explored.ts"

const Ping = Schema.TaggedStruct("Ping", {})

/** The sender counts ticks up to 4 in its state, with a timer that fires on each tick. */
const sending = machine({ volatile: { time: Schema.Int }, messages: Ping, timers: ["second"] })
const sender = sending.process({
  initial: { time: 0 },
  start: (state) => sending.next(state, sending.send("b", Ping.make({})), sending.setTimer("second", 1)),
  timers: {
    second: ({ time }) =>
      time === 3 ? sending.next({ time: 4 }) : sending.next({ time: time + 1 }, sending.setTimer("second", 1)),
  },
})
const receiving = machine({ volatile: { got: Schema.Boolean }, messages: Ping, timers: [] })
type Received = { readonly got: boolean }
const receiver = (react: (state: Received) => Reaction<Received>) =>
  receiving.process({ initial: { got: false }, receive: { Ping: react } })
const takes = receiver(() => receiving.next({ got: true }))

const sent = (network: AnyNetwork, { faults = {}, receiver: to = takes }: {
  readonly faults?: Faults
  readonly receiver?: ReturnType<typeof receiver>
} = {}): AnyModel =>
  system({
    name: "sent",
    processes: [named("a", sender), named("b", to)],
    network,
    faults,
    clock: {},
  }).model()

/** The sender's tick counts at which the message can be in flight. */
const inFlightAt = (model: AnyModel): ReadonlyArray<string> => {
  const isInFlight = (s: any) => s.network === undefined ? s.channels["a → b"].length > 0 : s.network.length > 0
  return seen(model, (s) => isInFlight(s) ? s.state.a.time : "").filter((time) => time !== "")
}
/** The sender's tick counts at which the message can be delivered. */
const arrivesAt = (model: AnyModel): ReadonlyArray<number> =>
  [0, 1, 2, 3, 4].filter((time) =>
    enabledWhere(model, (s) => s.state.a.time === time && s.timers.length > 0)
      .includes("deliver")
  )

const upToTwo = { delay: { min: 1, max: 2 } }

describe.each(
  [
    ["unordered", (options: typeof upToTwo) => unordered(options)],
    ["fifo", (options: typeof upToTwo) => fifo(options)],
    ["connections", (options: typeof upToTwo) => connections(options)],
  ] as const,
)("a message over %s", (_, network) => {
  it("is delivered between the minimum and the maximum delay", () => {
    const model = sent(network(upToTwo))
    expect(arrivesAt(model)).toEqual([0, 1, 2])
    // The sender's count lags by one between a tick and its timeout, so delivery is possible at count 0.
    expect(inFlightAt(model)).toEqual(["0", "1", "2"])
    expect(enabledWhere(model, (s) => s.state.a.time === 0 && s.timers[0]?.at === 1)).toEqual(["tick"])
  })

  it("ages while it is in flight", () => {
    const ages = seen(sent(network(upToTwo)), (s) => (s.network ?? s.channels["a → b"]).map(({ age }: any) => age))
    expect(ages).toEqual(["", "0", "1", "2"])
  })

  it("does not block the clock while its receiver is paused or down, and is dropped if the receiver stops", () => {
    for (const fault of ["pause", "crashRecovery", "crashStop"] as const) {
      const model = sent(network(upToTwo), { faults: { [fault]: { total: 1, of: ["b"] } } })
      const late = fault === "crashStop" || (fault !== "pause" && network(upToTwo).order === "connections")
        ? ["0", "1", "2"]
        : ["0", "1", "2", "3", "4"]
      expect(inFlightAt(model)).toEqual(late)
    }
  })

  it("stops ageing at the maximum delay", () => {
    const model = sent(network(upToTwo), { faults: { pause: { total: 1, of: ["b"] } } })
    expect(seen(model, (s) => (s.network ?? s.channels["a → b"]).map(({ age }: any) => age))).toEqual([
      "",
      "0",
      "1",
      "2",
    ])
  })

  it("does not block the clock while its link is cut", () => {
    expect(inFlightAt(sent({ ...network(upToTwo), links: 1 }))).toEqual(["0", "1", "2", "3", "4"])
    expect(inFlightAt(sent({ ...network(upToTwo), partitions: 1 }))).toEqual(["0", "1", "2", "3", "4"])
  })

  it("does not block the clock while its receiver defers it", () => {
    expect(inFlightAt(sent(network(upToTwo), { receiver: receiver(() => defer) }))).toEqual(["0", "1", "2", "3", "4"])
  })

  it("meets the maximum delay even if it is ignored and dropped", () => {
    expect(inFlightAt(sent(network(upToTwo), { receiver: receiver(() => ignore) }))).toEqual(["0", "1", "2"])
  })
})

describe("a message", () => {
  it("does not block the clock if it is ignored and kept", () => {
    const model = sent(unordered({ ...upToTwo, ignored: "kept" }), { receiver: receiver(() => ignore) })
    expect(inFlightAt(model)).toEqual(["0", "1", "2", "3", "4"])
  })

  it("meets the maximum delay with its duplicates too", () => {
    expect(inFlightAt(sent(unordered({ ...upToTwo, duplication: 2 })))).toEqual([
      "0",
      "1",
      "2",
    ])
  })

  it("does not block the clock until its receiver has noticed the closed connection", () => {
    // This sender sends only after it has noticed a broken connection.
    const again = sending.process({
      initial: { time: 0 },
      start: (state) => sending.next(state, sending.setTimer("second", 1)),
      closed: (state) => sending.next(state, sending.send("b", Ping.make({}))),
      timers: {
        second: ({ time }) =>
          time === 3 ? sending.next({ time: 4 }) : sending.next({ time: time + 1 }, sending.setTimer("second", 1)),
      },
    })
    const model = system({
      name: "again",
      processes: [named("a", again), named("b", takes)],
      network: connections({ ...upToTwo, disconnects: 1 }),
      clock: {},
    }).model()
    expect(inFlightAt(model)).toEqual(["0", "1", "2", "3", "4"])
    const isDeliverable = (s: any) => s.channels["a → b"].length > 0 && s.broken.length === 0
    const enabled = enabledWhere(model, (s) => isDeliverable(s) && s.channels["a → b"][0].age === 2)
    expect(enabled).toContain("deliver")
    expect(enabled).not.toContain("tick")
  })
})

describe("a delay is rejected", () => {
  it.each([0, -1, 0.5, Number.NaN, Infinity])("with a maximum of %s ticks", (max) => {
    for (const network of [unordered, fifo, connections]) {
      expect(() => network({ delay: { min: 0, max } })).toThrow(InvalidDefinition)
      expect(() => network({ delay: { min: 0, max } })).toThrow(
        `the max of the delay of messages is ${max}; expected an integer of at least 1`,
      )
    }
  })

  it("if its minimum is invalid or exceeds its maximum", () => {
    expect(() => unordered({ delay: { min: 3, max: 2 } })).toThrow(
      "the min of the delay of messages is 3, but its max is 2; the max must be at least 3",
    )
    expect(() => unordered({ delay: { min: Number.NaN, max: 2 } })).toThrow("the min of the delay of messages is NaN")
  })

  it("with unbounded duplication", () => {
    expect(() => unordered({ ...upToTwo, duplication: "unbounded" })).toThrow(/a message stays in flight forever/)
    expect(() => fifo({ ...upToTwo, duplication: "unbounded" })).toThrow(/a message stays in flight forever/)
  })

  it("without a clock", () => {
    const untimed = () => system({ name: "none", processes: [named("b", takes)], network: unordered(upToTwo) })
    expect(untimed).toThrow("the network has a delay, but the system has no clock")
  })
})
