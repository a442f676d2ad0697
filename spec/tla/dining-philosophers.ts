/**
 * # Dining philosophers
 *
 * Philosophers sit around a table with a fork between each pair of neighbours, and each needs both forks to eat. This
 * is the solution of Chandy and Misra, *The Drinking Philosophers Problem* (TOPLAS 6(4), 1984), following the TLA+
 * specification `DiningPhilosophersPCal`.
 *
 * A fork is clean or dirty. Eating makes both forks dirty, and a philosopher cleans a dirty fork and hands it to the
 * neighbour. A philosopher that has eaten thus yields to its neighbours, which prevents starvation. Initially each fork
 * is dirty and held by the philosopher with the lower number, so the wait-for graph is acyclic.
 *
 * @module
 */
import { Schema } from "effect"
import { fair, type Model, range, record, type RecordOf, struct, type StructOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"
import { wholeNumber } from "../../src/model/validation/whole-number.ts"

/**
 * The program counter of a philosopher of {@link DiningPhilosophers}.
 *
 * @category Concurrency
 */
export const PhilosopherPc = Schema.Literals(["Loop", "Think", "Eat"])

/**
 * The variables of {@link DiningPhilosophers}. Philosophers and forks are numbered from 1; fork `p` is on the left of
 * philosopher `p`.
 *
 * @category Concurrency
 */
export type DiningPhilosophers = {
  readonly forks: RecordOf<number, StructOf<{ readonly holder: Schema.Schema<number>; readonly clean: Schema.Boolean }>>
  readonly hungry: RecordOf<number, Schema.Boolean>
  readonly pc: RecordOf<number, typeof PhilosopherPc>
}

/**
 * The dining philosophers. All actions are weakly fair for each `p`.
 *
 * | property | formula |
 * |---|---|
 * | `ExclusiveAccess` | neighbours never eat at the same time |
 * | `NobodyStarves` | `∀ p : □◇ ¬hungry[p]` |
 *
 * @category Concurrency
 */
export const DiningPhilosophers = (
  constants: { readonly philosophers: number },
): Model<DiningPhilosophers> => {
  const { philosophers } = knownOptions("DiningPhilosophers", constants, ["philosophers"])
  const P = range(1, wholeNumber("philosophers", philosophers))
  const right = (p: number): number => p === philosophers ? 1 : p + 1
  const left = (p: number): number => p === 1 ? philosophers : p - 1
  const { action, always, infinitelyOften, model } = variables({
    forks: record(P, struct({ holder: Schema.Literals(P), clean: Schema.Boolean })),
    hungry: record(P, Schema.Boolean),
    pc: record(P, PhilosopherPc),
  })
  return model({
    name: "DiningPhilosophers",
    initial: {
      forks: (fork) => ({ holder: fork === 2 ? 1 : fork, clean: false }),
      hungry: () => true,
      pc: () => "Loop",
    },
    actions: {
      Loop: fair(
        action({ p: P }, (s, { p }) => {
          if (s.pc[p] !== "Loop") return false
          const [one, other] = [s.forks[p], s.forks[right(p)]]
          const given = one.holder === p && !one.clean
            ? { [p]: { holder: left(p), clean: true } }
            : other.holder === p && !other.clean
            ? { [right(p)]: { holder: right(p), clean: true } }
            : {}
          const canEat = [one, other].every(({ clean, holder }) => clean && holder === p)
          return { forks: given, pc: { [p]: s.hungry[p] ? canEat ? "Eat" : "Loop" : "Think" } }
        }),
        "weak",
      ),
      Think: fair(
        action({ p: P }, (s, { p }) => s.pc[p] === "Think" && { hungry: { [p]: true }, pc: { [p]: "Loop" } }),
        "weak",
      ),
      Eat: fair(
        action({ p: P }, (s, { p }) =>
          s.pc[p] === "Eat" && {
            hungry: { [p]: false },
            forks: { [p]: { clean: false }, [right(p)]: { clean: false } },
            pc: { [p]: "Loop" },
          }),
        "weak",
      ),
    },
    properties: {
      ExclusiveAccess: always({ p: P }, (s, { p }) => s.pc[p] !== "Eat" || s.pc[right(p)] !== "Eat"),
      NobodyStarves: infinitelyOften({ p: P }, (s, { p }) => !s.hungry[p]),
    },
  })
}
