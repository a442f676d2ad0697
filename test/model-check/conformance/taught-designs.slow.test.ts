/**
 * Every faulty design that we teach must fail its kit. The guides' transcripts run theirs, and the families in
 * `subjects` have the other bugs that the manual mentions.
 *
 * @module
 */
import { describe, expect, it } from "vitest"
import { suites } from "../../../model-check/suites/index.ts"
import { all } from "../../support/replay.ts"
import { manualDesigns, tutorials } from "./subjects/taught-designs.ts"

it("each violating configuration of a tutorial has a design", () => {
  const taught = suites.filter(({ name }) => name.startsWith("tutorials/")).flatMap(({ configurations, name }) =>
    configurations.filter(({ expected, name: row }) => expected.verdict === "violated" && !row.startsWith("sabotage-"))
      .map((one) => `${name}/${one.name}`)
  )
  const designs = tutorials.flatMap(({ bugs, name }) => Object.keys(bugs).map((bug) => `${name}/${bug}`))
  expect(new Set(designs)).toEqual(new Set(taught))
})

const families = [...tutorials, ...manualDesigns]

describe.each(families)("$name", ({ bugs, check }) => {
  it.each(Object.entries(bugs))("%s violates %s", async (bug, expected) => {
    expect((await check(bug)).property).toBe(expected)
  })
})

it.each(families.filter(({ name }) => name !== "tutorials/paxos"))("$name passes once repaired", async ({ check }) => {
  expect((await check(undefined, { effort: all ? 1 : 0.1 })).report).toMatch(/^\w+ (passed|holds)/)
})
