/**
 * # Pessimistic lock
 *
 * A lock with a lease on a single server. It is acquired only if it is free, atomically with its expiry. Only the
 * client with the matching owner token can extend or release it. Follows the Redis documentation, [*Distributed Locks
 * with Redis*](https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/), section *Correct
 * Implementation with a Single Instance*, and Gray and Cheriton, *Leases* (SOSP 1989).
 * `docs/protocols/pessimistic-lock.md` draws its runs, and explains why it works.
 *
 * **Guarantees** that no two clients believe that they hold the lock, that only the owner releases it, that an
 * extension either fails or extends the owner's own lease, and that a crashed owner's lock becomes free when the lease
 * expires. This holds under any message delay, loss and duplication, and crashes of clients and the server.
 *
 * **Liveness.** Every request eventually ends, granted or not, and so does its lease. `requests-end-7` checks that
 * exhaustively for seven clients with one request each and no extensions, with a crash and a lost message.
 *
 * **Assumes** known bounds on clock drift and jumps, that a live client checks its clock in time, and that the server's
 * state and each client's request number survive crashes.
 *
 * **Does not guarantee** mutual exclusion if a client is *paused while it holds the lock*: when it resumes, it still
 * believes that it is the holder. (A client that is paused earlier checks its clock when the response arrives.) Nor
 * does it protect the resource, since a client's request can arrive there after the lease has expired. A lease with a
 * fencing token solves both problems. A client can also starve, however often it retries.
 *
 * | `SET … NX EX` and two scripts | here |
 * |---|---|
 * | `SET lock token NX EX lease` | `Acquire` |
 * | if the value is the token, `EXPIRE lock lease` | `Extend` |
 * | if the value is the token, `DEL lock` | `Release` |
 * | the key's value, a random token | the server's `owner` and `request` |
 * | the key's time to live | the server's timer `expire` |
 * | the lock validity time | the client's `term` |
 *
 * | Redis documentation | result | shown by |
 * |---|---|---|
 * | the key is set only if it does not exist | confirmed | `slow-2`; otherwise `sabotage-given-twice` |
 * | only a client that knows its value deletes it | confirmed | `slow-2`; otherwise `sabotage-released-by-anybody` and `sabotage-released-by-name` |
 * | a client may use the lock for the key's whole validity time | it has less, because clock drift needs a margin | `clocks-run-apart-2`; otherwise `margin-too-small-2` |
 * | the time taken to acquire the lock counts (stated for *Redlock*) | confirmed, on the client's clock | `paused-before-check-2`; otherwise `sabotage-no-check` |
 * | a client may work for longer than that | another client then holds the lock too | `paused-2` |
 * | a rejected client retries | it can starve: the server has no queue, so others can always be first | `starves-2` |
 *
 * | operation | the client's validity starts |
 * |---|---|
 * | acquiring the lock | when it sends `Acquire` |
 * | extending the lease | when it first sends `Extend`; until the response arrives, it relies on the previous lease |
 *
 * A holder should extend several times per validity. While an extension is unconfirmed, `extend` retransmits it, so a
 * lost message does not cost the lock (`extension-lost-1`; otherwise `sabotage-extends-once`), provided that the holder
 * reaches the server within its validity.
 *
 * **Costs** 2 messages in 2 rounds each to acquire, extend and release the lock. The server forces a write for each
 * change of owner.
 *
 * **Differences from the documentation.** There, the owner token is a random value; here it is the client's name and a
 * request number that the client persists. There, a client subtracts two timestamps; here it checks whether the timer
 * that it set with the request is due. Requests and extensions can be bounded, to keep the state space finite.
 *
 * @module
 */
import { Schema } from "effect"
import { ignore } from "../system/process/process.ts"
import { machine, type MachineState } from "../system/process/shipped-machine.ts"
import { LockPhase } from "./phase.ts"

/**
 * The messages of the pessimistic lock. `request` is the client's sequence number. Together with the client's name, it
 * forms the unique *owner token*.
 *
 * @category Leases
 */
