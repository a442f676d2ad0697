/**
 * Every faulty design that we teach must fail its kit. The guides' transcripts run theirs, and the families in
 * `subjects` have the other bugs that the manual mentions.
 *
 * @module
 */
import { describe, expect, it } from "vitest"
import { all } from "../../support/replay.ts"
import { manualDesigns, tutorials } from "./subjects/taught-designs.ts"

const families = [...tutorials, ...manualDesigns]

describe.each(families)("$name", ({ bugs, check }) => {
  it.each(Object.entries(bugs))("%s violates %s", async (bug, expected) => {
    expect((await check(bug)).property).toBe(expected)
  })
})

it.each(families.filter(({ name }) => name !== "tutorials/paxos"))("$name passes once repaired", async ({ check }) => {
  expect((await check(undefined, { effort: all ? 1 : 0.03 })).report).toMatch(/^\w+ (passed|holds)/)
})
