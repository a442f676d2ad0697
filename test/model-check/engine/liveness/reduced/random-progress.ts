/**
 * Random models for the reduced search for liveness. Each has many liveness properties, so that some of them are likely
 * to turn on one fairness obligation. All choices derive from one seed.
 *
 * @module
 */
import { Schema } from "effect"
import * as fc from "fast-check"
import {
  type AnyModel,
  connections,
  defer,
  eventuallySynchronous,
  fair,
  fault,
  faultsEnd,
  fifo,
  ignore,
  isQuiet,
  longTimeouts,
  machine,
  named,
  names,
  record,
  set,
  symmetric,
  system,
  timersWhen,
  unordered,
  variables,
  view,
} from "../../../../../src/index.ts"
import { orderIndependent } from "../../../../../src/model/reduction/order-independent.ts"
import { definitionOf, liveSystem } from "../../../../support/random-live-system.ts"
import { type Pick, picker } from "../../reduce/dead-messages/random-protocol.ts"

const PHASES = [0, 1, 2] as const
const TAGS = ["A", "B", "C"] as const
type Names = ReadonlyArray<string>

/** A model, and the features that a test counts. */
export interface Sample {
  readonly model: AnyModel
  readonly features: Names
}

/** Properties of every kind about the phases of some groups of names: for each name, for all, and for any. */
const propertiesOf = (
  pick: Pick,
  language: any,
  groups: ReadonlyArray<Names>,
  phaseOf: (s: any, n: string) => number,
) =>
  Object.fromEntries(groups.flatMap((n) =>
    [1, 2].flatMap((phase) => {
      const is = (s: any, { n }: any) => phaseOf(s, n) === phase
      const isNot = (s: any, args: any) => !is(s, args)
      const quantifier = pick("some", "every")
      return Object.entries({
        eventually: language.eventually({ n }, is),
        ...n.length > 1 && { [quantifier]: language.eventually((s: any) => n[quantifier]((n) => is(s, { n }))) },
        leadsTo: language.leadsTo({ n }, is, isNot),
        ...pick(
          { infinitelyOften: language.infinitelyOften({ n }, pick(is, isNot)) },
          { eventuallyAlways: language.eventuallyAlways({ n }, pick(is, isNot)) },
          { leadsToAlways: language.leadsToAlways({ n }, is, pick(is, isNot)) },
        ),
      }).map(([kind, property]) => [`${kind} ${groups.indexOf(n)} ${phase}`, property])
    })
  ))

const { due, input, next, process, send, setTimer } = machine({
  durable: { phase: Schema.Literals(PHASES) },
  messages: Schema.TaggedUnion({ A: {}, B: {}, C: {} }),
  timers: ["t", "p"],
})
type Local = { readonly phase: 0 | 1 | 2 }

/** A process that advances, resends, echoes or starts again. Nobody reacts to `C`, which is therefore always dead. */
const processOf = (pick: Pick, peers: Names, resends: boolean, isLeader: boolean) => {
  const sent = (to: Names, tags: ReadonlyArray<typeof TAGS[number]>) =>
    to.flatMap((peer) => tags.map((_tag) => send(peer, { _tag })))
  const handler = (event: "A" | "B" | "t" | "p" | "go") => {
    const isMessage = event === "A" || event === "B"
    const rowOf = (phase: number) => ({
      kind: phase === 2
        ? pick("ignore", "ignore", "repeat", pick("ignore", "restart"))
        : pick("advance", "advance", "ignore", "repeat", pick("defer", "finish", "finish")),
      tags: pick([], [pick(...TAGS)], [pick(...TAGS)]),
      timers: pick([], [], [pick("t", "p")]),
    })
    const repeating = { ...rowOf(0), kind: "repeat" }
    const rows = pick(PHASES.map(rowOf), PHASES.map(rowOf), PHASES.map(() => repeating))
    return (state: Local, from?: string) => {
      const { kind, tags, timers } = rows[state.phase]
      const later = TAGS.slice(event === "A" ? 1 : 2).slice(0, tags.length)
      if (kind === "defer" && isMessage) return defer
      if (kind === "repeat" && isMessage) return next(state, sent([from!], later))
      if (kind === "repeat" && event !== "go") {
        return next(state, sent(peers, resends ? tags : []), setTimer(event as "t", 1))
      }
      if (kind === "restart") return next({ phase: 0 }, sent(peers, resends ? tags : []), setTimer("t", 1))
      if (kind !== "advance" && kind !== "finish") return ignore
      const phase = kind === "finish" || state.phase === 1 ? 2 : 1
      return next({ phase }, sent(peers, tags), timers.map((timer) => setTimer(timer, 1)))
    }
  }
  const [A, B, t, p, go] = (["A", "B", "t", "p", "go"] as const).map(handler)
  const first = [
    ...sent(peers, isLeader ? pick(["A"], ["B"], ["A", "C"]) : pick([], [], ["B"])),
    ...(isLeader ? pick([], ["t"], ["t"], ["t", "p"]) : pick([], [], ["t"], ["p"])).map((timer) => setTimer(timer, 1)),
  ]
  const chosen = input((state) => go(state))
  return process({
    initial: { phase: 0 },
    start: (state) => next(state, first),
    receive: { A: (s, _, { from }) => A(s, from), B: (s, _, { from }) => B(s, from), C: () => ignore },
    timers: { t: (state) => t(state), p: (state) => p(state) },
    inputs: pick({}, {}, { go: pick(chosen, due(chosen), due(chosen)) }),
  })
}

