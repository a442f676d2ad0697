/**
 * The suite for barriers, with TLC's counts for `Barriers` and `Barrier`, and two seeded bugs.
 *
 * @module
 */
import { Barrier } from "../../../spec/tla/barrier.ts"
import { Barriers } from "../../../spec/tla/barriers.ts"
import { type Model, range, variant } from "../../../src/index.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { barriersPage } from "./barriers.page.ts"

interface Constants {
  readonly processes: number
}

/** A process enters the first critical section without waiting for the lock. */
const unlocked = ({ processes }: Constants): Model<Barriers> =>
  variant(Barriers({ processes }), "Barriers, whose first lock nobody waits for", ({ action }) => ({
    actions: {
      a1: action({ p: range(1, processes) }, (s, { p }) => s.pc[p] === "a1" && { free: false, pc: { [p]: "a2" } }),
    },
  }))

/** A process passes the first gate without waiting. */
const ungated = ({ processes }: Constants): Model<Barriers> =>
  variant(Barriers({ processes }), "Barriers, whose first gate is always open", ({ action }) => ({
    actions: { a6: action({ p: range(1, processes) }, (s, { p }) => s.pc[p] === "a6" && { pc: { [p]: "a7" } }) },
  }))

/** The suite `barriers`. */
export const barriersSuite: Suite = suite({
  name: "tla/barriers",
  page: barriersPage,
  description: "A reusable synchronization barrier, built from semaphores",
  source: "specifications Barrier and Barriers",
  constants: { processes: atLeast(1, "processes") },
  configurations: [
    holds("abstract-6", { processes: 6 }, Barrier, 64, 194, 7),
    holds("6-processes", { processes: 6 }, Barriers, 29279, 104515, 93),
    violated("sabotage-unlocked", { processes: 2 }, unlocked, "LockInv", 4),
    violated("sabotage-open-gate", { processes: 2 }, ungated, "BSpec", 10),
  ],
})
