/** A rule that a protocol states is checked: a bug against it violates the rule's property in a row of `--core`. */
import { describe, expect, it } from "vitest"
import { withoutProperties } from "../../model-check/suite-definition/witness.ts"
import { CORE_SUITES } from "../../model-check/suites/core-selection.ts"
import { markOf } from "../../src/model/properties/mark.ts"
import { all } from "../support/replay.ts"
import { hasCounterexample } from "./detection.ts"
import type { RuleBug } from "./rule-bug.ts"
import { edit, editedCoreRows, editedSuite, isStale } from "./source-edits.ts"

const subjects = await Promise.all(
  CORE_SUITES.map(async (suite) => ({
    suite,
    bugs: (await import(new URL(`rule-bugs/${suite}.ts`, import.meta.url).href)).bugs as ReadonlyArray<RuleBug>,
  })),
)

describe.each(subjects)("$suite", ({ bugs, suite }) => {
  it("has one place in the rules for each edit", () => {
    expect(bugs.flatMap(({ edits }) => edits.filter(isStale)), `write these anew in rule-bugs/${suite}.ts`).toEqual([])
  })

  // Without `TOUCHSTONE_ALL`, only the first bug of each suite is planted.
  it.each(all ? bugs : bugs.slice(0, 1))("$violates reports that $name", async ({ edits, foundBy, violates }) => {
    const row = (await editedCoreRows(suite, edits)).find(({ name }) => name === foundBy)
    expect(row, `${foundBy} is no passing row of --core`).toBeDefined()
    const model = row!.model(row!.constants)
    const properties = Object.keys(model.properties)
    expect(properties).toContain(violates)
    expect(hasCounterexample(withoutProperties(model, properties.filter((name) => name !== violates)), row!)).toBe(true)
  })
})

it("blames no lock server whose free lock keeps its last request number, which no rule reads", async () => {
  const keeping = edit(
    "lock/pessimistic-lock",
    "expire: () => next(free)",
    "expire: (state) => next({ ...state, owner: null })",
  )
  const row = (await editedCoreRows("lock/pessimistic-lock", [keeping])).find(({ name }) => name === "extended-2")!
  expect(hasCounterexample(row.model(row.constants), row)).toBe(false)
})

it("blames only lemmas if a participant does not resend its vote, and no timeout may fire instead", async () => {
  const resending = `andThen(next(state, send(coordinator, { _tag: "Yes" })), requestDecision)`
  const silent = edit("commit/two-phase-commit", resending, "requestDecision(state)")
  const row = (await editedCoreRows("commit/two-phase-commit", [silent])).find(({ name }) =>
    name === "participant-back-2"
  )!
  const model = row.model(row.constants)
  const lemmas = Object.keys(model.properties).filter((name) => markOf(model.properties[name]) === "lemma")
  expect(hasCounterexample(model, row)).toBe(true)
  expect(hasCounterexample(withoutProperties(model, lemmas), row)).toBe(false)
})

it("still finds the starving client of an optimistic lock whose version grows by two", async () => {
  const byTwo = edit("lock/optimistic-lock", "record.version + 1", "record.version + 2")
  const row = (await editedSuite("lock/optimistic-lock", [byTwo])).configurations.find(({ name }) =>
    name === "starves"
  )!
  expect(hasCounterexample(row.model(row.constants), row)).toBe(true)
})
