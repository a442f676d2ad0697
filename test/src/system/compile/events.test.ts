/** One test for each row of the table of events in the doc comment of `System`. */
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { showAction } from "../../../../model-check/report/text/value.ts"
import {
  type AnyModel,
  defer,
  fifo,
  ignore,
  machine,
  named,
  type Observation,
  system,
  unordered,
} from "../../../../src/index.ts"
import { explore } from "../../../support/explore.ts"
import { slow } from "../../../support/slow.ts"

const Note = Schema.TaggedStruct("Note", { n: Schema.Int })
const { input, next, process, reply, cancelTimer, send, setTimer } = machine({
  durable: { kept: Schema.Int },
  volatile: { lost: Schema.Int },
  messages: Note,
  timers: ["t"],
  replies: Schema.Int,
})
type Behaviour = Parameters<typeof process<"kept" | "lost">>[0]

const note = (n: number) => ({ _tag: "Note" as const, n })
const initial = { kept: 0, lost: 0 }

/** A process that stores the number of each note in a durable and a volatile field. */
const member = (behaviour: Partial<Behaviour> = {}) =>
  process<"kept" | "lost">({
    initial,
    receive: { Note: (_, { n }) => next({ kept: n, lost: n }) },
    timers: { t: (state) => next({ ...state, kept: 9 }) },
    observed: ["kept", "lost"],
    ...behaviour,
  })

/** A one-shot input that issues these commands. */
const oneShot = (...commands: ReadonlyArray<Parameters<typeof next>[1]>) => ({
  ask: input((state) => state.kept === 0 ? next({ kept: 1, lost: 1 }, ...commands as []) : ignore),
})

type Options = Partial<Parameters<typeof system>[0]>

const modelOf = (options: Options, p: Partial<Behaviour> = {}, q: Partial<Behaviour> = {}): AnyModel =>
  system(
    {
      name: "two",
      processes: [named("p", member(p)), named("q", member(q))],
      network: unordered(),
      ...options,
    } as Parameters<typeof system>[0],
  ).model() as AnyModel

/** The state after some steps, and the steps that can be taken then. */
const after = (
  model: AnyModel,
  ...path: ReadonlyArray<string>
): { readonly s: any; readonly can: ReadonlyArray<string> } => {
  const { edges, initial: [start = 0], states } = explore(model, 20_000)
  const from = (at: number) => edges.filter((edge) => edge.from === at)
  const names = (at: number) => from(at).map(({ action, parameters }) => showAction(action, parameters)).toSorted()
  const end = path.reduce((at, step) => {
    const edge = from(at).find(({ action, parameters }) => showAction(action, parameters) === step)
    if (edge === undefined) throw new Error(`${step} cannot happen; what can: ${names(at).join("; ")}`)
    return edge.to
  }, start)
  return { s: states[end], can: names(end) }
}

const sends = (...ns: ReadonlyArray<number>): Partial<Behaviour> => ({
  start: (state) => next(state, ns.map((n) => send("q", note(n)))),
})
const inFlight = (s: any): ReadonlyArray<number> => s.network.map(({ message }: any) => message.n)
const channel = (s: any): ReadonlyArray<number> => s.channels["p → q"].map(({ n }: any) => n)

const of = (event: string, n = 1) => `${event}(p → q: Note{n: ${n}})`
const inOrder = (event: string) => `${event}(p → q)`

const recordAll = {
  invocation: (seen: Observation) => ({ client: "c", operation: seen._tag }),
  response: () => undefined,
}
/** The observations that the history has recorded, in order. */
const recordedTags = (s: any): ReadonlyArray<string> => {
  const { abandoned = [], pending } = s.history.c ?? { pending: null }
  return [...abandoned, ...(pending === null ? [] : [pending])].map(({ operation }: any) => operation)
}