/** A leader `p` and up to two groups of followers, under any network, fault and timing assumption. */
const star = (pick: Pick): Sample => {
  const groups = pick([["q"]], [["q"]], [["q"]], [["q1", "q2"]], [["q1", "q2"]], [["q1", "q2"], ["r1", "r2"]])
  const isLarge = groups.length > 1
  const kind = pick("bag", "bag", "bag", "set", "set", "fifo", pick("fifo", "connections"))
  const loss = isLarge ? 0 : pick(0, 1, 1, pick(2, "unbounded"))
  const clock = kind !== "set" && groups[0].length === 1 && pick(false, false, false, true)
  const links = { delay: clock ? pick({ min: 0, max: 1 }, { min: 1, max: 1 }) : undefined }
  const network = kind === "connections"
    ? connections({ ...links, disconnects: loss })
    : kind === "fifo"
    ? fifo({ ...links, loss })
    : unordered({ ...links, loss, duplication: kind === "set" ? "unbounded" : isLarge ? 0 : pick(0, 0, 0, 1) })
  const failing = { total: pick(1, 1, "unbounded"), of: pick(["p"], groups[0]) }
  const faults = isLarge
    ? {}
    : pick({}, {}, { crashRecovery: failing }, pick({ pause: failing }, { crashStop: { ...failing, total: 1 } }))
  const timing = clock
    ? "clock"
    : kind === "set"
    ? pick("none", "none", "faultsEnd", "synchronous")
    : pick("none", "none", "none", "long", "long", "one long", pick("quiet", "faultsEnd", "synchronous"))
  const resends = kind === "set" || pick(false, timing !== "none")
  const followers = groups.flatMap((group) => {
    const follower = processOf(pick, ["p"], resends, false)
    return group.map((name) => named(name, follower))
  })
  const language: any = system({
    name: "star",
    processes: [named("p", processOf(pick, groups.flat(), resends, true)), ...followers],
    symmetric: groups.filter(({ length }) => length > 1),
    network,
    faults,
    ...clock && { clock: {} },
    ...!clock && kind !== "set" && pick({}, {}, {}, { detector: { kind: "failStop", of: ["p"] } }),
  } as any)
  const isInFlight = (s: any) =>
    "network" in s ? s.network.some({ to: "p" }) : groups[0].some((from) => s.channels[`${from} → p`].length > 0)
  const plain = language.model({
    ...propertiesOf(pick, language, [["p"], ...groups], (s, name) => s.state[name].phase),
    ...pick({}, {}, {}, { reads: language.eventually((s: any) => s.state.p.phase > 0 && isInFlight(s)) }),
  }, pick(undefined, undefined, undefined, undefined, undefined, (s: any) => s.state.p.phase !== 2))
  const timed = {
    faultsEnd,
    synchronous: eventuallySynchronous,
    long: (model: AnyModel) => longTimeouts(model, pick({}, {}, { backlog: 1 })),
    "one long": (model: AnyModel) => longTimeouts(model, { timers: ["p"] }),
    quiet: (model: AnyModel) => timersWhen(model, "quiet", (s: any) => isQuiet(s)),
  }[timing as string]
  return { model: timed?.(plain) ?? plain, features: [kind, timing, `${groups.flat().length} followers`] }
}

/** The two processes of `random-live-system.ts`, whose constraint would keep all messages. */
const pair = async (pick: Pick, seed: number): Promise<Sample> => {
  const [described] = await fc.sample(fc.noBias(liveSystem), { seed, numRuns: 1 })
  const language = system<any, any, any, any, any>(definitionOf(described))
  const model = language.model(propertiesOf(pick, language, [["p"], ["q"]], (s, name) => s.state[name].phase))
  const assuming = { eventuallySynchronous, faultsEnd, nothing: () => model }[described.environment.assumes]
  return { model: assuming(model), features: ["pair"] }
}

