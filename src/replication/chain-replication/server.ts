/**
 * The server of a chain.
 *
 * @module
 */
import { Schema } from "effect"
import type { SequentialObject } from "../../history/sequential-object.ts"
import { machine, type MachineCommand, type MachineState } from "../../system/machine.ts"
import { andThen, defer, ignore, type Next, type Reaction } from "../../system/process.ts"
import { applyOnce, ClientRequest, noSessions, responseTo, type SessionLimit, Sessions } from "../sessions.ts"
import { ReplicaView } from "../view-service.ts"
import { ChainReplicationMessage } from "./message.ts"

const server = machine({
  durable: {
    /** The last view that it takes part in, or is not in. It takes nothing of an earlier one, also after a crash. */
    view: ReplicaView,
  },
  volatile: {
    /** The state after the updates that the tail has, as far as the server knows; nothing if it has none, and takes no part. */
    sessions: Schema.NullOr(Sessions),
    /** How many these are. */
    count: Schema.Int,
    /** Sent in the paper: the updates after these, which it has passed on. The tail has none. */
    sent: Schema.Array(ClientRequest),
  },
  messages: ChainReplicationMessage,
})

/**
 * A server of a chain.
 *
 * @param definition - its own name: `self`; the name of the view service: `views`; the first `view`; the `object` that is replicated. What is a query of it
 *   any server answers; without `isQuery`, all operations are updates.
 *
 * @example The head passes an update on, and answers nobody.
 * ```ts
 * import { react, register } from "touchstone"
 * import { chainServer, firstView } from "touchstone/replication"
 *
 * const view = firstView(["s1", "s2", "s3"], ["s1", "s2", "s3"])
 * const head = chainServer({ self: "s1", views: "views", view, object: register(0) })
 * const write = { _tag: "Request", view: 1, sequence: 1, operation: { _tag: "Write", value: 7 } } as const
 * const asked = react("s1", head, head.start.state, { _tag: "Message", message: write }, { now: 0, from: "c1" })
 * asked._tag === "Next" && asked.commands.map((command) => command._tag === "Send" && command.to) // => ["s2"]
 * ```
 */