describe("a reaction", () => {
  it("of `next` consumes the message and is recorded, even if the state is unchanged", () => {
    for (const network of [unordered(), fifo()]) {
      const model = modelOf({ network, recording: recordAll }, sends(1), { receive: { Note: (state) => next(state) } })
      const { can, s } = after(model, network.order === "fifo" ? inOrder("deliver") : of("deliver"))
      expect([can, recordedTags(s)]).toEqual([[], ["Sent", "Delivered"]])
    }
  })

  it("is recorded as its event, followed by its commands in order", () => {
    const ask = oneShot(reply(1), send("q", note(1)), reply(2))
    expect(recordedTags(after(modelOf({ recording: recordAll }, { inputs: ask }), "p.ask").s))
      .toEqual(["Chosen", "Replied", "Sent", "Replied"])
  })

  it("of `ignore` drops the message without recording it", () => {
    for (const network of [unordered(), fifo()]) {
      const model = modelOf({ network, recording: recordAll }, sends(1), { receive: { Note: () => ignore } })
      const { can, s } = after(model, network.order === "fifo" ? inOrder("deliver") : of("deliver"))
      expect([can, recordedTags(s), s.state.q]).toEqual([[], ["Sent"], initial])
    }
  })

  it("of `ignore` consumes a timer, disables an input, and still completes a restart", () => {
    const model = modelOf(
      { faults: { crashRecovery: { total: 1, of: ["p"] } } },
      {
        start: (state) => next(state, setTimer("t")),
        timers: { t: () => ignore },
        inputs: { never: input(() => ignore) },
        restart: () => ignore,
      },
    )
    expect(after(model).can).toEqual(["crash(process: p)", "timeout(p.t)"])
    expect(after(model, "timeout(p.t)").s).toMatchObject({ timers: [], state: { p: initial } })
    expect(after(model, "crash(process: p)", "restart(process: p)").s).toMatchObject({
      status: { p: "up" },
      timers: [],
    })
  })

  it("of `defer` leaves the message in flight, and blocks its channel", () => {
    const waiting: Partial<Behaviour> = {
      receive: { Note: (state, { n }) => n > 1 || state.kept > 1 ? next({ ...state, kept: n }) : defer },
    }
    expect(after(modelOf({}, sends(1, 2), waiting)).can).toEqual([of("deliver", 2)])
    expect(after(modelOf({}, sends(1, 2), waiting), of("deliver", 2)).can).toEqual([of("deliver", 1)])
    expect(after(modelOf({ network: fifo() }, sends(1, 2), waiting)).can).toEqual([])
  })

  it.each<readonly [string, Partial<Behaviour>]>([
    ["a timer", { start: (state) => next(state, setTimer("t")), timers: { t: () => defer } }],
    ["an input", { inputs: { wait: input(() => defer) } }],
    ["a restart", { restart: () => defer }],
  ])("of `defer` is an error for %s", (_, behaviour) => {
    expect(() => after(modelOf({ faults: { crashRecovery: 1 } }, behaviour), "crash(process: p)")).toThrow(
      /only messages can be deferred/,
    )
  })

  it("of `ignore` leaves the message in flight if the network keeps ignored messages", () => {
    const model = modelOf({ network: unordered({ ignored: "kept", duplication: 1 }) }, sends(1), {
      receive: { Note: () => ignore },
    })
    expect(after(model).can).toEqual([])
  })
})