export const PessimisticLockMessage = Schema.TaggedUnion({
  /** A client requests the lock. */
  Acquire: { request: Schema.Int },
  /** This request has the lock, for one lease. */
  Granted: { request: Schema.Int },
  /** The lock is taken. */
  Refused: { request: Schema.Int },
  /** The owner requests a new lease. `extension` counts these requests. */
  Extend: { request: Schema.Int, extension: Schema.Int },
  /** The lease has restarted. */
  Extended: { request: Schema.Int, extension: Schema.Int },
  /** The owner releases the lock. */
  Release: { request: Schema.Int },
  /** The lock is released. */
  Released: { request: Schema.Int },
  /** The token is not the current owner's, so the request had no effect. */
  NotOwner: { request: Schema.Int },
})

/**
 * The rules of the server. `pessimisticLockServer`, in `pessimistic-lock/constructors.ts`, deploys them.
 *
 * @param lease - the duration of the lease, in ticks of its own clock.
 */
export const pessimisticLockServerRules = (lease: number) => {
  const { cancelTimer, next, process, send, setTimer } = machine({
    durable: {
      /** The client that holds the lease. */
      owner: Schema.NullOr(Schema.String),
      /** The owner's request number, which completes the owner token. */
      request: Schema.Int,
    },
    messages: PessimisticLockMessage,
    timers: ["expire"],
  })
  const free = { owner: null, request: 0 }
  return process({
    initial: free,
    receive: {
      /**
       * If the lock is free, store the sender and its request, respond `Granted`, and set `expire` to `lease` ticks.
       * Otherwise respond `Granted` to a duplicate of the owner's request, without restarting `expire`, and `Refused`
       * to any other.
       */
      Acquire: (state, { request }, { from }) => {
        if (state.owner === null) {
          return next({ owner: from, request }, send(from, { _tag: "Granted", request }), setTimer("expire", lease))
        }
        // A duplicated request gets the same response, and does not restart the lease.
        const isOwner = state.owner === from && state.request === request
        return next(state, send(from, { _tag: isOwner ? "Granted" : "Refused", request }))
      },
      /** If the sender and request are the owner's, restart `expire` and respond `Extended`; otherwise `NotOwner`. */
      Extend: (state, { extension, request }, { from }) =>
        state.owner === from && state.request === request
          ? next(state, send(from, { _tag: "Extended", request, extension }), setTimer("expire", lease))
          : next(state, send(from, { _tag: "NotOwner", request })),
      /**
       * If the sender and request are the owner's, free the lock, cancel `expire`, and respond `Released`; otherwise
       * `NotOwner`.
       */
      Release: (state, { request }, { from }) =>
        state.owner === from && state.request === request
          ? next(free, send(from, { _tag: "Released", request }), cancelTimer("expire"))
          : next(state, send(from, { _tag: "NotOwner", request })),
    },
    timers: {
      /** Free the lock: set `owner` to null, and `request` to 0. */
      expire: () => next(free),
    },
    /** If there is an `owner`, set `expire` to a whole `lease`, since the elapsed time is unknown. */
    restart: (state) => state.owner === null ? next(state) : next(state, setTimer("expire", lease)),
    observed: ["owner"],
  })
}

/**
 * The rules of a client. `pessimisticLockClient`, in `pessimistic-lock/constructors.ts`, deploys them. Only a model
 * needs a limit below `Infinity`.
 *
 * @param term - its *validity*: how long it relies on a lease, in ticks of its own clock.
 * @param requests - the maximum number of its requests.
 * @param extensions - the maximum number of extensions per request.
 * @param maxResent - the maximum number of retransmissions of `Extend` per request.
 */
