import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { failingTest } from "./unit-tests.ts"

const file = "src/consensus/quorum-system.ts"
const original = readFileSync(file, "utf8")
const tests = ["test/src/consensus/quorum-system.test.ts"]

describe("unit tests", () => {
  it("fail for a mutant, and pass again for the original file", async () => {
    const everyHalf = original.replace("Math.floor(members.length / 2) + 1", "Math.floor(members.length / 2)")
    expect(await failingTest(tests, { file, text: everyHalf })).toMatch(/^quorum systems /)
    // The mutated module must not stay cached.
    expect(await failingTest(tests, undefined)).toBeUndefined()
  })

  it("that cannot be run fail", async () => {
    expect(await failingTest(tests, { file, text: `${original}\nthrow new Error("no")` })).toBe(
      "the tests cannot be run",
    )
  })
})
