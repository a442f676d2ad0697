/**
 * Mutants of the shortcuts on the path of a call of a model function.
 *
 * @module
 */

/** The mutants, in the form of `engine-mutants.ts`. */
export const callMutants = [
  {
    name: "calls: a reused copy of a record is not overwritten",
    file: "memo/numbered-view.ts",
    from: "? filled(copy)",
    to: "? copy",
  },
  {
    name: "calls: any two steps from a state count as equal",
    file: "check/checks.ts",
    from: "if (outcomes[other] === outcomes[index]) return true",
    to: "return true",
  },
  {
    name: "calls: an element that is both added and removed is absent",
    file: "step/updates.ts",
    from: "for (const element of added) writes",
    to: "for (const element of added) if (!removed.includes(element)) writes",
  },
]
