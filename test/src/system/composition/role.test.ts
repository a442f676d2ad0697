import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { andThen, defer, ignore, machine, type MachineRole, react, recovered, roles } from "../../../../src/index.ts"

const Message = Schema.TaggedUnion({ Append: { entry: Schema.String }, Ask: {} })
const server = machine({
  durable: { log: Schema.Array(Schema.String) },
  volatile: { heard: Schema.Int },
  messages: Message,
  timers: ["election", "audit"],
  replies: Schema.String,
})
const { input, next, process, reply, setTimer } = server
const initial = { log: [], heard: 0 }

const follower: MachineRole<typeof server> = {
  start: (state) => next(state, setTimer("election")),
  receive: {
    Append: (state) => next({ ...state, heard: state.heard + 1 }, setTimer("election")),
    Ask: (state) => next({ ...state, heard: state.heard + 1 }),
  },
  timers: { election: () => ignore },
}
const replica: MachineRole<typeof server> = {
  receive: {
    Append: (state, { entry }) =>
      entry === "" ? ignore : next({ ...state, log: [...state.log, entry] }, reply(`heard ${state.heard}`)),
    Ask: (state) => state.log.length === 0 ? defer : ignore,
  },
  timers: { audit: (state) => next(state, reply("fine")) },
  restart: (state) => next(state, reply(`${state.log.length} entries`)),
}
const both = process({ initial, ...roles(follower, replica) })
const deliver = (message: typeof Message.Type, state = both.start.state) =>
  react("s", both, state, { _tag: "Message", message }, { now: 0, from: "leader" })
const election = { _tag: "SetTimer", timer: "election", after: 0 } as const

describe("a process in several roles", () => {
  it("runs each role's handler on the state that the previous one left", () => {
    expect(deliver({ _tag: "Append", entry: "x" })).toEqual({
      _tag: "Next",
      state: { log: ["x"], heard: 1 },
      commands: [election, { _tag: "SendReply", value: "heard 1" }],
    })
  })

  it("takes a step if any role does", () => {
    expect(deliver({ _tag: "Append", entry: "" })).toEqual(next({ log: [], heard: 1 }, election))
    const other = process({ initial, ...roles(replica, follower) })
    const append = { _tag: "Message", message: { _tag: "Append", entry: "" } } as const
    expect(react("s", other, initial, append, { now: 0, from: "leader" })).toEqual(
      next({ log: [], heard: 1 }, election),
    )
  })

  it("defers a message if any role defers it", () => {
    expect(deliver({ _tag: "Ask" })).toBe(defer)
    expect(deliver({ _tag: "Ask" }, { log: ["x"], heard: 0 })).toEqual(next({ log: ["x"], heard: 1 }))
  })

  it("combines the timers and `start` handlers of all roles", () => {
    expect(Object.keys(both.timers)).toEqual(["election", "audit"])
    expect(both.start).toEqual(next(initial, election))
    expect(() => process({ initial, ...roles(follower) })).toThrow(
      "a process declares the timer audit, but has no handler for it",
    )
  })

  it("reruns `start` after a crash in the roles without a `restart` handler", () => {
    const after = recovered(both, { log: ["x"], heard: 7 })
    expect(react("s", both, after, { _tag: "Restart" }, { now: 0 }))
      .toEqual(next({ log: ["x"], heard: 0 }, election, reply("1 entries")))
    const alone = process({ initial, ...roles(follower, { timers: { audit: () => ignore } }) })
    expect(react("s", alone, after, { _tag: "Restart" }, { now: 0 })).toEqual(next({ log: ["x"], heard: 0 }, election))
  })

  it("rejects an input that two roles define", () => {
    const asking: MachineRole<typeof server> = { inputs: { ask: input((state) => next(state)) } }
    expect(Object.keys(roles(asking, replica).inputs ?? {})).toEqual(["ask"])
    expect(() => roles(asking, replica, asking)).toThrow("two roles of a process have the input ask")
  })
})

describe("andThen", () => {
  const count = (state: typeof both.start.state) => next({ ...state, heard: state.heard + 1 }, reply(`${state.heard}`))

  it("chains reactions into one step, with their commands in order", () => {
    expect(andThen(next(initial, setTimer("audit")), count, count))
      .toEqual(next({ log: [], heard: 2 }, setTimer("audit"), reply("0"), reply("1")))
  })

  it("skips a later `ignore`, and stops at an initial `ignore` or any `defer`", () => {
    expect(andThen(count(initial), () => ignore, count)).toEqual(andThen(count(initial), count))
    expect(andThen(ignore, count)).toBe(ignore)
    expect(andThen(defer, count)).toBe(defer)
    expect(andThen(count(initial), () => defer, count)).toBe(defer)
  })
})
