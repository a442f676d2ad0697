import * as fc from "fast-check"
import { beforeAll, describe, expect, it } from "vitest"
import { Agreement } from "../../../model-check/proof/checking/agreement.ts"
import { Mismatch } from "../../../model-check/proof/checking/interpretation.ts"
import { advance } from "../../../model-check/proof/checking/snapshot.ts"
import type { Occurrence } from "../../../model-check/proof/result.ts"
import { type Refusal, Refusals } from "../../../model-check/proof/symbolic/refusal.ts"
import { instantiate } from "../../../src/system/proof/instance.ts"
import type { Proof } from "../../../src/system/proof/proof.ts"
import { reaching } from "../../support/reaching.ts"
import { models, replay } from "../../support/replay.ts"
import { nodeProof, proofsOf, translationOf } from "./modules.ts"
import { code, expand, focusedCode, handlersOf, snapshots } from "./random-code.ts"
import { choices } from "./random-protocol.ts"
import { SUBSET } from "./subset.ts"

const refusalsOf = (proof: Proof): Promise<ReadonlyArray<Refusal>> =>
  translationOf(proof).then(() => [], ({ all }: Refusals) => all)

/** Compares the formulas of `translated` with plain evaluation of `real` on random states. Returns the claim's values. */
const compare = async (
  translated: Proof,
  real: Proof,
  seed: number,
  numRuns: number,
  repeats = false,
): Promise<ReadonlyArray<boolean>> => {
  const translation = await translationOf(translated)
  const hasCollections = translation.transitions.some(({ handler }) => handler === "p receives N")
  const states = fc.noBias(fc.constantFrom(2, 3, 3, 4, 5)).chain((size) => snapshots(size, hasCollections))
  return (await fc.sample(states, { seed, numRuns })).flatMap((random, index) => {
    const instance = instantiate(real.define, { p: Object.keys(random.state).length, k: 1 + index % 3 })
    const agreement = new Agreement(translation, instance)
    const { from, message, to } = random.messages[Number(index % 8 === 7)]
    const delivery: Occurrence = { process: to, from, event: { _tag: "Message", message } }
    // A second delivery reads the forms of values that only the handler stores.
    const before = repeats && index % 2 === 0 ? advance(instance, random, delivery) : random
    const wake = index % 4 === 2 ? before.timers.find(({ timer }) => timer.startsWith("wake:")) : undefined
    const occurrence: Occurrence = wake ? { process: to, event: { _tag: "Timer", timer: wake.timer } } : delivery
    const after = advance(instance, before, occurrence)
    const [, { failure }] = agreement.checkStep(before, occurrence, after)
    // These handlers never throw, so only a duplicate, an unknown order or a position outside of a list may end a path.
    if (
      failure !== undefined && translation.space.focus === undefined &&
      !/duplicate|same value|order|toSpliced/.test(failure.message)
    ) throw failure
    return failure === undefined ? [agreement.checkStatements(before, after).length === 0] : []
  })
}

describe("the documented subset", () => {
  it.each(Object.entries(SUBSET))(
    "%s: each example is translated, and agrees with plain evaluation",
    async (_, row) => {
      const [pick] = await fc.sample(choices, { seed: replay.seed, numRuns: 1 })
      const handlers = handlersOf(row).map((template) => expand(template, 0, pick))
      const proofs = await proofsOf(handlers.map((handler, index) => nodeProof(`r${index}`, handler)).join(""))
      for (const proof of proofs) {
        const handler = handlers[Number(proof.name.slice(1))]
        const comparing = (cases: number) =>
          compare(proof, proof, replay.seed, cases).catch((cause: unknown) => {
            throw new Error(handler, { cause: cause instanceof Refusals ? cause.all[0] : cause })
          })
        const few = await comparing(models(24))
        // A handler may take no step in any of a few cases.
        const values = few.length > 0 ? few : await comparing(24)
        expect({ handler, values }).not.toEqual({ handler, values: [] })
      }
    },
  )
})

