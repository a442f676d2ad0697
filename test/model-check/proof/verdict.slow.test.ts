import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { proof, type ProofResult, proofText, prove, type ProveOptions } from "../../../model-check/proof/index.ts"
import { Prover } from "../../../model-check/proof/solving/induction.ts"
import { type Solver, SolverError } from "../../../model-check/proof/solving/solver.ts"
import { STUTTER } from "../../../model-check/proof/translation/step.ts"
import "../../../model-check/testing/vitest.ts"
import { check } from "../../../model-check/touchstone.ts"
import { optimisticLockProof } from "../../../spec/lock/optimistic-lock-proof.ts"
import { fencedLeaseProcesses } from "../../../src/lock/fenced-lease.ts"
import { nodeProof, proofsOf, translationOf } from "./modules.ts"
import { isAcceptedWithHints, plainResultOf, resultOf, solver, usersResultOf } from "./solver.ts"

const resultFor = async (text: string): Promise<ProofResult> => resultOf((await proofsOf(text))[0])

const plainResultFor = async (text: string, options?: ProveOptions, own?: Solver): Promise<ProofResult> =>
  plainResultOf((await proofsOf(text))[0], options, own)

/** Each voter votes once. A candidate leads when it has counted a majority. */
const election = ({
  claim = "candidates.every((c) => candidates.every((d) => c === d || !s.state(c).leads || !s.state(d).leads))",
  guard = "s.votes.includes(from)",
  threshold = "votes.length * 2 > voters.length",
}) => `
const messages = Schema.TaggedUnion({ Vote: {} })
export const election = proof({ name: "election", module: import.meta.url }, (any) => {
  const voters = any.names("v"), candidates = any.names("c")
  const voter = machine({ durable: { choice: Schema.NullOr(Schema.String) }, messages })
  const candidate = machine({ durable: { votes: Schema.Array(Schema.String), leads: Schema.Boolean }, messages })
  const vote = voter.input({ c: candidates }, (s, { c }) =>
    s.choice === null ? voter.next({ choice: c }, voter.send(c, { _tag: "Vote" })) : ignore)
  const Vote = (s, _, { from }) =>
    ${guard} ? ignore : ((votes) => candidate.next({ votes, leads: ${threshold} }))([...s.votes, from])
  const { always, lemma } = any.system({
    processes: [
      ...voters.map((v) => named(v, voter.process({ initial: { choice: null }, inputs: { vote } }))),
      ...candidates.map((c) => named(c, candidate.process({ initial: { votes: [], leads: false }, receive: { Vote } }))),
    ],
  })
  return {
    oneLeader: always("", (s) => ${claim}),
    cast: lemma("", (s) => s.sent("Vote").every(({ from, to }) => s.state(from).choice === to)),
    counted: lemma("", (s) => candidates.every((c) => s.state(c).votes.every((v) => s.state(v).choice === c))),
    majority: lemma("", (s) => candidates.every((c) => !s.state(c).leads || s.state(c).votes.length > voters.length / 2)),
  }
})`

/** One process with these fields and behaviour, and a claim about its state `s` and the view `v`. */
const single = (declaration: string, behaviour: string, claim: string, more = "") => `
const { input, next, process, send, setTimer } = machine({ messages: Schema.TaggedUnion({ Ping: {} }), ${declaration} })
export const single = proof({ name: "single", module: import.meta.url }, (any) => {
  const { always } = any.system({ processes: [named("a", process({ ${behaviour} }))], ${more} })
  return { claim: always("", (v) => ((s) => ${claim})(v.state("a"))) }
})`

const counter = "durable: { n: Schema.Int }"
const counting = (up: string): string => `initial: { n: 0 }, inputs: { up: input(${up}) }`
const reasonOf = (result: ProofResult) => result.verdict === "refused" ? result.reason : proofText(result)

it.each([
  ["(s.since ?? 0) <= s.n", "proved"],
  ["s.since !== 1001", "not-inductive"],
  ["s.since !== undefined", "not-inductive"],
])("translates a state with a string and an optional field: %s is %s", async (claim, verdict) => {
  const fields = "durable: { n: Schema.Int, leader: Schema.String, since: Schema.optionalKey(Schema.Int) }"
  const behaviour =
    `initial: { n: 0, leader: "a" }, inputs: { up: input((s) => next({ ...s, n: s.n + 1, since: s.n })) }`
  expect(await resultFor(single(fields, behaviour, claim))).toMatchObject({ verdict })
})

it("keeps the counterexample's integers when it looks for a violation with more names", async () => {
  const result = await plainResultFor(
    `
const { next, process, send } = machine({ durable: { sold: Schema.Int, buyers: Schema.Array(Schema.String) }, messages: Schema.TaggedUnion({ Book: { n: Schema.Int } }) })
export const seats = proof({ name: "seats", module: import.meta.url }, (any) => {
  const clients = any.names("c"), seats = any.integer("seats", 1), initial = { sold: 0, buyers: [] }
  const Book = (s, { n }, { from }) =>
    s.buyers.includes(from) || s.sold + n > seats ? ignore : next({ sold: s.sold + n, buyers: [...s.buyers, from] })
  const client = process({ initial, start: (s) => next(s, send("server", { _tag: "Book", n: 2 })) })
  const { always } = any.system({ processes: [named("server", process({ initial, receive: { Book } })), ...clients.map((c) => named(c, client))] })
  return { few: always("", (s) => s.state("server").sold <= 3) }
})`,
    { maxStates: 1_000 },
  )
  expect(proofText(result)).toContain("few is false: the model checker violates it")
})

describe("counting to a majority", () => {
  it.each([
    "votes.length * 2 > voters.length",
    "votes.length > voters.length / 2",
    "hasQuorum(majority(voters).phase1, votes)",
  ])(
    "proves that an election has one leader: %s",
    async (threshold) => {
      expect(await resultFor(election({ threshold }))).toMatchObject({ verdict: "proved" })
    },
  )

  it("finds the vote that is counted twice", async () => {
    expect(await resultFor(election({ guard: "false" }))).toMatchObject({
      counterexample: { handler: "c receives Vote", failure: { reason: expect.stringContaining("adds a duplicate") } },
    })
  })

  it("does not take half for a majority", async () => {
    const result = await resultFor(election({ threshold: "votes.length * 2 >= voters.length" }))
    expect(result).toMatchObject({ counterexample: { statement: "majority", values: { v: 2 } } })
  })
})