export const chainServer = ({ maxSessions, object, self, view: first, views }: SessionLimit & {
  readonly self: string
  readonly views: string
  readonly view: ReplicaView
  readonly object: SequentialObject<any, any, any>
}) => {
  const { next, process, send } = server
  type State = MachineState<typeof server>
  type Commands = ReadonlyArray<MachineCommand<typeof server>>

  /** It has no state in this view, and wants to be given it in the next one. */
  const join = (view: ReplicaView): Next<State> =>
    next({ view, sessions: null, count: 0, sent: [] }, send(views, { _tag: "Join", view: view.number }))

  const predecessor = ({ members }: ReplicaView) => members[members.indexOf(self) - 1]
  const successor = ({ members }: ReplicaView) => members[members.indexOf(self) + 1]

  /** The state after so many updates. */
  const stateAfter = ({ count, sent }: State, sessions: Sessions, updates = count + sent.length): Sessions =>
    sent.slice(0, Math.max(0, updates - count)).reduce((before, update) => applyOnce(object, before, update), sessions)

  /** The tail has so many updates: the server need not remember them, and tells its predecessor. */
  const acknowledged = (state: State, sessions: Sessions, count: number, ...commands: ReadonlyArray<Commands>) => {
    const before = predecessor(state.view)
    return next(
      { ...state, sessions: stateAfter(state, sessions, count), count, sent: state.sent.slice(count - state.count) },
      before === undefined ? [] : send(before, { _tag: "Acknowledge", view: state.view.number, count }),
      ...commands,
    )
  }

  /** The tail has all its updates, and answers those who asked for them: those it has `sent`, though there is nobody after it. */
  const answering = (state: State, sessions: Sessions) => {
    const applied = stateAfter(state, sessions)
    return acknowledged(
      state,
      sessions,
      state.count + state.sent.length,
      state.sent.flatMap((update) => {
        const response = responseTo(applied, update)
        return response === undefined ? [] : send(update.client, response)
      }),
    )
  }

  /** The server has one more update. */
  const take = (state: State, sessions: Sessions, update: ClientRequest) => {
    const taken = { ...state, sent: [...state.sent, update] }
    const after = successor(state.view)
    const count = taken.count + taken.sent.length
    return after === undefined
      ? answering(taken, sessions)
      : next(taken, send(after, { _tag: "Update", view: state.view.number, count, update }))
  }

  /** The server goes on in a view, in which others may be beside it. What these have missed it says again. */
  const enter = (state: State, sessions: Sessions) => {
    const { count, sent, view } = state
    const after = successor(view)
    if (after === undefined) {
      const complete = view.complete.includes(self) ? [] : send(views, { _tag: "Complete", view: view.number })
      return andThen(answering(state, sessions), (state) => next(state, complete))
    }
    // A new tail must have all that the one before it may have answered with, before it answers anybody.
    const history: Commands = view.complete.includes(after)
      ? []
      : [send(after, { _tag: "History", view, count: count + sent.length, sessions: stateAfter(state, sessions) })]
    // It may have a state already, of which the view service has not heard; then it takes no other, and needs what it has missed.
    const missed = sent.map((update, index) =>
      send(after, { _tag: "Update", view: view.number, count: count + index + 1, update })
    )
    return acknowledged(state, sessions, count, history, missed)
  }

  const read = (sessions: Sessions, { client, operation, sequence }: ClientRequest) =>
    send(client, { _tag: "Response", sequence, result: object.apply(sessions.object, operation)[1] })

  /** Who speaks in a later view than the server's waits until the server hears of it; who speaks in an earlier one is heard no more. */
  const inView = (state: State, view: number, react: (sessions: Sessions) => Reaction<State>): Reaction<State> => {
    if (view > state.view.number) return defer
    return view < state.view.number || state.sessions === null ? ignore : react(state.sessions)
  }

  const isMember = first.members.includes(self)
  return process({
    initial: { view: first, sessions: isMember ? noSessions(object, maxSessions) : null, count: 0, sent: [] },
    start: (state) => isMember ? next(state) : join(first),
    // It has forgotten the state.
    restart: ({ view }) => join(view),
    receive: {
      Request: (state, { operation, sequence, view }, { from: client }) => {
        if (view > state.view.number) return defer
        const { sent, sessions } = state
        if (sessions === null) return ignore
        const request = { client, sequence, operation }
        if (object.isQuery?.(operation) !== true) {
          return predecessor(state.view) === undefined ? take(state, sessions, request) : ignore
        }
        // Where nothing is on its way to the tail, the tail has what the server has.
        return next(
          state,
          sent.length === 0
            ? read(sessions, request)
            : send(state.view.members.at(-1)!, { _tag: "VersionQuery", view: state.view.number, query: request }),
        )
      },
      Update: (state, { count, update, view }) =>
        inView(state, view, (sessions) => {
          const last = state.count + state.sent.length
          // The updates before this one are still on their way.
          if (count > last + 1) return defer
          return count <= last ? ignore : take(state, sessions, update)
        }),
      Acknowledge: (state, { count, view }) =>
        inView(state, view, (sessions) => count <= state.count ? ignore : acknowledged(state, sessions, count)),
      VersionQuery: (state, { query, view }, { from }) =>
        inView(state, view, () => next(state, send(from, { _tag: "Version", view, count: state.count, query }))),
      Version: (state, { count, query, view }) =>
        inView(state, view, (sessions) => next(state, read(stateAfter(state, sessions, count), query))),
      History: (state, { count, sessions, view }) => {
        if (view.number <= state.view.number) return ignore
        // Who has a state keeps it: it may have answered with it.
        return state.sessions === null
          ? enter({ view, sessions, count, sent: [] }, sessions)
          : enter({ ...state, view }, state.sessions)
      },
      NewView: (state, { view }) => {
        if (view.number <= state.view.number) return ignore
        const { sessions } = state
        // It was taken for failed, or has lost its state.
        if (!view.members.includes(self) || (sessions === null && view.complete.includes(self))) return join(view)
        // It hears of the view from its predecessor, with the state.
        return sessions === null ? ignore : enter({ ...state, view }, sessions)
      },
    },
  })
}
