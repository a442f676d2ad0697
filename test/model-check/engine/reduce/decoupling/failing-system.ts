/**
 * Tiny random systems that send little, so that every process can fail. They have what ties the processes of a decoupled
 * search together, or survives a crash: detectors, shared budgets, guards, replies, histories and unforced writes.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type AnyModel,
  defer,
  encode,
  ignore,
  isQuiet,
  machine,
  named,
  type Observation,
  system,
  unordered,
  variant,
} from "../../../../../src/index.ts"
import { type Pick, picker } from "../dead-messages/random-protocol.ts"

const TAGS = ["A", "B", "C"] as const
type Names = ReadonlyArray<string>
type Local = { readonly phase: number; readonly logged: boolean; readonly cached: boolean }

const { input, next, process, reply, send, setTimer } = machine({
  durable: { phase: Schema.Int },
  unforced: { logged: Schema.Boolean },
  volatile: { cached: Schema.Boolean },
  messages: Schema.TaggedUnion({ A: {}, B: {}, C: {} }),
  timers: ["t", "p"],
  replies: Schema.Int,
})

/** A handler. It sends only when it advances, or with a later tag than it received. */
const handlerOf = (pick: Pick, peers: Names, phases: number, received: number) => {
  const sent = (tags: ReadonlyArray<typeof TAGS[number]>) =>
    peers.flatMap((to) => tags.map((_tag) => send(to, { _tag })))
  const later = sent(received < 0 ? [] : TAGS.slice(received + 1, received + 2))
  const rows = [0, 1, 2].map(() => ({
    kind: pick("advance", "advance", "ignore", "ignore", pick("forward", "defer", "set", "set", "if", "unless")),
    flag: pick("logged", "cached"),
    commands: [...sent(pick([], [pick(...TAGS)])), ...pick([], [], [reply(0)], [setTimer("t", 1)])],
  }))
  return (state: Local) => {
    const { commands, flag, kind } = rows[state.phase]
    if (kind === "forward") return next(state, ...later)
    if (kind === "set") return next({ ...state, [flag]: true }, ...later)
    if (kind === "defer" && received >= 0) return defer
    const advances = kind === "advance" || kind === (state[flag] ? "if" : "unless")
    return advances && state.phase < phases ? next({ ...state, phase: state.phase + 1 }, ...commands) : ignore
  }
}

const processOf = (pick: Pick, peers: Names, isLeader: boolean) => {
  const [A, B, C, timer, go, restart] = [0, 1, 2, -1, -1, -1].map((tag) =>
    handlerOf(pick, peers, isLeader ? 2 : 1, tag)
  )
  const first = [
    ...isLeader ? peers.map((to) => send(to, { _tag: "A" })) : [],
    ...pick([], [setTimer(pick("t", "p"), 1)]),
  ]
  return process({
    initial: { phase: 0, logged: false, cached: false },
    start: (state) => next(state, ...first),
    restart,
    receive: { A, B, C },
    timers: { t: timer, p: timer },
    inputs: isLeader ? { go: input(go) } : {},
  })
}

/** Adds a guard to one action, which reads other processes. */
const guarded = (pick: Pick, model: AnyModel, others: Names): AnyModel => {
  const name = pick("p.go", "timeout", "crash", "restart")
  const guard = pick(
    (s: any) => s.replies.size > 0,
    (s: any) => s.timers.size < 2,
    (s: any) => others.some((other) => s.state[other].phase === 1),
    (s: any) => others.every((other) => s.status[other] === "up"),
    (s: any) => isQuiet(s),
  )
  const action = model.actions[name]
  const run = (s: any, args: any) => guard(s) && action.run(s, args)
  return action === undefined ? model : variant(model, model.name, () => ({ actions: { [name]: { ...action, run } } }))
}

/** A random model, whose properties always hold, and pass what they see to `spy`. */
export const failingSystem = (seed: number, spy: (seen: string) => void) => {
  const pick = picker(seed)
  const hasTwins = pick(false, true, true)
  const others = hasTwins ? ["q", "r"] : ["q"]
  const twin = processOf(pick, ["p"], false)
  const detector = pick(false, false, pick("perfect", "failStop", { kind: "eventuallyPerfect", wrongSuspicions: 1 }))
  const recorded = pick(false, false, false, pick("Sent", "Delivered"))
  const { always, model, step }: any = system({
    name: `failing ${seed}`,
    processes: [named("p", processOf(pick, others, true)), ...others.map((name) => named(name, twin))],
    symmetric: hasTwins ? [others] : [],
    network: unordered(pick({}, {}, { loss: 1 }, pick({ loss: "unbounded" }, { duplication: 1 }, { partitions: 1 }))),
    faults: {
      crashRecovery: pick(0, 1, 1, pick(2, "unbounded", { total: 2, each: 1 }, { total: 2, maxConcurrent: 1 })),
      ...pick({}, { [pick("crashStop", "crashStop", "replacement", "pause")]: 1 }),
    },
    ...detector && { detector },
    ...recorded && {
      recording: {
        invocation: (seen: Observation) =>
          seen._tag === recorded && seen.message._tag === "C"
            ? { client: "p", operation: { _tag: "Read" } }
            : undefined,
        response: () => undefined,
      },
    },
  })
  const local = (s: any, name: string): string =>
    encode([s.state[name], s.status[name], s.replies.some({ from: name })])
  const seen = (...parts: ReadonlyArray<unknown>) => (spy(encode(parts)), true)
  const plain: AnyModel = model({
    states: always((s: any) =>
      seen(local(s, "p"), others.map((name) => local(s, name)).toSorted(), recorded && s.history)
    ),
    steps: step((before: any, after: any) => seen(local(before, "p"), local(after, "p"))),
  })
  return { kind: "bag", hasTwins, model: pick(false, false, true) ? guarded(pick, plain, others) : plain }
}