describe("a counterexample to induction", () => {
  it("is as small as can be, and is not reachable if a lemma is missing", async () => {
    expect(await resultFor(election({}).replace(/ {4}cast:.*/, ""))).toMatchObject({
      counterexample: {
        statement: "counted",
        values: { v: 1, c: 1 },
        before: {
          state: { v1: { choice: null }, c1: { votes: [], leads: false } },
          messages: [{ from: "v1", to: "c1" }],
        },
        after: { state: { c1: { votes: ["v1"], leads: true } } },
        reachability: { verdict: "holds" },
      },
    })
  })

  it("comes with the real violation if the claim is false", async () => {
    expect(await resultFor(single(counter, counting("(s) => next({ n: s.n + 50 })"), "s.n < 100"))).toMatchObject({
      counterexample: { statement: "claim", reachability: { verdict: "violated", trace: [{}, {}] } },
    })
  })

  it("needs three processes where two cannot show it", async () => {
    const claim = "all.every((q) => all.every((r) => self === q || q === r || r === self || s.o !== q))"
    expect(await resultFor(nodeProof("a", "next(s)", claim))).toMatchObject({ counterexample: { values: { p: 3 } } })
  })

  it("names the line on which a handler throws", async () => {
    const up = "(s) => { if (s.n === 1) throw new Error(); return next({ n: s.n + 1 }) }"
    expect(await resultFor(single(counter, counting(up), "s.n >= 0"))).toMatchObject({
      counterexample: { before: { state: { a: { n: 1 } } }, failure: { reason: "it throws", source: { line: 5 } } },
    })
  })
})

describe("the faults of a proof", () => {
  const pinged = (
    again: string,
  ) => `initial: { n: 0 }, start: (s) => next(s, send("a", { _tag: "Ping" })), receive: { Ping: (s) => next({ n: s.n + 1 }) },
    restart: (s) => next(s, ${again} ? send("a", { _tag: "Ping" }) : [])`
  const once = "s.n === 0 || (s.n === 1 && v.sent('Ping').length === 0)"
  const flag = (kind: string, more?: string) =>
    single(
      `durable: { seen: Schema.Boolean }, ${kind}: { set: Schema.Boolean }`,
      `initial: { set: false, seen: false },
      inputs: { see: input((s) => next({ ...s, seen: s.set })), set: input((s) => next({ ...s, set: true })) }`,
      "s.set || !s.seen",
      more,
    )
  const timed = counting("(_, __, { now }) => next({ n: now })")
  it.each([
    ["duplication", single(counter, pinged("false"), once), "not-inductive"],
    ["no duplication", single(counter, pinged("false"), once, "duplication: false"), "proved"],
    ["a message sent twice", single(counter, pinged("s.n === 0"), once, "duplication: false"), "not-inductive"],
    ["a volatile field", flag("volatile"), "not-inductive"],
    ["no restarts", flag("volatile", "recovery: false"), "proved"],
    ["an unforced field", flag("unforced"), "not-inductive"],
    ["a clock that never goes back", single(counter, timed, "s.n <= v.now('a')", "clock: true"), "proved"],
    ["a clock that advances", single(counter, timed, "s.n === v.now('a')", "clock: true"), "not-inductive"],
    ["no clock", single(counter, timed, "s.n >= 0"), "refused"],
  ])("include %s", async (_, text, verdict) => {
    expect(await resultFor(text)).toMatchObject({ verdict })
  })
})

describe("an unknown budget", () => {
  const limited = (budget: string, up: string): string => `
const { input, next, process } = machine({ ${counter}, messages: Schema.Never })
export const limited = proof({ name: "limited", module: import.meta.url }, (any) => {
  const all = any.names("p"), limitOf = ${budget}
  const node = (limit) => process({ ${counting(`({ n }) => n === limit ? ignore : next({ n: ${up} })`)} })
  const { always } = any.system({ processes: all.map((p) => named(p, node(limitOf(p)))) })
  return { natural: always("", (s) => all.every((p) => s.state(p).n >= 0)) }
})`
  const [shared, each] = ["((limit) => () => limit)(any.budget('limit'))", "any.budgets('limit', all)"]
  it.each([
    [shared, "limit === 'unbounded' ? -1 : n + 1", "unbounded"],
    [each, "typeof limit === 'string' ? -1 : n + 1", { p1: "unbounded" }],
    [shared, "limit === 'unbounded' ? 0 : limit - 1", 0],
  ])("includes the one value that breaks a claim: %#", async (budget, up, limit) => {
    expect(await resultFor(limited(budget, up))).toMatchObject({ counterexample: { values: { limit } } })
  })

  it("rejects any other value in an instance", async () => {
    const { model } = (await proofsOf(limited(shared, "0")))[0]
    expect(() => model({ limit: -1 })).toThrow(`limit is -1; expected a non-negative integer, or "unbounded"`)
  })
})

