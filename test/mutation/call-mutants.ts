/**
 * Mutants of the shortcuts on the path of a call of a model function.
 *
 * @module
 */
import type { EngineMutant } from "./engine-mutants.ts"

/** The mistakes. */
export const callMutants: ReadonlyArray<EngineMutant> = [
  {
    name: "calls: a reused copy of a record is not overwritten",
    file: "ask/numbered-view.ts",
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
    name: "calls: steps from different states count as equal",
    file: "check/checks.ts",
    from: " && parents[other] === parents[index]",
    to: "",
  },
  {
    name: "calls: a reused abstract vector is not cleared",
    file: "check/refinement.ts",
    from: "      for (let word = 0; word < vector.length; word++) vector[word] = 0\n",
    to: "",
  },
  {
    name: "calls: the groups of written fields outlive a change of the predicates",
    file: "check/predicates.ts",
    from: "    this.#groupsByFields.clear()\n",
    to: "",
  },
  {
    name: "calls: an element that is both added and removed is absent",
    file: "step/updates.ts",
    from: "for (const element of added) writes",
    to: "for (const element of added) if (!removed.includes(element)) writes",
  },
]
