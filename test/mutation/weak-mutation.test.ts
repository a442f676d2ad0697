import { stripTypeScriptTypes } from "node:module"
import ts from "typescript"
import { describe, expect, it } from "vitest"
import { type Caught, collectingCaught, tryCallback } from "../../src/model/caught-error.ts"
import { slow } from "../support/slow.ts"
import type { Mutant } from "./mutant.ts"
import { differing, forget } from "./weak-mutation-runtime.ts"
import { instrument } from "./weak-mutation.ts"

/** A mutant for each pair of a piece of a text and its replacement. */
const mutantsOf = (text: string, changes: ReadonlyArray<readonly [string, string]>): ReadonlyArray<Mutant> =>
  changes.map(([piece, replacement]) => {
    const start = text.indexOf(piece)
    if (start < 0) throw new Error(`there is no ${piece}`)
    const end = start + piece.length
    const name = `${piece} → ${replacement}`
    return {
      kind: "value",
      start,
      end,
      replacement,
      file: "f.ts",
      line: 1,
      name,
      text: text.slice(0, start) + replacement + text.slice(end),
    }
  })

/** The function `f` that a text declares. */
const functionOf = (text: string): (...args: ReadonlyArray<unknown>) => unknown =>
  new Function(`${stripTypeScriptTypes(text)}\nreturn f`)() as ReturnType<typeof functionOf>

const outcome = (text: string, args: ReadonlyArray<unknown>): string => {
  try {
    return JSON.stringify(functionOf(text)(...args))
  } catch (error) {
    return String(error)
  }
}

/**
 * Calls an instrumented function, and returns the mutants that it flags and those that really return another result.
 */
const compared = (
  text: string,
  changes: ReadonlyArray<readonly [string, string]>,
  calls: ReadonlyArray<ReadonlyArray<unknown>>,
) => {
  const mutants = mutantsOf(text, changes)
  const instrumented = instrument(ts.createSourceFile("f.ts", text, ts.ScriptTarget.Latest, true), mutants)
  forget()
  const f = functionOf(instrumented.text)
  for (const args of calls) expect(JSON.stringify(f(...args))).toBe(outcome(text, args))
  const other = mutants.filter((mutant) => calls.some((args) => outcome(mutant.text, args) !== outcome(text, args)))
  return {
    unknown: [...instrumented.unknown],
    noticed: differing().toSorted(),
    truth: other.map(({ name }) => `f.ts ${name}`).toSorted(),
  }
}

const text = `
const within = (limit: number) => (n: number) => n <= limit
const f = (a: number, list: ReadonlyArray<number>): object | undefined =>
  a > 2 && list.some((one) => one === a)
    ? { a: a + 1, rest: list.filter((one) => one !== a), first: list[0]?.toFixed(1) }
    : { a, small: list.every(within(a)) }
`
const changes = [
  ["a > 2", "a >= 2"],
  ["a > 2", "a > 3"],
  ["a > 2 && ", ""],
  ["some", "every"],
  ["one === a", "true"],
  ["a + 1", "a - 1"],
  ["one !== a", "one > a"],
  ["{ a, small", "{ small"],
  ["toFixed(1)", "toFixed(2)"],
  ["n <= limit", "n < limit"],
  [": list.every(within(a))", ": list.missing.every(within(a))"],
] as const

describe("weak mutants", () => {
  slow("are flagged exactly when they change the result", () => {
    for (const calls of [[[1, [1, 2]]], [[3, [3]]], [[3, [1, 3]]], [[2, [2]]], [[2, [2, 3]], [4, [4, 5]]], []]) {
      const { noticed, truth, unknown } = compared(text, changes, calls)
      expect(unknown).toEqual([])
      // A callee's result is compared where it returns, even if the caller's result is unchanged.
      const isOfAnother = (name: string) => name.includes("limit")
      expect(noticed.filter((name) => !isOfAnother(name))).toEqual(truth.filter((name) => !isOfAnother(name)))
      expect(noticed).toEqual(expect.arrayContaining(truth))
    }
  })

  it("are flagged if the original throws", () => {
    const throwing = "const f = (a: { b: number } | undefined) => a!.b + 1"
    const mutants = mutantsOf(throwing, [["1", "2"]])
    const instrumented = instrument(ts.createSourceFile("f.ts", throwing, ts.ScriptTarget.Latest, true), mutants)
    forget()
    expect(() => functionOf(instrumented.text)(undefined)).toThrow(TypeError)
    expect(differing()).toEqual(["f.ts 1 → 2"])
  })

  it("are unknown if evaluating them would repeat a side effect", () => {
    const changing =
      `const f = (list: Array<number>) => { const more = [...list]; more.push(1 + 1); return more.length > 1 }`
    const { noticed, unknown } = compared(changing, [["1 + 1", "1 - 1"], ["> 1", "< 1"]], [[[1]]])
    // The argument can be evaluated twice; the `push` cannot.
    expect(unknown).toEqual([])
    expect(noticed).toEqual(["f.ts 1 + 1 → 1 - 1", "f.ts > 1 → < 1"])
    expect(compared(changing, [["more.push(1 + 1)", "{}"]], [[[1]]]).unknown).toEqual(["more.push(1 + 1) → {}"])
  })
})

it("does not attach an error that only a mutant catches to the original's step", () => {
  const text = `const f = (tryCallback) => tryCallback("parse", () => JSON.parse("1"), () => 0)`
  const source = ts.createSourceFile("f.ts", text, ts.ScriptTarget.Latest, true)
  const instrumented = functionOf(instrument(source, mutantsOf(text, [[`"1"`, `"{"`]])).text)
  const caught: Array<Caught> = []
  forget()
  collectingCaught(caught, () => instrumented(tryCallback))
  expect({ caught, differing: differing() }).toEqual({ caught: [], differing: [`f.ts "1" → "{"`] })
})