describe("a mistake that would make a proof vacuous", () => {
  const dead = counting("(s) => s.n > 5 ? next(s) : ignore")
  it.each([
    [election({ claim: "s.sent('Typo').length === 0" }), `unknown message "Typo"; expected one of: Vote`],
    [single(counter, dead, "s.m !== 1"), `unknown field "m"; expected one of: n`],
    [single(counter, dead, "!v.armed('a', 'typo')"), "the timer typo, which a never sets"],
    [single(counter, dead, "s.n"), "a statement must return a boolean"],
    [single(counter, dead, "s.n !== 'typo'"), "claim is vacuous"],
    [single(counter, dead, "s.n === 0"), "these handlers never take a step: a input up"],
    [single(counter, dead, "s.n === 0", "unreachable: { 'a input up': '', x: '' }"), `unreachable lists "x"`],
  ])("is rejected: %#", async (text, reason) => {
    const result = await resultFor(text)
    expect(reasonOf(result)).toContain(reason)
    expect(result).toMatchObject({ source: { file: expect.stringMatching(/proof\.js$/) } })
  })

  it.each([
    ["s.n < 40 ? next({ n: s.n + 1 }) : ignore", /proved {2}claim/],
    ["s.n < 40 && all.length === 2 ? next({ n: s.n + 1 }) : ignore", /proved {2}claim/],
    ["s.n < 0 ? next({ n: 1 }) : ignore", /never take a step: a input up/],
  ])("is distinguished from a query that is too large, for the input %s", async (up, report) => {
    // Only a run of more than 30 steps, and so no walk, reaches the input `down`.
    const inputs = `up: input((s) => ${up}), down: input((s) => s.n > 35 ? next({ n: 0 }) : ignore)`
    const real = await solver()
    const unsure: Solver = {
      ask: (query, read) => real.ask(query, (answer, session) => read(answer === "sat" ? "unknown" : answer, session)),
    }
    const text = single(counter, `initial: { n: 0 }, inputs: { ${inputs}, stay: input((s) => next(s)) }`, "s.n >= 0")
      .replace("const { always }", "const all = any.names('p'), { always }")
    expect(proofText(await plainResultFor(text, {}, unsure))).toMatch(report)
  })

  it("does not compile, and the model checker rejects it too", () => {
    const { model } = proof({ name: "typed", module: import.meta.url }, (any) => {
      const { always } = any.system({
        processes: fencedLeaseProcesses(any.names("c"), { lease: 2, term: 1 }, "all", 1),
      })
      // @ts-expect-error -- no such message
      return { typo: always("", (s) => s.sent("Typo").length === 0) }
    })
    expect(() => Effect.runSync(check(model()))).toThrow(`unknown message "Typo"`)
  })
})

it("reports the refusals of all handlers and statements, each with its line", async () => {
  const up = `(s) => s.n > 0
    ? next({ n: Date.now() })
    : next({ n: s.n / 3 })`
  const result = await resultFor(single(counter, counting(up), "(s.n & 1) > 0"))
  expect(result).toMatchObject({
    source: { line: 6 },
    more: [{ within: "a input up", source: { line: 7 } }, { within: "claim", source: { line: 8 } }],
  })
  expect(proofText(result)).toMatch(/the call of now.*storing a quotient.*the operator &/s)
})

it.each([
  ["machine(", single("durable: { n: Schema.Tuple([Schema.Int]) }", "initial: { n: [0] }", "s.n[0] === 0")],
  ["claim:", single(counter, counting("next"), "s.n")],
  ["claim:", single(counter, counting("(s) => next(s)"), "true")],
  ["() => ignore", single(counter, counting("\n() => ignore"), "s.n === 0")],
  ["machine(", single(counter, "initial: { n: 0 }, closed: () => ignore", "s.n === 0")],
])("a refusal that no running code causes has the line with %s", async (code, text) => {
  expect(await resultFor(text)).toMatchObject({ verdict: "refused", source: { text: expect.stringContaining(code) } })
})

describe("the model check before the verdict proved", () => {
  it("covers sizes 1 to 3, within the limit on states", async () => {
    const result = await resultFor(election({}))
    expect(result).toMatchObject({
      checked: [
        { values: { v: 1, c: 1 }, verdict: "holds", states: 3 },
        { values: { v: 2, c: 2 }, verdict: "holds", states: 27 },
        { values: { v: 3, c: 3 }, verdict: "incomplete" },
      ],
    })
    expect(proofText(result)).toContain("all 27 states (v: 2, c: 2)")
  })

  const unused: Solver = { ask: () => expect.unreachable("the solver was asked") }
  const searched = async (text: string): Promise<ProofResult> => usersResultOf((await proofsOf(text))[0], unused)
  const losing = `initial: { set: false, seen: false }, inputs: { set: input(() => next({ set: true, seen: true })) }`

  it.each([
    ["the start", single(counter, "initial: { n: 0 }", "s.n > 0"), /claim is false in the initial state.*a: n = 0/s],
    [
      "an input",
      single(counter, counting("({ n }) => next({ n: n + 1 })"), "s.n < 3"),
      /after "a input up".*a: n = 2.*a: n = 3.*violates it in 3 steps/s,
    ],
    [
      "a crash",
      single("durable: { seen: Schema.Boolean }, unforced: { set: Schema.Boolean }", losing, "s.set || !s.seen"),
      /after "a restarts".*a crashes, loses set, and restarts.*in 2 steps/s,
    ],
    [
      "a tick",
      single(counter, "initial: { n: 0 }", "v.now('a') < 2", "clock: true"),
      /claim is false in a small instance.*in 2 steps/s,
    ],
    // The claim comes first, but is violated only later, from a state in which the lemma is false.
    [
      "a message",
      election({ threshold: "true", claim: "candidates.every((c) => s.state(c).votes.length < 2)" }),
      /majority is false after "c receives Vote".*c\d receives Vote from v\d.*in 2 steps/s,
    ],
  ])("runs before the solver, and reports the last step of the shortest violation: %s", async (_, text, report) => {
    expect(proofText(await searched(text))).toMatch(report)
  })

  const bounded = "durable: { n: Schema.Int.check(Schema.isLessThan(200)) }"
  const listing = `initial: { n: 0, xs: [], r: {} }, inputs: {
    put: input({ key: ["x", "y"] }, (s, { key }) => next({ ...s, r: { ...s.r, [key]: 1 } })),
    list: input((s) => next({ ...s, xs: Object.keys(s.r) })),
  }`
  const listed =
    "durable: { n: Schema.Int, xs: Schema.Array(Schema.String), r: Schema.Record(Schema.String, Schema.Int) }"
  const untracked = single(
    "durable: { n: Schema.Int, m: Schema.Int }",
    "initial: { n: 0, m: 0 }, inputs: { up: input((s) => next({ ...s, m: s.m < 200 ? s.m + 1 : s.m.a.b })) }",
    "s.n >= 0",
    "focus: { fields: ['n'], messages: [] }",
  )

  it.each([
    ["outside its Schema", single(bounded, counting("({ n }) => next({ n: n + 1 })"), "s.n >= 0")],
    ["insertion order", single(listed, listing, "s.n >= 0")],
    ["Cannot read properties", untracked],
  ])("reports an error that does not contradict the proof: %s", async (error, text) => {
    const result = await resultFor(text)
    expect(result).toMatchObject({
      verdict: "proved",
      checked: [{ verdict: "incomplete", error: expect.stringContaining(error) }],
    })
    expect(proofText(result).replaceAll(/\s+/g, " ")).toContain(error)
  })

  it("finds a violation that is too deep for the walks, behind a false assumption", async () => {
    const text = "const isFull = (n) => n === 200" + single(
      counter,
      counting("({ n }) => next({ n: isFull(n) ? -1 : n + 1 })"),
      "s.n >= 0",
      "focus: { fields: ['n'], messages: [], assuming: [{ that: 'it is never full', call: isFull, returns: false }] }",
    )
    const result = await plainResultFor(text)
    expect(result).toMatchObject({ counterexample: { statement: "claim", contradictsSolver: true } })
    expect(proofText(result)).toContain("the model checker violates it in 201 steps")
  })
})

