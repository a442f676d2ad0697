/**
 * Random models that are symmetric in their processes and values, and nearly symmetric ones that single out one name.
 *
 * @module
 */
import { Schema } from "effect"
import * as fc from "fast-check"
import { type AnyModel, bag, list, names, record, set, symmetric, variables } from "../../src/index.ts"

const VALUES = ["v1", "v2"] as const

/**
 * Selectors for the process in a condition or effect: an argument, or a name in the state. The `special` ones break
 * symmetry.
 */
const symmetricSelectors = ["p", "q", "holder", "head"] as const
const special = ["first", "last", "least", "shown"] as const
type Selector = (typeof symmetricSelectors)[number] | (typeof special)[number]
const who: fc.Arbitrary<Selector> = fc.constantFrom<Selector>("p", "p", "q", ...symmetricSelectors)
const level = fc.constantFrom(0 as const, 1 as const, 2 as const)

const condition = fc.record({
  kind: fc.constantFrom(
    "phase",
    "everybody",
    "somebody",
    "seen",
    "few",
    "holds",
    "free",
    "chosen",
    "waits",
    "next",
    "expects",
    "same",
    "read",
    "two",
    "noted",
    "second",
  ),
  who,
  level,
  isNot: fc.boolean(),
})
type Condition = typeof condition extends fc.Arbitrary<infer A> ? A : never

const effect = fc.record({
  kind: fc.constantFrom(
    "phase",
    "phase",
    "everybody",
    "see",
    "forget",
    "all",
    "hold",
    "choose",
    "copy",
    "wait",
    "leave",
    "queue",
    "serve",
    "send",
    "tell",
    "take",
    "note",
    "note",
    "pair",
    "join",
    "join",
  ),
  who,
  level,
})
type Effect = typeof effect extends fc.Arbitrary<infer A> ? A : never

/** A random model, as plain data. */
export const symmetricDescription = fc.record({
  processes: fc.constantFrom(2, 3, 3, 3, 4),
  rules: fc.array(
    fc.record({
      over: fc.constantFrom("nothing", "one", "one", "two", "value", "message"),
      guard: fc.array(condition, { maxLength: 1 }),
      effects: fc.array(effect, { minLength: 1, maxLength: 3 }),
    }),
    { minLength: 2, maxLength: 4 },
  ),
  claims: fc.tuple(condition, condition, condition, condition),
  starts: fc.constantFrom("alike", "alike", "each"),
})
/** A random model with one asymmetry: in a rule, a property, an initial state, or a parameter's domain. */
export const nearlySymmetricDescription = fc.record({
  description: symmetricDescription,
  where: fc.constantFrom("guard", "guard", "guard", "effect", "effect", "claim", "start", "parameter"),
  condition,
  /** Whether the rule has no arguments, so that no other instance can reveal the asymmetry. */
  isAlone: fc.boolean(),
  who: fc.constantFrom(...special),
  at: fc.nat(),
}).map(({ at, condition, description: usual, isAlone, where, who }): Description => {
  const description: Description = usual
  const nth = <A>(all: ReadonlyArray<A>, change: (one: A) => A): ReadonlyArray<A> =>
    all.map((one, index) => index === at % all.length ? change(one) : one)
  const of = <A extends { readonly who: Selector }>(one: A): A => ({ ...one, who })
  const over = (usual: string) => isAlone ? "nothing" : usual
  switch (where) {
    // Placed after the other guards, so that the symmetry check must look beyond the first read.
    case "guard":
      return {
        ...description,
        rules: nth(description.rules, (rule) => ({
          ...rule,
          over: over(rule.over),
          guard: [...rule.guard, of(condition)],
        })),
      }
    case "effect":
      return {
        ...description,
        rules: nth(description.rules, (rule) => ({
          ...rule,
          over: over(rule.over),
          guard: isAlone ? [] : rule.guard,
          effects: isAlone ? [{ kind: "see", who, level: 0 }] : nth(rule.effects, of),
        })),
      }
    case "claim":
      return { ...description, claims: nth(description.claims, of) }
    case "start":
      return { ...description, starts: "special" }
    case "parameter":
      return { ...description, rules: nth(description.rules, (rule) => ({ ...rule, over: `${rule.over} but one` })) }
  }
})

/**
 * A model in which one message at a time is sent, and a rule ranges over the messages in flight. Its parameters are
 * symmetric (`inbox`, `answer`), or single out the last process.
 */
