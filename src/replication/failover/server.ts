/**
 * The server of a failover.
 *
 * @module
 */
import { Schema, Struct } from "effect"
import type { SequentialObject } from "../../history/sequential-object.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { andThen, type AnyProcess, ignore, type MessageContext, type Reaction } from "../../system/process/process.ts"
import { machine, type MachineState } from "../../system/process/shipped-machine.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { withChunkedTransfer } from "../chunked-transfer.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import { primaryBackupServer, primaryBackupState } from "../primary-backup/server.ts"
import { REPLICA_RULE_KEYS, type ReplicaRules } from "../replica-rules.ts"
import { latestResponse, type SessionLimit } from "../sessions.ts"
import type { ReplicaView } from "../view-service.ts"
import { type FailoverHeartbeatRules, HEARTBEAT_RULE_KEYS } from "./heartbeat-rules.ts"
import { FailoverMessage, type LeadMessage } from "./message.ts"
import { enabledSafeguards, SAFEGUARD_KEYS, type Safeguards } from "./safeguards.ts"

/**
 * A {@link primaryBackupServer} that also monitors its peers: the primary its replicas, and each replica the primary.
 * When it suspects one, it asks the manager to lead a view without it.
 *
 * @param definition - its name `self`; all `servers`; the name of the `manager`; the first `view`; the replicated
 *   `object`; the `heartbeat` timing, if failures are detected by heartbeats; the `safeguards` to turn off; and
 *   `maxSessions` ({@link SessionLimit}).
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
    readonly self: string
    readonly servers: ReadonlyArray<string>
    readonly manager: string
    readonly view: ReplicaView
    readonly object: SequentialObject<any, any, any>
    readonly heartbeat?: HeartbeatTiming
    readonly safeguards?: Partial<Safeguards>
  },
) => {
  const { heartbeat, manager, maxSessions, object, safeguards = {}, self, servers, view: first } = knownOptions(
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
    ],
    { safeguards: SAFEGUARD_KEYS },
  )
  const settings = resolveSettings("failoverServer", definition)
  const { chunkedTransfer, reportsHighestSequence, yieldsWhenUnanswered } = settings.rules
  const checksReception = heartbeat !== undefined && settings.rules.checksReception
  const dataCountsAsHeartbeat = heartbeat !== undefined && settings.rules.dataCountsAsHeartbeat
  const enabled = enabledSafeguards(safeguards)
  const others = servers.filter((name) => name !== self)
  const server = machine({
    durable: primaryBackupState.durable,
    volatile: {
      ...primaryBackupState.volatile,
      /**
       * The heartbeats that it has sent while waiting for the manager's response to a suspicion or, without a state,
       * for a heartbeat.
       */
      beatsUnanswered: Schema.optionalKey(Schema.Int),
    },
    messages: FailoverMessage,
    timers: heartbeat === undefined ? others : [...others, "beat"],
  })
  const { broadcast, cancelTimer, next, process, send, setTimer } = server
  type State = MachineState<typeof server>
  const { receive, restart, start } = primaryBackupServer({
    self,
    views: manager,
    view: first,
    object,
    maxSessions,
    // Chunking wraps the whole server, so that a reassembled State reaches the handler below.
    chunkedTransfer: false,
    reportsHighestSequence,
  })

  const isPrimary = ({ sessions, view }: State): boolean => sessions !== null && view.members[0] === self

  const watches = (state: State, name: string): boolean =>
    state.sessions !== null && (isPrimary(state) ? state.view.members.includes(name) : state.view.members[0] === name)

  const watch = (state: State) =>
    next(
      state,
      others.map((name) => watches(state, name) ? setTimer(name, heartbeat?.timeout) : cancelTimer(name)),
    )

  /** Restarts the monitoring timers if a reaction has changed the view. */
  const watching = (before: State, reaction: Reaction<State>): Reaction<State> =>
    andThen(reaction, (after) => after.view.number === before.view.number ? ignore : watch(after))

  const answered = (state: State): State => Struct.omit(state, ["beatsUnanswered"])

  /** A message shows that its sender is up, and that this server can receive. */
  const heard = (state: State, from: string): Reaction<State> => {
    if (watches(state, from)) return next(state, setTimer(from, heartbeat?.timeout))
    return state.sessions === null && state.beatsUnanswered !== undefined ? next(answered(state)) : ignore
  }

  /** Broadcast `Heartbeat`, unless `beatsUnanswered` spans more than two timeouts. Set the timer again. */
  const beat = (state: State) => {
    if (heartbeat === undefined) return next(state)
    // A joining server monitors nobody, so no suspicion would start the count.
    const beatsUnanswered = state.beatsUnanswered ?? (checksReception && state.sessions === null ? 0 : undefined)
    const again = setTimer("beat", heartbeat.period)
    // A server that cannot receive blocks every request. Only its silence gets it removed.
    if ((beatsUnanswered ?? 0) * heartbeat.period > 2 * heartbeat.timeout) return next(state, again)
    const counted = beatsUnanswered === undefined ? state : { ...state, beatsUnanswered: beatsUnanswered + 1 }
    return next(counted, broadcast(others, { _tag: "Heartbeat" }), again)
  }

  const respondImmediately = (state: State, client: string) => {
    const { [client]: waiting, ...unanswered } = state.unanswered
    return waiting === undefined || state.sessions === null
      ? ignore
      : next({ ...state, unanswered }, send(client, latestResponse(state.sessions, client, reportsHighestSequence)))
  }

  const lead = (state: State, without: string | null) =>
    next(state, send(manager, { _tag: "Lead", view: state.view.number, without }))

  const suspect = (server: string) => (state: State): Reaction<State> => {
    const waiting = heartbeat === undefined || !yieldsWhenUnanswered ? state : { beatsUnanswered: 0, ...state }
    // A server that cannot receive suspects the healthy ones, and must not remove them. Compare Raft's pre-vote.
    const requested = checksReception
      ? next(waiting, send(manager, { _tag: "Ping", view: state.view.number, suspect: server }))
      : lead(waiting, server)
    if (enabled.waitsForManager) return requested
    // Without the safeguard, a suspected replica is treated as if it had confirmed.
    const copied = { _tag: "Copied", view: state.view.number, count: state.count }
    return andThen<State>(requested, (state) => receive["Copied"](state, copied, { now: 0, from: server }))
  }

  const inherited = Object.fromEntries(
    Object.entries(receive).map(([tag, on]) => [
      tag,
      (state: State, message: any, context: MessageContext) => watching(state, on(state, message, context)),
    ]),
  )

  const adopt = (
    state: State,
    announcement: { readonly view: ReplicaView },
    context: MessageContext,
  ): Reaction<State> => {
    const { view } = announcement
    // It has been a member throughout, or a view without it would have arrived first. So it has every acknowledged
    // request.
    const isReplica = view.members.indexOf(self) > 0 && state.sessions !== null
    if (isReplica && view.number > state.view.number) return watch({ ...state, view })
    // It has joined, and the primary's State is still to come.
    if (view.members.indexOf(self) > 0 && !view.complete.includes(self)) return ignore
    if (state.sessions === null && view.members[0] === self && !enabled.leadsWithState) {
      return inherited["NewView"]({ ...state, sessions: { object: null, answers: {} } }, announcement, context)
    }
    return inherited["NewView"](state, announcement, context)
  }

  const rules = process({
    initial: start.state,
    /** As the primary, monitor the replicas; as a replica, the primary; otherwise send `Join`. Start the heartbeats. */
    start: () => andThen(start, watch, beat),
    /** Send `Join`, and start the heartbeats. */
    restart: (state, context) => andThen(restart(state, context), beat),
    receive: {
      /** Handle `Copied` and `StateQuery` as in primary-backup. */
      ...inherited,
      /** As in primary-backup: apply it, send `Copy`, and respond once all replicas have confirmed. */
      Request: (state, request, context) => {
        const reaction = receive["Request"](state, request, context)
        return enabled.waitsForCopies ? reaction : andThen(reaction, (state) => respondImmediately(state, context.from))
      },
      /** As in primary-backup: apply the next request of the current view, and reply `Copied`. Count it as a heartbeat. */
      Copy: (state, copy, context) =>
        copy.view < state.view.number && !enabled.fences
          ? next(state, send(context.from, { _tag: "Copied", view: copy.view, count: copy.count }))
          : andThen<State>(
            receive["Copy"](state, copy, context),
            (after) => dataCountsAsHeartbeat ? heard(after, context.from) : ignore,
          ),
      // The manager may already have announced this view, so a state transfer for the current view is accepted too.
      /** Unless the view is older, adopt it with `sessions` and `count`, reply `Copied`, and monitor its primary. */
      State: (state, transfer, context) =>
        inherited["State"]({ ...state, view: { ...state.view, number: state.view.number - 1 } }, transfer, context),
      /**
       * As a replica with a state, adopt a newer view, and monitor its primary. As a joining member, wait for `State`.
       * Otherwise lead the view or send `Join`, as in primary-backup. Clear `beatsUnanswered`.
       */
      NewView: (state, announcement, context) =>
        state.beatsUnanswered === undefined
          ? adopt(state, announcement, context)
          : andThen<State>(
            next(answered(state)),
            (after) => adopt(after, announcement, context),
          ),
      ...heartbeat !== undefined && {
        /** If the sender is monitored, reset its timer. Without a state, clear `beatsUnanswered`. */
        Heartbeat: (state: State, _: unknown, { from }: MessageContext) => heard(state, from),
      },
      ...dataCountsAsHeartbeat && chunkedTransfer && {
        /** Count it as a heartbeat. */
        Chunk: (state: State, _: unknown, { from }: MessageContext) => heard(state, from),
      },
      ...checksReception && {
        /** If `view` is current and `suspect` is still monitored, send `Lead`, asking for a view without it. */
        Pong: (state: State, { suspect, view }: typeof LeadMessage.cases.Pong.Type) =>
          view === state.view.number && watches(state, suspect)
            ? lead(yieldsWhenUnanswered ? { ...state, beatsUnanswered: 0 } : state, suspect)
            : next(answered(state)),
      },
      /** As the primary, become a replica of `to`, and send it `TakeOver`. */
      HandOver: (state, { to, view }) => {
        if (!isPrimary(state)) return ignore
        // From now on it is a replica, and serves no requests.
        const members = [to, ...state.view.members.filter((name) => name !== to)]
        return andThen(
          next({ ...state, view: { ...state.view, members } }, send(to, { _tag: "TakeOver", view })),
          watch,
        )
      },
      /** If `view` is current, send `Lead` to the manager. */
      TakeOver: (state, { view }) => view === state.view.number ? lead(state, null) : ignore,
    },
    timers: {
      /** Send `Lead` to the manager, asking for a view without the suspected server. With heartbeats, `Ping` it first. */
      ...Object.fromEntries(others.map((name) => [name, suspect(name)])),
      ...heartbeat !== undefined && { beat },
    },
    observed: ["sessions"],
  })
  return withSettings(
    chunkedTransfer ? withChunkedTransfer(rules, ["State"]) : rules,
    settings,
    (earlier): AnyProcess => failoverServer({ ...definition, ...earlier }),
  )
}
