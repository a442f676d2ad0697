/**
 * The suite for a counter under a lock, with Stateright's counts for `increment_lock`, and a seeded bug.
 *
 * @module
 */
import { type IncrementLock, incrementLock } from "../../../spec/stateright/increment.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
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
  description: "Threads increment a shared counter under a lock",
  source: "the public example increment_lock.rs of Stateright",
  constants,
  // dprint-ignore
  configurations: [
    holds("2-threads", "Threads interleave in any order", {
      constants: { threads: 2 }, model: incrementLock, distinct: 17,
    }),
    holds("3-threads", "Threads interleave in any order", {
      constants: { threads: 3 }, model: incrementLock, distinct: 61,
    }),
    holds("4-threads", "Threads interleave in any order", {
      constants: { threads: 4 }, model: incrementLock, distinct: 257,
    }),
    holds("5-threads", "Threads interleave in any order", {
      constants: { threads: 5 }, model: incrementLock, distinct: 1301,
    }),
    violated("sabotage-lock-blindly", "A thread acquires the lock without checking it", {
      constants: { threads: 2 }, model: locksBlindly, violates: "mutualExclusion", steps: 2,
    }),
  ],
})
