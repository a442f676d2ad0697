/**
 * The server of a chain.
 *
 * @module
 */
import { Schema } from "effect"
import { isServedAsRead, tryQuery } from "../../history/failed-operation.ts"
import type { SequentialObject } from "../../history/sequential-object.ts"
import { knownOptions } from "../../model/validation/options.ts"
import {
  andThen,
  type AnyProcess,
  defer,
  ignore,
  type Next,
  type Reaction,
  type Subject,
} from "../../system/process/process.ts"
import { machine, type MachineCommand, type MachineState } from "../../system/process/shipped-machine.ts"
import { withSubjects } from "../../system/process/subjects.ts"
import { withSettings } from "../../system/process/with-settings.ts"
import { resolveSettings } from "../../system/rules/settings.ts"
import { chunkFields, withChunkedTransfer } from "../chunked-transfer.ts"
import { type ReplicaRules, VIEW_SERVER_KEYS } from "../replica-rules.ts"
import { responseSubject } from "../response-subject.ts"
import { applyOnce, ClientRequest, noSessions, responseTo, type SessionLimit, Sessions } from "../sessions.ts"
import { ReplicaView } from "../view-service.ts"
import { ChainReplicationMessage } from "./message.ts"

const server = machine({
  durable: {
    /** The latest view that it has entered or is excluded from. Earlier views are rejected, even after a crash. */
    view: ReplicaView,
    /** The number of restarts; absent before the first. */
    incarnation: Schema.optionalKey(Schema.Int),
    ...chunkFields,
  },
  volatile: {
    /** The state after the acknowledged updates, or `null` while the server has none and does not take part. */
    sessions: Schema.NullOr(Sessions),
    /** The number of acknowledged updates. */
    count: Schema.Int,
    /** *Sent* in the paper: the updates that were forwarded and are not acknowledged yet. Empty at the tail. */
    sent: Schema.Array(ClientRequest),
    /** The view of a `StateQuery` that arrived before the state. */
    queried: Schema.optionalKey(Schema.Int),
  },
  messages: ChainReplicationMessage,
})

/** The chain keeps serving while the messages up it are cut off, and an unacknowledged update is in `sent` anyway. */
const subjectOf = (message: typeof ChainReplicationMessage.Type): Subject | undefined => {
  if (message._tag === "Response" || message._tag === "SessionExpired") return responseSubject(message)
  if (message._tag === "Update") return `Update ${message.count}`
  return message._tag === "Acknowledge" ? message._tag : undefined
}

/**
 * A server of a chain.
 *
 * @example The head forwards an update without responding.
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
 *
 * @category Chain replication
 */
