/**
 * Raft's public TLA+ specification, with the state counts that TLC reports, and one seeded bug.
 *
 * @module
 */
import { StandardRaft } from "../../../spec/tla/raft.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
import { holds, violated } from "../rows.ts"
import { standardRaftPage } from "./raft.page.ts"

const constants = {
  servers: atLeast(1, "servers"),
  values: atLeast(0, "values that clients send, each once"),
  elections: atLeast(0, "elections, at most"),
  restarts: atLeast(0, "restarts of servers"),
}

/** A leader commits its whole log without waiting for a majority. */
const commitsAlone = (given: ConstantsOf<typeof constants>): Model<StandardRaft> =>
  variant(StandardRaft(given), "Raft, whose leader commits alone", ({ action }) => ({
    actions: {
      AdvanceCommitIndex: action(
        { i: names("n", given.servers) },
        ({ commitIndex, log, state }, { i }) =>
          state[i] === "Leader" && commitIndex[i] < log[i].length && { commitIndex: { [i]: log[i].length } },
      ),
    },
  }))

const base = { servers: 2, values: 1, elections: 1, restarts: 0 }

/** The suite `tla/raft`. */
export const standardRaftSuite: Suite = suite({
  name: "tla/raft",
  description: "Raft, with a leader that sends one entry at a time",
  source: "module Raft of Vanlightly/raft-tlaplus, after Ongaro's specification",
  constants,
  page: standardRaftPage,
  // dprint-ignore
  configurations: [
    holds("2-servers", "One election", {
      constants: base, model: StandardRaft, distinct: 89, generated: 101, depth: 20,
    }),
    holds("restart", "A server restarts", {
      constants: { ...base, restarts: 1 }, model: StandardRaft, distinct: 302, generated: 441, depth: 21,
    }),
    holds("2-values", "One election, two values", {
      constants: { ...base, values: 2 }, model: StandardRaft, distinct: 1265, generated: 1577, depth: 31,
    }),
    holds("2-elections", "Two elections", {
      constants: { ...base, elections: 2 }, model: StandardRaft, distinct: 2224, generated: 3277, depth: 28,
    }),
    holds("2-elections-2-values", "Two elections, two values", {
      constants: { ...base, elections: 2, values: 2 }, model: StandardRaft,
      distinct: 39870, generated: 61571, depth: 39,
    }),
    holds("3-servers", "Three servers, without values", {
      constants: { ...base, servers: 3, values: 0 }, model: StandardRaft, distinct: 337, generated: 781, depth: 15,
    }),
    violated("sabotage-commits-alone", "The leader commits without a majority", {
      constants: base, model: commitsAlone, violates: "CommittedEntriesReachMajority", steps: 7,
    }),
  ],
})
