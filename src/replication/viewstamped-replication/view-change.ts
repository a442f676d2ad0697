/**
 * View changes: section 4.2 of the paper, whose steps the comments cite.
 *
 * @module
 */
import type { MachineRole } from "../../system/composition/role.ts"
import { andThen, defer, ignore, type Reaction } from "../../system/process/process.ts"
import { viewstampedView } from "./configuration.ts"
import { consistent, crashVectorOf } from "./crash-vectors.ts"
import type { ViewstampedMessage } from "./message.ts"
import { execute } from "./normal-operation.ts"
import { primaryOf, type Settings } from "./settings.ts"
import { constructors, inView, type Replica, type State, type Step } from "./state.ts"
import { beat, monitorPrimary } from "./timers.ts"

const { broadcast, cancelTimer, next, send, setTimer } = constructors

type ViewChange = Extract<State["status"], { readonly _tag: "ViewChange" }>
type DoViewChange = typeof ViewstampedMessage.cases.DoViewChange.Type

/** Whether the change to a view has completed or been superseded. */
const isChangeComplete = ({ status, view: own }: State, view: number): boolean =>
  view < own || (view === own && status._tag === "Normal")

/** Step 1: leaves the current view, and announces the next to the other replicas. */
export const leave = (settings: Settings, state: State, view: number): Step => {
  const lastNormal = state.status._tag === "ViewChange" ? state.status.lastNormal : state.view
  return next(
    inView(settings, state, view, { _tag: "ViewChange", lastNormal, started: [], given: {} }),
    cancelTimer("commit"),
    monitorPrimary(settings, view, settings.viewChangeTimeout),
    broadcast(settings.others, { _tag: "StartViewChange", view }),
  )
}

/** Step 5, and the end of recovery: adopts the primary's log, and acknowledges its uncommitted entries. */
export const adopt = (settings: Settings, state: State, view: number, log: State["log"], committed: number): Step =>
  execute(
    settings,
    inView(settings, { ...state, log }, view, { _tag: "Normal", prepared: {} }),
    committed,
    // An old primary may first learn of a view from its StartView. It must stop its heartbeats, which the backups
    // would attribute to the new primary.
    cancelTimer("commit"),
    monitorPrimary(settings, view),
    log.length > committed ? [send(primaryOf(settings, view), { _tag: "PrepareOk", view, number: log.length })] : [],
  )

/** The rules by which the replicas replace their primary. */
export const viewChange = (settings: Settings): MachineRole<Replica> => {
  const { chunksShowProgress, clients, f, others, replicas, self, viewChangeTimeout } = settings

  /** Handles a view-change message, after joining that view change if another replica started it. */
  const follow = (state: State, view: number, react: (after: State, status: ViewChange) => Step | typeof ignore) => {
    if (state.status._tag === "Recovering") return defer
    if (isChangeComplete(state, view)) return ignore
    const reacting = (after: State) => after.status._tag === "ViewChange" ? react(after, after.status) : ignore
    return view > state.view ? andThen<State>(leave(settings, state, view), reacting) : reacting(state)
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
      settings,
      inView(settings, { ...state, log }, view, { _tag: "Normal", prepared: {} }),
      committed,
      broadcast(others, { _tag: "StartView", view, log, committed }),
      beat(settings),
      broadcast(clients, { _tag: "NewView", view: viewstampedView(replicas, view) }),
    )
  }

  /** Not in the paper: the new primary is making progress, so a backup gives the view change more time. */
  const extendViewChange = (state: State, from: string): Reaction<State> =>
    state.status._tag === "ViewChange" && from === primaryOf(settings, state.view)
      ? next(state, setTimer(from, viewChangeTimeout))
      : ignore

  return {
    receive: {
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
          const own = {
            _tag: "DoViewChange",
            view,
            log,
            lastNormal,
            committed,
            crashes: crashVectorOf(settings, after),
          } as const
          const primary = primaryOf(settings, view)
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
       * Unless recovering, or this view or a later one has started: adopt `log`, execute up to `committed`, and send
       * `PrepareOk` for the rest.
       */
      StartView: (state, { committed, log, view }) =>
        state.status._tag === "Recovering" || isChangeComplete(state, view)
          ? ignore
          : adopt(settings, state, view, log, committed),
      // A long log takes longer to transfer than any fixed timeout, and each further view change would send it again.
      ...chunksShowProgress && {
        /** As the new primary of a view change, broadcast `Heartbeat`. Otherwise treat it as a `Heartbeat`. */
        Chunk: (state, _, { from }) =>
          state.status._tag === "ViewChange" && self === primaryOf(settings, state.view)
            ? next(state, broadcast(others, { _tag: "Heartbeat" }))
            : extendViewChange(state, from),
        /** In a view change, if the sender is the new primary, reset its timer. */
        Heartbeat: (state, _, { from }) => extendViewChange(state, from),
      },
    },
    timers: {
      /** Move to the next view, broadcast `StartViewChange`, and monitor the new primary. */
      ...Object.fromEntries(others.map((name) => [name, (state: State) => leave(settings, state, state.view + 1)])),
    },
  }
}