describe("a message", () => {
  it("is delivered if its receiver is up and reachable, and in order over fifo", () => {
    const options = { faults: { pause: { total: 1, of: ["q"] } }, network: unordered({ partitions: 1 }) }
    const model = modelOf(options, sends(1, 2))
    expect(after(model).can).toEqual(["cut(side: [q])", of("deliver", 1), of("deliver", 2), "pause(process: q)"])
    expect(after(model, "pause(process: q)").can).toEqual(["cut(side: [q])", "resume(process: q)"])
    expect(after(model, "cut(side: [q])").can).toEqual(["heal", "pause(process: q)"])
    expect(after(modelOf({ network: fifo() }, sends(1, 2))).can).toEqual([inOrder("deliver")])
    expect(after(modelOf({ network: fifo() }, sends(1, 2)), inOrder("deliver")).s.state.q.kept).toBe(1)
  })

  it("stays in flight under unbounded duplication, and has no delivery step if it is ignored", () => {
    const network = unordered({ duplication: "unbounded" })
    expect(inFlight(after(modelOf({ network }, sends(1)), of("deliver"), of("deliver")).s)).toEqual([1])
    expect(after(modelOf({ network }, sends(1), { receive: { Note: () => ignore } })).can).toEqual([])
  })

  it("is redelivered within the duplication budget, staying at the head of a fifo channel", () => {
    const twice = after(modelOf({ network: fifo({ duplication: 1 }) }, sends(1, 2)), inOrder("redeliver"))
    expect([channel(twice.s), twice.can, twice.s.left.duplication]).toEqual([[1, 2], [inOrder("deliver")], 0])
    const ignoring = { receive: { Note: () => ignore } }
    expect(after(modelOf({ network: unordered({ duplication: 1 }) }, sends(1), ignoring)).can).toEqual([of("deliver")])
  })

  it("can be lost from the head of a fifo channel during crashes and partitions", () => {
    const faults = { crashRecovery: { total: 1, of: ["q"] } }
    const lost = after(
      modelOf({ network: fifo({ loss: 1, partitions: 1 }), faults }, sends(1, 2)),
      "crash(process: q)",
      "cut(side: [q])",
      inOrder("lose"),
    )
    expect([channel(lost.s), lost.s.left.loss, lost.can]).toEqual([[2], 0, ["heal", "restart(process: q)"]])
  })

  it("stays in flight while its receiver is down", () => {
    const faults = { crashRecovery: { total: 1, of: ["q"] } }
    const down = after(modelOf({ network: fifo(), faults }, sends(1)), "crash(process: q)")
    expect([channel(down.s), down.can]).toEqual([[1], ["restart(process: q)"]])
  })

  it("can be lost unsent until its crashed sender restarts, from the tail of a fifo channel", () => {
    const faults = { crashRecovery: { total: 1, of: ["p"] } }
    const restarted = { ...sends(1, 2), restart: (state: typeof initial) => next(state) }
    const any = after(modelOf({ faults }, restarted), "crash(process: p)")
    expect(any.can).toEqual([
      of("deliver", 1),
      of("deliver", 2),
      of("loseUnsent", 1),
      of("loseUnsent", 2),
      "restart(process: p)",
    ])
    const end = modelOf({ faults, network: fifo() }, restarted)
    expect(channel(after(end, "crash(process: p)", inOrder("loseUnsent")).s)).toEqual([1])
    expect(after(end, "crash(process: p)", "restart(process: p)").can).toEqual([inOrder("deliver")])
    const subsuming = [
      unordered({ loss: "unbounded" }),
      unordered({ duplication: "unbounded" }),
    ]
    for (const network of subsuming) {
      expect(Object.keys(modelOf({ faults, network }, restarted).actions)).not.toContain("loseUnsent")
    }
  })

  it("to oneself uses the network, but is not blocked by partitions", () => {
    const alone = modelOf({ network: unordered({ partitions: 1 }) }, {}, sends(1))
    expect(after(alone, "cut(side: [q])").can).toContain("deliver(q → q: Note{n: 1})")
  })
})