describe("the translation agrees with plain evaluation", () => {
  /** Compares random instances of a template. Returns the number of steps, and of the conditions that got names. */
  const comparing = async (template: string, repeats: boolean, options = "") => {
    const seen = { steps: 0, abbreviations: 0 }
    for (const pick of await fc.sample(choices, { seed: replay.seed, numRuns: models(3) })) {
      const handler = expand(template, 0, pick)
      const [proof] = await proofsOf(nodeProof("a", handler, "s.b", options))
      const values = await compare(proof, proof, replay.seed, 16, repeats).catch((cause: unknown) => {
        throw new Error(handler, { cause: cause instanceof Refusals ? cause.all[0] : cause })
      })
      seen.steps += values.length
      if (!repeats) seen.abbreviations += (await translationOf(proof)).space.vocabulary.abbreviations.size
    }
    return seen
  }

  it.each([
    "xs: [...s.xs, $name].filter((X) => !s.es.some(({ w }) => w === X)).filter((X) => all.some((Y) => Y > X))",
    "es: s.es.map((X) => s.xs.some((Y) => Y < X.w) ? { a: X.a + $int, w: $name } : s.b ? X : { ...X, w: self })",
    "xs: all.map((X) => s.xs.find((Y) => Y > X) ?? $name)",
    "b: ((X) => X.some((Y) => X.some((z) => z < Y)))(all.filter((X) => s.es.some(({ a, w }) => w === X && a < $int)))",
    "o: all.map((X) => s.xs.some((Y) => Y < X) ? X : null)[m.a] ?? null",
    // These callbacks have so many paths that the later branches reuse their formulas.
    "xs: (m.c ? all : s.xs).filter((X) => [X < self, X < from, X < m.w, s.xs.some((Y) => Y < X)].filter(Boolean).length % 2)," +
    " n: s.b ? $int : 0, b: all.some((X) => [X > self, X > from, X > m.w, s.n > 0, s.b].filter(Boolean).length === 2)",
  ])("for a callback that is summarised: %s", async (update) => {
    const { abbreviations, steps } = await comparing(`next({ ...s, ${update} })`, false)
    expect(Math.min(abbreviations, steps)).toBeGreaterThan(0)
  })

  it.each([
    "next({ ...s, o: m.c ? `k:${from}` : `n-${m.a}`, b: s.o === `k:${m.w}` || s.o === `n-${s.n}` })",
    "next({ ...s, r: { ...s.r, [`k:${from}`]: (s.r[`k:${m.w}`] ?? 0) + 1 } })",
    "next({ ...s, r: { ...s.r, [`${from}: ${$name}`]: (s.r[`${from}: ${m.w}`] ?? 0) + 1 }, b: Object.keys(s.r).includes(`${from}: ${self}`) })",
    "next({ ...s, o: `[${from}.${self}]`, b: s.o === `[${self}.${from}]` }, send(from, { ...m, w: `${self}1${from}` }))",
    "next({ ...s, xs: [...s.xs, `n/${m.a}/x`], b: s.xs.includes(`n/${s.n}/x`) }, send(from, { ...m, w: `k:${self}` }))",
    "next({ ...s, json: s.json === undefined ? [$int, $name, null, m.c][Math.abs(m.a % 4)] : s.json === s.n })",
    "next({ ...s, n: tryCallback('f', () => returnedJson('f', { a: $int }), () => m).a })",
    "next({ ...s, n: tryApply({ apply: (n, { a }) => [n + a, $int] }, s.n, m)[m.c ? 0 : 1] })",
    "next({ ...s, r: { ...s.r, ...Object.fromEntries(s.xs.map((X) => [`k:${X}`, (s.r[`k:${X}`] ?? 0) + $int])) } })",
    "next({ ...s, b: isDue(`wake:${m.w}`) }, all.map((X) => setTimer(`wake:${X}`)), cancelTimer(`wake:${$name}`))",
    "next({ ...s, b: 'null' in Struct.omit({ null: 1 }, [m.c ? null : 'null']) })",
    "next({ ...s, n: (({ n, receive: { a, b }, timers }) => n + 2 * a + 4 * b + (timers.t ?? 9))(" +
    "overriding({ n: 1, receive: { a: $int, b: $int } }, s.b ? { n: $int } : {}, m.c ? { receive: { b: $int } } : { timers: { t: $int } })) })",
    "next({ ...s, e: Struct.keys({ y: 1, z: 2 })[m.c ? 0 : 1] })",
    "next({ ...s, ...Struct.pick({ n: 1, b: true }, [m.c ? 'n' : 'b']) })",
    "next({ ...s, xs: distinctNames({}, all.filter((X) => X !== $name)) })",
  ])("for stored strings, timers, JSON and callbacks: %s", async (handler) => {
    expect((await comparing(handler, true)).steps).toBeGreaterThan(0)
  })

  it("for a name and a string around it, between which an untracked value chooses", async () => {
    const handler = "next({ ...s, b: (() => s.n > 0 ? from : `k:${from}`)() === from })"
    expect((await comparing(handler, true, "focus: { fields: ['b'], messages: ['M'] }")).steps).toBeGreaterThan(0)
  })

  it("for a record that only some outcomes of an untracked test build", async () => {
    const handler = "m.c ? next({ ...s, r: { ...s.r, [from]: 7 } }) : next(s)"
    expect((await comparing(handler, false, "focus: { fields: ['b', 'n', 'r'], messages: ['M', 'N'] }")).steps)
      .toBeGreaterThan(0)
  })

  it.each([
    ["whose cases are integers", "X === 0 ? $int : s.es[X - 1]?.a ?? $int", true],
    ["that searches a list", "s.es.some(({ a }) => a > X) ? $int : X", false],
    ["that selects an element", "s.es.find(({ a }) => a > X)?.a ?? X", false],
    ["that does not always return an integer", "X > 0 ? X : X < 0 ? 7 : null", false],
    ["that tests an untracked value", "s.e === 'x' ? X : $int", false],
  ])("for a merged function %s", async (_, body, isMerged) => {
    const focus = "focus: { fields: ['b', 'n', 'a', 'w', 'es'], messages: ['M', 'N'], merged: [f] }"
    const handler = "next({ ...s, n: f(s, m, from, all, k, m.a) ?? 9, b: s.es.length > k })"
    for (const pick of await fc.sample(choices, { seed: replay.seed, numRuns: models(3) })) {
      const f = expand(`const f = (s, m, from, all, k, X) => ${body}\n`, 0, pick)
      const [proof] = await proofsOf(f + nodeProof("a", handler, "s.b", focus))
      expect(await compare(proof, proof, replay.seed, 24)).not.toEqual([])
      const { paths } = (await translationOf(proof)).transitions.find(({ handler }) => handler === "p receives M")!
      const numbers = paths.flatMap(({ writes }) => [...writes].filter(([{ result }]) => result.name === "Int"))
      expect(numbers.some(([, { text }]) => text.startsWith("(ite "))).toBe(isMerged)
    }
  })

  it("for an input whose parameter is an unknown integer", async () => {
    const input = "add: input({ by: range(-1, 3 * k) }, (s, { by }) => next({ ...s, b: s.n > by })), go:"
    const [proof] = await proofsOf(nodeProof("a", "next(s)").replace("go:", input))
    const translation = await translationOf(proof)
    const agrees = fc.property(snapshots(2, false), fc.integer({ min: 1, max: 3 }), fc.nat(), (before, k, index) => {
      const instance = instantiate(proof.define, { p: 2, k })
      const args = { by: index % (3 * k + 2) - 1 }
      const step: Occurrence = { process: "p1", event: { _tag: "Input", input: "add", args } }
      const [, path] = new Agreement(translation, instance).checkStep(before, step, advance(instance, before, step))
      expect(path.isIgnored).toBe(false)
    })
    await fc.assert(agrees, { ...replay, numRuns: models(60) })
  })

  it("for an input whose parameter is a template string", async () => {
    const input =
      "mark: input({ o: all.map((p) => `k:${p}`) }, (s, { o }) => next({ ...s, o, b: o === `k:${self}` })), go:"
    const [proof] = await proofsOf(nodeProof("a", "next(s)").replace("go:", input))
    const instance = instantiate(proof.define, 3)
    const agreement = new Agreement(await translationOf(proof), instance)
    const agrees = fc.property(snapshots(3, false), fc.constantFrom("k:p1", "k:p2", "k:p3"), (before, o) => {
      const step: Occurrence = { process: "p1", event: { _tag: "Input", input: "mark", args: { o } } }
      expect(agreement.checkStep(before, step, advance(instance, before, step))[1].isIgnored).toBe(false)
    })
    await fc.assert(agrees, { ...replay, numRuns: models(20) })
  })

  it("for findIndex with a focus, on a list that is filtered", async () => {
    const handler = "next({ ...s, b: s.xs.findIndex((X) => X === from) > 0, xs: s.xs.filter((X) => X !== $name) })"
    expect((await comparing(handler, true, "focus: { fields: ['b', 'xs', 'o', 'w'], messages: ['M'] }")).steps)
      .toBeGreaterThan(0)
  })

  // An unknown name, a template string, an integer key, a constant and an untracked value.
  it.each(["from", "`k:${m.w}`", "String(m.a)", "(s.b ? ' p1' : 'P2')", "s.e"])(
    "for the methods of the string %s, with a focus",
    async (text) => {
      const tests = [
        "toUpperCase().endsWith('1')",
        "trim().padStart(5, '0').split('').join('-').includes('0-0-0-p')",
        "replace(/(.)(.)?(.)?/, (_, a, b, c) => a.repeat(2) + (c ?? '').trim()).length > 2",
        "replaceAll('1', self).charCodeAt(1) % 2 === 0",
        "length > 2",
        "localeCompare([self, m.a].join(':')) < 0",
      ]
      const focus = "focus: { fields: ['b', 'n', 'a', 'w'], messages: ['M'] }"
      const handlers = [...tests.map((test) => `${text}.${test}`), `${text}[1] === '1'`]
        .map((test) => `${test} ? next({ ...s, b: !s.b }) : next(s)`)
      for (const proof of await proofsOf(handlers.map((one, at) => nodeProof(`r${at}`, one, "s.b", focus)).join(""))) {
        expect(await compare(proof, proof, replay.seed, 12)).not.toEqual([])
      }
    },
  )
})

