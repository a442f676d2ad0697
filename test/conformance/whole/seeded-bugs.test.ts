import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { explain, type HistoryVerdict, judge } from "../../../model-check/oracle/index.ts"
import { HostPool } from "./host-pool.ts"
import { ScheduledRun } from "./scheduled-run.ts"
import { schedules } from "./schedules.ts"

/**
 * Timeouts in milliseconds. With the bug every step must complete; without it a step may block, so the wait is short.
 */
const TIMEOUTS = { broken: 300_000, kept: 500 }

let hosts: HostPool
beforeAll(async () => {
  hosts = await HostPool.prepare()
})
afterAll(() => hosts[Symbol.asyncDispose]())

const judged = async (schedule: string, isBroken: boolean): Promise<HistoryVerdict<any, any>> => {
  const { script, object, processes } = schedules[schedule]
  const timeout = isBroken ? TIMEOUTS.broken : TIMEOUTS.kept
  await using run = await ScheduledRun.start(hosts, { schedule, isBroken, processes, timeout })
  // Without the bug, the schedule ends at the first step that the correct protocol prevents.
  await script(run).catch((cause) => {
    if (isBroken) throw cause
  })
  return judge(object, run.history.operations)
}

describe("the history is inconsistent with the seeded bug, and consistent without it", () => {
  it.each(Object.keys(schedules))("%s", async (name) => {
    const [broken, correct] = await Promise.all([judged(name, true), judged(name, false)])
    expect(broken.verdict).toBe("inconsistent")
    expect(explain(broken)).toMatch(/ (conflict|is impossible), whatever the others were:\n/)
    expect(correct.verdict).toBe("consistent")
  })
})
