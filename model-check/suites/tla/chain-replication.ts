/**
 * Chain replication without failures: the counts that TLC reports for `CR`; and a chain whose head answers reads.
 *
 * @module
 */
import { CR, type CRConstants } from "../../../spec/tla/chain-replication.ts"
import { add, append, type Model, names, variant } from "../../../src/index.ts"
import { holds, type Suite, suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { chainReplicationPage } from "./chain-replication/page.ts"

/** The head reads what the tail does not have yet. */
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
  description: "A chain of servers looks like one, while none fails",
  source: "specification CR of the course COL862 (IIT Delhi)",
  constants: {
    servers: atLeast(1, "servers in the chain"),
    values: atLeast(1, "values"),
    reads: atLeast(0, "reads, each of which is asked for any number of times"),
    writes: atLeast(0, "writes, each of which is asked for any number of times"),
  },
  configurations: [
    // TLC reports 422 states on 15 levels: it does not count the 596 that are outside of the constraint.
    holds("2-servers", { servers: 2, values: 2, reads: 1, writes: 1 }, CR, 1018, 1955, 16),
    violated("sabotage-head-reads", { servers: 2, values: 2, reads: 1, writes: 1 }, headReads, "oneServer", 2),
  ],
})
