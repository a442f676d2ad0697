import { afterAll, beforeAll, describe, expect, it } from "vitest"
import { explain, type HistoryVerdict, judge } from "../../../model-check/oracle/index.ts"
import { pessimisticLockSuite } from "../../../model-check/suites/lock/pessimistic-lock.ts"
import { raftClusterSuite } from "../../../model-check/suites/replication/raft-cluster.ts"
import { raftReadsSuite } from "../../../model-check/suites/replication/raft-reads.ts"
import { shopSuite } from "../../../model-check/suites/service/shop.ts"
import { Players } from "./players.ts"
import { ScheduledRun } from "./scheduled-run.ts"
import { schedules, unseen } from "./schedules.ts"

/**
 * Timeouts in milliseconds. With the bug every step must complete; without it a step may block, so the wait is short.
 */
const PATIENCE = { broken: 300_000, kept: 500 }

let players: Players
beforeAll(async () => {
  players = await Players.prepare()
})
afterAll(() => players[Symbol.asyncDispose]())

const judged = async (schedule: string, isBroken: boolean): Promise<HistoryVerdict<any, any>> => {
  const { happens, object, processes } = schedules[schedule]!
  const patience = isBroken ? PATIENCE.broken : PATIENCE.kept
  await using run = await ScheduledRun.start(players, { schedule, isBroken, processes, patience })
  // Without the bug, the schedule ends at the first step that the correct protocol prevents.
  await happens(run).catch((cause) => {
    if (isBroken) throw cause
  })
  return judge(object, run.history.operations)
}

describe("the history is inconsistent with the seeded bug, and consistent without it", () => {
  it.each(Object.keys(schedules))("%s", async (name) => {
    const [broken, kept] = await Promise.all([judged(name, true), judged(name, false)])
    expect(broken.verdict).toBe("inconsistent")
    expect(explain(broken)).toMatch(/ (conflict|is impossible), whatever the others were:\n/)
    expect(kept.verdict).toBe("consistent")
  })
})

it("each violating configuration has a schedule, or a reason why no history can reveal it", () => {
  const broken = [raftClusterSuite, raftReadsSuite, pessimisticLockSuite, shopSuite].flatMap((
    { configurations, name },
  ) => configurations.flatMap((one) => one.expected.verdict === "violated" ? [`${name}/${one.name}`] : []))
  expect(broken.filter((name) => !Object.hasOwn(schedules, name)).toSorted()).toEqual(Object.keys(unseen).toSorted())
})
