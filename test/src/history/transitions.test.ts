import { expect, it, vi } from "vitest"
import { Transitions } from "../../../src/history/transitions.ts"

/** Appends of different letters, whose orders all give different texts, and a read that none of them explains. */
const appending = (appends: number) => {
  const apply = vi.fn<(text: string, suffix: string) => readonly [string, string | null]>(
    (text, suffix) => [text + suffix, suffix === "" ? text : null],
  )
  const isQuery = vi.fn<(suffix: string) => boolean>((suffix) => suffix === "")
  const entries = [
    ...Array.from({ length: appends }, (_, at) => ({ operation: `${at} `, answer: { result: null } })),
    { operation: "", answer: { result: "never" } },
  ]
  return { apply, entries, isQuery, transitions: new Transitions({ initial: "", apply, isQuery }) }
}

it("finds an impossible result if the steps suffice for all states", () => {
  const { entries, transitions } = appending(3)
  // The initial state tries 4 results and 3 updates. Each of the other 3 + 9 + 27 tries 1 result, and counts 3 updates.
  const steps = 7 + 39 * 4
  expect([steps - 1, steps].map((limit) => transitions.impossible(entries, limit))).toEqual([undefined, 3])
})

it("starts no level of states that the steps cannot finish", () => {
  const { apply, entries, transitions } = appending(100)
  expect(transitions.impossible(entries, 5_000)).toBeUndefined()
  expect(new Set(apply.mock.calls.map(([text]) => text))).toEqual(new Set([""]))
})

it("reads no more entries than the steps could try in one state", () => {
  const { entries, isQuery, transitions } = appending(1_000)
  expect(transitions.impossible(entries, 100)).toBeUndefined()
  expect(isQuery.mock.calls.length).toBeLessThan(200)
})
