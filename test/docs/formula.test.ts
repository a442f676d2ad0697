import { Schema } from "effect"
import { expect, it } from "vitest"
import { propertiesOf } from "../../docs/generator/doc-comment.ts"
import { formulaOf } from "../../docs/generator/formula.ts"
import { implies, names, record, set, type State, variables } from "../../src/index.ts"

const ps = names("p", 2)
const declared = { up: record(ps, Schema.Boolean), term: record(ps, Schema.Int), seen: set(ps), n: Schema.Int }
const { always, deadlockFree, eventually, leadsTo, leadsToAlways, step } = variables(declared)
const isUp = (s: State<typeof declared>, p: "p1" | "p2"): boolean => s.up[p]

it("translates predicates into TLA+ notation", () => {
  expect([
    always({ p: ps }, (s, { p }) => !s.up[p] || s.seen.has(p)),
    always((s) => (s.n > 1 && s.up.p1) || ps.every((p) => s.term[p] <= s.n)),
    always((s) => s.n - (s.term.p1 - 1) >= 2 * (s.n + 1) && (s.up.p1 || s.up.p2)),
    always(implies((s) => s.seen.size === 2, (s) => ps.some((p) => isUp(s, p)))),
    step({ p: ps }, (before, after, { p }) => after.term[p] >= before.term[p] && isUp(after, p)),
    leadsTo((s) => s.n === 1, (s) => s.n === 0),
    leadsToAlways((s) => s.n === 1, (s) => s.n === 0),
    eventually((s) => s.n !== 0),
    deadlockFree((s) => s.n === 3),
    always((s) => {
      const [one, other] = [s.term.p1, s.term.p2 + 1]
      if (s.n === 0) return true
      return one < 2 * other
    }),
  ].map(formulaOf)).toEqual([
    "∀ p : up[p] ⇒ p ∈ seen",
    "(n > 1 ∧ up.p1) ∨ (∀ p ∈ ps : term[p] ≤ n)",
    "n − (term.p1 − 1) ≥ 2 · (n + 1) ∧ (up.p1 ∨ up.p2)",
    "|seen| = 2 ⇒ (∃ p ∈ ps : isUp(p))",
    "∀ p : term′[p] ≥ term[p] ∧ isUp(p)′",
    "n = 1 ↝ n = 0",
    "n = 1 ↝ □ (n = 0)",
    "◇ (n ≠ 0)",
    "¬ENABLED Next ⇒ n = 3",
    "n = 0 ∨ term.p1 < 2 · (term.p2 + 1)",
  ])
})

it("gives no formula rather than a misleading one", () => {
  expect([
    always((s) => isUp(s, "p1")),
    always((s) => s.n % 2 === 0),
    step((before, { n }) => n >= before.n),
    always({ p: ps }, (s, { p }) => {
      const own = s.term[p]
      return ps.every((p) => s.term[p] <= own)
    }),
  ].map(formulaOf)).toEqual([undefined, undefined, undefined, undefined])
})

it("gives a duty no formula", () => {
  const invariant = always(({ n }) => n >= 0)
  expect([invariant, { ...invariant, breachOf: () => undefined }].map(formulaOf)).toEqual(["n ≥ 0", undefined])
})

it("reads the tables of properties in doc comments", () => {
  const text = [
    "/**",
    " * | property | meaning | formula |",
    " * |---|---|---|",
    " * | `few` | at most one | `\\|s\\| ≤ 1` |",
    " * | `a`, `b` | both | |",
    " */",
    "export const safety = 1",
    "",
  ].join("\n")
  expect(propertiesOf(text)).toEqual([
    { name: "few", owner: "safety", meaning: "at most one", formula: "`|s| ≤ 1`" },
    { name: "a", owner: "safety", meaning: "both", formula: undefined },
    { name: "b", owner: "safety", meaning: "both", formula: undefined },
  ])
})
