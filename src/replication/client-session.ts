/**
 * The client's side of a session: sequence numbers that are never reused, across restarts and session expiry. Liskov
 * and Cowling, *Viewstamped Replication Revisited* (2012), section 4.5, states the problem. Here the client reserves
 * numbers in blocks, with one forced write per block.
 *
 * A client that may have lost its disk continues from the time in microseconds, which is above all its earlier numbers
 * unless it reserved a million per second. With `maxSessions`, clients adopt each other's numbers, so their clocks must
 * differ by less than the time that a restart takes.
 *
 * These are transitions of the state alone. Each client adds its own routing and retries.
 *
 * @module
 */
import { Schema } from "effect"
import { PROBE } from "./sessions.ts"

/**
 * The numbers that a client may use without having written `reserved`.
 *
 * @remarks Logs of release 0.3.0 have no such field.
 */
const FIRST_BLOCK = 1_000_000_000

/** Greater numbers derive from a clock. */
const FIRST_TIMESTAMP = 1e15

/** The largest block of such numbers. It lasts a millisecond, so that restarts do not outrun the clock. */
const TIMESTAMP_BLOCK = 1_000

/** The volatile fields of a client. */
export const clientSessionFields = {
  /** The latest request. */
  asked: Schema.NullOr(Schema.Struct({ sequence: Schema.Int, operation: Schema.Json })),
  /** Whether that request is outstanding. */
  waiting: Schema.Boolean,
  /** Absent while requests are simply numbered 1, 2, 3, … */
  session: Schema.optionalKey(Schema.Struct({
    /** The next sequence number is above this one. */
    last: Schema.Int,
    /** The number of operations since the client started, for its budget. */
    operations: Schema.Int,
    /** Whether the servers are believed to hold a session for this client. Safety does not depend on it. */
    isOpen: Schema.Boolean,
  })),
}

/** The part of a client's state that these functions use. */
export type ClientSession = Schema.Struct.Type<typeof clientSessionFields> & {
  /** Durable. No incarnation of the client has used a greater sequence number. */
  readonly reserved?: number
}

/** The next step of a client after a message: `send` its `asked` request, or `reply` with a result. */
export type SessionStep<S> =
  | { readonly _tag: "Send"; readonly state: S }
  | { readonly _tag: "Reply"; readonly state: S; readonly result: Schema.Json }

/** The session transitions of a client. Each returns `undefined` if the event is to be ignored. */
export const clientSession = ({ block = 1_000_000, expires, maxOperations, needsSession = () => true }: {
  /** The number of operations that the client accepts. */
  readonly maxOperations: number
  /** How many sequence numbers one forced write reserves. */
  readonly block?: number
  /** Whether the servers expire sessions. */
  readonly expires: boolean
  /** False for operations that servers execute without the session table, such as reads that bypass the log. */
  readonly needsSession?: (operation: Schema.Json) => boolean
}) => {
  const sessionOf = ({ asked, reserved = 0, session }: ClientSession) => {
    const last = asked?.sequence ?? reserved
    return session ?? { last, operations: last, isOpen: false }
  }

  /** Gives an operation the next sequence number. */
  const numbered = <S extends ClientSession>(state: S, operation: Schema.Json): S => {
    const sequence = sessionOf(state).last + 1
    const size = sequence > FIRST_TIMESTAMP ? Math.min(block, TIMESTAMP_BLOCK) : block
    return {
      ...state,
      asked: { sequence, operation },
      waiting: true,
      ...sequence > (state.reserved ?? FIRST_BLOCK) && { reserved: sequence - 1 + size },
      ...state.session && { session: { ...state.session, last: sequence } },
    }
  }

  const above = <S extends ClientSession>(state: S, upTo: number): S => {
    const session = sessionOf(state)
    return { ...state, session: { ...session, last: Math.max(session.last, upTo), isOpen: false } }
  }

  return {
    /** The state after a crash: the rest of the reserved block is skipped. */
    restarted: <S extends ClientSession>(state: S): S => {
      const { reserved = FIRST_BLOCK } = state
      return { ...state, reserved, session: { last: reserved, operations: 0, isOpen: false } }
    },

    /** The state on a disk that replaced a lost one at this time. */
    afterDataLoss: <S extends ClientSession>(state: S, time: number): S => {
      const reserved = Math.max(state.reserved ?? 0, time)
      return { ...state, reserved, session: { last: reserved, operations: 0, isOpen: false } }
    },

    /** Whether the client may have lost a disk, and has run no operation since it started. */
    isNewAfterDataLoss: ({ reserved = 0, session }: ClientSession): boolean =>
      reserved > FIRST_TIMESTAMP && session?.operations === 0,

    /** Starts an operation. The caller sends `asked`. */
    invoked: <S extends ClientSession>(state: S, operation: Schema.Json): S | undefined => {
      const session = sessionOf(state)
      if (state.waiting || session.operations >= maxOperations) return undefined
      if (!expires && state.session === undefined) return numbered(state, operation)
      const counted = { ...state, session: { ...session, operations: session.operations + 1 } }
      // Without a session, the client first learns which numbers the servers would reject.
      return expires && !session.isOpen && needsSession(operation)
        ? { ...counted, asked: { sequence: PROBE, operation }, waiting: true }
        : numbered(counted, operation)
    },

    /** Handles a `Response`. */
    responded: <S extends ClientSession>(
      state: S,
      { result, sequence }: { readonly sequence: number; readonly result: Schema.Json },
    ): SessionStep<S> | undefined => {
      const { asked, session, waiting } = state
      if (!waiting || asked === null) return undefined
      if (asked.sequence === PROBE) return { _tag: "Send", state: numbered(above(state, sequence), asked.operation) }
      if (asked.sequence !== sequence) return undefined
      const opened = expires && session && needsSession(asked.operation) && { session: { ...session, isOpen: true } }
      return { _tag: "Reply", state: { ...state, waiting: false, ...opened }, result }
    },

    /** Handles a `SessionExpired`. */
    expired: <S extends ClientSession>(
      state: S,
      { highest, upTo }: { readonly upTo: number; readonly highest?: number },
    ): SessionStep<S> | undefined => {
      const { asked, waiting } = state
      if (!waiting || asked === null || asked.sequence > upTo || !needsSession(asked.operation)) return undefined
      if (asked.sequence === PROBE) {
        return { _tag: "Send", state: numbered(above(state, highest ?? upTo), asked.operation) }
      }
      // An earlier copy of the request may have been executed, so retrying under a new number could execute it twice.
      return { _tag: "Reply", state: { ...above(state, upTo), waiting: false }, result: { _tag: "SessionExpired" } }
    },
  }
}
