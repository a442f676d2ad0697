/**
 * Mutants of the member trees, and of their audits.
 *
 * @module
 */

/** The mutants, in the form of `engine-mutants.ts`. */
export const memberMutants = [
  {
    name: "members: the copies in a bag are not told apart",
    file: "memo/member-trees.ts",
    from: "      if (copies > 1) list.push(-copies)\n",
    to: "",
  },
  {
    name: "members: a count ignores the copies in a bag",
    file: "memo/recorder.ts",
    from: "count += this.loaded(side, field)",
    to: "count += Math.min(1, this.loaded(side, field))",
  },
  {
    name: "members: a count is not logged",
    file: "memo/recorder.ts",
    from: "    this.endQuery(side, number, count)\n",
    to: "",
  },
  {
    name: "members: a query is not logged",
    file: "memo/recorder.ts",
    from: "    if (!this.#logsAbsent) this.endQuery(side, number)\n",
    to: "",
  },
  {
    name: "members: a query is not logged under symmetry",
    file: "reduce/read-set.ts",
    from: "        if (!logsAbsent) log.push(read, 0)\n",
    to: "",
  },
  {
    name: "members: the symmetry check's reads are not logged",
    file: "reduce/equivariance.ts",
    from: " || call.memberTree > 0",
    to: "",
  },
  {
    name: "members: reads are logged only for the audits",
    file: "memo/call-cache.ts",
    from: "memoized.memberTree > 0 || this.layout.holdsInstances",
    to: "this.layout.holdsInstances",
  },
  {
    name: "members: a count stands for the elements",
    file: "memo/member-trees.ts",
    from: "!query.isCount && ",
    to: "",
  },
  {
    name: "members: a query stands for the elements of the other state",
    file: "memo/member-trees.ts",
    from: "((-1 - mark) & 1) === (read & 1) && ",
    to: "",
  },
  {
    name: "members: a query stands for any element",
    file: "memo/member-trees.ts",
    from: " && isMatch(query, read >> 1)",
    to: "",
  },
  {
    name: "members: a query of the next state reads the present one",
    file: "memo/member-trees.ts",
    from: "const side = ((-1 - read) & 1) as Side",
    to: "const side = 0",
  },
  {
    name: "members: a counting query adds each element again",
    file: "memo/set-queries.ts",
    from: " || query.isCount",
    to: "",
  },
  {
    name: "members: emptied trees keep their roots",
    file: "memo/member-trees.ts",
    from: "    this.#roots.fill(0)\n",
    to: "",
  },
  {
    name: "members: emptied trees keep their further children",
    file: "memo/member-trees.ts",
    from: "    this.#children.keep(() => false)\n",
    to: "",
  },
  {
    name: "members: results outlive a new variation",
    file: "memo/member-trees.ts",
    from: "variations + constants.lateFinds",
    to: "constants.lateFinds",
  },
  {
    name: "members: results outlive a late constant",
    file: "memo/member-trees.ts",
    from: "variations + constants.lateFinds",
    to: "variations",
  },
  {
    name: "members: a revisit adds its path to emptied trees",
    file: "memo/member-trees.ts",
    from: "this.walk(tree, path) >= 0",
    to: "this.walk(tree, path) >= -1",
  },
  {
    name: "members: hits are only sampled although all calls are to be audited",
    file: "memo/call-cache.ts",
    from: " && !orders.auditsAll",
    to: "",
  },
  {
    name: "members: the order of reads is not checked",
    file: "memo/member-trees.ts",
    from: "!isExtended && path.some",
    to: "false && path.some",
  },
  {
    name: "members: the reads of trials are dropped",
    file: "memo/call-auditor.ts",
    from: "this.#caller.recorder.log.push(read, 0)",
    to: "void read",
  },
  {
    name: "members: a miss is audited only if it is sampled",
    file: "memo/call-auditor.ts",
    from: "!direct || memberTree > 0",
    to: "!direct",
  },
  {
    name: "members: the first calls get no purity check",
    file: "memo/call-cache.ts",
    from: "this.#checked(memoized) ?? this.call(memoized)",
    to: "this.#proverOf(memoized)?.evaluate(memoized) ?? this.call(memoized)",
  },
  {
    name: "members: hits are not sampled for purity",
    file: "memo/call-auditor.ts",
    from: "? \"purity\" : undefined",
    to: "? undefined : undefined",
  },
  {
    name: "members: hits are not sampled for identity",
    file: "memo/call-auditor.ts",
    from: " === 0) return \"identity\"",
    to: " === -1) return \"identity\"",
  },
  {
    name: "members: hits are not sampled for order",
    file: "memo/call-auditor.ts",
    from: " === 0) return \"order\"",
    to: " === -1) return \"order\"",
  },
  {
    name: "members: results that alternate are not all sampled for order",
    file: "memo/call-auditor.ts",
    from: "hits % INTERVAL % SHUFFLE_EVERY",
    to: "hits % SHUFFLE_EVERY",
  },
]