describe("the translation of random code", () => {
  /** One compiler run translates a whole batch. The error names the failing program, so a batch is not shrunk. */
  const batches = <A>(program: fc.Arbitrary<A>) => fc.noShrink(fc.array(program, { minLength: 15, maxLength: 15 }))

  it("agrees with plain evaluation, in the steps of handlers and in the values of claims", async () => {
    const values: Array<boolean> = []
    const agrees = fc.property(batches(code), async (cases) => {
      const proofs = await proofsOf(
        cases.map(({ claim, handler }, index) => nodeProof(`r${index}`, handler, claim)).join(""),
      )
      for (const [index, { claim, handler }] of cases.entries()) {
        const proof = proofs.find(({ name }) => name === `r${index}`)!
        await compare(proof, proof, replay.seed + index, 8).then((found) => values.push(...found), (cause: unknown) => {
          if (!(cause instanceof Refusals)) throw new Error(`${handler}\n${claim}`, { cause })
        })
      }
    })
    const counts = () => ({ steps: values.length, holds: values.includes(true), violated: values.includes(false) })
    await fc.assert(agrees, reaching(4, { steps: 300, holds: 1, violated: 1 }, counts))
  })

  it("with a focus allows every step of plain evaluation", async () => {
    let steps = 0
    const allows = fc.property(batches(focusedCode), async (cases) => {
      const proofs = await proofsOf(
        cases.map(({ handler, options }, index) => nodeProof(`r${index}`, handler, "s.b", options)).join(""),
      )
      for (const proof of proofs) {
        const index = Number(proof.name.slice(1))
        await compare(proof, proof, replay.seed + index, 8).then(({ length }) => steps += length, (cause: unknown) => {
          if (!(cause instanceof Refusals)) throw new Error(JSON.stringify(cases[index]), { cause })
        })
      }
    })
    await fc.assert(allows, reaching(4, { steps: 240 }, () => ({ steps })))
  })

  it.each([
    ["a state", "next({ ...s, n: s.n % 2 })", "next({ ...s, n: Math.abs(s.n % 2) })", "s.b"],
    ["a message", "next(s, send(from, m))", "next(s, send(self, m))", "s.b"],
    ["a timer", "next(s, setTimer('t'))", "next(s, setTimer('t'), cancelTimer('t'))", "s.b"],
    ["a claim", "next(s)", "next(s)", "s.b || !s.b"],
  ])("notices formulas that are wrong about %s", async (_, handler, other, claim) => {
    const [one, two] = await proofsOf(nodeProof("a", handler, "s.b") + nodeProof("b", other, claim))
    await expect(compare(one, two, 1, 40)).rejects.toBeInstanceOf(Mismatch)
  })
})

