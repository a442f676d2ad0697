/**
 * Only the conformance tier runs the schedules of seeded bugs. This test needs no processes, so CI can notice a new bug
 * that has no schedule.
 *
 * @module
 */
import { expect, it } from "vitest"
import { pessimisticLockSuite } from "../../../model-check/suites/lock/pessimistic-lock.ts"
import { raftClusterSuite } from "../../../model-check/suites/replication/raft-cluster.ts"
import { raftReadsSuite } from "../../../model-check/suites/replication/raft-reads.ts"
import { shopSuite } from "../../../model-check/suites/service/shop.ts"
import { schedules, unobservable } from "../../conformance/whole/schedules.ts"

it("each violating configuration has a schedule, or a reason why no history can reveal it", () => {
  const broken = [raftClusterSuite, raftReadsSuite, pessimisticLockSuite, shopSuite].flatMap((
    { configurations, name },
  ) => configurations.flatMap((one) => one.expected.verdict === "violated" ? [`${name}/${one.name}`] : []))
  expect(broken.filter((name) => !Object.hasOwn(schedules, name)).toSorted()).toEqual(
    Object.keys(unobservable).toSorted(),
  )
})
