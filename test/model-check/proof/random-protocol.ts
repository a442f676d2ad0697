/**
 * Random protocols with random claims, as the texts of proofs. Most are inductive, so that the prover's answer matters.
 *
 * @module
 */
import { Effect } from "effect"
import * as fc from "fast-check"
import { check } from "../../../model-check/check/check.ts"
import { proof } from "../../../src/system/proof/proof.ts"
import { endless } from "../../support/endless.ts"
import { proofsOf } from "./modules.ts"

/** Chooses one of some options. */
export type Chooser = <A>(options: ReadonlyArray<A>) => A

/** A source of random choices. */
export const choices: fc.Arbitrary<Chooser> = fc.noBias(endless(fc.nat()))
  .map((numbers) => (options) => options[numbers.next().value % options.length])

/** Everything about the node `p` in the view `s`. Claims leave out the timer, which the engine drops at a crash. */
const ATOMS = [
  "s.sent('Request', { from: p }).length > 0",
  "s.sent('Ack').some(({ to }) => to === p)",
  "s.state(p).asked",
  "s.state(p).done",
  "s.state('hub').seen.includes(p)",
  "s.armed(p, 'retry')",
]

/** The values of the atoms, as the bits of a number. */
const VECTOR = ATOMS.map((atom, bit) => `(${atom} ? ${1 << bit} : 0)`).join(" + ")

/** By kind of case, the conditions under which node `i` of `n` is done without asking. Only a bug's can be true. */
const SHORTCUTS = {
  "any claim": ["false", "(i + 1) % n === n", "(i + n) % n !== i", "i > (2 * n) / 2"],
  "needs a message": ["false"],
  "bug in large instances": ["i >= 3", "i === 4", "(i + 1) % n > 2", "i > (n + 1) / 2", "(i + n - 1) % n === 4"],
  "Schema check": ["false"],
}

type Kind = keyof typeof SHORTCUTS

/** Nodes send requests to a hub, which acknowledges them. Returns the text of a proof, given that of its statements. */
const protocol = (pick: Chooser, kind: Kind, duplication: boolean): (statements: string) => string => {
  // Without duplication, a process that forgets or retries would have a message in flight twice.
  const ifRepeatable = (options: ReadonlyArray<string>): string => duplication ? pick(options) : options[0]
  const text = `
const messages = Schema.TaggedUnion({ Request: {}, Ack: {} })
const H = machine({ ${pick(["durable", "volatile"])}: { seen: Schema.Array(Schema.String) }, messages })
const N = machine({
  durable: { asked: Schema.Boolean, rank: Schema.Int${
    kind === "Schema check" ? `.check(Schema.isLessThan(${pick([3, 4])}))` : ""
  }${kind === "needs a message" ? "," : pick([",", "}, volatile: {"])} done: Schema.Boolean },
  messages,
  timers: ["retry"],
})
const request = N.send("hub", { _tag: "Request" })
const hub = H.process({
  initial: { seen: [] },
  receive: {
    Request: (s, _, { from }) => s.seen.includes(from)
      ? ${ifRepeatable(["ignore", "defer", "H.next(s, H.send(from, { _tag: 'Ack' }))"])}
      : H.next({ seen: ${pick(["[from]", "[...s.seen, from].toSorted()"])} }, H.send(from, { _tag: "Ack" })),
  },
})
const node = (i, n) => N.process({
  initial: { asked: false, done: false, rank: 0 },
  inputs: {
    ask: N.input((s) => s.asked ? ignore : ${pick(SHORTCUTS[kind])}
      ? N.next({ ...s, done: true })
      : N.next({ ...s, asked: true, rank: i }, request, N.setTimer("retry"))),
  },
  receive: { Ack: (s) => N.next({ ...s, done: true }, ${pick(["[]", "N.cancelTimer('retry')"])}) },
  timers: { retry: (s) => N.next(s, ${ifRepeatable(["[]", "request"])}) },
  restart: (s) => N.next(s, ${ifRepeatable(["[]", "[]", "s.done ? request : []"])}),
})
export const random = proof({ name: "random", module: import.meta.url }, (any) => {
  const nodes = any.names("p")
  const { always, lemma, step } = any.system({
    processes: [named("hub", hub), ...nodes.map((p, i) => named(p, node(i, nodes.length)))],
    duplication: ${duplication},
    recovery: ${pick([true, true, true, false])},
  })`
  return (statements) => `${text}\n  return { ${statements} }\n})`
}