describe("a process", () => {
  const starts: Partial<Behaviour> = { start: () => next({ kept: 0, lost: 5 }, setTimer("t"), reply(7)) }

  it("keeps its durable fields in a crash, resets its volatile ones, and loses its timers", () => {
    const faults = { crashRecovery: { total: 2, each: 1 } }
    const model = modelOf(
      { faults },
      { ...starts, inputs: oneShot(reply(1)), restart: (state) => next(state, reply(8)) },
    )
    const { can, s } = after(model, "p.ask", "crash(process: p)")
    expect(s).toMatchObject({
      state: { p: { kept: 1, lost: 5 } },
      lost: { p: 5, q: 0 },
      status: { p: "down" },
      timers: [],
      left: { crashRecovery: 1 },
      leftOf: { crashRecovery: { p: 0, q: 1 } },
    })
    expect(can).toEqual(["crash(process: q)", "restart(process: p)"])
    // The restart step does not lose its reply.
    const up = after(model, "p.ask", "crash(process: p)", "restart(process: p)")
    expect(up.s.replies.map(({ value }: any) => value)).toContain(8)
    expect(up.can).toEqual(["crash(process: q)"])
  })

  it("may crash mid-step, after writing its state and before executing any command", () => {
    const model = modelOf(
      { faults: { crashRecovery: { total: 1, of: ["p"] } }, recording: recordAll },
      { inputs: oneShot(send("q", note(1)), setTimer("t"), reply(1)) },
    )
    expect(after(model).can).toEqual(["crash(process: p)", "p.ask", "p.askAndCrash"])
    const { s } = after(model, "p.askAndCrash")
    expect(s).toMatchObject({
      state: { p: { kept: 1, lost: 0 } },
      status: { p: "down" },
      network: [],
      timers: [],
      replies: [],
      left: { crashRecovery: 0 },
    })
    expect(recordedTags(s)).toEqual(["Chosen"])
    expect(after(modelOf({ faults: { crashRecovery: 1 } }, { inputs: oneShot() })).can).not.toContain("p.askAndCrash")
  })

  it("may crash in the middle of a timeout or a redelivery", () => {
    const faults = { crashRecovery: { total: 1, of: ["q"] } }
    const replies: Partial<Behaviour> = {
      start: (state) => next(state, setTimer("t")),
      timers: { t: (state) => next({ ...state, kept: 3 }, reply(1)) },
      receive: { Note: (state, { n }) => next({ ...state, kept: n }, reply(n)) },
    }
    const model = modelOf({ faults, network: unordered({ duplication: 1 }) }, sends(1), replies)
    expect(after(model, "timeoutAndCrash(q.t)").s).toMatchObject({ state: { q: { kept: 3 } }, timers: [], replies: [] })
    const twice = after(model, of("redeliverAndCrash"))
    expect(twice.s).toMatchObject({
      state: { q: { kept: 1 } },
      status: { q: "down" },
      replies: [],
      left: { duplication: 0, crashRecovery: 0 },
    })
    expect(inFlight(twice.s)).toEqual([1])
    expect(inFlight(after(model, of("deliverAndCrash")).s)).toEqual([])
  })

  it("may stop mid-step only if that differs from stopping afterwards", () => {
    const faults = { crashStop: { total: 1, of: ["p"] } }
    const inputs = oneShot(send("q", note(1)), setTimer("t"), reply(1))
    const model = modelOf({ faults, recording: recordAll }, { inputs })
    expect(after(model).can).toEqual(["p.ask", "p.askAndStop", "stop(process: p)"])
    const { s } = after(model, "p.askAndStop")
    expect(s).toMatchObject({
      state: { p: { kept: 1, lost: 1 } },
      status: { p: "stopped" },
      network: [],
      timers: [],
      replies: [],
      left: { crashStop: 0 },
    })
    expect(recordedTags(s)).toEqual(["Chosen"])
    // `loseUnsent` covers a send, unless a history records it.
    const sending = (more: object) => after(modelOf({ faults, ...more }, { inputs: oneShot(send("q", note(1))) })).can
    expect(sending({ recording: recordAll })).toContain("p.askAndStop")
    expect(sending({})).not.toContain("p.askAndStop")
  })

  slow("has its in-flight and future messages dropped once it has stopped", () => {
    const faults = { crashStop: { total: 1, of: ["q"] } }
    const inputs = oneShot(send("q", note(3)))
    const sent = ({ s }: { readonly s: any }) => s.network === undefined ? channel(s) : inFlight(s)
    for (const network of [unordered(), unordered({ duplication: "unbounded" }), fifo()]) {
      const model = modelOf({ faults, network }, { ...sends(1, 2), inputs })
      expect(sent(after(model))).toEqual([1, 2])
      expect(sent(after(model, "stop(process: q)"))).toEqual([])
      expect(sent(after(model, "stop(process: q)", "p.ask"))).toEqual([])
    }
  })

  it("keeps its incoming messages in flight while it is down or wiped", () => {
    for (const [fault, event] of [["crashRecovery", "crash"], ["replacement", "wipe"]] as const) {
      const model = modelOf({ faults: { [fault]: { total: 1, of: ["q"] } } }, sends(1))
      expect(inFlight(after(model, `${event}(process: q)`).s)).toEqual([1])
    }
  })

  it("stops permanently with its whole state intact, and cannot stop while it is down", () => {
    const model = modelOf(
      { faults: { crashStop: { total: 2, of: ["p"] }, crashRecovery: { total: 1, of: ["p"] } } },
      { ...starts, inputs: oneShot() },
    )
    const { can, s } = after(model, "p.ask", "stop(process: p)")
    expect([s.state.p, s.lost.p, s.timers, can]).toEqual([{ kept: 1, lost: 1 }, 1, [], []])
    expect(after(model, "crash(process: p)").can).toEqual(["restart(process: p)"])
  })

  it("handles no event while paused, keeps its timers, and can neither crash nor stop", () => {
    const once = { total: 1, of: ["p"] }
    const model = modelOf(
      { faults: { pause: once, crashStop: once, crashRecovery: once } },
      { ...starts, inputs: oneShot() },
    )
    const { can, s } = after(model, "pause(process: p)")
    expect([can, s.timers.length, s.state.p]).toEqual([["resume(process: p)"], 1, { kept: 0, lost: 5 }])
    expect(after(model, "pause(process: p)", "resume(process: p)").can).toContain("timeout(p.t)")
  })
})

