/**
 * Failure detection by heartbeats. Every request waits for every member, so these rules, which the paper does not have,
 * keep a server with a faulty link out of the view.
 *
 * An excluded server is on *probation*. The primary sends it heartbeats only in response to its own, and it rejoins
 * when they have arrived for a whole timeout. The link then works in both directions.
 *
 * @module
 */
import { Struct } from "effect"
import { andThen, ignore, type Next, type Reaction } from "../../system/process/process.ts"
import type { HeartbeatTiming } from "../heartbeat.ts"
import { withoutState } from "../primary-backup/server.ts"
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
  const { handlers, isPrimary, lead, manager, others, self, server: { next, send }, watch, watches } = replica

  /**
   * Without a state or a `probation`, start `beatsUnanswered` at 0 if it is absent. Unless
   * `beatsUnanswered × period > 2 × timeout`, increment it if it is present, and send `Heartbeat` to the other servers;
   * as the primary, only to its replicas and `applicants`. Clear `applicants`, and set the timer to `period`.
   */
  const beat = ({ applicants = [], ...state }: State): Next<State> => {
    const recipients = others.filter((name) => !isPrimary(state) || watches(state, name) || applicants.includes(name))
    // A joining server monitors nobody, so no suspicion would start the count.
    const isJoining = state.sessions === null && state.probation === undefined
    return sendHeartbeats(replica, timing, isJoining ? waiting(state) : state, recipients)
  }

  /** A server that cannot receive suspects the healthy ones, and must not remove them. Compare Raft's pre-vote. */
  const ping = (suspect: string) => (state: State): Next<State> =>
    next(waiting(state), send(manager, { _tag: "Ping", view: state.view.number, suspect }))

  return {
    /** Also act as on the timeout `beat`. */
    start: () => andThen(handlers.start(), beat),
    /** Also act as on the timeout `beat`. */
    restart: (state) => andThen(handlers.restart(state), beat),
    receive: {
      /** If it is applied, also reset the primary's timer. On a slow link, the heartbeats queue behind the data. */
      Copy: (state, copy, context) =>
        andThen<State>(handlers.receive.Copy(state, copy, context), (after) => heard(replica, after, context.from)),
      /**
       * Outside a newer view, discard the state and set `probation` to 0, instead of sending `Join`. Otherwise also
       * clear any `beatsUnanswered`, and monitor a suspected server again.
       */
      NewView: (state, announcement) => {
        const { view } = announcement
        if (view.number > state.view.number && !view.members.includes(self)) {
          return watch({ ...withoutState(view), probation: 0 })
        }
        const adopted = handlers.receive.NewView(answered(state), announcement)
        // A manager that repeats a view may have restarted, and lost its `Pong`.
        return adopted._tag === "Ignored" && state.beatsUnanswered !== undefined ? watch(answered(state)) : adopted
      },
      /**
       * If the sender is monitored, reset its timer. As the primary, add any other sender to `applicants`. Without a
       * state, if the sender is the primary, clear `beatsUnanswered`, or increment `probation`. If `probation × period`
       * had already reached `timeout`, clear it instead, and send `Join` to the manager.
       */
      Heartbeat: (state, _, { from }) => {
        const { applicants = [], probation, view } = state
        if (watches(state, from)) return heard(replica, state, from)
        if (isPrimary(state)) {
          return next({ ...state, applicants: others.filter((name) => name === from || applicants.includes(name)) })
        }
        // The state comes from the primary, so the other links do not matter.
        if (from !== view.members[0]) return ignore
        if (probation === undefined) return heard(replica, state, from)
        // The first heartbeats prove nothing: the primary may have sent them before it learned of the view.
        return probation * timing.period < timing.timeout
          ? next({ ...state, probation: probation + 1 })
          : next(Struct.omit(state, ["probation"]), send(manager, { _tag: "Join", view: view.number }))
      },
      /** If the sender is monitored, reset its timer. Without a state, clear `beatsUnanswered`. */
      Chunk: (state, _, { from }) => heard(replica, state, from),
      /**
       * If `view` is current and `suspect` is still monitored, send `Lead`, asking for a view without it, and set
       * `beatsUnanswered` to 0. Otherwise clear that count.
       */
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