export const overMembersDescription = fc.record({
  description: symmetricDescription,
  over: fc.constantFrom("inbox", "answer", "toLast", "toOthers", "ifToLast"),
  effect,
}).map(({ description, effect, over }): Description => ({
  ...description,
  processes: Math.min(3, description.processes),
  rules: [
    {
      over: "value",
      guard: [{ kind: "read", who: "p", level: 0, isNot: false }],
      effects: [{ kind: "send", who: "p", level: 0 }],
    },
    { over, guard: [], effects: [effect] },
  ],
}))

/** A random model as plain data, symmetric or not. */
export interface Description {
  readonly processes: number
  readonly starts: string
  readonly rules: ReadonlyArray<{
    readonly over: string
    readonly guard: ReadonlyArray<Condition>
    readonly effects: ReadonlyArray<Effect>
  }>
  readonly claims: ReadonlyArray<Condition>
}

/** The processes of a description. */
export const processesOf = ({ processes }: Pick<Description, "processes">): ReadonlyArray<string> =>
  names("p", processes)

/** Applies a permutation of names to a state, independently of the engine's implementation. */
export const renamedState = (s: any, rename: (name: string) => string): unknown => {
  const entries = (of: object, value: (value: any) => unknown) =>
    Object.entries(of).map(([name, part]) => `${rename(name)}: ${value(part)}`).toSorted()
  const message = ({ from, to, value }: any) => ({ from: rename(from), to: rename(to), value: rename(value) })
  const text = (members: ReadonlyArray<unknown>) => members.map((member) => JSON.stringify(member)).toSorted()
  return {
    phase: entries(s.phase, (phase) => phase),
    chosen: entries(s.chosen, rename),
    holder: rename(s.holder),
    seen: text(s.seen.map(rename)),
    mail: text(s.mail.map(message)),
    // `waiting` represents a set, while `queue` is ordered.
    waiting: s.waiting.map(rename).toSorted(),
    queue: s.queue.map(rename),
    line: s.line.map(rename),
    notes: entries(s.notes, (about) => entries(about, rename).join()),
  }
}

