/**
 * The suite for a counter under a lock, with Stateright's counts for `increment_lock`, and a seeded bug.
 *
 * @module
 */
import { type IncrementLock, incrementLock } from "../../../spec/stateright/increment.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { incrementLockPage } from "./increment-lock.page.ts"

const constants = { threads: atLeast(1, "threads") }

type Constants = ConstantsOf<typeof constants>

/** A thread acquires the lock even if it is held. */
const locksBlindly = ({ threads }: Constants): Model<IncrementLock> =>
  variant(incrementLock({ threads }), "IncrementLock, locking blindly", ({ action }) => ({
    actions: {
      lock: action(
        { t: names("t", threads) },
        (s, { t }) => s.pc[t] === "lock" && { locked: true, pc: { [t]: "read" } },
      ),
    },
  }))

/** The suite `increment-lock`. */
export const incrementLockSuite: Suite = suite({
  name: "stateright/increment-lock",
  page: incrementLockPage,
  aliases: ["increment-lock"],
  description: "Threads increment a shared counter under a lock",
  source: "the public example increment_lock.rs of Stateright",
  constants,
  configurations: [
    holds("2-threads", { threads: 2 }, incrementLock, 17),
    holds("3-threads", { threads: 3 }, incrementLock, 61),
    holds("4-threads", { threads: 4 }, incrementLock, 257),
    holds("5-threads", { threads: 5 }, incrementLock, 1301),
    violated("sabotage-lock-blindly", { threads: 2 }, locksBlindly, "mutualExclusion", 2),
  ],
})
