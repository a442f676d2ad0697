/**
 * # Proof of Raft's election safety
 *
 * At most one leader per term, for any number of servers with fixed membership. A server votes once per term, and two
 * majorities intersect. The argument needs neither the log nor the state machine, so these are arbitrary: the proof
 * runs their handlers only to show what they do to terms, roles and votes.
 *
 * @module
 */
import { Schema } from "effect"
import { isServedAsRead, tryQuery } from "../../src/history/failed-operation.ts"
import { keyingOf } from "../../src/history/keyed.ts"
import { register } from "../../src/history/sequential-object.ts"
import { parseExact } from "../../src/model/values/exact-json.ts"
import { isDeeperThan } from "../../src/model/values/nesting.ts"
import { hash } from "../../src/replication/raft-cluster/hash.ts"
import { membersOf } from "../../src/replication/raft-cluster/members.ts"
import { raftServer } from "../../src/replication/raft-cluster/server.ts"
import { snapshotText } from "../../src/replication/raft-cluster/snapshot-text.ts"
import { snapshotInterval } from "../../src/replication/raft-cluster/snapshots.ts"
import { raftObject } from "../../src/replication/raft-cluster/state-machine.ts"
import type { State } from "../../src/replication/raft-cluster/state.ts"
import { applyOnce } from "../../src/replication/sessions.ts"
import { named } from "../../src/system/blueprint.ts"
import { ghost, type GhostStep } from "../../src/system/process/ghost.ts"
import { fitting } from "../../src/system/process/message-size.ts"
import { withDerivedField } from "../../src/system/process/valid-change.ts"
import type { ViewOf } from "../../src/system/proof/language.ts"
import { type Proof, proof } from "../../src/system/proof/proof.ts"

/** Only finite instances apply operations to it. */
const object = register(0)

/**
 * The proof that Raft elects at most one leader per term, for any number of servers.
 *
 * @category Proofs
 */
export const raftClusterProof: Proof = proof({ name: "replication/raft-cluster", module: import.meta.url }, (any) => {
  const servers = any.names("s", "servers")
  any.fixed("options", "default")
  const { always, lemma } = any.system({
    processes: servers.map((self) => named(self, raftServer({ self, servers, clients: [], object }))),
    ghosts: {
      // A leader does not keep the votes that elected it, and a candidate's own vote is no message.
      cast: ghost({
        of: servers,
        schema: Schema.Array(Schema.Struct({ term: Schema.Int, candidate: Schema.String })),
        initial: [],
        next: (cast, { reaction: { state: { currentTerm: term, votedFor: candidate } } }: GhostStep<State>) =>
          candidate === null
            ? cast
            : [...cast.filter((vote) => vote.term !== term || vote.candidate !== candidate), { term, candidate }],
      }),
    },
    focus: {
      fields: ["currentTerm", "votedFor", "role", "votes", "term", "voteGranted"],
      messages: ["RequestVote", "Vote", "RequestPreVote", "PreVote"],
      functions: [
        applyOnce,
        fitting,
        hash,
        isDeeperThan,
        isServedAsRead,
        keyingOf,
        parseExact,
        raftObject,
        snapshotInterval,
        snapshotText,
        tryQuery,
        withDerivedField,
      ],
      assuming: [{
        that: "every configuration in a log or a snapshot lists all servers",
        call: membersOf,
        returns: servers,
      }],
    },
  })
  type Server = (typeof servers)[number]

  const hasVoted = (s: ViewOf<typeof always>, voter: Server, term: number, candidate: string) =>
    s.ghost(voter, "cast").some((vote) => vote.term === term && vote.candidate === candidate)

  return {
    electionSafety: always("Each term has at most one leader.", (s) => {
      const leaders = servers.filter((name) => s.state(name).role._tag === "Leader")
      return leaders.every((p) => leaders.every((q) => p === q || s.state(p).currentTerm !== s.state(q).currentTerm))
    }),
    votesAreRemembered: lemma("A server remembers its vote until its term ends.", (s) =>
      servers.every((voter) => {
        const { currentTerm, votedFor } = s.state(voter)
        return s.ghost(voter, "cast").every(({ candidate, term }) =>
          term < currentTerm || (term === currentTerm && candidate === votedFor)
        )
      })),
    oneVotePerTerm: lemma("A server votes for at most one candidate per term.", (s) =>
      servers.every((voter) => {
        const cast = s.ghost(voter, "cast")
        return cast.every((one) => cast.every((other) => one.term !== other.term || one.candidate === other.candidate))
      })),
    sentVotesWereCast: lemma(
      "A server grants only the votes that it has stored.",
      (s) =>
        servers.every((from) =>
          s.sent("Vote", { from }).every(({ term, to, voteGranted }) => !voteGranted || hasVoted(s, from, term, to))
        ),
    ),
    countedVotesWereCast: lemma(
      "A candidate counts only votes for itself in its term, and a leader has a majority of them.",
      (s) =>
        servers.every((self) => {
          const { currentTerm, role } = s.state(self)
          const voters = servers.filter((voter) => hasVoted(s, voter, currentTerm, self))
          if (role._tag === "Leader") return voters.length > servers.length / 2
          return role._tag !== "Candidate" ||
            servers.every((voter) => !role.votes.includes(voter) || voters.includes(voter))
        }),
    ),
  }
})
