import { existsSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { all } from "../../support/replay.ts"
import { balancers } from "./subjects/balancers.ts"
import { breakers } from "./subjects/breakers.ts"
import { handlers } from "./subjects/handlers.ts"
import { locks } from "./subjects/locks.ts"
import { optimisticLocks } from "./subjects/optimistic-locks.ts"

describe.each([...locks, ...optimisticLocks, ...handlers, ...balancers, ...breakers])(
  "$name",
  ({ bugs, check, name }) => {
    it("passes", async () => {
      // With less, no execution of that lock has a pause.
      const effort = name === "a majority of three servers" ? 0.1 : 0.03
      expect((await check(undefined, { effort: all ? 3 : effort })).report).toMatch(/^\w+ (passed|holds)/)
    })

    // The nightly run tests every bug; other runs test one per property.
    const sample = Object.entries(bugs).filter(([, of], index) => all || Object.values(bugs).indexOf(of) === index)
    it.each(sample)("if it %s, violates %s", async (bug, expected) => {
      const { property, replay, report } = await check(bug)
      expect(property).toBe(expected)
      expect(report.split("\n").length).toBeLessThanOrEqual(42)
      expect(existsSync(/reference: touchstone\/(\S+)/.exec(report)![1])).toBe(true)
      // An execution that violates progress is long, and slow to trace.
      if (expected === "progress" && !all) return
      expect((await check(bug, { replay: replay! })).report).toBe(report)
    })
  },
)
