import { describe, expect, it } from "vitest"
import { all } from "../../../support/replay.ts"
import { commits } from "./subjects/commits.ts"
import { consensus } from "./subjects/consensus.ts"
import { stores } from "./subjects/stores.ts"

/** These bugs need several faults in the right order, and take seconds to find, so only the nightly run tries them. */
const RARE = /reuses a ballot|forgets its promise|older state|own state|in the background/

describe.each([...commits, ...consensus, ...stores])("$name", ({ bugs, check }) => {
  it("passes", async () => {
    expect((await check(undefined, { effort: all ? 3 : 0.05 })).report).toMatch(/^\w+ passed/)
  })

  const tried = Object.entries(bugs).filter(([bug]) => all || !RARE.test(bug))
  it.each(tried)("if it %s, violates %s", async (bug, expected) => {
    const { property, replay, report } = await check(bug)
    expect(property).toBe(expected)
    expect(report.match(/^ +\d+ ms /gm)!.length).toBeLessThanOrEqual(40)
    expect(report).toMatch(/subjects\/\w+\.ts:\d+/)
    expect((await check(bug, { replay: replay! })).report).toBe(report)
  })
})
