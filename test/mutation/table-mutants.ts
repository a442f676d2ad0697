/**
 * Mutants of split tables, and of their witness.
 *
 * @module
 */

/** The mutants, in the form of `engine-mutants.ts`. */
export const tableMutants = [
  {
    name: "tables: a removed row keeps its fields",
    file: "tables/lazy-tables.ts",
    from: "  for (const child of part.children.values()) clear(child, update)\n",
    to: "",
  },
  {
    name: "tables: a comparison of rows is no read",
    file: "tables/split-model.ts",
    from: "      this.current!.frame(root)\n",
    to: "",
  },
  {
    name: "tables: the witness takes no sample of the states",
    file: "tables/witness.ts",
    from: "number % INTERVAL === 0",
    to: "false",
  },
  {
    name: "tables: the witness accepts any result",
    file: "tables/witness.ts",
    from: "!this.#agrees(call, state, reader, result)",
    to: "false",
  },
]