/** Builds the model of a description. */
export const symmetricModel = (description: Description): AnyModel => {
  const P = symmetric(processesOf(description))
  const V = symmetric(VALUES)
  const messages = P.flatMap((from) => P.flatMap((to) => V.map((value) => ({ from, to, value }))))
  const language = variables({
    phase: record(P, [0, 1, 2]),
    chosen: record(P, [...V, "none"]),
    holder: [...P, "none"],
    seen: set(P),
    mail: bag(messages),
    waiting: Schema.Array(Schema.String),
    queue: list(P, 2),
    /** A queue stored as a single value. */
    line: Schema.Array(Schema.String),
    /** A note per pair of processes: a single value that contains many names. */
    notes: Schema.Record(Schema.String, Schema.Record(Schema.String, Schema.String)),
  }) as any
  const named = (s: any, { p, q }: any, who: Selector): string | undefined => {
    // Read only the variable that the selector needs.
    switch (who) {
      case "p":
        return p
      case "q":
        return q
      case "holder":
        return s.holder === "none" ? undefined : s.holder
      case "head":
        return s.queue[0]
      case "first":
        return P[0]
      case "last":
        return P.at(-1)
      case "least":
        return s.waiting[0]
      case "shown":
        return [...s.seen][0]
    }
  }
  const isTrue = (s: any, args: any, { isNot, kind, level, who }: Condition): boolean => {
    const one = named(s, args, who)
    const is = (): boolean => {
      switch (kind) {
        case "everybody":
          return P.every((p) => s.phase[p] >= level)
        case "somebody":
          return P.some((p) => s.phase[p] === level && s.seen.has(p))
        case "few":
          return s.seen.size <= level
        case "free":
          return s.holder === "none" && s.queue.length <= level
        case "expects":
          return one !== undefined && s.mail.some({ to: one })
        case "read":
          return s.mail.size <= level
        case "two":
          return P.some((p) => P.some((q) => p !== q && s.chosen[p] !== "none" && s.chosen[p] === s.chosen[q]))
        case "phase":
          return one !== undefined && s.phase[one] === level
        case "seen":
          return one !== undefined && s.seen.has(one)
        case "holds":
          return one !== undefined && s.holder === one
        case "chosen":
          return one !== undefined && (args.v === undefined ? s.chosen[one] !== "none" : s.chosen[one] === args.v)
        case "waits":
          return one !== undefined && s.waiting.includes(one)
        case "next":
          return one !== undefined && s.queue[0] === one
        case "noted":
          return one !== undefined && Object.values(s.notes).some((about: any) => Object.hasOwn(about, one))
        case "second":
          return one !== undefined && s.line[1] === one
        case "same":
          return args.p === args.q
      }
      return false
    }
    return is() !== isNot
  }
  const changed = (s: any, args: any, { kind, level, who }: Effect): object => {
    const one = named(s, args, who)
    const other = args.q ?? args.p ?? one
    if (kind === "everybody") return { phase: Object.fromEntries(P.map((p) => [p, Math.min(2, s.phase[p] + 1)])) }
    if (kind === "all") return { seen: P }
    if (kind === "serve") return { queue: s.queue.slice(1) }
    if (one === undefined) return {}
    switch (kind) {
      case "phase":
        return { phase: { [one]: level } }
      case "see":
        return { seen: { add: [one] } }
      case "forget":
        return { seen: { remove: [one] } }
      case "hold":
        return { holder: level === 0 ? "none" : one }
      case "choose":
        return { chosen: { [one]: args.v ?? "none" } }
      case "copy":
        return { chosen: { [one]: s.chosen[other] } }
      case "wait":
        return { waiting: P.filter((p) => p === one || s.waiting.includes(p)) }
      case "leave":
        return { waiting: s.waiting.filter((p: string) => p !== one) }
      case "queue":
        return { queue: s.queue.length < 2 ? [...s.queue, one] : s.queue }
      case "send": {
        const message = { from: one, to: other, value: args.v }
        return args.v === undefined || s.mail.count(message) > 0 ? {} : { mail: { add: [message] } }
      }
      case "tell":
        return args.v === undefined
          ? {}
          : { mail: { add: P.map((to) => ({ from: one, to, value: args.v })).filter((m) => s.mail.count(m) === 0) } }
      case "join":
        return { line: s.line.length < 2 && !s.line.includes(one) ? [...s.line, one] : s.line }
      case "note":
        return { notes: { ...s.notes, [one]: { ...s.notes[one], [other]: args.v ?? "none" } } }
      case "pair":
        return { notes: { [one]: { [other]: "none" }, [other]: { [one]: "none" } } }
      case "take":
        return { mail: { remove: s.mail.where({ to: one }) } }
    }
    return {}
  }
  const parametersOf = (over: string) => {
    const some = over.endsWith("but one") ? P.slice(1) : P
    switch (over.split(" ")[0]) {
      case "one":
        return { p: some }
      case "two":
        return { p: some, q: P }
      case "value":
        return { p: some, v: V }
      case "message":
        return { m: language.each("mail") }
      case "inbox":
        return { to: P, m: ({ to }: any) => language.each("mail", { to }) }
      case "answer":
        return { m: language.each("mail"), by: ({ m }: any) => P.filter((p) => p !== m.to) }
      case "toLast":
        return { m: language.each("mail", { to: P.at(-1) }) }
      case "toOthers":
        return { to: P.slice(1), m: ({ to }: any) => language.each("mail", { to }) }
      case "ifToLast":
        return { m: language.each("mail"), by: ({ m }: any) => m.to === P.at(-1) ? ["anybody"] : [] }
      default:
        return {}
    }
  }
  const argumentsOf = ({ m, ...args }: any) => m === undefined ? args : { p: m.from, q: m.to, v: m.value }
  const actions = Object.fromEntries(description.rules.map(({ effects, guard, over }, index) => [
    `rule${index}`,
    language.action(
      parametersOf(over),
      (s: any, args: any) =>
        guard.every((one) => isTrue(s, argumentsOf(args), one)) &&
        Object.assign({}, ...effects.map((one) => changed(s, argumentsOf(args), one))),
    ),
  ]))
  const start = {
    phase: () => 0,
    chosen: () => "none",
    holder: "none",
    seen: [],
    mail: [],
    waiting: [],
    queue: [],
    line: [],
    notes: {},
  }
  const initial = {
    alike: [start],
    each: P.map((p) => ({ ...start, holder: p, queue: [p] })),
    special: [{ ...start, holder: P[1] }],
  }[description.starts]
  const [never, often, moves, ends] = description.claims as readonly [Condition, Condition, Condition, Condition]
  return language.model({
    name: "symmetric",
    initial,
    actions,
    properties: {
      never: language.always({ p: P, q: P }, (s: any, args: any) => s.phase[args.p] < 2 || !isTrue(s, args, never)),
      often: language.reachable({ p: P, v: V }, (s: any, args: any) => s.phase[args.p] > 0 && isTrue(s, args, often)),
      // A reachability goal may name a specific process.
      last: language.reachable((s: any) => s.phase[P.at(-1) as string] > 0 && isTrue(s, { p: P[0] }, often)),
      begins: language.reachable((s: any) => s.holder === P.at(-1)),
      moves: language.step(
        { p: P },
        (before: any, after: any, args: any) =>
          before.phase[args.p] <= after.phase[args.p] || isTrue(before, args, moves),
      ),
      ends: language.deadlockFree((s: any) => isTrue(s, {}, ends)),
    },
  })
}
