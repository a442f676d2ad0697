/**
 * The abstract Raft, without messages, and a seeded bug for each of its rules.
 *
 * @module
 */
import { Schema } from "effect"
import { Raft, type RaftRule } from "../../../spec/replication/index.ts"
import { type AnyModel, names, variant } from "../../../src/index.ts"
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import type { Row, Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { stepsWhen } from "../restriction.ts"
import { holds, violated, type Violation } from "../rows.ts"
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
  description: string,
  { model: modelOf = Raft, rule, ...row }: Violation<Constants> & {
    readonly rule: RaftRule
    readonly model?: (constants: Constants, missing: RaftRule) => AnyModel
  },
): Row<Constants> => {
  const model = (constants: Constants) => {
    const raft = modelOf(constants, rule)
    return variant(
      raft,
      `${raft.name} without ${rule}`,
      () => ({ properties: { [row.violates]: raft.properties[row.violates] } }),
    )
  }
  return violated(name, description, { ...row, model })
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
  description: "Raft's elections, log replication and membership changes, as an abstract model without messages",
  source:
    "Ongaro and Ousterhout, In Search of an Understandable Consensus Algorithm (2014), and Ongaro, Consensus: Bridging Theory and Practice (2014), chapter 4",
  constants,
  // dprint-ignore
  configurations: [
    holds("3-terms", "Up to three elections", { constants: base, model: Raft }),
    holds("4-terms", "Up to four elections", { constants: { ...base, terms: 4 }, model: Raft }),
    holds("changes", "Servers leave and rejoin", { constants: changing, model: Raft }),
    holds("fifth-server", "A fifth server joins", { constants: { ...fifth, entries: 2, terms: 2 }, model: Raft }),
    holds("fifth-server-3-terms", "A fifth server joins, with three elections", {
      constants: { ...fifth, entries: 2 }, model: Raft, long: true,
    }),
    holds("rival-changes", "Two leaders each change the membership", { constants: four, model: rivalChanges }),
    without("two-votes", "A server votes twice in one term", {
      rule: "oneVote", constants: base, violates: "electionSafety", steps: 2, kind: "seeded",
    }),
    without("any-log-wins", "A server votes for an outdated log", {
      rule: "upToDate", constants: base, violates: "leaderCompleteness", steps: 5, kind: "seeded",
    }),
    // Figure 8 of the paper.
    without("earlier-term-committed", "A leader commits an earlier term's entry by counting its copies", {
      rule: "ownTerm", constants: { ...base, terms: 4 }, violates: "leaderCompleteness", steps: 8, kind: "seeded",
    }),
    without("two-changes-at-once", "A leader makes two concurrent membership changes", {
      rule: "oneChange", constants: changing, violates: "leaderCompleteness", steps: 5, kind: "seeded",
    }),
    // The bug of 2015: two leaders make one membership change each.
    without("change-before-commit", "A leader changes the membership before its first commit", {
      rule: "committedFirst", constants: { ...fifth, entries: 1 }, violates: "leaderCompleteness", steps: 7,
      kind: "seeded",
    }),
    // The constants and assumptions of `rival-changes`, which therefore depends on the fix.
    without("rival-changes-before-commit", "The same, without the fix of 2015", {
      rule: "committedFirst", constants: four, model: rivalChanges, violates: "leaderCompleteness", steps: 7,
      kind: "seeded",
    }),
  ],
})
