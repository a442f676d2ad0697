/**
 * The Raft server, assembled from the rules for elections, replication, membership, snapshots and reads.
 *
 * @module
 */
import { knownOptions } from "../../model/validation/options.ts"
import { roles } from "../../system/composition/role.ts"
import type { Budget } from "../../system/faults/budget.ts"
import { withBatchSize } from "../../system/process/message-size.ts"
import type { AnyProcess } from "../../system/process/process.ts"
import { setOf, withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { withSubjects } from "../../system/process/subjects.ts"
import { withTimerRules } from "../../system/process/timer-rule.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { responseSubject } from "../response-subject.ts"
import { noSessions } from "../sessions.ts"
import { activity } from "./check-quorum.ts"
import { election } from "./election.ts"
import { membership } from "./membership.ts"
import { NESTED_RAFT_KEYS, RAFT_KEYS, type RaftOptions, settingsOf } from "./options.ts"
import { reads } from "./reads.ts"
import { replication } from "./replication.ts"
import { snapshots } from "./snapshots.ts"
import { server } from "./state.ts"
import { timerRulesOf } from "./timing.ts"
import { membershipVariant, replacementsFor } from "./variants.ts"

/**
 * One Raft server: a follower, a candidate or the leader.
 *
 * Its timer `election` starts an election, or makes a leader check its quorum. The timers `heartbeat` and `lease` are
 * the leader's.
 *
 * @throws InvalidBudget, InvalidDefinition
 * @category Raft
 *
 * @example
 * ```ts
 * import { react, register } from "touchstone"
 * import { raftServer } from "touchstone/replication"
 *
 * const server = raftServer({ self: "s1", servers: ["s1", "s2", "s3"], clients: [], object: register(0) })
 * const timeout = react("s1", server, server.start.state, { _tag: "Timer", timer: "election" }, { now: 0 })
 * timeout._tag === "Next" && timeout.commands[0]
 * // => { _tag: "Send", to: "s2", message: { _tag: "RequestPreVote", term: 0, lastLogIndex: 0, lastLogTerm: 0 } }
 * ```
 */
export const raftServer = (
  definition: RaftOptions & {
    /** Its own name. */
    readonly self: string
    /** The clients to which it announces itself as the leader. */
    readonly clients: ReadonlyArray<string>
    /** The last term in which it may be a candidate. Unbounded by default. */
    readonly terms?: Budget | undefined
    /** Whether a follower redirects requests. Defaults to false, since only a {@link raftClient} understands hints. */
    readonly leaderHints?: boolean
    /** @internal */
    readonly compactsByBytes?: boolean
  },
) => {
  knownOptions(
    "raftServer",
    definition,
    [...RAFT_KEYS, "self", "clients", "terms", "leaderHints", "compactsByBytes"],
    NESTED_RAFT_KEYS,
  )
  const resolved = resolveSettings("raftServer", definition, [definition.terms ?? "unbounded", definition.changes ?? 0])
  const settings = settingsOf(definition, resolved.rules, replacementsFor(definition, resolved.rules))
  const { lastTerm, lease, maxSessions, members, object } = settings
  const sessions = noSessions(object, maxSessions)
  const process = server.process({
    initial: {
      currentTerm: 0,
      votedFor: null,
      snapshot: { lastIncludedIndex: 0, lastIncludedTerm: 0, sessions, members },
      log: [],
      role: { _tag: "Follower" },
      // The server may have granted a lease just before it crashed.
      isLoyal: lease > 0,
      commitIndex: 0,
      sessions,
    },
    // Each role sees the state that the previous ones leave: terms come first, and a learner is promoted last.
    ...roles(
      ...election(settings),
      activity,
      replication(settings),
      snapshots(settings),
      membershipVariant(membership(settings), resolved.rules),
      reads(settings),
    ),
    exhausted: ({ currentTerm, role }) => role._tag !== "Leader" && lastTerm > 0 && currentTerm >= lastTerm,
  })
  // Servers recover from any loss, so an absent one needs only the latest message of each kind.
  const superseding = withSubjects(
    process,
    (message) =>
      message._tag === "Response" || message._tag === "SessionExpired" ? responseSubject(message) : message._tag,
  )
  // This server would keep the members in its log, but an added one would count the majorities of the new list.
  const fixed = withSafetyParameters(superseding, () => settings.changes === 0 ? { members: setOf(members) } : {})
  const batching = withBatchSize(fixed, { bytes: settings.batchBytes, option: "limits.batchBytes" })
  return withSettings(
    withTimerRules(batching, timerRulesOf(lease)),
    { ...resolved, features: settings.isRead === undefined ? [] : ["reads"] },
    (earlier): AnyProcess => raftServer({ ...definition, ...earlier }),
  )
}