describe("a process with unforced fields", () => {
  const { input, next, process } = machine({
    durable: { closed: Schema.Boolean },
    unforced: { n: Schema.Int },
    messages: Note,
  })
  const writer = process({
    initial: { closed: false, n: 0 },
    inputs: {
      write: input((state) => state.n < 2 ? next({ ...state, n: state.n + 1 }) : ignore),
      close: input((state) => state.closed ? ignore : next({ closed: true, n: 0 })),
    },
    observed: ["n"],
  })
  const model = system({
    name: "writes",
    processes: [named("p", writer)],
    network: unordered(),
    faults: { crashRecovery: 1 },
  }).model() as AnyModel
  const lost = (n: number) => `loseUnforced(p was {n: ${n}})`

  it("may lose any suffix of its unforced writes while it is down", () => {
    expect(after(model, "p.write", "p.write").can).toEqual(["crash(process: p)", "p.close"])
    const down = after(model, "p.write", "p.write", "crash(process: p)")
    expect(down.can).toEqual([lost(0), lost(1), "restart(process: p)"])
    const back = after(model, "p.write", "p.write", "crash(process: p)", lost(1))
    expect(back.s).toMatchObject({ state: { p: { n: 1 } }, n: { p: 1 }, unforced: [] })
    expect(back.can).toEqual(["restart(process: p)"])
  })

  it("cannot lose writes that precede a restart or a forced write", () => {
    expect(after(model, "p.write", "crash(process: p)", "restart(process: p)").s.unforced).toEqual([])
    expect(after(model, "p.write", "p.close", "crash(process: p)").can).toEqual(["restart(process: p)"])
    expect(after(model, "p.close", "p.write", "crash(process: p)").can).toEqual([lost(0), "restart(process: p)"])
  })

  it("has its pending writes in the variable `unforced`", () => {
    expect("unforced" in model.variables).toBe(true)
    expect(after(model, "p.write").s.unforced).toEqual([{ _tag: "Unforced", process: "p", before: { n: 0 } }])
  })
})

describe("the network", () => {
  it("has one partition for each side without the first process, and heals", () => {
    const three = system({
      name: "three",
      processes: [named("p", member()), named("q", member()), named("r", member())],
      network: unordered({ partitions: 1 }),
    }).model() as AnyModel
    expect(after(three).can).toEqual(["cut(side: [q, r])", "cut(side: [q])", "cut(side: [r])"])
    expect(after(three, "cut(side: [r])").s).toMatchObject({ cut: ["r"], left: { partitions: 0 } })
    expect(after(three, "cut(side: [r])", "heal")).toMatchObject({ s: { cut: null }, can: [] })
  })
})

describe("a timer", () => {
  it("follows the last command for it in a step", () => {
    const last = (...commands: ReadonlyArray<Parameters<typeof next>[1]>) =>
      after(modelOf({ clock: { horizon: 3 } }, { start: (state) => next(state, ...commands as []) })).s.timers
    expect(last(setTimer("t", 1), cancelTimer("t"), setTimer("t", 2))).toEqual([
      { _tag: "Timer", process: "p", timer: "t", at: 2 },
    ])
    expect(last(setTimer("t", 1), cancelTimer("t"))).toEqual([])
  })

  slow("fires at any time without a clock, and exactly at its deadline with one", () => {
    const sets: Partial<Behaviour> = { start: (state) => next(state, setTimer("t", 1)) }
    expect(after(modelOf({}, sets)).can).toEqual(["timeout(p.t)"])
    const timed = modelOf({ clock: { horizon: 2 } }, sets)
    expect(after(timed).can).toEqual(["tick"])
    expect(after(timed, "tick").can).toEqual(["timeout(p.t@1)"])
    expect(after(timed, "tick", "timeout(p.t@1)").can).toEqual(["tick"])
    expect(after(timed, "tick", "timeout(p.t@1)", "tick").can).toEqual([])
    // While its process is paused, time passes.
    const paused = modelOf({ clock: { horizon: 2 }, faults: { pause: { total: 1, of: ["p"] } } }, sets)
    expect(after(paused, "tick", "pause(process: p)").can).toEqual(["resume(process: p)", "tick"])
  })
})

