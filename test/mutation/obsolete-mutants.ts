/**
 * Mutants of the reduction of obsolete messages. Each omits a check that its soundness depends on.
 *
 * @module
 */

/** The mutants, in the form of `engine-mutants.ts`. */
export const obsoleteMutants = [
  {
    name: "obsolete: a drop is not followed along the edges that are known",
    file: "reduce/obsolete-table.ts",
    from: "    this.#spread(local, column)\n    return OBSOLETE",
    to: "    return OBSOLETE",
  },
  {
    name: "obsolete: earlier drops are not followed along a new edge",
    file: "reduce/obsolete-table.ts",
    from: "if (this.#carry(before, edge, column)) this.#spread(after, column)",
    to: "",
  },
  {
    name: "obsolete: a later state need not ignore the message",
    file: "reduce/obsolete-table.ts",
    from: "    this.#accept(after, column)\n",
    to: "    this.#set(after, column, OBSOLETE)\n",
  },
  {
    name: "obsolete: reads before a drop are forgotten",
    file: "reduce/obsolete-readers.ts",
    from: "if (reader !== undefined) this.#observes(reader)",
    to: "",
  },
  {
    name: "obsolete: parameters that range over the network are not watched",
    file: "reduce/obsolete-readers.ts",
    from: "for (const field of elementFields) this.#read(field, () => reader)",
    to: "",
  },
  {
    name: "obsolete: a state that only obsolete messages keep going is no terminal state",
    file: "explore/obsolete-reduction.ts",
    from: "if (seeksEnds && (kinds & CHANGE) === 0) checks.endUninterrupted(record, kinds)",
    to: "",
  },
  {
    name: "obsolete: step properties are not tried on a stutter",
    file: "reduce/stutter-invariants.ts",
    from: "if (property.about !== \"steps\") continue",
    to: "if (property.about !== \"steps\" || name !== \"\") continue",
  },
]
