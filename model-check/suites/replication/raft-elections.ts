/**
 * Raft's elections under partial network partitions.
 *
 * @module
 */
import { Schema } from "effect"
import { RaftElections } from "../../../spec/replication/index.ts"
import type { Suite } from "../../suite-definition/suite.ts"
import { atLeast } from "../constants.ts"
import { holds, violated } from "../rows.ts"
import { suite } from "../shipped-suite.ts"
import { raftElectionsPage } from "./raft-elections.page.ts"

const constants = {
  servers: atLeast(1, "servers"),
  links: Schema.Array(Schema.String).annotate({ description: "the working links, such as s1-s2" }),
  preVote: Schema.Boolean.annotate({
    description: "whether a server collects pre-votes before it starts a new term",
  }),
  checkQuorum: Schema.Boolean.annotate({ description: "whether a leader steps down if it cannot reach a majority" }),
}

const plain = { preVote: false, checkQuorum: false }
const repaired = { preVote: true, checkQuorum: true }

/** The example of Howard and Abraham: three fully connected servers, and two more with one link each. */
const outsiders = { servers: 5, links: ["s1-s2", "s1-s3", "s2-s3", "s2-s4", "s3-s5"] }
/** Only the central server reaches a majority. */
const star = { servers: 5, links: ["s1-s2", "s1-s3", "s1-s4", "s1-s5"] }
/** The fewest servers with which plain Raft finds no leader. */
const row = { servers: 4, links: ["s1-s2", "s2-s3", "s3-s4"] }

/** The suite `replication/raft-elections`. */
export const raftElectionsSuite: Suite = suite({
  name: "replication/raft-elections",
  description: "Raft's leader election under partial network partitions, with and without pre-vote and check-quorum",
  source: "Howard and Abraham, Raft does not guarantee liveness in the face of network faults (2020)",
  constants,
  page: raftElectionsPage,
  // dprint-ignore
  configurations: [
    violated("outsiders", "Two servers have one link each", {
      constants: { ...outsiders, ...plain }, model: RaftElections, violates: "ledInTheEnd", steps: 10, kind: "flawed",
    }),
    violated("row", "Four servers in a line", {
      constants: { ...row, ...plain }, model: RaftElections, violates: "ledInTheEnd", steps: 7, kind: "flawed",
    }),
    holds("star", "A star: all links go to one server", { constants: { ...star, ...plain }, model: RaftElections }),
    violated("star-only-pre-vote", "The same, with pre-vote only", {
      constants: { ...star, ...plain, preVote: true }, model: RaftElections, violates: "ledInTheEnd", steps: 0,
    }),
    violated("outsiders-only-check-quorum", "Two servers have one link each, with check-quorum only", {
      constants: { ...outsiders, ...plain, checkQuorum: true }, model: RaftElections,
      violates: "ledInTheEnd", steps: 10, kind: "flawed",
    }),
    holds("outsiders-repaired", "Two servers have one link each, with both options", {
      constants: { ...outsiders, ...repaired }, model: RaftElections,
    }),
    holds("row-repaired", "Four servers in a line, with both options", {
      constants: { ...row, ...repaired }, model: RaftElections,
    }),
    holds("star-repaired", "A star, with both options", { constants: { ...star, ...repaired }, model: RaftElections }),
  ],
})
