/**
 * The suite for chain replication without failures, with TLC's counts for `CR`, and a seeded bug.
 *
 * @module
 */
import { CR, type CRConstants } from "../../../spec/tla/chain-replication.ts"
import { add, append, type Model, names, variant } from "../../../src/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { chainReplicationPage } from "./chain-replication.page.ts"

/** The head serves reads, and can return a value that the tail does not have yet. */
const headReads = (constants: CRConstants): Model<CR> =>
  variant(CR(constants), "CR, whose head reads", ({ action }) => ({
    actions: {
      IssueRead: action({ rid: names("r", constants.reads) }, (_, { rid: id }) => ({
        reqs: add({ id }),
        srvReqs: { 1: append({ id }) },
      })),
    },
  }))

/** The suite `tla/chain-replication`. */
export const chainReplicationSpecificationSuite: Suite = suite({
  name: "tla/chain-replication",
  page: chainReplicationPage,
  description: "Chain replication without failures refines a single server",
  source: "specification CR of the course COL862 (IIT Delhi)",
  constants: {
    servers: atLeast(1, "servers in the chain"),
    values: atLeast(1, "values"),
    reads: atLeast(0, "reads, each of which can be issued any number of times"),
    writes: atLeast(0, "writes, each of which can be issued any number of times"),
  },
  // dprint-ignore
  configurations: [
    // TLC reports 422 states on 15 levels, because it does not count the 596 that violate the constraint.
    holds("2-servers", "Two servers; requests can be repeated", {
      constants: { servers: 2, values: 2, reads: 1, writes: 1 }, model: CR, distinct: 1018, generated: 1955, depth: 16,
      constraint: "each server's queue of requests is bounded",
    }),
    violated("sabotage-head-reads", "The head serves reads", {
      constants: { servers: 2, values: 2, reads: 1, writes: 1 }, model: headReads, violates: "oneServer", steps: 2,
    }),
  ],
})