describe("code outside the subset", () => {
  const refused = Object.entries({
    "Math.random() < 2": "the call of random",
    "Date.now() > 0": "the call of now",
    "new Map().has(self)": "new",
    "Object.is(from, self)": "the call of is",
    "JSON.stringify(m) === ''": "the call of stringify",
    "`${from}` === 'p1'": "converting an unknown name",
    "`p${m.a}` === from": "converting an unknown number",
    "`-${m.a}` in s.g": "converting an unknown number",
    "`${m.a}${s.n}` === `${s.n}${m.a}`": "converting an unknown number",
    "`${from}${m.a}` === `${self}${s.n}`": "converting an unknown name",
    "`${from}:${self}:${m.w}` === ''": "converting an unknown name",
    "`${from}:${self}` === 'p1:p2'": "may equal a string of another form",
    "`${from}1${self}` === `${m.w}${self}`": "may equal a string of another form",
    "`${from}:${self}` === `${from}:p1`": "may equal a string of another form",
    "`k:${m.a}` === 'k:1'": "may equal a string of another form",
    "`k:${m.a}` === `k:1${s.n}`": "may equal a string of another form",
    "new Set([`k:p${m.a}`, `k:${from}`]).size > 1": "may equal a string of another form",
    "`k:${m.a}` < `k:${s.n}`": "ordering an unknown name",
    "from === 'p1'": "comparing an unknown name with p1",
    "from + '' === ''": "arithmetic on an unknown name",
    "from.startsWith('p')": "the property startsWith of an unknown name",
    "s.e.trim() === 'x'": "the call of trim",
    "Object.fromEntries(all.map(() => [`k:${from}`, 1]))": "computed keys",
    "Object.fromEntries(all.map((x) => [x < from ? `a:${x}` : `b:${x}`, 1]))": "computed keys",
    "Struct.omit(['n'])(s)": "this form of Struct.omit",
    "Struct.omit(s, s.xs)": "this form of Struct.omit",
    "[...from].length > 0": "iterating over something other than an array",
    "({ p1: true })[from]": "comparing an unknown name with p1",
    "from in []": "the operator in",
    "s instanceof Object": "the operator instanceof",
    "m.a == '1'": "the operator ==",
    "(m.a & 1) === 1": "the operator &",
    "m.a / 2 * s.n > 0": "this product of unknown values",
    "m.a * 0.5 > 0": "0.5 in the place of an integer",
    "m.a % 1.5 > 0": "1.5 in the place of an integer",
    "s.xs.toSpliced(m.a).length > 0": "this form of toSpliced",
    "s.xs.toSpliced(m.a / 2, 1).length > 0": "this form of toSpliced",
    "s.xs.toSpliced(m.a, 1, from).length > 0": "toSpliced with 3 arguments",
    "m.a / s.n > 0": "dividing by a number that may not be positive",
    "m.a / 3 + 1 > 1": "arithmetic on a quotient",
    "m.a / k > s.n": "comparing an unknown number with such a quotient",
    "m.a + 0.5 > 1": "0.5 in the place of an integer",
    "+m.a > 0": "converting an unknown number",
    "s.xs.toSorted()[s.n] === from": "indexing on a list whose order is unknown",
    "(([first]) => first === from)(s.xs)": "iterating over a list of unknown length",
    "(([, second]) => second === from)([self, ...s.xs])": "iterating over a list of unknown length",
    "[self, ...s.xs].indexOf(from) > 1": "this use of indexOf",
    "[self, ...s.xs].indexOf(from) === 1": "this use of indexOf",
    "[self, ...s.xs].indexOf(from) < all.length": "this use of indexOf",
    "[self, ...s.xs].indexOf(from) === s.n": "this use of a list's length",
    "s.xs.toSorted().length === 9": "this use of a list's length",
    "s.xs.toSorted().length >= k": "this use of a list's length",
    "3 * s.xs.length > 2 * all.length": "this use of a list's length",
    // The bound is half of an even number of names, but all except one of an odd number.
    "((n, half) => s.xs.length > half + (n - 2 * half) * half)(all.length, Math.floor(all.length / 2))":
      "this use of a list's length",
    "new Set([m]).size > 0": "a Set of objects",
    "new Set(['p1', from]).size > 1": "comparing an unknown name with p1",
    "((x) => x++ === from)(from)": "arithmetic on an unknown name",
    "(() => { let b; for (const x of all) { if (b && x === all[0]) throw 1; b = true } })()": "iterations depend",
    "s.xs.sort()": "sort on a list of unknown length",
    "(() => { const a = [], b = a; a.push(1); return b.length })()": "the call of push",
    "(() => { const a = [], b = a.sort(); a.push(1); return b.length })()": "the call of sort",
    "(() => { const a = [], b = f(); a.push(1); return b.length; function f() { return a } })()": "the call of push",
    "(() => { let b; const a = []; for (const x of [1, 2]) { a.push(x); b ??= a } return b })()": "the call of push",
    "(() => { const a = { map: () => outside }.map(); a.push(1) })()": "changing the result of this method",
    "(() => { const a = { n: 0, at() { return () => this.n } }, f = a.at(); a.n++; return f() })()": "may return this",
    "(() => { let n = 0; s.xs.some(() => n++); return n })()": "an assignment",
    "(() => { let b = true; for (const x of s.xs) b = !b; return b })()": "iterations depend on each other",
    "(() => { let n = 0; for (const x of s.xs) if (n < 1) n++; else n++; return n })()": "iterations depend",
    "(() => { let n = 0; for (const x of s.xs) { n++; if (x === from) break } return n })()": "iterations depend",
    "Match.value(m).pipe(Match.tagStartsWith('M', () => true), Match.exhaustive)": "the call of",
    "s.xs.toSorted().some((...args) => args[1] > 0)": "arithmetic on a position",
    "s.xs.toSorted().some((x, i = 0) => i)": "the truthiness of a position",
    "s.xs.includes(from, 1)": "includes with 2 arguments",
    "s.xs.reduce((x) => x)": "reduce on a list of unknown length",
    "s.xs === all": "comparing a list of unknown length",
    "s === s": "comparing objects by identity",
    "[s.xs.map(() => outside.push(1)), true][1]": "the call of push",
    "[all.map(() => counter++), true][1]": "an assignment",
    "(s.n = 1)": "an assignment",
    "delete s.n": "delete",
    "[from].some(isNaN)": "the call of isNaN",
    "(() => { try { return m.a > 0 } catch { return true } })()": "a try statement",
    "(() => { switch (m.a) { case 1: return true } })()": "a switch on an unknown number",
    "(() => { var a = 1; return a })()": "a var declaration",
    "(() => { while (s.b); })()": "a loop that may not end",
    "(function down(n) { return n > 0 && down(n - 1) })(m.a)": "a path with more than 100 decisions",
  })
  let proofs: ReadonlyArray<Proof>
  beforeAll(async () => {
    const texts = refused.map(([test], index) => nodeProof(`c${index}`, `(${test}) ? next(s) : ignore`))
    proofs = await proofsOf(`const outside = []; let counter = 0\n${texts.join("")}`)
  })

  it.each(refused.map((entry, index) => [...entry, index] as const))(
    "%s is rejected, with its line and a rewrite",
    async (_, construct, index) => {
      const length = nodeProof("c", "").split("\n").length - 1
      const [refusal] = await refusalsOf(proofs.find(({ name }) => name === `c${index}`)!)
      expect(refusal?.message).toContain("cannot be translated; ")
      expect(refusal).toMatchObject({
        message: expect.stringContaining(construct),
        within: "p receives M",
        place: { line: 3 + index * length },
      })
    },
  )

  it("includes commands whose unknown order matters", async () => {
    const [proof] = await proofsOf(
      nodeProof("a", "next(s, s.xs.map((x) => x === from ? setTimer('t') : cancelTimer('t')))"),
    )
    expect(await refusalsOf(proof)).toMatchObject([{ message: expect.stringContaining("timers in an unknown order") }])
  })
})
