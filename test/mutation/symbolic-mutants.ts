/**
 * Mutants of symbolic search.
 *
 * @module
 */

const CASES = "symbolic/case-analysis.ts"
const EXAMINER = "symbolic/examiner.ts"

/** The mutants, in the form of `engine-mutants.ts`. */
export const symbolicMutants = [
  {
    name: "symbolic: a function sees values outside the projection as zeros",
    file: CASES,
    from: "      if (pattern[field] !== ANY) return\n",
    to: "      if (field >= 0) return\n",
  },
  {
    name: "symbolic: a check that reads outside its projection is not repeated",
    file: CASES,
    from: "        isComplete = false\n",
    to: "",
  },
  {
    name: "symbolic: a step that a predicate does not see is never examined",
    file: EXAMINER,
    from: "rejectStutter.has(predicate) || ",
    to: "",
  },
  {
    name: "symbolic: a write to an unread field always changes the state",
    file: "symbolic/cubes.ts",
    from: "operation === SET ? read !== ANY : operand > 0",
    to: "operation === SET || operand > 0",
  },
  {
    name: "symbolic: a bounded count ends the search",
    file: "symbolic/reachability.ts",
    from: "overflowed.length === 0 && ",
    to: "",
  },
  {
    name: "symbolic: a step that a bound dropped is not fired again",
    file: "symbolic/reachability.ts",
    from: "overflowed.length > 0 ? undefined : ",
    to: "",
  },
  {
    name: "symbolic: the children of a node under construction are collected",
    file: "symbolic/saturation.ts",
    from: "      for (const value of frame.values) yield frame.children[value]\n",
    to: "",
  },
  {
    name: "symbolic: an abandoned property holds",
    file: EXAMINER,
    from: "    this.undecided.set(property, READS_TOO_MUCH)\n",
    to: "",
  },
]