describe("a violation that is too deep for the model check", () => {
  const afterLookUp = (element: string): string => `(list.map((_, i) => ${element})[1000 - s.n], s.n > 1001)`
  /** The loop would not end beyond `last`, but `test` keeps the real code from running it. */
  const skippedLoop = (test: string): string =>
    `{ let i = s.n; if (${test}) while (i !== s.last) i++; return s.n > s.last }`
  const deep = (isBad: string, options = ""): string => `
    const durable = { n: Schema.Int, bad: Schema.Boolean, off: Schema.Boolean, last: Schema.Int }
    const { input, next, process } = machine({ durable, messages: Schema.Never })
    const isBad = (s, list, ps) => ${isBad}
    export const deep = proof({ name: "deep", module: import.meta.url }, (any) => {
      const k = any.integer("k", 1), ps = ${isBad.includes("ps.") && "any.names('p')"}
      const up = input((s) => next({ ...s, n: s.n + 1, bad: isBad(s, range(0, k), ps) }))
      const a = process({ initial: { n: 0, bad: false, off: false, last: 1000 }, inputs: { up } })
      const { always } = any.system({ processes: [named("a", a)], ${options} })
      return { claim: always("", (v) => !v.state("a").bad) }
    })`
  const focus = "focus: { fields: ['n', 'bad', 'last'], messages: [] }"

  it.each([
    [afterLookUp("7 % (i + 1)"), "not-inductive"],
    [afterLookUp("Math.ceil(7 / (i + 1)) * (i + 1)"), "not-inductive"],
    ["s.n > 1001 && !isUniqueBy([s.n, ...list], (i) => Math.min(i, 1))", "not-inductive"],
    ["s.n > 1001 && only([s.n, s.n]) < 0", "not-inductive"],
    ["tryCallback('f', () => { if (s.n > 1001) throw 1; return false }, () => true)", "unknown"],
    ["s.n > 1001 && `k:${s.n}` === 'k:1002'", "refused"],
    ["s.n > 1001 && Number() === 0", "not-inductive"],
    ["s.n > 1001 && isSameValue({ a: NaN }, { a: NaN })", "not-inductive"],
    ["s.n > 1001 && isSameValue(NaN, NaN)", "not-inductive"],
    ["s.n > 1001 && Map.groupBy([1], () => NaN).has(NaN)", "not-inductive"],
    ["{ const o = { b: false, at() { return this } }, alias = o.at(); o.b = s.n > 1001; return alias.b }", "refused"],
    ["list.map(() => { let n = 0; n = s.n; return () => n }).map((get) => get())[0] > 1001", "not-inductive"],
    ["s.n > 1001 && Object.keys({ [s.n]: 1 }).every((key) => typeof key++ === 'number')", "not-inductive"],
    ["s.n > 1001 && ps.some((p) => new Set(['p1', p]).size === 1)", "refused"],
    ["s.n > 1001 && [undefined, s.n].toSorted((a, b) => (a ?? s.n) - (b ?? s.n))[0] > 0", "not-inductive"],
    [
      `([false, true].slice(s.n - s.n).some((on) => (() => ${skippedLoop("on")})() || true), s.n > s.last)`,
      "not-inductive",
    ],
  ])("is not proved away: %s", async (isBad, verdict) => {
    expect(await resultFor(deep(isBad))).toMatchObject({ verdict })
  })

  it.each([
    skippedLoop("s.off"),
    `((s.off ? [s.n] : []).filter(() => s.off).map(() => ${skippedLoop("true")}), s.n > s.last)`,
  ])("is not proved away by a loop that depends on untracked values: %s", async (isBad) => {
    expect(await resultFor(deep(isBad, focus))).toMatchObject({ verdict: "not-inductive" })
  })

  /** Processes that count. `flag` is true while they are built, and false when they run. */
  const counters = ({ claim = "true", options = "", start = "next", up = "(s) => next({ ...s, n: s.n + 1 })" }) => `
    const durable = { n: Schema.Int, bad: Schema.Boolean, note: Schema.optionalKey(Schema.Int), seen: Schema.Int }
    const { input, next, process, setTimer } = machine({ durable, messages: Schema.Never, timers: ["t"] })
    const mark = (draft) => { draft.bad = draft.n > 1001; return 1 }, hook = () => undefined, hooks = () => ({})
    const backoff = (draft) => { const delay = 2 ** (draft.n % 2) > 1 ? 2 : 1; draft.bad = draft.n > 1001; return delay }
    export const deep = proof({ name: "deep", module: import.meta.url }, (any) => {
      const k = any.integer("k", 1), all = any.names("p")
      let flag = true
      const processes = all.map((p) => named(p, process({
        initial: { n: 0, bad: false, seen: 0 }, start: ${start}, restart: (s) => next(s, setTimer("t")),
        inputs: { up: input(${up}) }, timers: { t: (s) => next(s) },
      })))
      flag = false
      const { always } = any.system({ processes, ${options} })
      return { claim: always("", (v) => all.map((p) => v.state(p)).every((s) => !s.bad && (s.n <= 1001 || ${claim}))) }
    })`
  const assigning = (command: string): string =>
    `(s) => { let bad = false; const f = () => { bad = s.n > 1001 }, c = ${command}; return next({ ...s, n: s.n + 1, bad }, c) }`
  /** A handler that runs some code on its next state, `t`. */
  const drafting = (code: string): string => `(s) => { const t = { ...s, n: s.n + 1 }; ${code}; return next(t) }`
  const trusting = focus.replace("messages", "functions: [hook, hooks], messages")
  const [untracked, assignment] = ["this use of an untracked value", "an assignment to something"]

  it.each([
    [{ claim: "'note' in s", options: focus }, untracked],
    [{ claim: "Object.keys(s).includes('note')", options: focus }, untracked],
    [{ up: assigning("(Array.from([1], f), [])"), options: focus }, assignment],
    [{ up: assigning("setTimer('t', f() ?? 1)") }, assignment],
    [
      { up: "(s) => { const t = { ...s, n: s.n + 1 }; return next(t, setTimer('t', backoff(t))) }" },
      "the operator **",
    ],
    [{ up: drafting("setTimer('t', (2 ** (s.n % 2) > 1 ? 2 : 1) * mark(t))") }, "the operator **"],
    [{ up: drafting("setTimer('t', Object.assign(t, { bad: s.n > 1001 }).n)") }, "the call of assign"],
    [{ up: drafting("const o = { get delay() { return mark(t) } }; setTimer('t', [1].join() * o.delay)") }, "join"],
    [{ up: drafting("function* each() { yield mark(t) }; Array.from(each())"), options: focus }, "a generator"],
    [{ up: drafting("(hook() ?? mark)(t)"), options: trusting }, assignment],
    [{ up: drafting("const { f = mark } = hooks(); f(t)"), options: trusting }, "a default value"],
    [
      { up: drafting("const { f } = (() => s.seen < 0 ? { f: hook() } : { f: mark })(); f(t)"), options: trusting },
      untracked,
    ],
    [{ up: drafting("setTimer('t', Array(3).fill(t).map(mark)[0])") }, "the call of Array"],
    [
      {
        up: "(s) => next({ ...s, bad: tryCallback('f', () => (s.note.a.b, false), () => s.n > 1001) })",
        options: focus,
      },
      "a callback whose errors are caught",
    ],
    [{ start: "(s) => next({ ...s, bad: flag && k > 1001 })" }, "not-inductive"],
    [
      { up: "((ps) => (s) => next({ ...s, n: s.n + 1, bad: s.n > 1001 && ps.length > 0 }))(all.filter(() => flag))" },
      "not-inductive",
    ],
  ])("is not proved away by code that is skipped, put off or outside the focus: %j", async (parts, reason) => {
    expect(reasonOf(await resultFor(counters(parts)))).toContain(reason)
  })

  it("is impossible if the skipped code is pure, and the report says what it trusts", async () => {
    const up =
      "(s) => next({ ...s, note: Array.from({ length: 2 }, (_, i) => `slot${i}`).length }, setTimer('t', delay(s.n % 2)))"
    const delay = "const delay = (n) => { let d = [n, 1].sort().length; [1].forEach((x) => d += x); return d }"
    expect(await resultFor(delay + counters({ claim: "'n' in s && 'seen' in s", options: focus, up }))).toMatchObject({
      verdict: "proved",
      trusted: expect.stringMatching(
        /timer's delay is assumed to be pure, and not to throw.*untracked values.*no side effects/,
      ),
    })
  })

  it.each([
    ["m.force === true", "unknown"],
    ["false", "proved"],
  ])("is looked for in the untracked messages of all processes of a list: %s", async (isBad, verdict) => {
    const text = `
      const node = (M, message) => (p) => {
        const durable = { n: Schema.Int, bad: Schema.Boolean }
        const { input, next, process, send } = machine({ durable, messages: Schema.TaggedUnion({ M }) })
        const inputs = { up: input((s) => next(s, send(p, { _tag: "M", ...message }))) }
        return process({ initial: { n: 0, bad: false }, inputs, receive: { M: (s, m) => next({ ...s, bad: ${isBad} }) } })
      }
      const plain = node({}, {}), forced = node({ force: Schema.Boolean }, { force: true })
      export const deep = proof({ name: "deep", module: import.meta.url }, (any) => {
        const all = any.names("p"), processes = all.map((p) => named(p, (all.indexOf(p) < 9 ? plain : forced)(p)))
        const { always } = any.system({ processes, ${focus} })
        return { claim: always("", (v) => all.every((p) => !v.state(p).bad)) }
      })`
    expect(await resultFor(text)).toMatchObject({ verdict })
  })

  it.each([
    ["{ n: 1, force: true }", "m.force === true", "unknown"],
    ["{}", "m.n === undefined", "unknown"],
    ["{}", "false", "proved"],
  ])("is looked for in an untracked message %s that only its sender declares: %s", async (late, isBad, verdict) => {
    const text = `
      const durable = { n: Schema.Int, bad: Schema.Boolean }, initial = { n: 0, bad: false }
      const declaring = (M) => machine({ durable, messages: Schema.TaggedUnion({ M }) })
      const A = declaring({ n: Schema.optionalKey(Schema.Int), force: Schema.optionalKey(Schema.Boolean) })
      const B = declaring({ n: Schema.Int })
      const up = A.input((s) => A.next({ ...s, n: s.n + 1 }, A.send("b", { _tag: "M", ...s.n > 1001 ? ${late} : { n: 1 } })))
      const b = B.process({ initial, receive: { M: (s, m) => B.next({ n: 1, bad: ${isBad} }) } })
      export const deep = proof({ name: "deep", module: import.meta.url }, (any) => {
        const { always } = any.system({ processes: [named("a", A.process({ initial, inputs: { up } })), named("b", b)], ${focus} })
        return { claim: always("", (v) => !v.state("b").bad) }
      })`
    expect(await resultFor(text)).toMatchObject({ verdict })
  })

  it.each([
    ["Schema.Union([tagged('A', { x: Schema.Int }), tagged('B', {})])", "s._tag === 'B' || 'x' in s", "proved"],
    ["Schema.Union([tagged('A', { x: Schema.Int }), tagged('A', {})])", "'x' in s", "refused"],
  ])("is not hidden by an untracked field that one variant of %s requires", async (schema, claim, verdict) => {
    const up = "(s) => next({ n: s.n + 1, last: s.n > 1001 ? { _tag: LATE } : s.last })"
    const text = `const tagged = Schema.TaggedStruct, LATE = "${verdict === "proved" ? "B" : "A"}"` + single(
      `durable: { n: Schema.Int, last: ${schema} }`,
      `initial: { n: 0, last: { _tag: "A", x: 0 } }, inputs: { up: input(${up}) }`,
      `((s) => ${claim})(s.last) && s.n >= 0`,
      focus,
    )
    expect(await resultFor(text)).toMatchObject({ verdict })
  })

  it("is not hidden by an untracked field that only the first processes of a list require", async () => {
    const text = `
      const node = (note) => {
        const { input, next, process } = machine({ durable: { n: Schema.Int, note }, messages: Schema.Never })
        return (initial) => process({ initial, inputs: { up: input((s) => next({ ...s, n: 1 })) } })
      }
      const early = node(Schema.Int)({ n: 0, note: 0 }), late = node(Schema.optionalKey(Schema.Int))({ n: 0 })
      export const deep = proof({ name: "deep", module: import.meta.url }, (any) => {
        const all = any.names("p"), processes = all.map((p) => named(p, all.indexOf(p) < 9 ? early : late))
        const { always } = any.system({ processes, ${focus} })
        return { claim: always("", (v) => all.every((p) => v.state(p).n >= 0 && "note" in v.state(p))) }
      })`
    expect(reasonOf(await resultFor(text))).toContain(untracked)
  })

  it("is not proved away by taking one name of a process for all that it may have", async () => {
    const text = `
      const { input, next, process, send } = machine({ durable: { bad: Schema.Boolean }, messages: Schema.TaggedUnion({ M: {} }) })
      export const deep = proof({ name: "deep", module: import.meta.url }, (any) => {
        const k = any.integer("k", 1), all = any.names("p")
        const up = input({ to: all }, (s, { to }) => next(s, send(to, { _tag: "M" })))
        const node = process({ initial: { bad: false }, inputs: { up }, receive: { M: (_s, _m, { from }) => next({ bad: from === "backup" }) } })
        const processes = ["main", ...all].map((p) => named(p !== "main" || k < 1000 ? p : "backup", node))
        const { always } = any.system({ processes, unreachable: { "main receives M": "Nobody sends to it." } })
        return { claim: always("", (v) => all.every((p) => !v.state(p).bad)) }
      })`
    expect(reasonOf(await resultFor(text))).toContain("a process whose name depends on an unknown")
  })

  it.each(["", focus])("is impossible after a loop that does not end, with the options %j", async (options) => {
    const result = await resultFor(deep(skippedLoop("s.n > s.last"), options))
    expect(result).toMatchObject({ verdict: "proved" })
  })
})