/** A plain model of two symmetric groups, whose members pass a token. Its cycles permute the names. */
const tokens = (pick: Pick): Sample => {
  const [P, Q] = [symmetric(names("p", pick(2, 3, 3))), symmetric(names("q", 2))]
  const all = [...P, ...Q]
  const language: any = variables({ phase: record(all, PHASES), holder: [...all, "none"] })
  const conditions = [
    (s: any, { a }: any) => s.holder === a,
    (s: any, { a }: any) => s.holder !== a,
    (s: any) => s.holder === "none",
    (s: any, { b }: any) => s.holder === b,
    (s: any, { a, b }: any) => a !== b && s.phase[b] === 0,
    (s: any, { a, b }: any) => a !== b && s.phase[b] !== 1,
    () => true,
    () => true,
  ]
  const rules = Array.from({ length: pick(3, 4, 5) }, (_, at) => {
    const [condition, from, to] = [pick(...conditions), at < 3 ? at : pick(...PHASES), pick(1, 1, 0, 2)]
    const token = pick(undefined, "a", "a", "b", "none")
    const action = language.action(
      { a: pick(P, P, P, Q), b: pick(P, P, Q) },
      (s: any, args: any) =>
        s.phase[args.a] === from && condition(s, args) &&
        { phase: { [args.a]: (from + to) % 3 }, ...token && { holder: args[token] ?? token } },
    )
    const strength = pick("weak", "weak", "strong", "strong", "strong", undefined)
    return [
      `rule${at}`,
      strength ? fair(action, strength, pick(["a"], ["a"], ["a", "b"], [])) : pick(action, fault(action)),
    ]
  })
  const group = { actions: ["rule0", "rule1"], strength: pick("weak", "strong"), each: ["a"] }
  const model = language.model({
    name: "tokens",
    initial: pick([{ phase: () => 0, holder: "none" }], P.map((holder) => ({ phase: () => 0, holder }))),
    actions: Object.fromEntries(rules),
    ...pick(false, false, true) && rules.slice(0, 2).every(([, { fault }]) => !fault) && { fairness: { group } },
    properties: {
      ...propertiesOf(pick, language, [P, Q], (s, name) => s.phase[name]),
      ...pick({}, { singular: language.infinitelyOften((s: any) => s.holder !== "q1") }),
    },
  })
  return { model: pick(model, faultsEnd(model)), features: ["tokens"] }
}

/** Each process holds a ticket, and the oldest may be renewed. A view renumbers them, and goals have two parameters. */
const tickets = (pick: Pick): Sample => {
  const [P, Q] = [symmetric(names("p", pick(2, 3))), symmetric(names("q", 2))]
  const Ticket = Schema.Struct({ owner: Schema.Literals(P), ballot: Schema.Int })
  const language: any = variables({ on: record(P, Schema.Boolean), q: Q, tickets: set(Ticket) })
  const rank = (s: any, ticket: any) => [...s.tickets].filter(({ ballot }) => ballot < ticket.ballot).length
  const conditions = [
    (s: any, { t }: any) => rank(s, t) === 0,
    (s: any, { t }: any) => rank(s, t) === 1,
    (s: any, { b }: any) => s.q === b,
    (s: any, { t }: any) => s.on[t.owner],
    (s: any, { t }: any) => !s.on[t.owner],
    () => true,
  ]
  const rules = Array.from({ length: pick(3, 4) }, (_, at) => {
    const guards = [pick(...conditions), pick(...conditions)]
    const [on, moves, renews] = [pick(true, false, undefined), pick(true, false), pick(true, false)]
    const action = language.action(
      { t: language.each("tickets"), b: Q },
      (s: any, { b, t }: any) =>
        guards.every((guard) => guard(s, { b, t })) && {
          ...on !== undefined && { on: { [t.owner]: on } },
          ...moves && { q: b },
          ...renews && rank(s, t) === 0 && { tickets: { remove: [t], add: [{ ...t, ballot: t.ballot + P.length }] } },
        },
    )
    const strength = pick("weak", "strong", "strong", "strong", undefined)
    return [`rule${at}`, strength ? fair(action, strength, pick(["t"], ["t"], ["t", "b"], ["b"], [])) : action]
  })
  const orders = (rest: Names): Array<Names> =>
    rest.length < 2
      ? [rest]
      : rest.flatMap((first) => orders(rest.filter((p) => p !== first)).map((o) => [first, ...o]))
  const goals = [
    (s: any, { a, b }: any) => a === b || s.on[a] || !s.on[b],
    (s: any, { a, b }: any) => s.on[a] === s.on[b],
    (s: any, { a, b }: any) => !s.on[a] || !s.on[b],
    (s: any, { a }: any) => s.on[a],
  ]
  const kinds = ["eventually", "infinitelyOften", "eventuallyAlways", "leadsTo", "leadsToAlways"]
  const model = language.model({
    name: "tickets",
    initial: orders(P).flatMap((order) =>
      Q.map((q) => ({ q, on: () => false, tickets: order.map((owner, ballot) => ({ owner, ballot })) }))
    ),
    actions: Object.fromEntries(rules),
    properties: Object.fromEntries(kinds.map((kind) => [
      kind,
      language[kind]({ a: P, b: P }, ...kind.startsWith("leads") ? [pick(...goals)] : [], pick(...goals)),
    ])),
  })
  return { model: view(model, { difference: ["ballot"] }), features: ["view"] }
}

/** A random model of one of the four families. */
export const randomProgress = async (seed: number): Promise<Sample & { readonly pick: Pick }> => {
  const pick = picker(seed)
  const family = pick(star, star, star, star, pair, tokens, pick(tokens, tickets, tickets))
  const { features, model } = await family(pick, seed)
  // The audits would take most of the time.
  return { features, model: orderIndependent(model), pick }
}
