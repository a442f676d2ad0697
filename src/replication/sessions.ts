/**
 * Client sessions: exactly-once execution of retried requests. Ongaro, *Consensus: Bridging Theory and Practice*
 * (2014), section 6.3.
 *
 * A client numbers its requests and has at most one outstanding, so the replicated state only needs the latest result
 * per client.
 *
 * With `maxSessions`, the least recently used session expires when the table is full. Expiry is part of the replicated
 * state, so all replicas agree on it. The table keeps the greatest sequence number of any expired session, and rejects
 * a request up to that number from a client without a session: it may have been executed already. This is the lower
 * bound of Liskov, Shrira and Wroclawski, *Efficient At-Most-Once Messages Based on Synchronized Clocks* (1991), with
 * sequence numbers for timestamps.
 *
 * A new client starts above the numbers of all live sessions, at the cost of a round trip. The bound then reaches its
 * first request only if more than `maxSessions` other clients are served first.
 *
 * @module
 */
import { Schema } from "effect"
import { tryApply } from "../history/failed-operation.ts"
import type { SequentialObject } from "../history/sequential-object.ts"
import { wholeNumber } from "../model/validation/whole-number.ts"
import { maximum } from "../model/values/extremes.ts"

/**
 * The replicated state: the object, and the sequence number and result of each client's latest request.
 *
 * @category Sessions
 */
export const Sessions = Schema.Struct({
  object: Schema.Json,
  /** Each client's latest applied request. A request is a duplicate unless its `sequence` is higher. */
  answers: Schema.Record(Schema.String, Schema.Struct({ sequence: Schema.Int, result: Schema.Json })),
  /** Absent if sessions never expire. */
  expiry: Schema.optionalKey(Schema.Struct({
    maxSessions: Schema.Int,
    /** The clients that have a session, least recently used first. */
    clients: Schema.Array(Schema.String),
    /** The greatest sequence number of any expired session. */
    upTo: Schema.Int,
  })),
})
/**
 * The type of {@link Sessions}.
 *
 * @category Sessions
 */
export type Sessions = typeof Sessions.Type

/**
 * An operation, identified by its client and sequence number.
 *
 * @category Sessions
 */
export const ClientRequest = Schema.Struct({
  client: Schema.String,
  sequence: Schema.Int,
  operation: Schema.Json,
})
/**
 * The type of {@link ClientRequest}.
 *
 * @category Sessions
 */
export type ClientRequest = typeof ClientRequest.Type

/**
 * The size limit of a service's session table.
 *
 * @category Sessions
 */
export interface SessionLimit {
  /**
   * The number of client sessions to keep; the least recently used one expires. Unlimited by default. All replicas and
   * clients need the same value. A client whose session expires during a request replies `{ _tag: "SessionExpired" }`:
   * the operation was executed once or not at all.
   */
  readonly maxSessions?: number | undefined
}

/** The sequence number of a request that is never executed. Its response tells a client the state of its session. */
export const PROBE = 0

/**
 * The initial replicated state of an object.
 *
 * @param maxSessions - see {@link SessionLimit}.
 * @throws InvalidDefinition when `maxSessions` is not a positive integer.
 *
 * @example
 * ```ts
 * import { register } from "touchstone"
 * import { noSessions } from "touchstone/replication"
 *
 * noSessions(register(0)) // => { object: 0, answers: {} }
 * ```
 *
 * @category Sessions
 */
export const noSessions = ({ initial }: SequentialObject<any, any, any>, maxSessions?: number): Sessions => {
  if (maxSessions === undefined) return { object: initial, answers: {} }
  wholeNumber("maxSessions", maxSessions, 1, { advice: ", or omit it to keep all sessions" })
  return { object: initial, answers: {}, expiry: { maxSessions, clients: [], upTo: 0 } }
}

/** A deeper state could overflow the stack whenever a server stores or transfers it, which would stop the service. */
const MAX_STATE_DEPTH = 2_000

type RequestId = Pick<ClientRequest, "client" | "sequence">

/** Whether a request must not be executed: it was applied, is superseded, or may belong to an expired session. */
export const isApplied = ({ answers, expiry }: Sessions, { client, sequence }: RequestId): boolean =>
  (answers[client]?.sequence ?? expiry?.upTo ?? 0) >= sequence

/**
 * Applies a request, unless it is a duplicate or may belong to an expired session. An operation that throws leaves the
 * object unchanged, and its result is `{ _tag: "OperationFailed", error }`. So does one that returns anything but JSON,
 * or nests its result more than 998 levels deep, or the state more than 2,000. `apply` may change the state and
 * the operation in place, which leaves the originals as they are.
 *
 * @example
 * ```ts
 * import { register } from "touchstone"
 * import { applyOnce, noSessions } from "touchstone/replication"
 *
 * const write = { client: "c1", sequence: 1, operation: { _tag: "Write", value: 7 } } as const
 * const once = applyOnce(register(0), noSessions(register(0)), write)
 * once.object // => 7
 * applyOnce(register(0), once, write) === once // => true
 * ```
 *
 * @category Sessions
 */
export const applyOnce = (
  replicated: SequentialObject<any, any, any>,
  sessions: Sessions,
  request: ClientRequest,
): Sessions => applyOnceWithin(MAX_STATE_DEPTH, replicated, sessions, request)

/** {@link applyOnce} with another nesting limit for the object's state. */
export const applyOnceWithin = (
  maxStateDepth: number,
  replicated: SequentialObject<any, any, any>,
  sessions: Sessions,
  request: ClientRequest,
): Sessions => {
  if (isApplied(sessions, request)) return sessions
  const { client, operation, sequence } = request
  const [object, result] = tryApply(replicated, sessions.object, operation, maxStateDepth)
  const answers = { ...sessions.answers, [client]: { sequence, result } }
  const { expiry } = sessions
  if (expiry === undefined) return { object, answers }

  const clients = [...expiry.clients.filter((other) => other !== client), client]
  if (clients.length <= expiry.maxSessions) return { object, answers, expiry: { ...expiry, clients } }
  const { [clients[0]]: expired, ...live } = answers
  const upTo = Math.max(expiry.upTo, expired.sequence)
  return { object, answers: live, expiry: { ...expiry, clients: clients.slice(1), upTo } }
}

/** The message for a client whose request {@link isApplied}: its latest result, or that it has no session. */
export const latestResponse = ({ answers, expiry }: Sessions, client: string, reportsHighest = true) => {
  if (Object.hasOwn(answers, client)) {
    const { result, sequence } = answers[client]
    return { _tag: "Response", sequence, result } as const
  }
  const upTo = expiry?.upTo ?? 0
  const highest = maximum([upTo, ...Object.values(answers).map(({ sequence }) => sequence)])
  return { _tag: "SessionExpired", upTo, ...highest > upTo && reportsHighest && { highest } } as const
}

/** The {@link latestResponse} for an applied request, or nothing if a later request of the client has superseded it. */
export const responseTo = (sessions: Sessions, { client, sequence }: RequestId, reportsHighest = true) => {
  const response = latestResponse(sessions, client, reportsHighest)
  return response._tag === "Response" && response.sequence !== sequence && sequence !== PROBE ? undefined : response
}