export const chainServer = (
  definition: SessionLimit & ReplicaRules & {
    /** Its own name. */
    readonly self: string
    /** The name of the view service. */
    readonly views: string
    /** The first view. */
    readonly view: ReplicaView
    /** The replicated object. Any server responds to its queries; without `isQuery`, every operation is an update. */
    readonly object: SequentialObject<any, any, any>
  },
) => {
  const { maxSessions, object, self, view: first, views } = knownOptions("chainServer", definition, VIEW_SERVER_KEYS)
  const settings = resolveSettings("chainServer", definition)
  const { chunkedTransfer, reportsHighestSequence } = settings.rules
  const { next, process, send } = server
  type State = MachineState<typeof server>
  type Commands = ReadonlyArray<MachineCommand<typeof server>>

  /** Discards any state, and asks to join the next view. */
  const join = ({ incarnation }: Pick<State, "incarnation">, view: ReplicaView): Next<State> => {
    const own = incarnation !== undefined && { incarnation }
    return next(
      { view, ...own, sessions: null, count: 0, sent: [] },
      send(views, { _tag: "Join", view: view.number, ...own }),
    )
  }

  /**
   * Whether this incarnation is a member of a view. It must not take the place of an earlier one. The view service may
   * have removed that while the server was down, and servers behind it may hold an older state than the `History` that
   * it would now acknowledge. Either way a client could read stale data.
   */
  const isMemberOf = ({ incarnation }: State, { incarnations, members }: ReplicaView): boolean =>
    members.includes(self) && incarnations?.[self] === incarnation

  const predecessor = ({ members }: ReplicaView) => members[members.indexOf(self) - 1]
  const successor = ({ members }: ReplicaView) => members[members.indexOf(self) + 1]

  /** The state after the given number of updates. */
  const stateAfter = ({ count, sent }: State, sessions: Sessions, updates = count + sent.length): Sessions =>
    sent.slice(0, Math.max(0, updates - count)).reduce((before, update) => applyOnce(object, before, update), sessions)

  /**
   * The tail has `count` updates: drops them from the sent list, and forwards the acknowledgement to the predecessor.
   */
  const acknowledged = (state: State, sessions: Sessions, count: number, ...commands: ReadonlyArray<Commands>) => {
    const before = predecessor(state.view)
    return next(
      { ...state, sessions: stateAfter(state, sessions, count), count, sent: state.sent.slice(count - state.count) },
      before === undefined ? [] : send(before, { _tag: "Acknowledge", view: state.view.number, count }),
      ...commands,
    )
  }

  /** At the tail, every update in `sent` is committed: acknowledges them, and responds to their clients. */
  const commitAtTail = (state: State, sessions: Sessions) => {
    const applied = stateAfter(state, sessions)
    return acknowledged(
      state,
      sessions,
      state.count + state.sent.length,
      state.sent.flatMap((update) => {
        const response = responseTo(applied, update, reportsHighestSequence)
        return response === undefined ? [] : send(update.client, response)
      }),
    )
  }

  /** Appends an update and forwards it; the tail commits it instead. */
  const append = (state: State, sessions: Sessions, update: ClientRequest) => {
    const taken = { ...state, sent: [...state.sent, update] }
    const after = successor(state.view)
    const count = taken.count + taken.sent.length
    return after === undefined
      ? commitAtTail(taken, sessions)
      : next(taken, send(after, { _tag: "Update", view: state.view.number, count, update }))
  }

  /** Enters a view, in which its neighbours may be new, and resends anything that they may have missed. */
  const enter = (state: State, sessions: Sessions) => {
    const { count, sent, view } = state
    const after = successor(view)
    if (after === undefined) {
      const complete = view.complete.includes(self) ? [] : send(views, { _tag: "Complete", view: view.number })
      return andThen(commitAtTail(state, sessions), (state) => next(state, complete))
    }
    // A new successor needs every update that this server has, before it serves any client.
    const history: Commands = view.complete.includes(after)
      ? []
      : [send(after, { _tag: "History", view, count: count + sent.length, sessions: stateAfter(state, sessions) })]
    // The successor may already have a state, unknown to the view service. It then ignores the History's state, and
    // needs the missed updates.
    const missed = sent.map((update, index) =>
      send(after, { _tag: "Update", view: view.number, count: count + index + 1, update })
    )
    return acknowledged(state, sessions, count, history, missed)
  }

  const isQuery = object.isQuery?.bind(object)
  const read = (sessions: Sessions, { client, operation, sequence }: ClientRequest) =>
    send(client, {
      _tag: "Response",
      sequence,
      result: tryQuery(object, sessions.object, operation, "isQuery", isQuery),
    })

  /** Defers a message of a later view until the server enters that view, and drops one of an earlier view. */
  const inView = (state: State, view: number, react: (sessions: Sessions) => Reaction<State>): Reaction<State> => {
    if (view > state.view.number) return defer
    return view < state.view.number || state.sessions === null ? ignore : react(state.sessions)
  }

  const isMember = first.members.includes(self)
  const handlers = process({
    initial: { view: first, sessions: isMember ? noSessions(object, maxSessions) : null, count: 0, sent: [] },
    /** Outside the first view, send `Join`. */
    start: (state) => isMember ? next(state) : join(state, first),
    /** Increment `incarnation`, and send `Join`. */
    restart: ({ incarnation = 0, view }) => join({ incarnation: incarnation + 1 }, view),
    receive: {
      /**
       * Defer it if `view` is newer. At the head, treat an update as the next `Update`. Respond to a read if `sent` is
       * empty, and otherwise send `VersionQuery` to the tail.
       */
      Request: (state, { operation, sequence, view }, { from: client }) => {
        if (view > state.view.number) return defer
        const { sent, sessions } = state
        if (sessions === null) return ignore
        const request = { client, sequence, operation }
        if (!isServedAsRead(isQuery, operation)) {
          return predecessor(state.view) === undefined ? append(state, sessions, request) : ignore
        }
        // With an empty sent list the server is clean: its state equals the tail's.
        return next(
          state,
          sent.length === 0
            ? read(sessions, request)
            : send(state.view.members.at(-1)!, { _tag: "VersionQuery", view: state.view.number, query: request }),
        )
      },
      /**
       * If it is the next update of the current view, append it to `sent`, and forward it. At the tail, apply it
       * instead, respond to the client, and send `Acknowledge`. Defer a later update or view.
       */
      Update: (state, { count, update, view }) =>
        inView(state, view, (sessions) => {
          const last = state.count + state.sent.length
          // Earlier updates are still in flight.
          if (count > last + 1) return defer
          return count <= last ? ignore : append(state, sessions, update)
        }),
      /**
       * In the current view, if `count` is new, apply the updates up to it, drop them from `sent`, and forward the
       * message to the predecessor. Defer a later view.
       */
      Acknowledge: (state, { count, view }) =>
        inView(state, view, (sessions) => count <= state.count ? ignore : acknowledged(state, sessions, count)),
      /** In the current view, reply `Version` with `count`. Defer a later view. */
      VersionQuery: (state, { query, view }, { from }) =>
        inView(state, view, () => next(state, send(from, { _tag: "Version", view, count: state.count, query }))),
      /** In the current view, respond to the read from the state after `count` updates. Defer a later view. */
      Version: (state, { count, query, view }) =>
        inView(state, view, (sessions) => next(state, read(stateAfter(state, sessions, count), query))),
      /**
       * If the view is newer, enter it as for `NewView`. Without a state, first adopt `sessions` and `count`; if this
       * incarnation is not a member, send `Join` instead.
       */
      History: (state, { count, sessions, view }) => {
        if (view.number <= state.view.number) return ignore
        // A server that has a state keeps it: it may have served reads from it.
        if (state.sessions !== null) return enter({ ...state, view }, state.sessions)
        if (!isMemberOf(state, view)) return join(state, view)
        const { queried, ...own } = state
        return andThen<State>(
          enter({ ...own, view, sessions, count, sent: [] }, sessions),
          (after) => next(after, queried === undefined ? [] : send(views, { _tag: "HasState", view: queried })),
        )
      },
      /** Reply `HasState`. Without a state, record the query in `queried`, and reply when the state arrives. */
      StateQuery: (state, { view }) =>
        state.sessions === null
          ? next({ ...state, queried: Math.max(view, state.queried ?? 0) })
          : next(state, send(views, { _tag: "HasState", view })),
      /**
       * If the view is newer, enter it: repeat `Acknowledge`, send `History` to a successor that may lack the state,
       * and resend `sent`. As the tail, commit `sent`, and if new send `Complete`. As a new member without a state,
       * wait for `History`. If excluded or wrongly believed to have the state, discard everything, and send `Join`.
       */
      NewView: (state, { view }) => {
        if (view.number <= state.view.number) return ignore
        const { sessions } = state
        // It was suspected, or has lost its state.
        if (!isMemberOf(state, view) || (sessions === null && view.complete.includes(self))) return join(state, view)
        if (sessions !== null) return enter({ ...state, view }, sessions)
        // It enters the view when its predecessor's History arrives. Until then it must drop the messages of the views
        // that it has missed, not defer them: on a FIFO channel, that History may be queued behind one.
        const missed = view.number - 1
        return missed > state.view.number ? next({ ...state, view: { ...state.view, number: missed } }) : ignore
      },
    },
  })
  const rules = withSubjects(handlers, subjectOf)
  return withSettings(
    chunkedTransfer ? withChunkedTransfer(rules, ["History"]) : rules,
    { ...settings, features: isQuery === undefined ? [] : ["reads"] },
    (earlier): AnyProcess => chainServer({ ...definition, ...earlier }),
  )
}
