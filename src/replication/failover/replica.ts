/**
 * The rules of a failover server: primary-backup replication, in which the primary and its replicas monitor each other.
 * A failure detector takes the place of the leases of the paper.
 *
 * @module
 */
import { andThen, type AnyProcess, ignore, type Next, type Reaction } from "../../system/process/process.ts"
import { installState } from "../primary-backup/server.ts"
import type { Handlers, ServerMachine, State } from "./state.ts"

/** The handlers of a server, with the definition and the steps on which heartbeats and switchovers build. */
export const replica = (definition: {
  readonly server: ServerMachine
  readonly primaryBackup: AnyProcess
  readonly self: string
  readonly others: ReadonlyArray<string>
  readonly manager: string
  /** The ticks of silence after which a peer is suspected. Without it, a failure detector fires the timers. */
  readonly timeout: number | undefined
}) => {
  const { manager, others, primaryBackup, self, server, timeout } = definition
  const { cancelTimer, next, send, setTimer } = server

  const isPrimary = ({ sessions, view }: State): boolean => sessions !== null && view.members[0] === self

  /** The primary monitors its replicas, and a replica the primary. A server without a state monitors nobody. */
  const watches = (state: State, name: string): boolean =>
    state.sessions !== null && (isPrimary(state) ? state.view.members.includes(name) : state.view.members[0] === name)

  /** Restarts the timers of the monitored servers, and cancels the others. */
  const watch = (state: State): Next<State> =>
    next(state, others.map((name) => watches(state, name) ? setTimer(name, timeout) : cancelTimer(name)))

  /** Asks to lead the next view. */
  const lead = (state: State, without: string | null): Next<State> =>
    next(state, send(manager, { _tag: "Lead", view: state.view.number, without }))

  const handlers = {
    /** As the primary, monitor the replicas; as a replica, the primary; otherwise send `Join`. */
    start: (): Next<State> => andThen(primaryBackup.start, watch),
    /** Send `Join`, and take no part until a `State` arrives. */
    restart: primaryBackup.restart,
    receive: {
      /**
       * Defer it if `view` is newer. As the primary, unless it is a duplicate, apply it, increment `count`, and send
       * `Copy` to the replicas. Respond once all have confirmed `count`.
       */
      Request: primaryBackup.receive["Request"],
      /**
       * If `view` is current, record `count`, and respond to the requests that all replicas have confirmed. Once all
       * new members have confirmed the state, send `Complete`.
       */
      Copied: primaryBackup.receive["Copied"],
      /** Unless the view is older, adopt it with `sessions` and `count`, reply `Copied`, and monitor its primary. */
      State: (state, transfer, { from }): Reaction<State> =>
        // The manager may have announced this view already, so the current one is accepted too.
        transfer.view.number < state.view.number
          ? ignore
          : andThen(installState(state, transfer, from, manager), watch),
      /** Reply `HasState`. Without a state, record the query in `queried`, and reply when the state arrives. */
      StateQuery: primaryBackup.receive["StateQuery"],
      /** If it is the next request of the current view, apply it, and reply `Copied`. Defer a later request or view. */
      Copy: primaryBackup.receive["Copy"],
      /**
       * If the view is newer: as a replica with a state, adopt it, and monitor its primary. As a joining member, wait
       * for `State`. As its primary with a state, send `State` to the replicas. Otherwise discard everything, and send
       * `Join`.
       */
      NewView: (state, announcement, context): Reaction<State> => {
        const { view } = announcement
        if (view.number <= state.view.number) return ignore
        const isReplica = view.members.indexOf(self) > 0
        // It has been a member throughout, or a view without it would have arrived first. So it has every acknowledged
        // request.
        if (isReplica && state.sessions !== null) return watch({ ...state, view })
        if (isReplica && !view.complete.includes(self)) return ignore
        return andThen(primaryBackup.receive["NewView"](state, announcement, context), watch)
      },
    },
    /** Send `Lead` to the manager, asking for a view without the suspected server. */
    timers: Object.fromEntries(others.map((name) => [name, (state: State) => lead(state, name)])),
  } satisfies Handlers

  return { ...definition, handlers, isPrimary, lead, watch, watches }
}

/** The type of {@link replica}. */
export type Replica = ReturnType<typeof replica>
