import { expect, it } from "vitest"
import { apply } from "../../../model-check/proof/logic/formula.ts"
import { INT } from "../../../model-check/proof/logic/vocabulary.ts"
import { Refusal } from "../../../model-check/proof/symbolic/refusal.ts"
import { symbolicOf, term } from "../../../model-check/proof/symbolic/value.ts"

const unknown = term(INT, apply("n"))

it.each<[string, () => object]>([
  ["an object that inherits from one", () => Object.create(unknown)],
  ["a proxy that claims to have every key", () => new Proxy({}, { has: () => true })],
])("does not mistake for a symbolic value %s", (_, create) => {
  expect(symbolicOf(unknown)?.kind).toBe("term")
  expect(symbolicOf(create())).toBeUndefined()
})

it("rejects a native test for a key of a symbolic value", () => {
  expect(() => "n" in unknown).toThrow(Refusal)
})
