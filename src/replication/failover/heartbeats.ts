/**
 * Failure detection by heartbeats. Every request waits for every member, so these rules, which the paper does not have,
 * keep a server with a faulty link out of the view.
 *
 * @module
 */
import { Struct } from "effect"
import { andThen, ignore, type Next, type Reaction } from "../../system/process/process.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import type { Replica } from "./replica.ts"
import type { Handlers, State } from "./state.ts"

/** Starts to count the heartbeats that it sends without a response, unless it does already. */
export const waiting = (state: State): State => ({ beatsUnanswered: 0, ...state })

/** Ends that count: the server can receive. */
export const answered = (state: State): State => Struct.omit(state, ["beatsUnanswered"])

/** Sends a round of heartbeats, and sets the timer for the next. */
export const sendHeartbeats = (
  { server: { broadcast, next, setTimer } }: Replica,
  { period, timeout }: HeartbeatTiming,
  state: State,
  recipients: ReadonlyArray<string>,
): Next<State> => {
  const { beatsUnanswered } = state
  // A server that cannot receive blocks every request. Only its silence gets it removed.
  if ((beatsUnanswered ?? 0) * period > 2 * timeout) return next(state, setTimer("beat", period))
  const counted = beatsUnanswered === undefined ? state : { ...state, beatsUnanswered: beatsUnanswered + 1 }
  return next(counted, broadcast(recipients, { _tag: "Heartbeat" }), setTimer("beat", period))
}

/** A message shows that its sender is up, and that this server can receive. */
export const heard = (
  { server: { next, setTimer }, timeout, watches }: Replica,
  state: State,
  from: string,
): Reaction<State> => {
  if (watches(state, from)) return next(state, setTimer(from, timeout))
  return state.sessions === null && state.beatsUnanswered !== undefined ? next(answered(state)) : ignore
}

/** The handlers that heartbeats add to those of a replica, or replace. */
export const heartbeats = (replica: Replica, timing: HeartbeatTiming): Handlers => {
  const { handlers, lead, manager, others, server: { next, send }, watches } = replica

  /** Broadcast `Heartbeat`, unless `beatsUnanswered` spans more than two timeouts. Set the timer again. */
  const beat = (state: State): Next<State> =>
    // A joining server monitors nobody, so no suspicion would start the count.
    sendHeartbeats(replica, timing, state.sessions === null ? waiting(state) : state, others)

  /** A server that cannot receive suspects the healthy ones, and must not remove them. Compare Raft's pre-vote. */
  const ping = (suspect: string) => (state: State): Next<State> =>
    next(waiting(state), send(manager, { _tag: "Ping", view: state.view.number, suspect }))

  return {
    /** Also start the heartbeats. */
    start: () => andThen(handlers.start(), beat),
    /** Also resume the heartbeats. */
    restart: (state, context) => andThen(handlers.restart(state, context), beat),
    receive: {
      /** If it is applied, also reset the primary's timer. On a slow link, the heartbeats queue behind the data. */
      Copy: (state, copy, context) =>
        andThen<State>(handlers.receive.Copy(state, copy, context), (after) => heard(replica, after, context.from)),
      /** Also clear `beatsUnanswered`. */
      NewView: (state, announcement, context) => {
        const adopt = (own: State) => handlers.receive.NewView(own, announcement, context)
        return state.beatsUnanswered === undefined ? adopt(state) : andThen(next(answered(state)), adopt)
      },
      /** If the sender is monitored, reset its timer. Without a state, clear `beatsUnanswered`. */
      Heartbeat: (state, _, { from }) => heard(replica, state, from),
      /** If the sender is monitored, reset its timer. Without a state, clear `beatsUnanswered`. */
      Chunk: (state, _, { from }) => heard(replica, state, from),
      /** If `view` is current and `suspect` is still monitored, send `Lead`, asking for a view without it. */
      Pong: (state, { suspect, view }) =>
        view === state.view.number && watches(state, suspect)
          ? lead({ ...state, beatsUnanswered: 0 }, suspect)
          : next(answered(state)),
    },
    timers: {
      /** Instead of `Lead`, send `Ping` to the manager, and start to count `beatsUnanswered`. */
      ...Object.fromEntries(others.map((name) => [name, ping(name)])),
      beat,
    },
  }
}
