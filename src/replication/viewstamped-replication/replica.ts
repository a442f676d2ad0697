/**
 * The replica of Viewstamped Replication, assembled from the paper's three sub-protocols.
 *
 * @module
 */
import type { SequentialObject } from "../../history/sequential-object.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { roles } from "../../system/composition/role.ts"
import type { AnyProcess } from "../../system/process/process.ts"
import { withSafetyParameters } from "../../system/process/safety-parameters.ts"
import { withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { withChunkedTransfer } from "../chunked-transfer.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import { REPLICA_RULE_KEYS, type ReplicaRules } from "../replica-rules.ts"
import { replicaSet } from "../replica-set.ts"
import { noSessions, type SessionLimit } from "../sessions.ts"
import { validateReplicas } from "./configuration.ts"
import { normalOperation } from "./normal-operation.ts"
import { recoveryProtocol } from "./recovery.ts"
import { primaryOf, type Settings, type ViewstampedRecovery } from "./settings.ts"
import { replica } from "./state.ts"
import { subjectOf } from "./subjects.ts"
import { beat, idlePrimary, monitorPrimary } from "./timers.ts"
import { viewChange } from "./view-change.ts"

/**
 * A Viewstamped Replication replica.
 *
 * @throws InvalidReplicaSet when `self` is not a replica, one is listed twice, or their number is even or below 3.
 *
 * @example The primary logs a request and sends it to the backups.
 * ```ts
 * import { react, register } from "touchstone"
 * import { viewstampedReplica } from "touchstone/replication"
 *
 * const replicas = ["r1", "r2", "r3"]
 * const r1 = viewstampedReplica({ self: "r1", replicas, clients: ["c1"], object: register(0), recovery: "viewOnDisk" })
 * const read = { _tag: "Request", view: 1, sequence: 1, operation: { _tag: "Read" } } as const
 * const asked = react("r1", r1, r1.start.state, { _tag: "Message", message: read }, { now: 0, from: "c1" })
 * asked._tag === "Next" && asked.commands.flatMap((command) => command._tag === "Send" ? [command.to] : []) // => ["r2", "r3"]
 * ```
 *
 * @category Viewstamped Replication
 */
export const viewstampedReplica = (
  definition: SessionLimit & ReplicaRules & {
    /** Its own name. */
    readonly self: string
    /** The names of all 2f + 1 replicas. The first is the primary of view 1. */
    readonly replicas: ReadonlyArray<string>
    /** The clients to notify of new views. */
    readonly clients: ReadonlyArray<string>
    /** The replicated object. */
    readonly object: SequentialObject<any, any, any>
    /** The variant of the recovery protocol. */
    readonly recovery: ViewstampedRecovery
    /**
     * Whether backups acknowledge heartbeats, so that a primary that cannot receive is replaced. Default: true with the
     * profile `full`.
     */
    readonly acknowledgedHeartbeats?: boolean | undefined
    /**
     * With heartbeats, whether the chunks of a log keep a view change from timing out, so that it completes on slow links.
     * Default: true.
     */
    readonly dataCountsAsHeartbeat?: boolean | undefined
    /** The timing in a system with a clock. `viewChangeTimeout` defaults to four times the `timeout`. */
    readonly heartbeats?: HeartbeatTiming & { readonly viewChangeTimeout?: number }
  },
) => {
  const { clients, heartbeats, maxSessions, object, recovery, replicas, self } = knownOptions(
    "viewstampedReplica",
    definition,
    [
      "maxSessions",
      ...REPLICA_RULE_KEYS,
      "acknowledgedHeartbeats",
      "dataCountsAsHeartbeat",
      "self",
      "replicas",
      "clients",
      "object",
      "recovery",
      "heartbeats",
    ],
    { heartbeats: ["period", "timeout", "viewChangeTimeout"] },
  )
  const resolved = resolveSettings("viewstampedReplica", definition)
  const { chunkedTransfer, reportsHighestSequence, acknowledgedHeartbeats, dataCountsAsHeartbeat } = resolved.rules
  validateReplicas(replicas)
  replicaSet(replicas, [self])
  if (heartbeats !== undefined) {
    wholeNumber("heartbeats.period", heartbeats.period)
    wholeNumber("heartbeats.timeout", heartbeats.timeout)
    wholeNumber("heartbeats.viewChangeTimeout", heartbeats.viewChangeTimeout ?? 0)
  }
  const settings: Settings = {
    self,
    replicas,
    others: replicas.filter((name) => name !== self),
    f: (replicas.length - 1) / 2,
    clients,
    object,
    recovery,
    heartbeats,
    // A view change takes up to four message delays, and the heartbeat timeout is only known to cover one.
    viewChangeTimeout: heartbeats && (heartbeats.viewChangeTimeout ?? 4 * heartbeats.timeout),
    isAcknowledged: heartbeats !== undefined && acknowledgedHeartbeats,
    chunksShowProgress: heartbeats !== undefined && chunkedTransfer && dataCountsAsHeartbeat,
    reportsHighestSequence,
  }
  const { next, process } = replica(settings.others)
  const handlers = process({
    initial: {
      recoveries: 0,
      forced: recovery === "viewOnDisk" ? 1 : 0,
      view: 1,
      status: { _tag: "Normal", prepared: {} },
      log: [],
      committed: 0,
      sessions: noSessions(object, maxSessions),
      crashes: {},
    },
    /** As a backup, monitor the primary. As the primary, start the heartbeats. */
    start: (state) => next(state, monitorPrimary(settings, 1), self === primaryOf(settings, 1) ? beat(settings) : []),
    ...roles(normalOperation(settings), viewChange(settings), recoveryProtocol(settings), idlePrimary(settings)),
  })
  // The order of the replicas determines the primary of each view.
  const rules = withSafetyParameters(withSubjects(handlers, subjectOf), () => ({ replicas: replicas.join(", ") }))
  return withSettings(
    chunkedTransfer ? withChunkedTransfer(rules, ["DoViewChange", "StartView", "RecoveryResponse"]) : rules,
    resolved,
    (earlier): AnyProcess => viewstampedReplica({ ...definition, ...earlier }),
  )
}
