/**
 * The system in the proof of Raft's logs: its unknowns, its ghosts and its focus.
 *
 * @module
 */
import { Schema } from "effect"
import type { SequentialObject } from "../../../src/history/sequential-object.ts"
import { range } from "../../../src/model/variables/domain.ts"
import { fillWindow, sendProbe } from "../../../src/replication/raft-cluster/flow-control.ts"
import { mayBeMember, membersOf } from "../../../src/replication/raft-cluster/members.ts"
import type { RaftLogEntry } from "../../../src/replication/raft-cluster/message.ts"
import { needsSnapshot } from "../../../src/replication/raft-cluster/progress.ts"
import { mustCommitInherited } from "../../../src/replication/raft-cluster/replication.ts"
import { type State, termAt } from "../../../src/replication/raft-cluster/state.ts"
import { isApplied } from "../../../src/replication/sessions.ts"
import { named } from "../../../src/system/blueprint.ts"
import { ghost, type GhostStep } from "../../../src/system/process/ghost.ts"
import type { Unknowns } from "../../../src/system/proof/language.ts"
import { anyClient, definitions, withAnyBatches } from "./adapter.ts"

const { Int, String: Name } = Schema

/** Only finite instances apply operations to it. */
const object: SequentialObject<any, any, any> = { initial: null, apply: (last, operation) => [operation, last] }

type Step = GhostStep<State>

const adding = <A>(all: ReadonlyArray<A>, more: ReadonlyArray<A>): ReadonlyArray<A> => [...all, ...more]

/** The ghosts skip the events that add nothing to them, which saves the solver these cases. */
const isOneOf = ({ event }: Step, tags: ReadonlyArray<string>): boolean =>
  tags.includes(event._tag === "Message" ? event.message._tag : event._tag)

const wins = (step: Step): boolean =>
  isOneOf(step, ["Timer", "PreVote", "Vote"]) && step.before.role._tag !== "Leader" &&
  step.reaction.state.role._tag === "Leader"

const proposes = (step: Step): boolean => isOneOf(step, ["Request"]) && step.before.role._tag === "Leader"

/** Declares the system. A position `at` is an index minus one. */
export const logsSystem = (any: Unknowns) => {
  const servers = any.names("s", "servers")
  const clients = any.names("c", "clients")
  const operations = any.names("o", "operations")
  const numbers = range(0, any.integer("largestIndex", 1))
  const clientCode = any.integers("clientCode", clients)
  const operationCode = any.integers("operationCode", operations)
  const takesSnapshots = any.fixed("takesSnapshots", false)
  any.fixed("other options", "default")

  /**
   * One integer for an entry's request, which keeps the ghosts small. The proof holds for all codes, and two entries
   * have the same checksum under all codes only if their requests are equal.
   */
  const checksumOf = ({ request }: RaftLogEntry): number =>
    request === null
      ? 0
      : request.sequence + clientCode(request.client as (typeof clients)[number]) +
        operationCode(request.operation as (typeof operations)[number])

  const { always, lemma } = any.system({
    processes: [
      ...servers.map((self) =>
        named(self, withAnyBatches({ self, servers, clients: [], object, takesSnapshots }, numbers))
      ),
      ...clients.map((self) => named(self, anyClient(servers, operations, numbers))),
    ],
    ghosts: {
      // A leader does not keep the votes that elected it, and a candidate's own vote is no message.
      cast: ghost({
        of: servers,
        schema: Schema.Array(Schema.Struct({ term: Int, candidate: Name })),
        initial: [],
        next: (all, step: Step) => {
          if (!isOneOf(step, ["Timer", "PreVote", "RequestVote"])) return all
          const { currentTerm: term, votedFor: candidate } = step.reaction.state
          return candidate === null ? all : adding(all, [{ term, candidate }])
        },
      }),
      won: ghost({
        of: servers,
        schema: Schema.Array(Int),
        initial: [],
        next: (all, step: Step) => wins(step) ? adding(all, [step.reaction.state.currentTerm]) : all,
      }),
      // A server's log in each term that it has led.
      reigns: ghost({
        of: servers,
        schema: Schema.Array(Schema.Struct({ reign: Int, at: Int, term: Int, checksum: Int })),
        initial: [],
        next: (all, step: Step) => {
          if (!wins(step) && !proposes(step)) return all
          const { currentTerm: reign, log } = step.reaction.state
          return adding(all, log.map((entry, at) => ({ reign, at, term: entry.term, checksum: checksumOf(entry) })))
        },
      }),
      // The positions at which a server has stored an entry during that entry's term.
      held: ghost({
        of: servers,
        schema: Schema.Array(Schema.Struct({ at: Int, term: Int })),
        initial: [],
        next: (all, step: Step) => {
          if (!wins(step) && !proposes(step) && !isOneOf(step, ["Batch"])) return all
          const { currentTerm, log } = step.reaction.state
          return adding(all, log.map(({ term }, at) => ({ at, term })).filter(({ term }) => term === currentTerm))
        },
      }),
    },
    focus: {
      fields: [
        ...[
          "currentTerm",
          "votedFor",
          "role",
          "votes",
          "term",
          "voteGranted",
          "isLoyal",
          "lastLogIndex",
          "lastLogTerm",
        ],
        ...["log", "snapshot", "lastIncludedIndex", "lastIncludedTerm", "request", "client", "sequence", "operation"],
        ...["entries", "prevLogIndex", "prevLogTerm", "commitIndex", "leaderCommit", "matchIndex", "success", "index"],
        ...["candidate", "reign", "at", "checksum"],
      ],
      messages: ["RequestVote", "Vote", "RequestPreVote", "PreVote", "Batch", "Appended", "Request"],
      functions: [isApplied, mayBeMember, mustCommitInherited, needsSnapshot],
      merged: [termAt],
      assuming: [{ that: "every configuration in a log lists all servers", call: membersOf, returns: servers }],
      definitions,
    },
    unreachable: { "s timer lease": "only reads have leases" },
    adapter: {
      behaviour: "flow control sends no snapshot, and that each AppendEntries carries a part of the leader's log " +
        "that starts within that log, with the leader's term and commit index",
      named: { fillWindow, mustCommitInherited, sendProbe },
      excludes: [
        "membership changes",
        "snapshots",
        "reads",
        "applying committed entries",
        "options other than the defaults",
      ],
    },
  })
  return { always, checksumOf, lemma, servers }
}
