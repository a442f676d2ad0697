/**
 * The suite for barriers, with TLC's counts for `Barriers` and `Barrier`, and two seeded bugs.
 *
 * @module
 */
import { Barrier } from "../../../spec/tla/barrier.ts"
import { Barriers } from "../../../spec/tla/barriers.ts"
import { type Model, range, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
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
  // dprint-ignore
  configurations: [
    holds("abstract-6", "The abstract barrier", {
      constants: { processes: 6 }, model: Barrier, distinct: 64, generated: 194, depth: 7,
    }),
    holds("6-processes", "Two chambers with semaphores", {
      constants: { processes: 6 }, model: Barriers, distinct: 29279, generated: 104515, depth: 93,
    }),
    violated("sabotage-unlocked", "No process waits for the lock", {
      constants: { processes: 2 }, model: unlocked, violates: "LockInv", steps: 4,
    }),
    violated("sabotage-open-gate", "The first gate is always open", {
      constants: { processes: 2 }, model: ungated, violates: "BSpec", steps: 10,
    }),
  ],
})
