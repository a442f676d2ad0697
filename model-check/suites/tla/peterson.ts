/**
 * The suite for Peterson's algorithm, with TLC's counts for `Peterson`, and two seeded bugs: swapped writes, and no
 * `turn`.
 *
 * @module
 */
import { PROCESSES } from "../../../spec/tla/lock.ts"
import { other, Peterson } from "../../../spec/tla/peterson.ts"
import { type Model, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { petersonPage } from "./peterson.page.ts"

/** Checks only mutual exclusion, because the other invariants depend on what the labels mean in `Peterson`. */
const mutualExclusion = ({ properties }: Model<Peterson>) => ({
  mutualExclusion: properties["mutualExclusion"],
})

/** A process gives away the turn before it sets its flag. */
const turnFirst = (): Model<Peterson> =>
  variant(Peterson(), "Peterson, giving way before raising the flag", ({ action }) => ({
    actions: {
      a1: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "a1" && { turn: other(p), pc: { [p]: "a2" } }),
      a2: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "a2" && { flag: { [p]: true }, pc: { [p]: "a3" } }),
    },
    properties: mutualExclusion(Peterson()),
  }))

/** A process waits only for the other's flag, so both can wait forever. */
const flagsOnly = (): Model<Peterson> =>
  variant(Peterson(), "Peterson, waiting for the flag alone", ({ action, deadlockFree }) => ({
    actions: {
      a3: action({ p: PROCESSES }, (s, { p }) => s.pc[p] === "a3" && !s.flag[other(p)] && { pc: { [p]: "cs" } }),
    },
    properties: { deadlockFree: deadlockFree() },
  }))

/** The suite `peterson`. */
export const petersonSuite: Suite = suite({
  name: "tla/peterson",
  page: petersonPage,
  description: "Mutual exclusion of two processes with reads and writes",
  source: "Peterson, Myths about the mutual exclusion problem (1981); specification Peterson",
  constants: {},
  // dprint-ignore
  configurations: [
    holds("2-processes", "No faults", { constants: {}, model: Peterson, distinct: 42, generated: 77, depth: 11 }),
    violated("sabotage-turn-first", "A process gives away the turn before it sets its flag", {
      constants: {}, model: turnFirst, violates: "mutualExclusion", steps: 8,
    }),
    violated("sabotage-flags-only", "A process waits only for the other's flag, so both can wait forever", {
      constants: {}, model: flagsOnly, violates: "deadlockFree", steps: 6,
    }),
  ],
})
