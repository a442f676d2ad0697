/**
 * Normal operation: section 4.1 of the paper.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { defer, ignore, type Reaction } from "../../system/process/process.ts"
import { applyOnceWithin, isApplied, latestResponse } from "../sessions.ts"
import { UNKNOWN_VIEW } from "../unknown-view.ts"
import { viewstampedView } from "./configuration.ts"
import { primaryOf, type Settings } from "./settings.ts"
import { type Commands, constructors, type Replica, type State, type Step } from "./state.ts"
import { beat, monitorPrimary } from "./timers.ts"

const { broadcast, cancelTimer, next, send, setTimer } = constructors

type Normal = Extract<State["status"], { readonly _tag: "Normal" }>

/** Executes the newly committed requests. The primary also responds to their clients. */
export const execute = (
  settings: Settings,
  state: State,
  committed: number,
  ...commands: ReadonlyArray<Commands | Commands[number]>
): Step => {
  const { heartbeats, object, reportsHighestSequence, self } = settings
  const due = state.log.slice(state.committed, committed)
  // Replicas transfer operations and never serialize the object, so its depth is unlimited.
  const sessions = due.reduce((before, request) => applyOnceWithin(Infinity, object, before, request), state.sessions)
  const answered = self === primaryOf(settings, state.view) ? [...new Set(due.map(({ client }) => client))] : []
  return next(
    { ...state, committed: state.committed + due.length, sessions },
    ...commands,
    answered.map((client) => send(client, latestResponse(sessions, client, reportsHighestSequence))),
    // With heartbeats, this timer is already running.
    answered.length > 0 && heartbeats === undefined ? setTimer("commit") : [],
  )
}

/** Handles a message of the current view in normal status. Drops one of an earlier view, and defers any other. */
const inNormalView = (state: State, view: number, react: (status: Normal) => Reaction<State>): Reaction<State> => {
  if (view < state.view) return ignore
  return view === state.view && state.status._tag === "Normal" ? react(state.status) : defer
}

/** The rules by which the primary orders requests, and the backups log them. */
export const normalOperation = (settings: Settings): MachineRole<Replica> => {
  const { f, isAcknowledged, others, replicas, reportsHighestSequence, self } = settings

  /** Repeats the primary's announcement for a client that has lost it. A view change ends with a new one anyway. */
  const announceView = (state: State, client: string): Reaction<State> =>
    state.status._tag === "Normal" && self === primaryOf(settings, state.view)
      ? next(state, send(client, { _tag: "NewView", view: viewstampedView(replicas, state.view) }))
      : ignore

  return {
    receive: {
      /**
       * As the primary of `view`, append a new request to `log`, and broadcast `Prepare`. For an executed one, repeat
       * the client's latest response. Defer it until the view has started. If `view` is −1, a primary only replies
       * `NewView`.
       */
      Request: (state, { operation, sequence, view }, { from: client }) =>
        view === UNKNOWN_VIEW ? announceView(state, client) : inNormalView(state, view, () => {
          if (self !== primaryOf(settings, view)) return ignore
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
            beat(settings),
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
            settings,
            { ...state, log },
            committed,
            monitorPrimary(settings, view),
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
          return execute(
            settings,
            { ...state, status: { ...status, prepared: Object.fromEntries(uncommitted) } },
            committed,
          )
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
                settings,
                state,
                committed,
                monitorPrimary(settings, view),
                isAcknowledged ? send(primary, { _tag: "PrepareOk", view, number: committed }) : [],
              ),
        ),
    },
  }
}