describe("the test of the induction on the real handlers", () => {
  const credulous: Solver = { ask: (_, read) => read("unsat", { core: () => [], values: () => [] }) }
  const retrying = (wait: string, claim = "s.n >= 0"): string =>
    `const wait = (n) => { const ticks = 2 ** n > 64 ? 64 : 1; ${wait}; return ticks }` + single(
      `${counter}, timers: ["t"]`,
      `${counting("({ n }) => next({ n: n + 1 }, setTimer('t', wait(n)))")}, timers: { t: (s) => next(s) }`,
      claim,
    )

  it("finds a delay that throws only after many steps", async () => {
    const result = await plainResultFor(retrying("if (n >= 500) throw new Error('too many')"))
    expect(result).toMatchObject({ counterexample: { handler: "a input up", contradictsSolver: true } })
    expect(proofText(result)).toMatch(/fails: it throws.*too many.*a: n = 50.*The solver accepts/s)
  })

  it("asks for a lemma if a delay throws only in an unreachable state", async () => {
    const result = await plainResultFor(retrying("if (n < 0) throw new Error()", "s.n >= -1"))
    expect(proofText(result).replaceAll(/\s+/g, " ")).toMatch(/a: n = -1.*add a lemma that excludes it/)
  })

  it.each([
    ["a state", single(counter, counting("({ n }) => next({ n: n === 4321 ? -1 : n + 1 })"), "s.n >= 0")],
    ["a message", nodeProof("a", "next({ ...s, n: s.n + 1, b: m.a > 4321 && m.c })", "!s.b")],
    ["an unknown", nodeProof("a", "next({ ...s, b: k > 4321 })", "!s.b")],
  ])("finds what a wrong solver misses, at a large integer in %s", async (_, text) => {
    expect(await plainResultFor(text, {}, credulous)).toMatchObject({
      counterexample: { statement: "claim", step: {}, contradictsSolver: true },
    })
  })

  it.each([
    ["an invariant excludes the error", retrying("if (n < 0) throw new Error()")],
    ["a loop does not end", retrying("for (let i = n; i !== 900; i++);")],
    ["a recursion does not end", retrying("const up = (i) => i === 900 || up(i + 1); up(n)")],
    ["a value fails its Schema", retrying("Schema.Int.check(Schema.isLessThan(900)).make(n)")],
    [
      "an assumption is false",
      "const isFull = (n) => n > 900" + single(
        counter,
        counting("({ n }) => next({ n: isFull(n) ? -1 : 1 })"),
        "s.n >= 0",
        "focus: { fields: ['n'], messages: [], assuming: [{ that: 'it is never full', call: isFull, returns: false }] }",
      ),
    ],
  ])("skips the states in which %s", async (_, text) => {
    const result = await resultFor(text)
    expect(result.verdict === "proved" && result.mutatedSteps).toBeGreaterThan(10)
  })
})

