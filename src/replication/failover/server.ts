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
import { resolveSettings } from "../../system/rules/settings.ts"
import { withSettings } from "../../system/rules/with-settings.ts"
import { withChunkedTransfer } from "../chunked-transfer.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import { primaryBackupServer, primaryBackupState } from "../primary-backup/server.ts"
import { REPLICA_RULE_KEYS, type ReplicaRules } from "../replica-rules.ts"
import { latestResponse, type SessionLimit } from "../sessions.ts"
import type { ReplicaView } from "../view-service.ts"
import { FailoverMessage } from "./message.ts"
import { ALL_SAFEGUARDS, SAFEGUARD_KEYS, type Safeguards } from "./safeguards.ts"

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
  definition: SessionLimit & ReplicaRules & {
    readonly self: string
    readonly servers: ReadonlyArray<string>
    readonly manager: string
    readonly view: ReplicaView
    readonly object: SequentialObject<any, any, any>
    readonly heartbeat?: HeartbeatTiming
    /**
     * With heartbeats, whether a server stops sending them while the manager does not answer its suspicion, so that a
     * server that cannot receive is replaced. Default: true with the profile `full`.
     */
    readonly yieldsWhenUnanswered?: boolean | undefined
    readonly safeguards?: Partial<Safeguards>
  },
) => {
  const { heartbeat, manager, maxSessions, object, safeguards = {}, self, servers, view: first } = knownOptions(
    "failoverServer",
    definition,
    [
      "maxSessions",
      ...REPLICA_RULE_KEYS,
      "yieldsWhenUnanswered",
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
  const enabled = { ...ALL_SAFEGUARDS, ...safeguards }
  const others = servers.filter((name) => name !== self)
  const server = machine({
    durable: primaryBackupState.durable,
    volatile: {
      ...primaryBackupState.volatile,
      /** The heartbeats since it reported a suspicion, until the manager responds. */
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
    chunkedTransfer,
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

  /** Broadcast `Heartbeat`, unless a suspicion has had no response for two timeouts. Set the timer again. */
  const beat = (state: State) => {
    if (heartbeat === undefined) return next(state)
    const { beatsUnanswered } = state
    const again = setTimer("beat", heartbeat.period)
    // A server that cannot receive suspects the others, and is promoted. Only its silence gets it replaced.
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
    const requested = lead(
      heartbeat === undefined || !yieldsWhenUnanswered ? state : { beatsUnanswered: 0, ...state },
      server,
    )
    if (enabled.waitsForManager) return requested
    // Without the safeguard, a suspected replica is treated as if it had confirmed.
    const copied = { _tag: "Copied", view: state.view.number, count: state.count }
    return andThen<State>(requested, (state) => receive["Copied"]!(state, copied, { now: 0, from: server }))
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
      return inherited["NewView"]!({ ...state, sessions: { object: null, answers: {} } }, announcement, context)
    }
    return inherited["NewView"]!(state, announcement, context)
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
        const reaction = receive["Request"]!(state, request, context)
        return enabled.waitsForCopies ? reaction : andThen(reaction, (state) => respondImmediately(state, context.from))
      },
      /** As in primary-backup: apply the next request of the current view, and reply `Copied`. */
      Copy: (state, copy, context) =>
        copy.view < state.view.number && !enabled.fences
          ? next(state, send(context.from, { _tag: "Copied", view: copy.view, count: copy.count }))
          : receive["Copy"]!(state, copy, context),
      // The manager may already have announced this view, so a state transfer for the current view is accepted too.
      /** Unless the view is older, adopt it with `sessions` and `count`, reply `Copied`, and monitor its primary. */
      State: (state, transfer, context) =>
        inherited["State"]!({ ...state, view: { ...state.view, number: state.view.number - 1 } }, transfer, context),
      /**
       * As a replica with a state, adopt a newer view, and monitor its primary. As a joining member, wait for `State`.
       * Otherwise lead the view or send `Join`, as in primary-backup. Clear `beatsUnanswered`.
       */
      NewView: (state, announcement, context) =>
        state.beatsUnanswered === undefined
          ? adopt(state, announcement, context)
          : andThen<State>(
            next(Struct.omit(state, ["beatsUnanswered"])),
            (after) => adopt(after, announcement, context),
          ),
      ...heartbeat !== undefined && {
        /** If the sender is monitored, reset its timer. */
        Heartbeat: (state: State, _: unknown, { from }: MessageContext) =>
          watches(state, from) ? next(state, setTimer(from, heartbeat.timeout)) : ignore,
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
      /** Send `Lead` to the manager, asking for a view without the suspected server. */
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
