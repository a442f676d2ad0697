import * as fc from "fast-check"
import { expect, it } from "vitest"
import { apply, exists, type Formula } from "../../../model-check/proof/logic/formula.ts"
import { solutions } from "../../../model-check/proof/logic/solutions.ts"
import { assignment, evaluate, product, type Structure } from "../../../model-check/proof/logic/structure.ts"
import { reaching } from "../../support/reaching.ts"

const ELEMENTS = [0, 1, 2]
const variables = ["x", "y", "z"].map((name) => ({ name, sort: "Int" }))
const TUPLES = product(variables.map(() => ELEMENTS))

const term = fc.constantFrom("x", "y", "z", "k", "1").map((name) => apply(name))
const applied = (operator: string, ...operands: ReadonlyArray<fc.Arbitrary<Formula>>) =>
  fc.tuple(...operands).map((all) => apply(operator, ...all))
const formulas = (depth: number): fc.Arbitrary<Formula> => {
  const atom = fc.oneof(applied("=", term, term), applied("<", term, term), applied("R", term, term))
  if (depth === 0) return atom
  const part = formulas(depth - 1)
  return fc.oneof(
    atom,
    applied("not", part),
    applied("and", part, part),
    applied("or", part, part),
    applied("ite", part, part, part),
    part.map((body) => exists([{ name: "k", sort: "Int" }], body)),
  )
}

it("backtracking finds exactly the tuples that satisfy a formula", async () => {
  const seen = { some: 0 }
  const agrees = fc.property(formulas(3), fc.subarray([...product([ELEMENTS, ELEMENTS])]), (formula, rows) => {
    const structure: Structure = {
      elements: () => ELEMENTS,
      value: (_, args) => rows.some((row) => row.join() === args.join()),
      tuples: (symbol) => symbol === "R" ? rows : undefined,
    }
    const expected = TUPLES.filter((tuple) => evaluate(formula, structure, { k: 2, ...assignment(variables, tuple) }))
    expect(solutions(variables, formula, structure, { k: 2 })).toEqual(expected)
    seen.some += Number(expected.length > 0 && expected.length < TUPLES.length)
  })
  await fc.assert(agrees, reaching(400, { some: 100 }, () => seen))
})
