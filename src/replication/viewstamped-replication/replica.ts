/**
 * The replica of Viewstamped Replication.
 *
 * @module
 */
import { Schema } from "effect"
import type { SequentialObject } from "../../history/sequential-object.ts"
import { knownOptions } from "../../model/validation/options.ts"
import { andThen, type AnyProcess, defer, ignore, type Next, type Reaction } from "../../system/process/process.ts"
import { machine, type MachineCommand, type MachineState } from "../../system/process/shipped-machine.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { chunkFields, withChunkedTransfer } from "../chunked-transfer.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import { REPLICA_RULE_KEYS, type ReplicaRules } from "../replica-rules.ts"
import { replicaSet } from "../replica-set.ts"
import {
  applyOnceWithin,
  ClientRequest,
  isApplied,
  latestResponse,
  noSessions,
  type SessionLimit,
  Sessions,
} from "../sessions.ts"
import { UNKNOWN_VIEW } from "../unknown-view.ts"
import { validateReplicas, viewstampedView } from "./configuration.ts"
import { ViewstampedMessage, ViewstampedReplicationMessage } from "./message.ts"

/**
 * The recovery variant, which determines what survives a replica's crash:
 *
 * | | |
 * |---|---|
 * | `"published"` | nothing, as in the paper. **This loses acknowledged operations after two successive crashes** |
 * | `"viewOnDisk"` | its view number, which it forces to disk before it announces that it has left the previous view |
 * | `"crashVectors"` | nothing, but the other replicas record the crash and discard its earlier messages |
 *
 * @category Viewstamped Replication
 */
export type ViewstampedRecovery = "published" | "viewOnDisk" | "crashVectors"

/** A replica's `status`, with the data that only that status needs. */
const Status = Schema.TaggedUnion({
  /** On the primary: each backup's highest acknowledged op-number, if it exceeds the commit-number. */
  Normal: {
    prepared: Schema.Record(Schema.String, Schema.Int),
    /** On the primary: the heartbeats since the last `PrepareOk`, if any. */
    beatsUnanswered: Schema.optionalKey(Schema.Int),
  },
  /** The replicas that have sent `StartViewChange`, and on the new primary the `DoViewChange` messages received. */
  ViewChange: {
    lastNormal: Schema.Int,
    started: Schema.Array(Schema.String),
    given: Schema.Record(Schema.String, ViewstampedMessage.cases.DoViewChange),
  },
  Recovering: {
    responses: Schema.Record(Schema.String, ViewstampedMessage.cases.RecoveryResponse),
    /** The latest view whose `StartView` it has consumed. It must not recover into an earlier one. */
    started: Schema.optionalKey(Schema.Int),
  },
})
type Normal = Extract<typeof Status.Type, { readonly _tag: "Normal" }>
type ViewChange = Extract<typeof Status.Type, { readonly _tag: "ViewChange" }>
type DoViewChange = typeof ViewstampedMessage.cases.DoViewChange.Type
type RecoveryResponse = typeof ViewstampedMessage.cases.RecoveryResponse.Type

/** A message that carries its sender's crash vector. */
interface WithCrashVector {
  readonly crashes: { readonly [replica: string]: number }
}

/** The messages whose senders are not known to have crashed since. Only these form a *crash-consistent* quorum. */
const consistent = <S extends WithCrashVector>(
  messages: { readonly [replica: string]: S },
): ReadonlyArray<[string, S]> =>
  Object.entries(messages).filter(([name, { crashes }]) =>
    Object.values(messages).every((other) => (other.crashes[name] ?? 0) <= (crashes[name] ?? 0))
  )

/** Whether a replica sent one response before another. */
const isOlder = (from: string, one: RecoveryResponse, other: RecoveryResponse): boolean =>
  one.view < other.view || (one.crashes[from] ?? 0) < (other.crashes[from] ?? 0)

/** The pointwise maximum of two crash vectors. */
const merged = (one: WithCrashVector["crashes"], other: WithCrashVector["crashes"]): WithCrashVector["crashes"] =>
  Object.fromEntries(
    Object.keys({ ...one, ...other }).toSorted().map((name) => [name, Math.max(one[name] ?? 0, other[name] ?? 0)]),
  )