/** The values that the atoms of a node can have together, with two nodes and no missing message. */
const reachableVectors = async (text: (statements: string) => string): Promise<ReadonlyArray<number>> => {
  const { define, module } = (await proofsOf(text(`vector: always("", (s) => ((p) => ${VECTOR})("p1"))`)))[0]
  const vectors = new Set<number>()
  const recording = proof({ name: "recording", module }, (any) => {
    const vector = define(any)["vector"]
    return { recorded: { ...vector, holds: (s) => vectors.add(Number(vector.holds(s, s))).size > 0 } }
  })
  await Effect.runPromise(check(recording.model(2)))
  return [...vectors]
}

/** A proof whose lemma lists the reachable values of the atoms, and whose claim is a minimal clause that follows. */
export const requests = async (pick: Chooser, kind: Kind, duplication: boolean): Promise<string> => {
  const text = protocol(pick, kind, duplication)
  const vectors = await reachableVectors(text)
  type Clause = ReadonlyArray<readonly [atom: number, value: number]>
  const follows = (clause: Clause): boolean =>
    vectors.every((vector) => clause.some(([atom, value]) => (vector >> atom & 1) === value))
  const clauses = ATOMS.slice(0, -1)
    .reduce<ReadonlyArray<Clause>>(
      (all, _, atom) =>
        all.flatMap((clause): Array<Clause> => [clause, [...clause, [atom, 0]], [...clause, [atom, 1]]]),
      [[]],
    )
    .filter((clause) => follows(clause) && !clause.some((_, index) => follows(clause.toSpliced(index, 1))))
  // A missing message breaks the consequences of `asked`, and the bug those of `done`.
  const suits = (clause: Clause): boolean =>
    kind === "needs a message"
      ? clause.some(([atom, value]) => atom === 2 && value === 0)
      : kind === "bug in large instances"
      ? clause.some(([atom, value]) => atom === 3 && value === 0) && clause.some(([, value]) => value === 1)
      : true
  const literals = pick(clauses.some(suits) ? clauses.filter(suits) : clauses)
    .map(([atom, value]) => `(${ATOMS[atom]}) === ${value === 1}`)
  const claim = pick([
    `nodes.every((p) => ${literals.join(" || ")})`,
    `nodes.filter((p) => ![${literals.join()}].includes(true)).length === 0`,
  ])
  return text(`claim: ${pick([`always("", (s)`, `always("", (s)`, `step("", (s)`, `step("", (_, s)`])} => ${claim}),
    reachable: lemma("", (s) => nodes.every((p) => [${vectors.join()}].includes(${VECTOR})))`)
}

/** A process maps a pair of names and its mirror image to messages. The claim is that none arrives twice. */
export const mappedPairs = (pick: Chooser, isInjective: boolean): string => {
  const test = pick(
    isInjective
      ? ["a === b", "nodes.indexOf(a) + nodes.indexOf(b) > 3"]
      : ["a < b", "a >= b", "nodes.indexOf(a) > nodes.indexOf(b)"],
  )
  return `
const pair = { a: Schema.String, b: Schema.String }
const { input, next, process, send } = machine({
  durable: { pairs: Schema.Array(Schema.Struct(pair)), flag: Schema.Boolean },
  messages: Schema.TaggedUnion({ Pair: pair }),
})
const initial = { pairs: [], flag: false }
const has = ({ pairs }, { a, b }) => pairs.some((old) => old.a === a && old.b === b)
export const random = proof({ name: "random", module: import.meta.url }, (any) => {
  const nodes = any.names("p")
  const choose = input({ a: nodes, b: nodes }, (s, { a, b }) => s.flag ? ignore : next({
    flag: false,
    pairs: nodes.indexOf(a) >= ${pick([3, 4])} && nodes.indexOf(b) === 0 ? [{ a, b }, { a: b, b: a }] : [{ a, b }],
  }))
  const flush = input((s) => s.flag ? ignore : next(
    { pairs: [], flag: true },
    s.pairs.map(({ a, b }) => send("sink", { _tag: "Pair", ...(${test} ? { a, b } : { a: b, b: a }) })),
  ))
  const Pair = (s, { a, b }) => next({ pairs: [...s.pairs, { a, b }], flag: has(s, { a, b }) })
  const { always, lemma } = any.system({
    processes: [
      named("source", process({ initial, inputs: { choose, flush } })),
      named("sink", process({ initial, receive: { Pair } })),
    ],
    duplication: false,
  })
  return {
    claim: always("", (s) => !s.state("sink").flag),
    fresh: lemma("", (s) => s.sent("Pair").every((sent) => !has(s.state("sink"), sent))),
    quiet: lemma("", (s) => s.state("source").flag || (s.sent("Pair").length === 0 && s.state("sink").pairs.length === 0)),
  }
})`
}

/** A process records pairs of names under keys, and claims to mistake none for another. The bug needs four names. */
export const pairKeys = (pick: Chooser, isInjective: boolean): string => {
  const [before, between, after] = [["", "k:"], ["", "1", ": ", "p"], ["", "2", "!"]].map(pick)
  const key = (a: string, b: string): string => `\`${before}\${${a}}${between}\${${b}}${after}\``
  const other = isInjective ? key("a", "b") : pick([key("b", "a"), key("b", "b"), key("a", "a")])
  return `
const { input, next, process } = machine({
  durable: { keys: Schema.Array(Schema.String), last: Schema.NullOr(Schema.Struct({ a: Schema.String, b: Schema.String })) },
})
export const random = proof({ name: "random", module: import.meta.url }, (any) => {
  const nodes = any.names("p")
  const keyOf = (a, b) => nodes.indexOf(a) > 2 ? ${other} : ${key("a", "b")}
  const put = input({ a: nodes, b: nodes }, (_, { a, b }) => next({ keys: [keyOf(a, b)], last: { a, b } }))
  const { always } = any.system({ processes: [named("log", process({ initial: { keys: [], last: null }, inputs: { put } }))] })
  return {
    claim: always("", (s) => {
      const { keys, last } = s.state("log")
      return nodes.every((a) => nodes.every((b) => keys.includes(keyOf(a, b)) === (last?.a === a && last.b === b)))
    }),
  }
})`
}

/** A server gives each ticket to one waiting node, and announces the holders. The bug is to pick one that it keeps. */
export const tickets = (pick: Chooser, isCorrect: boolean): string => {
  const take = pick(
    isCorrect
      ? [
        "const [p, ...queue] = s.queue",
        "const queue = [...s.queue], p = queue.pop()",
        "const p = [...s.queue].sort()[0], queue = s.queue.filter((q) => q !== p)",
        "const p = s.queue.find(Boolean), queue = []; for (const q of s.queue) if (q !== s.queue[0]) queue.push(q)",
      ]
      : [
        "const p = s.queue.at(-1), queue = s.queue.slice(1)",
        "const p = [...s.queue].sort()[0], queue = s.queue.slice(1)",
        "let p = s.queue.at(-1); const queue = s.queue.filter((q) => q !== p); p = s.queue[0]",
      ],
  )
  const join = pick(["const queue = [...s.queue, p]", "const queue = s.queue.slice(); queue.unshift(p)"])
  const record = pick(["const held = { ...s.held, [p]: s.n }", "const held = { ...s.held }; held[p] = s.n"])
  return `
const held = Schema.Record(Schema.String, Schema.Int)
const { input, next, process, send } = machine({
  durable: { n: Schema.Int, queue: Schema.Array(Schema.String), held },
  messages: Schema.TaggedUnion({ Held: { held } }),
})
export const random = proof({ name: "random", module: import.meta.url }, (any) => {
  const join = input({ p: any.names("p") }, (s, { p }) => {
    if (p in s.held || s.queue.includes(p) || s.queue.length >= ${pick([2, 3])}) return ignore
    ${join}
    return next({ ...s, queue })
  })
  const serve = input((s) => {
    if (!s.queue.length) return ignore
    ${take}; ${record}
    return next({ n: s.n + 1, queue, held }, send("server", { _tag: "Held", held }))
  })
  const server = process({ initial: { n: 0, queue: [], held: {} }, inputs: { join, serve }, receive: { Held: () => ignore } })
  const { always, lemma } = any.system({ processes: [named("server", server)] })
  return {
    claim: always("", (s) => s.sent("Held").every((m) => Object.entries(m.held).every(([p, n]) => s.state("server").held[p] === n))),
    waiting: lemma("", (s) => s.state("server").queue.every((p) => !(p in s.state("server").held))),
  }
})`
}
