import { describe, expect, it } from "vitest"
import { all } from "../../../support/replay.ts"
import { commits } from "./subjects/commits.ts"
import { consensus } from "./subjects/consensus.ts"
import { rafts } from "./subjects/raft.ts"
import { stores } from "./subjects/stores.ts"

/** These bugs need several faults in the right order, and take seconds to find, so only the nightly run tries them. */
const RARE =
  /reuses a ballot|forgets its promise|older state|own state|in the background|its term|twice|longer log|last terms|earlier term|deposed leader|previous term|every append|index alone|beyond the|reads locally/

describe.each([...commits, ...consensus, ...stores, ...rafts])("$name", ({ bugs, check }) => {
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

it("shows both votes of a Raft server that forgets its vote", async () => {
  const { report } = await rafts[0].check("forgets its vote")
  const votes = Array.from(report.matchAll(/(n\d) → (n\d).*isGranted: true, term: (\d+)/g))
  const candidates = Map.groupBy(votes, ([, voter, , term]) => `${voter} ${term}`)
  expect([...candidates.values()].some((group) => new Set(group.map(([, , to]) => to)).size > 1)).toBe(true)
})
