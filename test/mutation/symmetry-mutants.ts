/**
 * Mutants of symmetry reduction. Random models notice all but one of them.
 *
 * @module
 */

const PROOF = "reduce/equivariance.ts"
const ORBITS = "reduce/orbits.ts"
const OCCURRENCES = "reduce/name-occurrences.ts"
const NAMES = "state/symmetric-names.ts"

/** The mutants, in the form of `engine-mutants.ts`. */
export const symmetryMutants = [
  {
    name: "symmetry: a resumed run keeps the read whose choice has changed",
    file: "reduce/permuted-run.ts",
    from: "trail[end + DEPTH] <= shared",
    to: "trail[end + DEPTH] <= shared + 1",
  },
  {
    name: "symmetry: a resumed run does not show the reads that it skips",
    file: "reduce/permuted-run.ts",
    from: "      this.#show(trail[end + READ], trail[end + NUMBER])\n",
    to: "",
  },
  {
    name: "symmetry: a run is resumed beyond a query",
    file: "reduce/permuted-run.ts",
    from: "permutation !== undefined && this.#queried.length === 0",
    to: "permutation !== undefined",
  },
  {
    name: "symmetry: a new enumeration resumes the last one",
    file: "reduce/backtracking.ts",
    from: "    this.#shared = -1\n",
    to: "",
  },
  {
    name: "symmetry: an example keeps the names of the state that was explored",
    file: "check/checks.ts",
    from: "{ parameters: error.parameters, renaming: error.permutation }",
    to: "{ parameters: error.parameters }",
  },
  {
    name: "symmetry: an example is sought only in the state that was explored",
    file: PROOF,
    from: "if (result === call.example ||",
    to: "if (call.example !== undefined ||",
  },
  {
    name: "symmetry: an example begins as the behaviour that was explored",
    file: "reduce/permuted-trace.ts",
    from: "[facts.field(field, permutation), facts.number(field, number, permutation)]",
    to: "[field, number]",
  },
  {
    name: "symmetry: declared symmetry is not verified",
    file: PROOF,
    from: "      this.#checkAll(subject)\n",
    to: "",
  },
  {
    name: "symmetry: only one permutation is tried",
    file: PROOF,
    from: "if (!permutation.next()) break",
    to: "if (tried > 0) break",
  },
  {
    name: "symmetry: a result counts as verified beyond its read set",
    file: PROOF,
    from: "this.#leaves.push(items === this.#size ? node : -node)",
    to: "this.#leaves.push(items === this.#size ? node : Math.abs(node))",
  },
  {
    name: "symmetry: the reads of permuted runs are not recorded",
    file: PROOF,
    from: "if (!call.direct || call.memberTree > 0 || this.#calls.auditor.needsReads) this.#reads.log(!call.direct)",
    to: "this.#reads.clear(); this.#run.evaluate(call, UNRECORDED); this.#reads.log(!call.direct)",
  },
  {
    name: "symmetry: the premise of a tick is not proved",
    file: PROOF,
    from: "this.#proved(subject.premise ?? subject)",
    to: "subject.premise === undefined ? this.#proved(subject) : 0",
  },
  {
    name: "symmetry: the memo ignores how many copies a bag has",
    file: "reduce/permuted-run.ts",
    from: "      if (copies > 1) node = memo.next(node, -copies)\n",
    to: "",
  },
  {
    name: "symmetry: classes are not split by later reads",
    file: PROOF,
    from: "known === undefined ? isWide : this.#size > classifiedAt",
    to: "known === undefined && isWide && classifiedAt === 0",
  },
  {
    name: "symmetry: a step may write anything for other names",
    file: PROOF,
    from: "    if (written.length !== after.length) return false\n",
    to: "    if (written.length !== after.length) return false\n    if (written.length > 0) return true\n",
  },
  {
    name: "symmetry: unread names are assumed to be fixed points",
    file: PROOF,
    from: "permutation.complete(this.#assertFixed)",
    to: "permutation.complete(() => {})",
  },
  {
    name: "symmetry: a parameter's domain need not be symmetric",
    file: PROOF,
    from: `throw this.#asymmetry("it is not defined for all of them")`,
    to: "return subject",
  },
  {
    name: "symmetry: the instances over a set need not be closed under permutation",
    file: "reduce/instance-closure.ts",
    from: "if (isOverSet) this.#checkIndependent(name)",
    to: "",
  },
  {
    name: "symmetry: an initial state may be special",
    file: "reduce/symmetry.ts",
    from: "if (known.has(text(image))) return",
    to: "if (text(image) !== undefined) return",
  },
  {
    name: "symmetry: ties between names are not broken",
    file: ORBITS,
    from: "if (this.#targetCell() === undefined) this.#visitLeaf()",
    to: "if (words.length > 0) this.#visitLeaf()",
  },
  {
    name: "symmetry: only one of the tied names is tried first",
    file: ORBITS,
    from: "for (const first of cell) {",
    to: "for (const first of cell.slice(0, 1)) {",
  },
  {
    name: "symmetry: the order of the names decides which tie is broken",
    file: ORBITS,
    from: "if (target >= 0 && rank[name] >= rank[target]) continue",
    to: "if (target >= 0) continue",
  },
  {
    name: "symmetry: orders with different fingerprints count as automorphic",
    file: ORBITS,
    from: "earlier.find(({ hi, lo }) => lo === leaf.lo && hi === leaf.hi)",
    to: "earlier.at(0)",
  },
  {
    name: "symmetry: the last order counts, and not the least fingerprint",
    file: ORBITS,
    from: "    if (this.#isFound && (lo > this.lo || (lo === this.lo && hi >= this.hi))) return\n",
    to: "",
  },
  {
    name: "symmetry: fields added to the layout are not indexed",
    file: OCCURRENCES,
    from: "if (this.#settled !== this.#layout.settled) this.#index()",
    to: "if (this.#settled < 0) this.#index()",
  },
  {
    name: "symmetry: a word keeps its id when its layout changes",
    file: OCCURRENCES,
    from: "? this.#wordIds[at] : ++this.#lastWordId",
    to: "? this.#wordIds[at] : at + 1",
  },
  {
    name: "symmetry: the delta cache ignores the content's number",
    file: OCCURRENCES,
    from: "if (deltas[place + DELTA_CONTENT] !== number || deltas[place + DELTA_CODE] !== code) {",
    to: "if (deltas[place + DELTA_CODE] !== code) {",
  },
  {
    name: "symmetry: the delta cache survives renumbering",
    file: OCCURRENCES,
    from: "    this.#deltas?.fill(0)\n",
    to: "",
  },
  {
    name: "symmetry: names with equal signatures count as interchangeable",
    file: ORBITS,
    from: "        if (this.#shared[name] === 0 && this.#shared[first] === 0) continue\n",
    to: "        if (first < name) continue\n",
  },
  {
    name: "symmetry: a list that stands for a set is not sorted again",
    file: NAMES,
    from: "      this.areSets.set(listKey, true)\n      return sorted",
    to: "      return items",
  },
  {
    name: "symmetry: every list stands for a set",
    file: NAMES,
    from: "      this.areSets.set(listKey, false)\n",
    to: "",
  },
  {
    name: "symmetry: the signature of a set depends on its order",
    file: NAMES,
    from: "`{${parts.toSorted().join()}}`",
    to: "`{${parts.join()}}`",
  },
  {
    name: "symmetry: an element of a set is counted",
    file: "reduce/fact-permutation.ts",
    from: "return isBag && number > 0 ?",
    to: "return isBag || number > 0 ?",
  },
  {
    name: "symmetry: keys are not names",
    file: NAMES,
    from: "put(image, renamed[at],",
    to: "put(image, key,",
  },
]