describe("a local clock", () => {
  const drift = (process: string, by: number) => `drift(process: ${process}, by: ${by})`
  const jump = (process: string, by: number) => `jump(process: ${process}, by: ${by})`

  it("drifts within the skew, also below zero", () => {
    const model = modelOf({ clock: { horizon: 0, skew: 1 } })
    expect(after(model, drift("p", -1)).s).toMatchObject({ clock: 0, offset: { p: -1, q: 0 } })
    expect(after(model, drift("p", -1)).can).toEqual([drift("p", 1), drift("q", -1), drift("q", 1)])
  })

  it("does not drift past a due timer while its process is up", () => {
    const sets: Partial<Behaviour> = { start: (state) => next(state, setTimer("t", 1)) }
    const options = { clock: { horizon: 1, skew: 1 }, faults: { pause: { total: 1, of: ["p"] } } }
    const due = after(modelOf(options, sets), "tick").can
    expect(due).toContain(drift("p", -1))
    expect(due).not.toContain(drift("p", 1))
    expect(after(modelOf(options, sets), "tick", "pause(process: p)").can).toContain(drift("p", 1))
  })

  it("jumps by the given amount, regardless of process status and due timers", () => {
    const sets: Partial<Behaviour> = { start: (state) => next(state, setTimer("t", 0)) }
    const clock = { horizon: 0, skew: 1, jumps: { total: 1, by: [3] } }
    const model = modelOf({ clock, faults: { crashStop: { total: 1, of: ["p"] } } }, sets)
    expect(after(model, jump("p", 3)).s).toMatchObject({ offset: { p: 3 }, left: { jumps: 0 } })
    // The offset exceeds the skew, and a drift must end within the skew, so `p` cannot drift.
    expect(after(model, jump("p", 3)).can).toEqual([
      drift("q", -1),
      drift("q", 1),
      "stop(process: p)",
      "timeout(p.t@0)",
    ])
    expect(after(model, "stop(process: p)").can).toContain(jump("p", 3))
  })
})

describe("the variables", () => {
  it("match their documentation", () => {
    const always = ["cut", "cutLinks", "kept", "left", "leftOf", "lost", "replies", "state", "status", "timers"]
    expect(Object.keys(modelOf({}).variables).toSorted()).toEqual([...always, "network"].toSorted())
    expect(Object.keys(modelOf({ network: fifo() }).variables).toSorted()).toEqual([...always, "channels"].toSorted())
    expect(Object.keys(modelOf({ clock: { horizon: 1 }, recording: recordAll }).variables).toSorted())
      .toEqual([...always, "network", "clock", "offset", "history"].toSorted())
  })

  it("hold each remaining budget as a number or `unbounded`, and 0 if undeclared", () => {
    const { s } = after(
      modelOf({
        network: unordered({ loss: 2, duplication: "unbounded" }),
        faults: { pause: { total: 3, each: 1, of: ["q"] } },
      }),
    )
    expect(s.cut).toBeNull()
    expect(s.left).toEqual({
      loss: 2,
      duplication: "unbounded",
      partitions: 0,
      links: 0,
      disconnects: 0,
      crashStop: 0,
      crashRecovery: 0,
      replacement: 0,
      pause: 3,
      jumps: 0,
      wrongSuspicions: 0,
    })
    const none = { p: 0, q: 0 }
    expect(s.leftOf).toEqual({ crashStop: none, crashRecovery: none, replacement: none, pause: { p: 0, q: 1 } })
    const unbounded = modelOf({ faults: { crashRecovery: "unbounded" } })
    expect(after(unbounded, "crash(process: p)").s).toMatchObject({
      left: { crashRecovery: "unbounded" },
      leftOf: { crashRecovery: { p: "unbounded", q: "unbounded" } },
    })
  })

  it("hold a repeated reply once in `replies`, but twice in the history", () => {
    const twice = modelOf({ recording: recordAll }, { inputs: oneShot(reply(1), reply(1)) })
    const { s } = after(twice, "p.ask")
    expect([s.replies, recordedTags(s)]).toEqual([
      [{ _tag: "Reply", from: "p", value: 1 }],
      ["Chosen", "Replied", "Replied"],
    ])
  })
})