describe("hints", () => {
  const chained = (hints: string, bound = "s.state('a').m >= 0"): string => `
    const { input, next, process } = machine({ durable: { n: Schema.Int, m: Schema.Int }, messages: Schema.Never })
    const a = process({ initial: { n: 0, m: 0 }, inputs: { up: input(({ m }) => next({ n: m, m: m + 1 })) } })
    export const chained = proof({ name: "chained", module: import.meta.url }, (any) => {
      const { always, lemma } = any.system({ processes: [named("a", a)] })
      return { claim: always("", (s) => s.state("a").n >= 0, ${hints}), bound: lemma("", (s) => ${bound}) }
    })`

  it.each([
    [chained("{ uses: ['bound'] }"), /proved {2}claim/],
    [chained("{ exceptions: [{ handler: 'a input up', changes: 'n', uses: ['bound'] }] }"), /proved {2}claim/],
    [chained("{ uses: ['bound'], exceptions: [{ handler: 'a input up' }] }"), /unknown.*claim after "a input up"/s],
    [chained("{}"), /unknown.*claim after "a input up".*an invariant that they do not name/s],
    [chained("{}", "s.state('a').m < 3"), /bound is false after "a input up".*violates it in 3 steps/s],
    [chained("{ uses: ['bound'] }", "s.state('a').m >= -1"), /claim is false after "a input up".*m = -1/s],
  ])("select the lemmas, and a false or weak one still gets its counterexample: %#", async (text, report) => {
    expect(proofText(await usersResultOf((await proofsOf(text))[0]))).toMatch(report)
  })

  it("do not hide a wrong path among those that share a query", async () => {
    const up = "({ m, n }) => next({ n: n + m, m: m > 9 ? 1 : m < 0 ? 2 : 3 })"
    const behaviour = `initial: { n: 0, m: 0 }, inputs: { up: input(${up}) }`
    const [proof] = await proofsOf(single("durable: { n: Schema.Int, m: Schema.Int }", behaviour, "s.n >= 0"))
    expect(await isAcceptedWithHints(proof)).toBe(false)
  })

  it("suffice for an argument about majorities", async () => {
    expect(await isAcceptedWithHints((await proofsOf(election({})))[0])).toBe(true)
  })

  it.each([
    ["{ uses: ['typo'] }", `claim uses the unknown invariant "typo"; expected one of: claim, bound`],
    ["{ uses: 'bound' }", "must be lists of names"],
    ["{ use: [] }", "the hints of claim"],
    ["{ exceptions: [{ handler: 'a input up', uses: ['typo'] }] }", `claim in "a input up" uses the unknown invariant`],
  ])("are validated: %s", async (hints, error) => {
    await expect(resultFor(chained(hints))).rejects.toThrow(error)
  })
})

