/**
 * The server of a failover, assembled from the rules for replicas, heartbeats and switchovers.
 *
 * @module
 */
import type { SequentialObject } from "../../history/sequential-object.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { wholeNumber } from "../../model/validation/whole-number.ts"
import { overriding } from "../../system/composition/overriding.ts"
import { withForcedReceipts } from "../../system/process/forced-receipts.ts"
import { withProbes } from "../../system/process/probes.ts"
import type { AnyProcess } from "../../system/process/process.ts"
import { withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { withChunkedTransfer } from "../chunked-transfer.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import { primaryBackupHandlers } from "../primary-backup/server.ts"
import { REPLICA_RULE_KEYS, type ReplicaRules } from "../replica-rules.ts"
import type { SessionLimit } from "../sessions.ts"
import type { ReplicaView } from "../view-service.ts"
import { type FailoverHeartbeatRules, HEARTBEAT_RULE_KEYS } from "./heartbeat-rules.ts"
import { heartbeats } from "./heartbeats.ts"
import { replica } from "./replica.ts"
import { SAFEGUARD_KEYS, type Safeguards } from "./safeguards.ts"
import { type Handlers, serverMachine } from "./state.ts"
import { switchover } from "./switchover.ts"
import { heartbeatsVariant, serverVariant } from "./variants.ts"

/**
 * A server that replicates as a {@link primaryBackupServer} does, and also monitors its peers: the primary its
 * replicas, and each replica the primary. When it suspects one, it asks the manager to lead a view without it.
 *
 * @example A replica that suspects the primary asks to be promoted.
 * ```ts
 * import { react, register } from "touchstone"
 * import { failoverServer, firstView } from "touchstone/replication"
 *
 * const servers = ["s1", "s2"]
 * const view = firstView(servers, servers)
 * const replica = failoverServer({ self: "s2", servers, manager: "manager", view, object: register(0) })
 * const reaction = react("s2", replica, replica.start.state, { _tag: "Timer", timer: "s1" }, { now: 0 })
 * reaction._tag === "Next" && reaction.commands[0]
 * // => { _tag: "Send", to: "manager", message: { _tag: "Lead", view: 1, without: "s1" } }
 * ```
 *
 * @category Failover
 */
export const failoverServer = (
  definition: SessionLimit & ReplicaRules & FailoverHeartbeatRules & {
    /** Its own name. */
    readonly self: string
    /** The names of all servers. */
    readonly servers: ReadonlyArray<string>
    /** The name of the manager. */
    readonly manager: string
    /** The first view. */
    readonly view: ReplicaView
    /** The replicated object. */
    readonly object: SequentialObject<any, any, any>
    /** The `period` and `timeout` in ticks, if failures are detected by heartbeats. */
    readonly heartbeat?: HeartbeatTiming
    /** The safeguards to turn off, as `false`. */
    readonly safeguards?: Partial<Safeguards>
    /** @internal */
    readonly rejoinsAfterProbation?: boolean
  },
) => {
  const { heartbeat, manager, maxSessions, object, self, servers, view } = knownOptions(
    "failoverServer",
    definition,
    [
      "maxSessions",
      ...REPLICA_RULE_KEYS,
      ...HEARTBEAT_RULE_KEYS,
      "self",
      "servers",
      "manager",
      "view",
      "object",
      "heartbeat",
      "safeguards",
      "rejoinsAfterProbation",
    ],
    { safeguards: SAFEGUARD_KEYS },
  )
  const settings = resolveSettings("failoverServer", definition)
  const { rules } = settings
  if (heartbeat !== undefined) {
    wholeNumber("heartbeat.period", heartbeat.period)
    wholeNumber("heartbeat.timeout", heartbeat.timeout)
  }
  const others = servers.filter((name) => name !== self)
  const server = serverMachine(heartbeat === undefined ? others : [...others, "beat"])
  const primaryBackup = primaryBackupHandlers({
    self,
    views: manager,
    first: view,
    object,
    maxSessions,
    reportsHighestSequence: rules.reportsHighestSequence,
  })
  const own = replica({ server, primaryBackup, self, others, manager, timeout: heartbeat?.timeout })
  const handlers = overriding<Handlers>(
    own.handlers,
    heartbeat === undefined ? {} : heartbeatsVariant(heartbeats(own, heartbeat), rules, own, heartbeat),
    switchover(own),
  )
  const process = server.process({
    initial: primaryBackup.initial,
    ...serverVariant(handlers, rules, own),
    observed: ["sessions"],
  })
  // Chunking wraps the whole server, so that a reassembled State reaches the replica's handler.
  const chunked = rules.chunkedTransfer ? withChunkedTransfer(process, ["State"]) : process
  // A restarted replica would accept its view's State again, and so go back before the requests that it has confirmed.
  const deployed = withForcedReceipts(chunked, ["State", "Chunk"])
  return withSettings(
    heartbeat === undefined
      ? withProbes(deployed)
      : withSubjects(deployed, ({ _tag }) => _tag === "Heartbeat" ? _tag : undefined),
    settings,
    (earlier): AnyProcess => failoverServer({ ...definition, ...earlier }),
  )
}
