/**
 * The abstract Raft, without messages, and a seeded bug for each of its rules.
 *
 * @module
 */
import { Schema } from "effect"
import { Raft, type RaftRule } from "../../../spec/replication/index.ts"
import { type AnyModel, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { holds, type Row, type Suite, violated } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { stepsWhen } from "../restriction.ts"
import { suite } from "../shipped-suite.ts"
import { raftPage } from "./raft.page.ts"

const constants = {
  servers: atLeast(1, "servers"),
  members: atLeast(1, "servers in the initial configuration"),
  terms: atLeast(1, "terms"),
  entries: atLeast(1, "entries in a log, at most"),
  changes: Schema.Boolean.annotate({ description: "whether leaders make membership changes" }),
}

type Constants = ConstantsOf<typeof constants>

/** The row of a Raft that lacks one rule. Only one property is checked. */
const without = (
  name: string,
  rule: RaftRule,
  given: Constants,
  property: string,
  steps: number,
  modelOf: (constants: Constants, missing: RaftRule) => AnyModel = Raft,
): Row<Constants> => {
  const model = (constants: Constants) => {
    const raft = modelOf(constants, rule)
    return variant(
      raft,
      `${raft.name} without ${rule}`,
      () => ({ properties: { [property]: raft.properties[property] } }),
    )
  }
  return violated(name, given, model, property, steps)
}

const base = { servers: 3, members: 3, terms: 3, entries: 2, changes: false }
/** Members change. */
const changing = { ...base, entries: 3, changes: true }

/** A fifth server may become a member. */
const fifth = { ...changing, servers: 5, members: 4 }

/**
 * The scenario of the membership bug of 2015: two leaders each append a change that the other has not seen. With the fix,
 * the second leader first commits a no-op, so logs need three entries. Leaders take turns to keep the model small.
 */
const rivalChanges = (constants: Constants, missing?: RaftRule): AnyModel => {
  const raft = Raft(constants, missing)
  const servers = names("s", constants.servers)
  const witnessed = variant(raft, raft.name, ({ reachable }) => ({
    properties: {
      ...raft.properties,
      rivalChangeCommitted: reachable(({ committed, log }) =>
        committed.some(({ members, term }) => members !== null && term === 2) &&
        servers.some((server) =>
          log[server].some(({ members, term }, index) => members !== null && term === 1 && committed[index]?.term === 2)
        )
      ),
    },
  }))
  return stepsWhen(
    witnessed,
    "rival changes",
    "s1 wins odd terms and s2 even ones; a leader's only command is its no-op",
    {
      win: (_, { s, t }) => s === (t % 2 === 1 ? "s1" : "s2"),
      take: ({ log, term }, { s }) => log[s].at(-1)?.term !== term[s],
    },
  )
}

/** The smallest cluster with the bug of 2015: two removals from four servers leave disjoint majorities. */
const four = { ...changing, servers: 4, members: 4 }

/** The suite `replication/raft`. */
export const raftSuite: Suite = suite({
  name: "replication/raft",
  page: raftPage,
  aliases: ["raft"],
  description: "Raft's elections, log replication and membership changes, as an abstract model without messages",
  source:
    "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), and Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 4",
  constants,
  configurations: [
    holds("3-terms", base, Raft),
    holds("4-terms", { ...base, terms: 4 }, Raft),
    holds("changes", changing, Raft),
    holds("fifth-server", { ...fifth, entries: 2, terms: 2 }, Raft),
    { ...holds("fifth-server-3-terms", { ...fifth, entries: 2 }, Raft), long: true },
    holds("rival-changes", four, rivalChanges),
    without("two-votes", "oneVote", base, "electionSafety", 2),
    without("any-log-wins", "upToDate", base, "leaderCompleteness", 5),
    // Figure 8 of the paper.
    without("earlier-term-committed", "ownTerm", { ...base, terms: 4 }, "leaderCompleteness", 8),
    without("two-changes-at-once", "oneChange", changing, "leaderCompleteness", 5),
    // The bug of 2015: two leaders make one membership change each.
    without("change-before-commit", "committedFirst", { ...fifth, entries: 1 }, "leaderCompleteness", 7),
    // The constants and assumptions of `rival-changes`, which therefore depends on the fix.
    without("rival-changes-before-commit", "committedFirst", four, "leaderCompleteness", 7, rivalChanges),
  ],
})
