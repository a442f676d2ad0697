import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { LiveCommit, phaseOf } from "../../docs/generator/browser/live-commit.ts"
import { reaching } from "../support/reaching.ts"

const after = (rounds: number, live = new LiveCommit()): LiveCommit => {
  for (let round = 0; round < rounds; round++) live.step()
  return live
}
const phases = ({ nodes }: LiveCommit): ReadonlyArray<string> => nodes.map(phaseOf)

describe("two-phase commit on the home page", () => {
  it("commits in three rounds, and then starts the next transaction", () => {
    expect(after(3).status).toBe("All processes have committed.")
    expect([after(4).transaction, ...phases(after(4))]).toEqual([2, "waiting", "waiting", "waiting"])
  })

  it("blocks while the coordinator is down, and aborts when it restarts without a record", () => {
    const live = after(1)
    live.toggleCrash("coordinator")
    expect(after(20, live).status).toMatch(/^Blocked: p1 and p2 voted yes/)
    live.toggleCrash("coordinator")
    expect(after(1, live).status).toBe("All processes have aborted.")
  })

  it("keeps a logged commit through a crash", () => {
    const live = after(2)
    live.toggleCrash("coordinator")
    expect(after(5, live).status).toBe("Restart the coordinator to continue.")
    live.toggleCrash("coordinator")
    expect(live.status).toBe("All processes have committed.")
  })

  it("aborts while a participant is partitioned", () => {
    const live = new LiveCommit()
    live.togglePartition("p1")
    expect(after(4, live).status).toBe("All processes have aborted.")
  })

  it("never shows two outcomes, and continues after any faults have ended", async () => {
    const click = fc.tuple(
      fc.constantFrom("toggleCrash", "togglePartition"),
      fc.constantFrom("coordinator", "p1", "p2"),
      fc.nat(4),
    )
    const seen = { committed: 0, aborted: 0 }
    const isAtomic = fc.property(fc.nat(3), fc.array(click), (start, clicks) => {
      const live = after(start)
      for (const [toggle, name, rounds] of clicks) {
        live[toggle](name)
        const outcomes = (["committed", "aborted"] as const).filter((one) => phases(live).includes(one))
        expect(outcomes.length).toBeLessThan(2)
        for (const outcome of outcomes) seen[outcome]++
        after(rounds, live)
      }
      for (const { isCrashed, isPartitioned, name } of live.nodes) {
        if (isPartitioned) live.togglePartition(name)
        if (isCrashed) live.toggleCrash(name)
      }
      const { transaction } = live
      expect(after(10, live).transaction).toBeGreaterThan(transaction)
    })
    await fc.assert(isAtomic, reaching(400, { committed: 20, aborted: 20 }, () => seen))
  })
})
