import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { explain, type HistoryVerdict, judge } from "../../../model-check/oracle/index.ts"
import { pessimisticLockSuite } from "../../../model-check/suites/lock/pessimistic-lock.ts"
import { raftClusterSuite } from "../../../model-check/suites/replication/raft-cluster.ts"
import { raftReadsSuite } from "../../../model-check/suites/replication/raft-reads.ts"
import { shopSuite } from "../../../model-check/suites/service/shop.ts"
import { HostPool } from "./host-pool.ts"
import { ScheduledRun } from "./scheduled-run.ts"
import { schedules, unobservable } from "./schedules.ts"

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

it("each violating configuration has a schedule, or a reason why no history can reveal it", () => {
  const broken = [raftClusterSuite, raftReadsSuite, pessimisticLockSuite, shopSuite].flatMap((
    { configurations, name },
  ) => configurations.flatMap((one) => one.expected.verdict === "violated" ? [`${name}/${one.name}`] : []))
  expect(broken.filter((name) => !Object.hasOwn(schedules, name)).toSorted()).toEqual(
    Object.keys(unobservable).toSorted(),
  )
})