export const pessimisticLockClientRules = (
  server: string,
  term: number,
  requests: number,
  extensions: number,
  maxResent: number,
) => {
  const client = machine({
    durable: {
      /** The number of its requests so far. It is durable, so that no number is reused after a crash. */
      requests: Schema.Int,
    },
    volatile: {
      /** Its own view of the lock, which may be out of date. */
      phase: LockPhase,
      /** The extension that its current lease comes from, or 0 for the original lease. */
      extension: Schema.Int,
      /** The last extension that it has requested. */
      asked: Schema.Int,
      /** The number of its retransmissions of `Extend` under this request, if there were any. */
      resent: Schema.optionalKey(Schema.Int),
    },
    messages: PessimisticLockMessage,
    timers: ["even", "odd"],
  })
  const { cancelTimer, due, input, next, process, send, setTimer } = client
  type State = MachineState<typeof client>

  const timerOf = (extension: number) => extension % 2 === 0 ? "even" : "odd"
  const cancelTimers = [cancelTimer("even"), cancelTimer("odd")]
  const idle = (state: State): State => ({ requests: state.requests, phase: "idle", extension: 0, asked: 0 })
  /**
   * Releases the lock. Also used if a grant arrives after its validity has ended, which happens when a paused client
   * receives it before its timers fire.
   */
  const releaseLock = (state: State) =>
    next(idle(state), cancelTimers, send(server, { _tag: "Release", request: state.requests }))
  /** *Become idle*, and send nothing. If the validity of an unconfirmed extension has ended, so has the current one. */
  const onTermEnd = (state: State) => next(idle(state), cancelTimers)
  return process({
    initial: { requests: 0, phase: "idle", extension: 0, asked: 0 },
    inputs: {
      /**
       * If idle, increment `requests`, enter `waiting`, send `Acquire` with that number, and set `even` to `term`
       * ticks.
       *
       * @term even, odd - Each timer measures one validity, from the moment at which it was requested. The original
       *   lease and extensions 2, 4, … use `even`; extensions 1, 3, … use `odd`. Two are needed because the current
       *   validity keeps running while the next is unconfirmed. A validity has *ended* if its timer is due, even if it
       *   has not fired yet.
       * @term become idle - Enter `idle`, set `extension` and `asked` to 0, clear `resent`, and cancel both timers.
       */
      acquire: input((state) => {
        if (state.phase !== "idle" || state.requests >= requests) return ignore
        const request = state.requests + 1
        return next(
          { ...state, requests: request, phase: "waiting" },
          send(server, { _tag: "Acquire", request }),
          setTimer("even", term),
        )
      }),
      /**
       * If holding and `asked = extension`, increment `asked`, send `Extend` for it, and set that extension's timer to
       * `term` ticks. If holding and `asked > extension`, increment `resent` and send the same `Extend` again, without
       * touching a timer.
       */
      extend: input((state) => {
        const { asked, extension, phase, requests: request } = state
        if (phase !== "holding") return ignore
        if (asked > extension) {
          const resent = state.resent ?? 0
          // The response may be to the first copy, so the validity still counts from that one.
          return resent < maxResent
            ? next({ ...state, resent: resent + 1 }, send(server, { _tag: "Extend", request, extension: asked }))
            : ignore
        }
        if (asked >= extensions) return ignore
        return next(
          { ...state, asked: asked + 1 },
          send(server, { _tag: "Extend", request, extension: asked + 1 }),
          setTimer(timerOf(asked + 1), term),
        )
      }),
      /** If holding, *become idle*, and send `Release` with the number in `requests`. */
      release: due(input((state) => state.phase === "holding" ? releaseLock(state) : ignore)),
    },
    receive: {
      /**
       * If waiting and `request = requests`, enter `holding`. If the validity has already ended, act as on `release`
       * instead.
       */
      Granted: (state, { request }, { isDue }) => {
        if (state.phase !== "waiting" || request !== state.requests) return ignore
        return isDue?.("even") ? releaseLock(state) : next({ ...state, phase: "holding" })
      },
      /** If waiting and `request = requests`, *become idle*. */
      Refused: (state, { request }) =>
        state.phase === "waiting" && request === state.requests ? next(idle(state), cancelTimers) : ignore,
      /**
       * If holding, `request = requests`, and `extension` is above its own, cancel the timer of its own, and adopt the
       * new one. If the new validity has already ended, act as on `release` instead.
       */
      Extended: (state, { extension, request }, { isDue }) => {
        if (state.phase !== "holding" || request !== state.requests || extension <= state.extension) return ignore
        return isDue?.(timerOf(extension))
          ? releaseLock(state)
          : next({ ...state, extension }, cancelTimer(timerOf(state.extension)))
      },
      /** If holding and `request = requests`, *become idle*. */
      NotOwner: (state, { request }) =>
        state.phase === "holding" && request === state.requests ? next(idle(state), cancelTimers) : ignore,
      /** Do nothing. */
      Released: () => ignore,
    },
    timers: { even: onTermEnd, odd: onTermEnd },
    observed: ["phase"],
  })
}
