/**
 * The suite for the dining philosophers, with TLC's counts for `DiningPhilosophersPCal`, and a seeded bug.
 *
 * @module
 */
import { DiningPhilosophers } from "../../../spec/tla/dining-philosophers.ts"
import { fair, type Model, range, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { diningPhilosophersPage } from "./dining-philosophers.page.ts"

/** Eating leaves the forks clean, so they are never handed over. */
const greedy = ({ philosophers }: { readonly philosophers: number }): Model<DiningPhilosophers> =>
  variant(DiningPhilosophers({ philosophers }), "DiningPhilosophers, who keep clean forks", ({ action }) => ({
    actions: {
      Eat: fair(
        action(
          { p: range(1, philosophers) },
          (s, { p }) => s.pc[p] === "Eat" && { hungry: { [p]: false }, pc: { [p]: "Loop" } },
        ),
        "weak",
      ),
    },
  }))

/** The suite `dining-philosophers`. */
export const diningPhilosophersSuite: Suite = suite({
  name: "tla/dining-philosophers",
  page: diningPhilosophersPage,
  description: "The Chandy–Misra solution of the dining philosophers problem",
  source: "Chandy and Misra, The Drinking Philosophers Problem (1984); specification DiningPhilosophersPCal",
  constants: { philosophers: atLeast(3, "philosophers, and as many forks") },
  // dprint-ignore
  configurations: [
    holds("5-philosophers", "Five philosophers, who repeatedly become hungry", {
      constants: { philosophers: 5 }, model: DiningPhilosophers, distinct: 67, generated: 336, depth: 29,
    }),
    violated("sabotage-clean-forks", "Forks stay clean, so they are never handed over", {
      constants: { philosophers: 3 }, model: greedy, violates: "NobodyStarves", steps: 7,
    }),
  ],
})
