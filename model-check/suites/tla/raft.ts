/**
 * Raft's public TLA+ specification, with the state counts that TLC reports, and one seeded bug.
 *
 * @module
 */
import { StandardRaft } from "../../../spec/tla/raft.ts"
import { type Model, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { suite } from "../measured-suite.ts"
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
  configurations: [
    holds("2-servers", base, StandardRaft, 89, 101, 20),
    holds("restart", { ...base, restarts: 1 }, StandardRaft, 302, 441, 21),
    holds("2-values", { ...base, values: 2 }, StandardRaft, 1265, 1577, 31),
    holds("2-elections", { ...base, elections: 2 }, StandardRaft, 2224, 3277, 28),
    holds("2-elections-2-values", { ...base, elections: 2, values: 2 }, StandardRaft, 39870, 61571, 39),
    holds("3-servers", { ...base, servers: 3, values: 0 }, StandardRaft, 337, 781, 15),
    violated("sabotage-commits-alone", base, commitsAlone, "CommittedEntriesReachMajority", 7),
  ],
})
