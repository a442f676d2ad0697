/**
 * The client of a replicated service that announces its views, such as one with a {@link viewService}.
 *
 * @module
 */
import { Effect, Schema } from "effect"
import { knownOptions } from "../model/validation/options.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { atMost, type Budget } from "../system/faults/budget.ts"
import { survivingDataLoss } from "../system/process/data-loss.ts"
import { reportingLargeResults } from "../system/process/large-result.ts"
import { andThen, ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { withSubjects } from "../system/process/subjects.ts"
import { clientSession, clientSessionFields, type SessionStep } from "./client-session.ts"
import { PROBE, type SessionLimit } from "./sessions.ts"
import { UNKNOWN_VIEW } from "./unknown-view.ts"
import { ReplicaView, ViewMessage } from "./view-service.ts"

/**
 * The messages between a replicated service and its clients.
 *
 * @category Clients
 */
export const ServiceMessage = Schema.TaggedUnion({
  /** An operation with its sequence number, and the latest view that the client knows. */
  Request: { view: Schema.Int, sequence: Schema.Int, operation: Schema.Json },
  /** The result of the request with this sequence number. */
  Response: { sequence: Schema.Int, result: Schema.Json },
  /** The client has no session. Its requests numbered up to `upTo` are rejected; they may have been executed before. */
  SessionExpired: {
    upTo: Schema.Int,
    /** The greatest sequence number of any live session, if it exceeds `upTo`. A new session starts above it. */
    highest: Schema.optionalKey(Schema.Int),
  },
})

/**
 * The workload of a client.
 *
 * @category Clients
 */
export interface ServiceRequests {
  /** The operations from which the environment chooses. */
  readonly operations: ReadonlyArray<Schema.Json>
  /**
   * The maximum number of requests between two restarts. A `raftClient` also counts the numbers `reserved` before a
   * restart.
   */
  readonly requests: Budget
}

const client = (first: ReplicaView) =>
  machine({
    durable: {
      /**
       * The latest view. Each view is announced only once, so it must survive a crash. Initially the first view.
       *
       * @remarks Logs of release 0.3.0 have none.
       */
      view: ReplicaView.pipe(Schema.withDecodingDefaultKey(Effect.succeed(first))),
      /** No incarnation of the client has used a greater sequence number. Absent until the first restart. */
      reserved: Schema.optionalKey(Schema.Int),
    },
    volatile: clientSessionFields,
    messages: Schema.Union([ServiceMessage, ViewMessage]),
    replies: Schema.Json,
  })

/**
 * A client that runs one operation at a time (input `ask`) and replies with its result. If the view changes while a
 * request is outstanding, it retries in the new view with the same sequence number, so the servers can deduplicate it.
 *
 * The client may crash and restart: it never reuses a sequence number. That also holds if the runtime
 * starts it without its disk (`acceptDataLoss`). It then asks `views` or `replicas` for the current view; without
 * these options, it knows only the first view until the next is announced.
 *
 * @throws InvalidBudget
 *
 * @example
 * ```ts
 * import { react } from "touchstone"
 * import { firstView, serviceClient } from "touchstone/replication"
 *
 * const client = serviceClient({
 *   view: firstView(["s1", "s2"], ["s1", "s2"]),
 *   operations: [{ _tag: "Read" }],
 *   requests: 1,
 *   serverFor: ([primary]) => primary,
 * })
 * const ask = { _tag: "Input", input: "ask", args: { operation: { _tag: "Read" } } } as const
 * const reaction = react("c1", client, client.start.state, ask, { now: 0 })
 * reaction._tag === "Next" && reaction.commands[0]?._tag === "Send" && reaction.commands[0].to // => "s1"
 * ```
 *
 * @category Clients
 */
export const serviceClient = (
  definition:
    & ServiceRequests
    & SessionLimit
    & {
      /** The first view. */
      readonly view: ReplicaView
      /** Picks the member that receives an operation. */
      readonly serverFor: (members: ReadonlyArray<string>, operation: any) => string | undefined
      /** Returns false for operations that bypass the session table. */
      readonly needsSession?: (operation: any) => boolean
      /** The name of the process that announces the views. */
      readonly views?: string
      /** The names of the replicas, if they announce the views themselves. */
      readonly replicas?: ReadonlyArray<string>
    },
) => {
  const { maxSessions, needsSession = () => true, operations, replicas = [], requests, serverFor, view: first, views } =
    knownOptions(
      "serviceClient",
      definition,
      ["operations", "requests", "maxSessions", "view", "serverFor", "needsSession", "views", "replicas"],
    )
  const expires = maxSessions !== undefined
  if (expires) wholeNumber("maxSessions", maxSessions, 1)
  const session = clientSession({ maxOperations: atMost("requests", requests), expires, needsSession })
  const constructors = client(first)
  const { broadcast, input, next, process, reply, send } = constructors
  type State = MachineState<typeof constructors>

  /** Sends the outstanding request, if there is one. */
  const transmit = (state: State) => {
    const { asked, view, waiting } = state
    if (!waiting || asked === null) return next(state)
    const server = serverFor(view.members, asked.operation)
    return next(state, server === undefined ? [] : send(server, { _tag: "Request", view: view.number, ...asked }))
  }

  /** Each view is announced only once, so the current one may have been lost with the disk. */
  const askForView = (state: State) =>
    next(
      state,
      views === undefined ? [] : send(views, { _tag: "Join", view: UNKNOWN_VIEW }),
      broadcast(replicas, { _tag: "Request", view: UNKNOWN_VIEW, sequence: PROBE, operation: null }),
    )

  const perform = (step: SessionStep<State> | undefined) =>
    step === undefined ? ignore : step._tag === "Send" ? transmit(step.state) : next(step.state, reply(step.result))

  const rules = process({
    initial: { view: first, asked: null, waiting: false },
    /** Continue the sequence numbers above `reserved`, which is set to 1,000,000,000 if it is absent. */
    restart: (state) => next(session.restarted(state)),
    inputs: {
      /**
       * Unless `waiting`, send a `Request` with the next sequence number, from 1, to the member that `serverFor` picks.
       * Raise `reserved` if necessary. If sessions expire and none is open, first send a probe: a `Request` numbered 0.
       * After the loss of a disk, also ask for the current view.
       */
      ask: input({ operation: operations }, (state, { operation }) => {
        const invoked = session.invoked(state, operation)
        if (invoked === undefined) return ignore
        return session.isNewAfterDataLoss(state) ? andThen(transmit(invoked), askForView) : transmit(invoked)
      }),
    },
    receive: {
      /**
       * If it answers the outstanding request, return the result. After a probe, send the operation with a number above
       * `sequence`.
       */
      Response: (state, response) => perform(session.responded(state, response)),
      ...expires && {
        /**
         * After a probe, send the operation with a number above `upTo` and `highest`. Otherwise, if the outstanding
         * request's number is at most `upTo`, return `SessionExpired`.
         */
        SessionExpired: (state, expiry) => perform(session.expired(state, expiry)),
      },
      /** If the view is newer, store it, and send any outstanding request again. */
      NewView: (state, { view }) => view.number <= state.view.number ? ignore : transmit({ ...state, view }),
    },
  })
  // It has one outstanding request, besides the one that asks for the view.
  const declared = withSubjects(
    rules,
    (message) => message._tag === "Request" && message.view !== UNKNOWN_VIEW ? "Request" : undefined,
  )
  return survivingDataLoss(reportingLargeResults(declared), session.afterDataLoss)
}
