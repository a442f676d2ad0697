/**
 * Raft, before anybody sends a message; and what each of its rules is for.
 *
 * @module
 */
import { Schema } from "effect"
import { Raft, type RaftRule } from "../../../spec/replication/index.ts"
import { variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Row, type Suite, suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { raftPage } from "./raft/page.ts"

const constants = {
  servers: atLeast(1, "servers"),
  members: atLeast(1, "servers that are members at first"),
  terms: atLeast(1, "terms"),
  entries: atLeast(1, "entries that a log may have"),
  changes: Schema.Boolean.annotate({ description: "whether leaders also change the members" }),
}

type Constants = ConstantsOf<typeof constants>

/** The row of a Raft without one of its rules, of whose properties only one is looked at. */
const without = (name: string, rule: RaftRule, given: Constants, property: string, steps: number): Row<Constants> => {
  const model = (constants: Constants) => {
    const raft = Raft(constants, rule)
    return variant(
      raft,
      `${raft.name} without ${rule}`,
      () => ({ properties: { [property]: raft.properties[property]! } }),
    )
  }
  return violated(name, given, model, property, steps)
}

const base = { servers: 3, members: 3, terms: 3, entries: 2, changes: false }
/** Members change. */
const changing = { ...base, entries: 3, changes: true }

/** A fifth server may become a member. */
const fifth = { ...changing, servers: 5, members: 4 }

/** The suite `replication/raft`. */
export const raftSuite: Suite = suite({
  name: "replication/raft",
  page: raftPage,
  aliases: ["raft"],
  description: "What Raft does to the logs of its servers, without messages",
  source:
    "Ongaro and Ousterhout, In search of an understandable consensus algorithm (2014); Ongaro, Consensus: bridging theory and practice (2014), section 4.1",
  constants,
  configurations: [
    holds("3-terms", base, Raft, 14821, 68956, 12),
    holds("4-terms", { ...base, terms: 4 }, Raft, 89221, 426793, 13),
    holds("changes", changing, Raft, 154126, 1007629, 17),
    holds("fifth-server", { ...fifth, entries: 2, terms: 2 }, Raft, 116397, 999997, 15),
    { ...holds("fifth-server-3-terms", { ...fifth, entries: 2 }, Raft, 1549401, 13811209, 17), long: true },
    without("two-votes", "oneVote", base, "electionSafety", 2),
    without("any-log-wins", "upToDate", base, "leaderCompleteness", 5),
    // Figure 8 of the paper.
    without("earlier-term-committed", "ownTerm", { ...base, terms: 4 }, "leaderCompleteness", 8),
    without("two-changes-at-once", "oneChange", changing, "leaderCompleteness", 5),
    // The mistake of 2015: two leaders change the members, each once.
    without("change-before-commit", "committedFirst", { ...fifth, entries: 1 }, "leaderCompleteness", 7),
  ],
})
