/** The replacement fault: a process is lost with its disk, and a blank one takes its place. */
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { majority, singleDecreePaxos } from "../../../../src/consensus/index.ts"
import {
  type AnyModel,
  type Faults,
  fifo,
  ghost,
  type GhostStep,
  ignore,
  machine,
  named,
  names,
  type Observation,
  system,
  unordered,
} from "../../../../src/index.ts"
import { long } from "../../../support/slow.ts"
import { distinct, enabledWhere, seen, steps } from "../../explored.ts"

const Note = Schema.TaggedStruct("Note", {})
const { input, next, process, send, setTimer } = machine({
  durable: { kept: Schema.Int },
  volatile: { lost: Schema.Int },
  messages: Note,
  timers: ["t"],
})
type State = { readonly kept: number; readonly lost: number }
const member = process({
  initial: { kept: 0, lost: 0 },
  start: () => next({ kept: 1, lost: 1 }, setTimer("t"), send("q", Note.make({}))),
  inputs: { count: input(({ kept }) => kept > 2 ? ignore : next({ kept: kept + 1, lost: kept + 1 })) },
  timers: { t: (state) => next({ ...state, lost: 9 }) },
  restart: (state) => next({ ...state, lost: 7 }),
  observed: ["kept"],
})
const sinks = machine({ messages: Note })
const sink = sinks.process({ initial: {}, receive: { Note: (state) => sinks.next(state) } })
const counting = (faults: Faults, network: ReturnType<typeof fifo | typeof unordered> = unordered()): AnyModel =>
  system({
    name: "counting",
    processes: [named("p", member), named("q", sink)],
    network,
    faults,
    ghosts: {
      steps: ghost({
        of: ["p"],
        schema: Schema.Int,
        initial: 0,
        next: (n, { event }: GhostStep<State>) => event._tag === "Restart" ? 5 : Math.min(n + 1, 4),
      }),
    },
  }).model() as AnyModel

const once: Faults = { replacement: { total: 1, of: ["p"] } }

describe("a process that is wiped", () => {
  it("loses all its state, and its replacement starts from scratch", () => {
    const summary = ({ kept, state, status, timers }: any) =>
      `${status.p} ${state.p.kept}${state.p.lost} ${kept.p} ${timers.length}`
    const states = seen(counting(once), summary)
    expect(states.filter((state) => state.startsWith("wiped"))).toEqual(["wiped 11 1 0"])
    // The `restart` handler never runs.
    expect(states.filter((state) => state.includes("7"))).toEqual([])
    expect(steps(counting(once)).filter((step) => !step.includes("Note"))).toEqual([
      "p.count",
      "replace(process: p)",
      "timeout(p.t)",
      "wipe(process: p)",
    ])
  })

  it("takes no step until it is replaced, and its replacement resends the start messages", () => {
    const model = counting(once)
    expect(enabledWhere(model, ({ status }) => status.p === "wiped")).toEqual(["deliver", "loseUnsent", "replace"])
    expect(seen(model, ({ network }) => network.length)).toEqual(["0", "1", "2"])
  })

  it("may lose unsent messages, over unordered and fifo networks", () => {
    expect(steps(counting(once))).toContain("loseUnsent(p → q: Note)")
    expect(steps(counting(once, fifo()))).toContain("loseUnsent(p → q)")
  })

  it("keeps its ghosts unchanged through the wipe and the replacement", () => {
    expect(seen(counting(once), ({ status, steps }) => status.p === "wiped" ? steps.p : "")).toEqual([
      "",
      "0",
      "1",
      "2",
      "3",
    ])
    expect(seen(counting(once), ({ steps }) => steps.p)).not.toContain("5")
  })

  it("adds only its replacement's start messages to the history", () => {
    const members = system({
      name: "noted",
      processes: [named("p", member), named("q", sink)],
      network: unordered(),
      faults: once,
      recording: {
        invocation: (seen: Observation) => ({ client: "c", operation: seen._tag }),
        response: () => undefined,
      },
    }).model() as AnyModel
    const recordedTags = ({ history, left, state, status }: any) => {
      const { abandoned = [], pending } = history.c
      const all = [...abandoned, pending].map(({ operation }: any) => operation).filter((tag) => tag !== "Delivered")
        .join()
      return left.replacement === 0 && status.p === "up" && state.p.kept === 1 && state.p.lost === 1 ? all : "-"
    }
    const all = seen(members, recordedTags).filter((one) => one !== "-")
    expect(all).toContain("Sent,Sent")
    expect(all.filter((one) => !/^Sent(,Chosen)*,Sent$/.test(one))).toEqual([])
  })

  it("must have been up", () => {
    const model = counting({ ...once, crashRecovery: { total: 1, of: ["p"] }, pause: { total: 1, of: ["p"] } })
    for (const status of ["down", "paused", "wiped"]) {
      expect(enabledWhere(model, (s) => s.status.p === status)).not.toContain("wipe")
    }
  })

  it("counts against the replacement budgets", () => {
    const idle = sinks.process({ initial: {} })
    const two = (faults: Faults) =>
      system({ name: "two", processes: [named("p", idle), named("q", idle)], network: unordered(), faults }).model()
    // Each process is not yet wiped, wiped, or replaced.
    expect(distinct(two({ replacement: { total: "unbounded", each: 1 } }))).toBe(9)
    expect(distinct(two({ replacement: { total: "unbounded", each: 1, maxConcurrent: 1 } }))).toBe(8)
    expect(distinct(two({ replacement: 1 }))).toBe(4)
    expect(seen(two({ replacement: 1 }), ({ left, leftOf }) => `${left.replacement} ${leftOf.replacement.p}`)).toEqual([
      "0 unbounded",
      "1 unbounded",
    ])
  })
})

describe("an acceptor of Paxos", () => {
  const paxos = (faults: Faults) => {
    const { always, model } = singleDecreePaxos({
      proposals: [{ value: "v1", rounds: 1 }, { value: "v2", rounds: 1 }],
      quorums: majority(names("a", 3)),
      network: unordered({ ignored: "kept" }),
      faults,
    })
    return model({
      agreement: always((s) => s.decided.p1 === null || s.decided.p2 === null || s.decided.p1 === s.decided.p2),
    })
  }
  const outcomeOf = (faults: Faults) => {
    const search = new ExplicitSearch(paxos(faults))
    while (!search.run(60_000));
    const [agreement] = search.report().properties
    return agreement && [agreement.verdict, agreement.trace && agreement.trace.steps.length - 1]
  }

  long("may crash, since its promise is durable", () => {
    expect(outcomeOf({ crashRecovery: { total: 2, of: ["a1"] } })).toEqual(["holds", undefined])
  })

  it("violates agreement if it is replaced, since it forgets its promise", () => {
    // A decision takes a quorum of two through both phases, each with a response: 8 steps. The second one takes 8 more,
    // with the acceptor that the quorums share wiped and replaced in between.
    expect(outcomeOf({ replacement: { total: 1, of: ["a1"] } })).toEqual(["violated", 18])
  })
})