const replica = (others: ReadonlyArray<string>) =>
  machine({
    durable: {
      /** The number of restarts, which is the nonce of the latest recovery. */
      recoveries: Schema.Int,
      /** The view number on disk, in the variant `viewOnDisk`. */
      forced: Schema.Int,
    },
    volatile: {
      /** Its view number; 0 while it recovers. */
      view: Schema.Int,
      /** Normal, changing views, or recovering. */
      status: Status,
      /** Its length is the op-number. */
      log: Schema.Array(ClientRequest),
      /** The commit-number: the length of the executed prefix of the log. */
      committed: Schema.Int,
      /** The service state and the client table. */
      sessions: Sessions,
      /** The crash vector, in the variant `crashVectors`. */
      crashes: Schema.Record(Schema.String, Schema.Int),
      ...chunkFields,
    },
    messages: ViewstampedReplicationMessage,
    // One failure-detection timer per peer, and `commit`, on which an idle primary announces the commit-number.
    timers: [...others, "commit"],
  })

/**
 * A Viewstamped Replication replica.
 *
 * @param definition - its name `self`; all 2f + 1 `replicas`, the first being the primary of view 1; the `clients` to
 *   notify of new views; the replicated `object`; the `recovery` variant; `maxSessions` ({@link SessionLimit}); and, in
 *   a system with a clock, the `heartbeats`: their `period` and `timeout`, and a `viewChangeTimeout` (default: four
 *   times the timeout).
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
    readonly self: string
    readonly replicas: ReadonlyArray<string>
    readonly clients: ReadonlyArray<string>
    readonly object: SequentialObject<any, any, any>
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
  const settings = resolveSettings("viewstampedReplica", definition)
  const { chunkedTransfer, reportsHighestSequence, acknowledgedHeartbeats, dataCountsAsHeartbeat } = settings.rules
  validateReplicas(replicas)
  replicaSet(replicas, [self])
  const isAcknowledged = heartbeats !== undefined && acknowledgedHeartbeats
  const f = (replicas.length - 1) / 2
  const others = replicas.filter((name) => name !== self)
  const constructors = replica(others)
  const { broadcast, cancelTimer, next, process, send, setTimer } = constructors
  type State = MachineState<typeof constructors>
  type Commands = ReadonlyArray<MachineCommand<typeof constructors>>
  type Step = Next<State, MachineCommand<typeof constructors>>

  const primaryOf = (view: number): string => viewstampedView(replicas, view).members[0]

  /** Restarts the timer for the primary of a view, and cancels those for all other replicas. */
  const monitorPrimary = (view: number, timeout = heartbeats?.timeout): Commands =>
    others.map((name) => name === primaryOf(view) ? setTimer(name, timeout) : cancelTimer(name))

  /** A view change takes up to four message delays, and the heartbeat timeout is only known to cover one. */
  const viewChangeTimeout = heartbeats && (heartbeats.viewChangeTimeout ?? 4 * heartbeats.timeout)

  /** Schedules the primary's next heartbeat, if heartbeats are configured. */
  const beat: Commands = heartbeats === undefined ? [] : [setTimer("commit", heartbeats.period)]

  /** Executes the newly committed requests. The primary also responds to their clients. */
  const execute = (state: State, committed: number, ...commands: ReadonlyArray<Commands | Commands[number]>): Step => {
    const due = state.log.slice(state.committed, committed)
    // Replicas transfer operations and never serialize the object, so its depth is unlimited.
    const sessions = due.reduce((before, request) => applyOnceWithin(Infinity, object, before, request), state.sessions)
    const answered = self === primaryOf(state.view) ? [...new Set(due.map(({ client }) => client))] : []
    return next(
      { ...state, committed: state.committed + due.length, sessions },
      ...commands,
      answered.map((client) => send(client, latestResponse(sessions, client, reportsHighestSequence))),
      // With heartbeats, this timer is already running.
      answered.length > 0 && heartbeats === undefined ? setTimer("commit") : [],
    )
  }

  /** Moves to a view, and with `viewOnDisk` persists its number. */
  const inView = (state: State, view: number, status: State["status"]): State => ({
    ...state,
    view,
    status,
    forced: recovery === "viewOnDisk" ? view : 0,
  })

  /** Its crash vector, including its own recoveries. */
  const crashes = (state: State): State["crashes"] =>
    recovery === "crashVectors" ? merged(state.crashes, { [self]: state.recoveries }) : {}

  // Section 4.1: normal operation.

  /** Handles a message of the current view in normal status. Drops one of an earlier view, and defers any other. */
  const inNormalView = (state: State, view: number, react: (status: Normal) => Reaction<State>): Reaction<State> =>
    view < state.view ? ignore : view > state.view || state.status._tag !== "Normal" ? defer : react(state.status)

  /** Repeats the primary's announcement for a client that has lost it. A view change ends with a new one anyway. */
  const announceView = (state: State, client: string): Reaction<State> =>
    state.status._tag === "Normal" && self === primaryOf(state.view)
      ? next(state, send(client, { _tag: "NewView", view: viewstampedView(replicas, state.view) }))
      : ignore

  // Section 4.2: view changes.

  /** Whether the change to a view has completed or been superseded. */
  const isChangeComplete = ({ status, view: own }: State, view: number): boolean =>
    view < own || (view === own && status._tag === "Normal")

  /** Step 1: it leaves its view, and tells the others. */
  const leave = (state: State, view: number): Step => {
    const lastNormal = state.status._tag === "ViewChange" ? state.status.lastNormal : state.view
    return next(
      inView(state, view, { _tag: "ViewChange", lastNormal, started: [], given: {} }),
      cancelTimer("commit"),
      monitorPrimary(view, viewChangeTimeout),
      broadcast(others, { _tag: "StartViewChange", view }),
    )
  }

  /** Handles a view-change message, after joining that view change if another replica started it. */
  const follow = (state: State, view: number, react: (after: State, status: ViewChange) => Step | typeof ignore) => {
    if (state.status._tag === "Recovering") return defer
    if (isChangeComplete(state, view)) return ignore
    const reacting = (after: State) => after.status._tag === "ViewChange" ? react(after, after.status) : ignore
    return view > state.view ? andThen<State>(leave(state, view), reacting) : reacting(state)
  }

  /**
   * Step 3: the new primary records a `DoViewChange`. With its own and those of f others, it chooses the latest log.
   */
  const onDoViewChange = (state: State, status: ViewChange, from: string, message: DoViewChange): Step => {
    const all = { ...status.given, [from]: message }
    const quorum = consistent(all).map(([, entry]) => entry)
    if (all[self] === undefined || quorum.length <= f) return next({ ...state, status: { ...status, given: all } })
    const { log } = quorum.reduce((latest, one) =>
      one.lastNormal > latest.lastNormal ||
        (one.lastNormal === latest.lastNormal && one.log.length > latest.log.length)
        ? one
        : latest
    )
    const committed = Math.max(...quorum.map((one) => one.committed))
    const { view } = state
    return execute(
      inView({ ...state, log }, view, { _tag: "Normal", prepared: {} }),
      committed,
      broadcast(others, { _tag: "StartView", view, log, committed }),
      beat,
      broadcast(clients, { _tag: "NewView", view: viewstampedView(replicas, view) }),
    )
  }

  /** Step 5, and the end of recovery: adopts the primary's log, and acknowledges its uncommitted entries. */
  const adopt = (state: State, view: number, log: State["log"], committed: number): Step =>
    execute(
      inView({ ...state, log }, view, { _tag: "Normal", prepared: {} }),
      committed,
      // An old primary may first learn of a view from its StartView. It must stop its heartbeats, which the backups
      // would attribute to the new primary.
      cancelTimer("commit"),
      monitorPrimary(view),
      log.length > committed ? [send(primaryOf(view), { _tag: "PrepareOk", view, number: log.length })] : [],
    )

  /** Not in the paper: the new primary is making progress, so a backup gives the view change more time. */
  const extendViewChange = (state: State, from: string): Reaction<State> =>
    state.status._tag === "ViewChange" && from === primaryOf(state.view)
      ? next(state, setTimer(from, viewChangeTimeout))
      : ignore

  // Section 4.3: recovery.

  /** Whether another replica may crash while this one recovers. */
  const mayOverlap = f > 1

  const resendRecovery = (state: State, replica: string): Step =>
    next(state, send(replica, { _tag: "Recovery", nonce: state.recoveries }))

  const rules = process({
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
    start: (state) => next(state, monitorPrimary(1), self === primaryOf(1) ? beat : []),
    // Section 4.3: recovery. It takes part in nothing until it has the state.
    /** Increment `recoveries`, become `Recovering`, and broadcast `Recovery` with that nonce. */
    restart: (state) => {
      const nonce = state.recoveries + 1
      return next(
        { ...state, recoveries: nonce, view: 0, status: { _tag: "Recovering", responses: {} } },
        broadcast(others, { _tag: "Recovery", nonce }),
      )
    },
    receive: {
      /**
       * As the primary of `view`, append a new request to `log`, and broadcast `Prepare`. For an executed one, repeat
       * the client's latest response. Defer it until the view has started. If `view` is −1, a primary only replies
       * `NewView`.
       */
      Request: (state, { operation, sequence, view }, { from: client }) =>
        view === UNKNOWN_VIEW ? announceView(state, client) : inNormalView(state, view, () => {
          if (self !== primaryOf(view)) return ignore
          const request = { client, sequence, operation }
          if (isApplied(state.sessions, request)) {
            return next(state, send(client, latestResponse(state.sessions, client, reportsHighestSequence)))
          }
          // The request is already in the log, and gets its response when it commits.
          if (state.log.some((entry) => entry.client === client && entry.sequence === sequence)) return ignore
          const log = [...state.log, request]
          return next(
            { ...state, log },
            cancelTimer("commit"),
            beat,
            broadcast(others, { _tag: "Prepare", view, request, number: log.length, committed: state.committed }),
          )
        }),
      /**
       * In the current view, append the request if it is new, execute up to `committed`, reset the primary's timer, and
       * reply `PrepareOk`. Defer it after a gap, or until the view has started.
       */
      Prepare: (state, { committed, number, request, view }, { from: primary }) =>
        inNormalView(state, view, () => {
          // An earlier Prepare is still in flight.
          if (number > state.log.length + 1) return defer
          // The request may already have arrived in the log of a StartView or a RecoveryResponse.
          const log = number > state.log.length ? [...state.log, request] : state.log
          return execute(
            { ...state, log },
            committed,
            monitorPrimary(view),
            send(primary, { _tag: "PrepareOk", view, number }),
          )
        }),
      /**
       * In the current view, record `number`. Execute the requests that f backups have acknowledged, and respond to
       * their clients.
       */
      PrepareOk: (state, { number, view }, { from: backup }) =>
        inNormalView(state, view, ({ beatsUnanswered, ...status }) => {
          if (number <= state.committed) return beatsUnanswered === undefined ? ignore : next({ ...state, status })
          const prepared = { ...status.prepared, [backup]: Math.max(number, status.prepared[backup] ?? 0) }
          // The highest op-number that f backups have acknowledged.
          const committed = Object.values(prepared).toSorted((one, other) => other - one)[f - 1] ?? 0
          const uncommitted = Object.entries(prepared).filter(([, upTo]) => upTo > committed)
          return execute({ ...state, status: { ...status, prepared: Object.fromEntries(uncommitted) } }, committed)
        }),
      /**
       * In the current view, execute up to `committed`, and reset the primary's timer. Defer it until the view has
       * started and `log` is that long. With `acknowledgedHeartbeats`, reply `PrepareOk`.
       */
      Commit: (state, { committed, view }, { from: primary }) =>
        inNormalView(
          state,
          view,
          () =>
            committed > state.log.length
              ? defer
              : execute(
                state,
                committed,
                monitorPrimary(view),
                isAcknowledged ? send(primary, { _tag: "PrepareOk", view, number: committed }) : [],
              ),
        ),

      // Step 2: after StartViewChange from f others, it sends its log to the new primary.
      /**
       * If `view` is newer, move to it, and broadcast `StartViewChange`. With this message from f others, send
       * `DoViewChange` to the new primary. Defer it while recovering.
       */
      StartViewChange: (state, { view }, { from }) =>
        follow(state, view, (after, status) => {
          if (status.started.length === f || status.started.includes(from)) return ignore
          const started = [...status.started, from].toSorted()
          const changing = { ...status, started }
          const all = { ...after, status: changing }
          if (started.length < f) return next(all)
          const { committed, log } = after
          const { lastNormal } = status
          const own = { _tag: "DoViewChange", view, log, lastNormal, committed, crashes: crashes(after) } as const
          const primary = primaryOf(view)
          return self === primary ? onDoViewChange(all, changing, self, own) : next(all, send(primary, own))
        }),
      /**
       * Join the view change, and record the message. With this replica's own and f others, adopt the longest log of
       * the highest `lastNormal`, and execute up to the highest `committed`. Send `StartView` to the backups and
       * `NewView` to the clients.
       */
      DoViewChange: (state, message, { from }) =>
        follow(state, message.view, (after, status) => onDoViewChange(after, status, from, message)),
      /**
       * Unless this view or a later one has started, adopt `log`, execute up to `committed`, and send `PrepareOk` for
       * the rest. While recovering, defer it; but if f + 1 have responded, the sender in an older view, send it
       * `Recovery` again.
       */
      StartView: (state, { committed, log, view }, { from: primary }) => {
        const { status } = state
        if (status._tag !== "Recovering") {
          return isChangeComplete(state, view)
            ? ignore
            : adopt(state, view, log, committed)
        }
        if (view <= (status.started ?? 0)) return ignore
        // It has f + 1 responses and still needs the log, but this primary responded before its view started.
        const isStale = (status.responses[primary]?.view ?? view) < view
        return isStale && Object.keys(status.responses).length > f
          ? resendRecovery({ ...state, status: { ...status, started: view } }, primary)
          : defer
      },
      // A long log takes longer to transfer than any fixed timeout, and each further view change would send it again.
      ...heartbeats !== undefined && chunkedTransfer && dataCountsAsHeartbeat && {
        /** As the new primary of a view change, broadcast `Heartbeat`. Otherwise treat it as a `Heartbeat`. */
        Chunk: (state, _, { from }) =>
          state.status._tag === "ViewChange" && self === primaryOf(state.view)
            ? next(state, broadcast(others, { _tag: "Heartbeat" }))
            : extendViewChange(state, from),
        /** In a view change, if the sender is the new primary, reset its timer. */
        Heartbeat: (state, _, { from }) => extendViewChange(state, from),
      },

      // A recovering primary can no longer lead its view, so its request is deferred until the next one.
      /**
       * Reply `RecoveryResponse`, as the primary with `log` and `committed`. Defer it unless the status is `Normal` and
       * the sender is a backup.
       */
      Recovery: (state, { nonce }, { from }) => {
        const { committed, log, status, view } = state
        if (status._tag !== "Normal" || primaryOf(view) === from) return defer
        const after = recovery === "crashVectors"
          ? { ...state, crashes: merged(state.crashes, { [from]: nonce }) }
          : state
        return next(
          after,
          send(from, {
            _tag: "RecoveryResponse",
            view,
            nonce,
            state: self === primaryOf(view) ? { log, committed } : null,
            crashes: crashes(after),
          }),
        )
      },
      /**
       * While recovering with this `nonce`, record it. With f + 1 responses, including the primary's of their latest
       * view, adopt that log, and if f > 1 broadcast `Recovered`. If `forced` is a later view, start the change to it.
       */
      RecoveryResponse: (state, message, { from }) => {
        if (state.status._tag !== "Recovering" || message.nonce !== state.recoveries) return ignore
        // It may have asked twice, and the older response may arrive last.
        const known = state.status.responses[from]
        if (known !== undefined && isOlder(from, message, known)) return ignore
        const responses = { ...state.status.responses, [from]: message }
        const quorum = consistent(responses)
        const view = Math.max(...quorum.map(([, entry]) => entry.view))
        const primary = quorum.find(([name, entry]) => name === primaryOf(view) && entry.view === view)?.[1].state
        if (quorum.length <= f || primary == null || view < (state.status.started ?? 0)) {
          return next({ ...state, status: { ...state.status, responses } })
        }
        const vector = quorum.reduce((all, [, entry]) => merged(all, entry.crashes), state.crashes)
        const recovered = andThen<State>(
          adopt({ ...state, crashes: vector }, view, primary.log, primary.committed),
          (after) => next(after, mayOverlap ? broadcast(others, { _tag: "Recovered" }) : []),
        )
        // It left that view before it crashed, and must not return to it.
        return state.forced > view ? andThen(recovered, (after) => leave(after, state.forced)) : recovered
      },
      ...mayOverlap && {
        /** While recovering, send `Recovery` to the sender again. */
        Recovered: (state, _, { from }) => state.status._tag === "Recovering" ? resendRecovery(state, from) : ignore,
      },
    },
    timers: {
      /** Move to the next view, broadcast `StartViewChange`, and monitor the new primary. */
      ...Object.fromEntries(others.map((name) => [name, (state: State) => leave(state, state.view + 1)])),
      /**
       * Broadcast `Commit`, and with heartbeats set the timer again. If no backup has responded for the duration of a
       * view change, only set the timer.
       */
      commit: (state: State) => {
        const { committed, status, view } = state
        const commit = broadcast(others, { _tag: "Commit", view, committed })
        if (!isAcknowledged || status._tag !== "Normal") return next(state, commit, beat)
        const { beatsUnanswered = 0 } = status
        // A primary that can send but not receive would otherwise never be suspected.
        if (beatsUnanswered * heartbeats.period > viewChangeTimeout!) return next(state, beat)
        return next({ ...state, status: { ...status, beatsUnanswered: beatsUnanswered + 1 } }, commit, beat)
      },
    },
  })
  return withSettings(
    chunkedTransfer ? withChunkedTransfer(rules, ["DoViewChange", "StartView", "RecoveryResponse"]) : rules,
    settings,
    (earlier): AnyProcess => viewstampedReplica({ ...definition, ...earlier }),
  )
}