describe("an initial state that depends on a process's position", () => {
  const firstOnly = (test: string, hints: string) => `
export const first = proof({ name: "first", module: import.meta.url }, (any) => {
  const all = any.names("p"), isFirst = ${test}
  const { input, next, process } = machine({
    durable: { epoch: Schema.Int, seen: Schema.Record(Schema.String, Schema.Int) }, messages: Schema.Never,
  })
  const node = (self) => process({
    initial: isFirst(self) ? { epoch: 1, seen: Object.fromEntries(all.map((p) => [p, 0])) } : { epoch: 0, seen: {} },
    inputs: { forget: input((s) => next({ ...s, seen: {} })) },
  })
  const { always } = any.system({ processes: all.map((p) => named(p, node(p))) })
  return { claim: always("", (s) => all.every((p) => s.state(p).epoch === (isFirst(p) ? 1 : 0)), ${hints}) }
})`

  it.each([
    ["if the definition takes the first name", "((first) => (p) => p === first)(all[0])", "undefined"],
    ["with hints", "(p) => all.indexOf(p) === 0", "{ uses: [] }"],
  ])("is proved %s", async (_, test, hints) => {
    expect(await resultFor(firstOnly(test, hints))).toMatchObject({ verdict: "proved" })
  })
})

describe("the definition of a function", () => {
  const defined = (simple: string, real = "Math.hypot(n) + 1"): string =>
    `const grow = (n) => ${real}` + single(
      counter,
      counting("({ n }) => next({ n: grow(n) })"),
      "s.n >= 0",
      `focus: { fields: ['n'], messages: [], definitions: [{ call: grow, as: ${simple} }] }`,
    )

  it.each([
    [
      defined("(n) => { if (n < 0) throw 1; return n + 1 }"),
      /proved.*Calls\s+of\s+grow\s+are\s+assumed\s+to\s+be\s+pure,\s+and\s+to\s+agree/,
    ],
    [defined("(n) => { if (n > 900) throw 1; return n + 1 }"), /unknown.*the absence of a failure in "a input up": \w/],
    [defined("(n) => n + 1", "n === 900 ? -1 : n + 1"), /not-inductive.*n = 900.*the focus trusts/],
  ])("is trusted and tested, and its precondition is proved: %#", async (text, report) => {
    expect(proofText(await plainResultFor(text)).replaceAll(/\s+/g, " ")).toMatch(report)
  })

  it("must not have a definition itself", async () => {
    await expect(resultFor(defined("grow"))).rejects.toThrow("the latter must have no definition")
  })
})

it.each([
  "Schema.TaggedUnion({ Ping: {} })",
  "Schema.Union([Schema.TaggedStruct('Ping', {})])",
])("a statement may exclude a message of %s that has no handler", async (messages) => {
  const up = counting("({ n }) => next({ n: 1 }, n < 0 ? send('a', { _tag: 'Ping' }) : [])")
  const text = single(`${counter}, messages: ${messages}`, up, "s.n >= 0 && v.sent('Ping').length === 0")
  expect(await resultFor(text)).toMatchObject({ verdict: "proved" })
})

it.each([
  ["a process whose name is computed", nodeProof("a", "next(s)").replace("named(name,", "named(`node:${name}`,")],
  ["a template string around a number as the name of a timer", nodeProof("a", "next(s, setTimer(`t:${m.a}`))")],
  ["around two names as the name of a timer", nodeProof("a", "next(s, setTimer(`${self}:${from}`))")],
  ["may equal a string of another form", nodeProof("a", "next(s, setTimer(`wake:${from}`), cancelTimer('wake:p1'))")],
  ["may equal a string of another form", nodeProof("a", "next({ ...s, xs: [`k:${m.a}`, 'k:1'] })")],
  ["a Schema.Json", nodeProof("a", "next({ ...s, json: m })")],
])("refuses what the formulas cannot represent: %s", async (reason, text) => {
  expect(reasonOf(await resultFor(text))).toContain(reason)
})

describe("a timer whose name is a template string around a name", () => {
  const waking = "next({ ...s, b: true }, setTimer(`wake:${from}`))"

  it("is known to be set only by its handler", async () => {
    const claim = "s.b || all.every((p) => !v.armed(self, `wake:${p}`))"
    expect(await resultFor(nodeProof("a", waking, claim))).toMatchObject({ verdict: "proved" })
  })

  it("appears with its whole name in a counterexample", async () => {
    const text = nodeProof("a", waking, "s.o === null || s.xs.includes(s.o)")
    expect(await resultFor(text)).toMatchObject({
      counterexample: {
        handler: "p timer wake:p",
        before: { timers: expect.arrayContaining([expect.objectContaining({ timer: "wake:p1" })]) },
        step: { event: { timer: "wake:p1" } },
      },
    })
  })

  it("is reported once if it never fires", async () => {
    const text = nodeProof(
      "a",
      "next(s, s.b ? setTimer(`wake:${from}`) : [])",
      "!s.b && all.every((p) => !v.armed(self, `wake:${p}`))",
    )
    expect(reasonOf(await resultFor(text))).toContain("never take a step: p timer wake:p;")
  })
})

