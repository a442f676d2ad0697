/**
 * Tiny random systems whose timers resend messages forever, and whose receivers can tell how many copies arrived. Each
 * process moves through four phases, and has a random reaction to each event in each. All choices derive from one seed.
 *
 * @module
 */
import { Schema } from "effect"
import {
  type AnyModel,
  type AnyNetwork,
  connections,
  defer,
  encode,
  fifo,
  ignore,
  machine,
  named,
  system,
  unordered,
} from "../../../../../src/index.ts"
import { type Pick, picker } from "./random-protocol.ts"

const TAGS = ["A", "B", "C"] as const
const PHASES = [0, 1, 2, 3] as const
type Local = { readonly phase: (typeof PHASES)[number] }

const { next, process, send, setTimer } = machine({
  durable: { phase: Schema.Literals(PHASES) },
  messages: Schema.TaggedUnion({ A: {}, B: {}, C: {} }),
  timers: ["t"],
})

const advanced = ({ phase }: Local): Local => ({ phase: PHASES[phase + 1] ?? phase })

/** The handler of a tag. It sends only later tags, so only a timer can keep messages in flight. */
const receiverOf = (pick: Pick, peers: ReadonlyArray<string>, received: number) => {
  const usual = pick("advance", "advance", "ignore", "echo", "forward")
  const kinds = PHASES.map(() => pick(usual, usual, usual, pick("advance", "ignore", "defer", "both")))
  const later = TAGS.slice(received + 1).slice(pick(0, 0, 1)).slice(0, 1)
  return (state: Local, _: unknown, { from }: { readonly from: string }) => {
    const kind = kinds[state.phase]
    if (kind === "ignore") return ignore
    if (kind === "defer") return defer
    const to = { advance: [], echo: [from], both: [from], forward: peers }[kind]
    const after = kind === "advance" || kind === "both" ? advanced(state) : state
    return next(after, ...to.flatMap((peer) => later.map((_tag) => send(peer, { _tag }))))
  }
}

const processOf = (pick: Pick, peers: ReadonlyArray<string>, resends: boolean) => {
  const usual = pick(["A"], ["A"], ["B"], ["A", "B"], ["A", "A"])
  const rows = PHASES.map(() => ({
    tags: pick(usual, usual, pick([], [pick(...TAGS)])),
    advances: pick(0, 0, 1) === 1,
  }))
  const first = pick([], [], [pick(...TAGS)])
  const sent = (tags: ReadonlyArray<(typeof TAGS)[number]>) =>
    tags.flatMap((_tag) => peers.map((peer) => send(peer, { _tag })))
  const armed = () => resends ? [setTimer("t")] : []
  return process({
    initial: { phase: 0 },
    start: (state) => next(state, ...sent(resends ? first : []), ...armed()),
    restart: (state) => next(state, ...armed()),
    receive: { A: receiverOf(pick, peers, 0), B: receiverOf(pick, peers, 1), C: receiverOf(pick, peers, 2) },
    timers: {
      t: (state) => {
        const { advances, tags } = rows[state.phase]
        return next(advances ? advanced(state) : state, ...sent(tags), ...armed())
      },
    },
  })
}

const networkOf = (pick: Pick, kind: string, outage: string): AnyNetwork => {
  const cuts = { partitions: Number(outage === "partitions"), links: Number(outage === "links") }
  if (kind === "connections") return connections({ ...cuts, disconnects: pick(0, 0, 1) })
  const faults = { ...cuts, ...pick({}, {}, {}, { loss: 1 }, { duplication: 1 }) }
  return kind === "fifo" ? fifo(faults) : unordered({ ...faults, ignored: outage === "kept" ? "kept" : "dropped" })
}

/** A random system, and the choices that a test counts. */
export interface ResendingSystem {
  readonly model: AnyModel
  readonly kind: string
  readonly outage: string
  readonly hasTwins: boolean
}

/** A random model without timing assumptions. Its properties `states`, `steps` and `ends` pass what they see to `spy`. */
export const resendingSystem = (seed: number, spy: (seen: string) => void): ResendingSystem => {
  const pick = picker(seed)
  const shape = pick("pair", "pair", "pair", "chain", "twins")
  const kind = pick("bag", "bag", "bag", "fifo", "fifo", "connections")
  const outage = pick(
    "crashRecovery",
    "pause",
    "partitions",
    pick("none", "crashStop", "replacement", "kept", shape === "pair" ? "links" : "none"),
  )
  const others = shape === "pair" ? ["q"] : ["q", "r"]
  const targets = { pair: pick(["q"], ["q"], ["q"], ["p", "q"]), chain: ["q"], twins: others }[shape]
  const q = processOf(pick, shape === "chain" ? ["r"] : ["p"], shape === "pair" && pick(false, false, true))
  const r = shape === "chain" ? processOf(pick, ["p"], false) : q
  const { always, deadlockFree, model, reachable, step }: any = system({
    name: `resending ${seed}`,
    processes: [
      named("p", processOf(pick, targets, true)),
      ...others.map((name) => named(name, name === "q" ? q : r)),
    ],
    symmetric: shape === "twins" ? [others] : [],
    network: networkOf(pick, kind, outage),
    faults: /crash|replacement|pause/.test(outage)
      ? { [outage]: { total: 1, of: pick(others, ["p", ...others]) } }
      : {},
  })
  const textOf = (s: any): string => {
    const rest = others.map((name) => encode([s.state[name], s.status[name]]))
    return encode([s.state.p, s.status.p, shape === "twins" ? rest.toSorted() : rest])
  }
  const seen = (text: string) => (spy(text), true)
  const [own, other] = [pick(0, 0, 1, 2), pick(1, 2, 3)]
  const condition = (s: any): boolean => s.state.p.phase === own && others.some((name) => s.state[name].phase === other)
  const ends = { stutters: pick("stuck", "stuck", "allowed") }
  const properties = {
    states: always((s: any) => seen(textOf(s))),
    steps: step((before: any, after: any) => seen(encode([before.state.p, after.state.p]))),
    ends: deadlockFree((s: any) => seen(`ends ${textOf(s)}`), ends),
    ...pick(
      { safe: always((s: any) => !condition(s)) },
      { possible: reachable(condition) },
      { live: deadlockFree(() => false, ends) },
    ),
  }
  return { model: model(properties), kind, outage, hasTwins: shape === "twins" }
}
