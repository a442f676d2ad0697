import { Effect, Schema } from "effect"
import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { check, type CheckOptions } from "../../../../model-check/check/check.ts"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { replay as replayed } from "../../../../model-check/testing/replay.ts"
import {
  add,
  type AnyModel,
  type CounterAbstraction,
  fair,
  range,
  remove,
  set,
  UnsoundView,
  variables,
  view,
} from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

/** The verdict, or the error that rejects the view. */
const outcomeOf = (model: AnyModel, options: CheckOptions = {}): string | UnsoundView =>
  Effect.runSync(
    check(model, options).pipe(
      Effect.map(({ verdict }) => verdict),
      Effect.catchReason("CheckFailed", "StatesToldApart", (error) => Effect.succeed(error)),
    ),
  )

const { action, always, deadlockFree, each, eventually, model, step } = variables({
  a: Schema.Int,
  b: Schema.Int,
  open: set(Schema.Struct({ id: Schema.Int })),
  failed: Schema.Boolean,
})
type Definition = Omit<Parameters<typeof model>[0], "name" | "initial">
const counters = (definition: Definition): AnyModel =>
  model({ name: "counters", initial: { a: 1, b: 1, open: [], failed: false }, ...definition })

const raise = action((s) => ({ a: s.a + 1 }))
const raiseBoth = action((s) => ({ a: s.a + 1, b: s.b + 1 }))
const copy = action((s) => ({ b: s.a }))
const works = always((s) => !s.failed)
const shifted: CounterAbstraction = { difference: ["a", "b", "id"] }

describe("the renumberings of each call", () => {
  it.each<readonly [string, CounterAbstraction, Definition]>([
    ["a gap", { order: ["a", "b"] }, { actions: { raise, copy }, properties: { p: always((s) => s.a - s.b <= 3) } }],
    ["an order", { nothing: ["a", "b"] }, { actions: { raise }, properties: { p: always((s) => s.a <= s.b) } }],
    ["the other order", { nothing: ["a", "b"] }, { actions: { raise }, properties: { p: always((s) => s.a >= s.b) } }],
    ["a residue", shifted, { actions: { raiseBoth }, properties: { p: always((s) => s.a % 9 !== 5) } }],
  ])("detect a function that depends on %s", (_, numbers, definition) => {
    const search = new ExplicitSearch(view(counters(definition), numbers))
    expect(() => search.run(Infinity)).toThrow(UnsoundView)
  })
})

describe("the search without the view", () => {
  it.each<readonly [string, CounterAbstraction, Definition, string, number]>([
    [
      "an action",
      shifted,
      {
        actions: { retry: action((s) => s.a === 40 ? { failed: true } : { a: s.a + 1, b: s.b + 1 }) },
        properties: { works },
      },
      "action retry",
      39,
    ],
    [
      "members of a set that the view merges",
      { nothing: ["a", "id"] },
      {
        actions: {
          ask: action((s) => ({ a: s.a + 1, open: add({ id: s.a }) })),
          serve: action({ request: each("open") }, (_, { request }) => ({ open: remove(request) })),
        },
      },
      "action serve",
      2,
    ],
    [
      "an invariant",
      shifted,
      { actions: { raiseBoth }, properties: { p: always((s) => s.a !== 20) } },
      "property p",
      19,
    ],
    [
      "a step property",
      shifted,
      {
        actions: { raiseBoth },
        properties: { p: step((_, after) => after.a !== 20) },
      },
      "property p",
      18,
    ],
    [
      "a liveness property",
      shifted,
      {
        actions: { raiseBoth: fair(raiseBoth, "weak") },
        properties: { p: eventually((s) => s.a === 20) },
      },
      "property p",
      19,
    ],
    [
      "a deadlock",
      { nothing: ["a"] },
      {
        actions: { reset: action(() => ({ a: 7 })) },
        properties: { p: deadlockFree() },
      },
      "property p",
      1,
    ],
  ])("detects a difference in %s, with a trace of the real model", (_, numbers, definition, asked, steps) => {
    const plain = counters(definition)
    const error = outcomeOf(view(plain, numbers)) as UnsoundView
    expect(error.message).toMatch(new RegExp(`^${asked}.* without the view, the model reaches a state in which`))
    expect(error.trace.steps).toHaveLength(1 + steps)
    replayed({ ...plain, properties: {} }, error.trace)
  })

  it("walks deeper than it can search breadth-first", () => {
    const { action, always, model } = variables({ n: Schema.Int, noise: range(0, 9) })
    const noisy = model({
      name: "noisy",
      initial: { n: 0, noise: 0 },
      actions: { next: action({ noise: range(0, 9) }, (s, { noise }) => ({ n: s.n + 1, noise })) },
      properties: { p: always((s) => s.n !== 100) },
    })
    expect(outcomeOf(view(noisy, { difference: ["n"] }))).toBeInstanceOf(UnsoundView)
  })

  it("leaves no verdict in the report of the failure", () => {
    const unsound = view(counters({ actions: { raiseBoth }, properties: { p: always((s) => s.a !== 20) } }), shifted)
    expect(Effect.runSync(Effect.flip(check(unsound))).report.verdict).toBe("incomplete")
  })

  it("accepts a domain that contains only the renumbered values", () => {
    const { action, model } = variables({ n: range(0, 3) })
    const small = model({ name: "small", initial: { n: 0 }, actions: { next: action((s) => ({ n: s.n + 1 })) } })
    expect(outcomeOf(view(small, { difference: ["n"] }))).toBe("holds")
  })
})