describe("a focus", () => {
  const focused = (handler: string, more = ""): string =>
    `const digest = (xs) => xs.join().length\n` +
    nodeProof("a", handler, "!s.b", `focus: { fields: ["b"], messages: [], ${more} }`)
  it.each([
    ["next({ ...s, n: digest(s.xs) ** 2 })", "functions: [digest]", /proved.*only the fields b.*digest are assumed/s],
    [
      "next({ ...s, b: digest(s.xs) < 0 })",
      "assuming: [{ that: 'so', call: digest, returns: 0 }]",
      /assumes that so/,
    ],
    ["next({ ...s, b: m.a === 0 })", "", /not-inductive: claim is false after "p receives M"/],
    ["next(s.xs.reduce((t) => ({ ...t, b: t.n === 1e6 }), s))", "", /^a unknown:/],
    ["next({ ...s, b: m.c })", "", /refused: this use of an untracked value/],
    ["next(s, s.xs.map((x) => send(x, JSON.parse(x))))", "", /refused: this use of an untracked value/],
    ["{ let b = false; s.xs.map(() => b = true); return next({ ...s, b }) }", "", /refused: an assignment/],
    ["{ let b = false; [() => b = true][s.n](); return next({ ...s, b }) }", "", /refused/],
    ["{ let b = false; const { opt = b = true } = s; return next({ ...s, b }) }", "", /refused: .*default value/],
    ["{ let b = false; s.o ?? (b = true); return next({ ...s, b }) }", "", /refused: an assignment/],
    ["next({ ...s, b: s.n > 1e6 && s.opt?.map((x) => x) === undefined })", "", /^a unknown:/],
    ["next({ ...s, b: s.n > 1e6 && !s.e.map?.((x) => x) })", "", /^a unknown:/],
    ["next({ ...s, n: new Set(s.xs).add(from).has(self) ? 1 : 0 })", "", /^a proved/],
    ["next({ ...s, o: self.toUpperCase() + from.trim() })", "", /^a proved/],
    ["next({ ...s, o: String.fromCharCode(parseInt(encodeURIComponent(self), 10)) })", "", /^a proved/],
    ["next({ ...s, b: parseFloat(self) === 9 })", "", /^a unknown:/],
    ["next({ ...s, b: self.toUpperCase() === 'P9' })", "", /^a unknown:/],
    ["next({ ...s, b: self.startsWith('q') })", "", /refused: the property startsWith of an unknown name/],
    ["{ let b = false; self.replace('9', () => b = true); return next({ ...s, b }) }", "", /refused: an assignment/],
    ["{ let b = false; 'p'.replaceAll(from, () => b = true); return next({ ...s, b }) }", "", /refused: an assignment/],
    ["{ const r = /p9/y; self.match(r); return next({ ...s, b: r.lastIndex > 0 }) }", "", /refused: a sticky/],
  ])("does not hide the effects of %s", async (handler, more, report) => {
    expect(proofText(await resultFor(focused(handler, more))).replaceAll(/\s+/g, " ")).toMatch(report)
  })

  it("must name messages that exist", async () => {
    await expect(resultFor(focused("ignore", "messages: ['Typo']"))).rejects.toThrow(
      "the message Typo, which no process handles",
    )
  })
})

describe("the solver", () => {
  it("knows the successor in a ring", async () => {
    const forward = "next({ ...s, b: all.length > 1 && all[(all.indexOf(self) + 1) % all.length] === self })"
    expect(await resultFor(nodeProof("a", forward, "!s.b"))).toMatchObject({ verdict: "proved" })
  })

  it("gives unknown, and never proved, for a true claim that is beyond it", async () => {
    const result = await resultFor(nodeProof("a", "next({ ...s, n: m.a })", "s.n % k < k"))
    expect(proofText(result)).toContain("unknown: the solver found neither a proof nor a counterexample")
  })

  it("is not given a finite query that is too large to write out", async () => {
    const translation = await translationOf((await proofsOf(election({})))[0])
    const prover = new Prover(await solver(), translation, { seed: 0, effort: 1 })
    const condition = { step: STUTTER, assumptions: [], conclusion: translation.goals[0].after }
    const many = { ...condition, assumptions: Array(100_000).fill(condition.conclusion) }
    const bounds = { sizes: prover.sizes(5), integers: [0], isExact: true }
    expect([condition, many].map((one) => prover.finite(one, bounds, (answer) => answer))).toEqual(["sat", "unknown"])
    expect(prover.queries).toBe(1)
  })

  it("makes any error fatal, although Z3 would answer for the rest", async () => {
    const { ask } = await solver()
    const query = { text: "(assert undeclared)(assert false)", work: 1_000, seed: 0 }
    expect(() => ask(query, (answer) => answer)).toThrow(SolverError)
  })

  it("is not believed if the real code disagrees with the formulas", async () => {
    const differs = counting("(s) => next({ n: s.n + (import.meta.url.includes('?') ? 1 : 2) })")
    await expect(resultFor(single(counter, differs, "s.n >= 0"))).rejects.toThrow("but the formulas give")
  })
})

describe("prove", () => {
  it("runs in a worker, and the matcher fails with the report", async () => {
    const [wrong] = await proofsOf(single(counter, "initial: { n: 0 }", "s.n > 0"))
    await expect(expect(wrong).toBeProved()).rejects.toThrow("not-inductive: claim is false in the initial state")
    await expect(expect(wrong).not.toBeProved()).rejects.toThrow("cannot be negated")
  })

  it.each([
    [optimisticLockProof, { effort: 0 }, "the effort must be a number from 0.001 to 100, but is 0"],
    [optimisticLockProof, { sead: 1 } as ProveOptions, "sead"],
    [optimisticLockProof, { seed: -1 }, "the seed is -1; expected an integer from 0"],
    [proof({ name: "x", module: "lock.ts" }, () => ({})), {}, "give import.meta.url"],
  ])("fails on bad input: %#", async (given, options, reason) => {
    const error = await Effect.runPromise(Effect.flip(prove(given, options)))
    expect(error).toMatchObject({ _tag: "ProofFailed", message: expect.stringContaining(reason) })
  })
})
