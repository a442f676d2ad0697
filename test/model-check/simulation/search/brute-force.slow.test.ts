import * as fc from "fast-check"
import { expect, it } from "vitest"
import { simulate } from "../../../../model-check/simulation/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { all } from "../../../support/replay.ts"
import { bruteForce } from "../brute-force.ts"
import { type Program, programs, scenarioOf } from "../random-program.ts"

/** A program with more schedules is replaced by another. */
const maxExecutions = all ? 1_000 : 400

/** A connection can break in the instant in which the last process gives up its call. */
const ABANDONED_CALL: Program = {
  processes: [[{ op: "call", calls: [{ remote: 0, method: "take" }], timeout: 1 }]],
  ordered: false,
  restart: false,
  faults: { late: 0, lost: 1, pause: 0, crash: 0, maxDelay: 1 },
}

// The long tier multiplies the count by ten, which gives 2,000 programs without shared memory.
it.each([
  { shares: false, count: all ? 200 : 50 },
  { shares: true, count: 50 },
])("finds the outcomes of a brute-force enumeration (shared memory: $shares)", async ({ count, shares }) => {
  const seen = { late: 0, lost: 0, pause: 0, crash: 0, racy: 0, reduced: 0 }
  await fc.assert(
    fc.property(programs(shares), async (program) => {
      const { faults } = program
      const runs = []
      for (const isolated of shares ? [false] : [false, true]) {
        const outcomes = new Set<string>()
        const result = await simulate(scenarioOf(program, outcomes), {
          faults,
          isolated,
          maxExecutions,
          maxSeconds: 500,
        })
        fc.pre(result.executions < maxExecutions)
        runs.push({ outcomes, ...result })
      }
      const expected = bruteForce(program)
      for (const { outcomes, reason, verdict, violation, warnings = [] } of runs) {
        // A program may call no remote, or give a fault nothing to act on.
        const gap = warnings.find(({ kind }) => kind === "noInterleaving" || kind === "unusedBudget")
        const passed = gap !== undefined && reason === gap.message ? "incomplete" : "holds"
        expect(violation?.kind ?? verdict).toBe(expected.canDeadlock ? "deadlock" : passed)
        expect([...outcomes.difference(expected.outcomes)]).toEqual([])
        // The search stops at a deadlock.
        expect(expected.canDeadlock ? [] : [...expected.outcomes.difference(outcomes)]).toEqual([])
      }
      for (const fault of ["late", "lost", "pause", "crash"] as const) seen[fault] += faults[fault]
      if (expected.outcomes.size > 1) seen.racy++
      if (shares || runs[1].executions < runs[0].executions) seen.reduced++
    }),
    {
      ...reaching<[Program]>(count, { late: 1, lost: 1, pause: 1, crash: 1, racy: 1, reduced: 1 }, () => seen),
      examples: [[ABANDONED_CALL] as [Program]],
    },
  )
})