interface Pair {
  readonly a: number
  readonly b: number
}
type Kind = "order" | "difference" | "nothing"
/** A function of the counters, and the kinds of view under which it is equivariant. */
type Piece<A> = readonly [run: (s: Pair, k: number) => A, sound: ReadonlyArray<Kind>]

const GUARDS = {
  always: [() => true, ["order", "difference", "nothing"]],
  equal: [({ a, b }) => a === b, ["order", "difference"]],
  behind: [({ a, b }) => a > b, ["order", "difference"]],
  gap: [({ a, b }, k) => a - b >= k, ["difference"]],
  exactGap: [({ a, b }, k) => a - b === k, ["difference"]],
  at: [({ a }, k) => a === k, []],
  residue: [({ b }, k) => b % (k + 1) === k, []],
} satisfies { readonly [name: string]: Piece<boolean> }
const EFFECTS = {
  outbid: [({ a, b }) => ({ a: Math.max(a, b) + 1, b }), ["order", "difference", "nothing"]],
  copy: [({ a }) => ({ a, b: a }), ["order", "difference", "nothing"]],
  both: [({ a, b }) => ({ a: a + 1, b: b + 1 }), ["difference", "nothing"]],
} satisfies { readonly [name: string]: Piece<Pair> }

const guard = fc.constantFrom(...Object.keys(GUARDS) as Array<keyof typeof GUARDS>)
const description = fc.record({
  kind: fc.constantFrom<Kind>("order", "difference", "nothing"),
  rules: fc.array(
    fc.record({
      guard: fc.oneof(fc.constant("always" as const), guard),
      effect: fc.constantFrom(...Object.keys(EFFECTS) as Array<keyof typeof EFFECTS>),
    }),
    { minLength: 1, maxLength: 3 },
  ),
  bad: guard.filter((name) => name !== "always"),
  k: fc.integer({ min: 2, max: 9 }),
})

slow("never lets a random view hide a shallow violation, and never rejects a sound one", async () => {
  const seen = { rejected: 0, sound: 0 }
  await fc.assert(
    fc.property(description, ({ bad, k, kind, rules }) => {
      const successor = (s: Pair, { effect, guard }: (typeof rules)[number]) =>
        (GUARDS[guard] as Piece<boolean>)[0](s, k) && EFFECTS[effect][0](s)
      const isBad = (s: Pair) => (GUARDS[bad] as Piece<boolean>)[0](s, k)
      const reached = new Map([["1 1", { a: 1, b: 1 }]])
      for (const s of reached.values()) {
        for (const next of rules.map((rule) => successor(s, rule))) {
          if (next !== false && reached.size < 100) reached.set(`${next.a} ${next.b}`, next)
        }
      }
      const plain = counters({
        actions: Object.fromEntries(rules.map((rule, at) => [`rule${at}`, action((s) => successor(s, rule))])),
        properties: { good: always((s) => !isBad(s)) },
      })
      const outcome = outcomeOf(view(plain, { [kind]: ["a", "b"] }), { maxStates: 100 })
      const wrong = reached.values().some(isBad) ? ["holds"] : reached.size < 100 ? ["violated"] : []
      expect(wrong).not.toContain(outcome)
      const pieces: ReadonlyArray<Piece<unknown>> = [
        GUARDS[bad],
        ...rules.flatMap(({ effect, guard }) => [GUARDS[guard], EFFECTS[effect]]),
      ]
      const isSound = pieces.every(([, sound]) => sound.includes(kind))
      const isRejected = outcome instanceof UnsoundView
      expect(isSound && isRejected).toBe(false)
      if (isSound) seen.sound++
      if (isRejected) seen.rejected++
    }),
    reaching(60, { rejected: 5, sound: 5 }, () => seen),
  )
}, 7_200_000)
