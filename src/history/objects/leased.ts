/**
 * Leases: locks that may expire, for example because their owner has crashed.
 *
 * As in Gray and Cheriton, *Leases: an efficient fault-tolerant mechanism for distributed file cache consistency*
 * (1989), an owner may rely on the lock for the lease's duration. After that it may expire at any time, or never.
 * Mutual exclusion requires that it does not expire earlier.
 *
 * **Start of a lease.** A lease starts when the acquiring operation takes effect: after its invocation, and after the
 * previous owner lost the lock. The earliest time that the results allow is used. So a correct lock is never rejected,
 * and a client that waited long still gets its whole lease.
 *
 * @module
 */
import { Schema } from "effect"
import { InvalidDefinition } from "../../model/errors.ts"
import { oneOf, withKnownKeys } from "../../model/validation/definition.ts"
import { show } from "../../model/values/show.ts"
import { isBuiltIn } from "../built-in.ts"
import { operationSchemasOf, withOperationSchemas } from "../operation-schemas.ts"
import { callPurely } from "../pure-call.ts"
import {
  type Answer,
  type During,
  type NondeterministicObject,
  TIME_UNITS,
  type TimeUnit,
} from "../sequential-object.ts"

/**
 * The operation that {@link leased} adds to a lock.
 *
 * @category Locks
 */
export const LeaseOperation = Schema.TaggedUnion({
  /** Renews the lease for its full duration, from now. */
  Extend: { owner: Schema.String },
})
/**
 * The type of {@link LeaseOperation}.
 *
 * @category Locks
 */
export type LeaseOperation = typeof LeaseOperation.Type

/**
 * The result of the operation that {@link leased} adds.
 *
 * @category Locks
 */
export const LeaseResult = Schema.TaggedUnion({
  /** `extended` says whether the caller still held the lock. Omit it if the lock does not report that. */
  ExtendOk: { extended: Schema.optionalKey(Schema.Boolean) },
})
/**
 * The type of {@link LeaseResult}.
 *
 * @category Locks
 */
export type LeaseResult = typeof LeaseResult.Type

/**
 * The duration of a lease.
 *
 * @category Locks
 */
export interface LeaseOptions {
  /**
   * How long an owner may rely on the lock without extending it. Subtract the possible clock drift, and the time that
   * it takes to acquire one lock on several servers.
   */
  readonly milliseconds: number
  /**
   * The unit of `invoked` and `at`, for operations without `milliseconds` (which `recorded` and a recorder with a
   * `clock` add). Set it only if all those times come from one clock.
   */
  readonly unit?: TimeUnit
}

/**
 * The state of a {@link leased} lock. Times are whole microseconds, rounded in favour of the lock.
 *
 * @category Locks
 */
export interface LeasedState<S> {
  readonly lock: S
  /** The earliest time at which the next operation can take effect. */
  readonly now: number
  /** The earliest time at which the lease may expire. Meaningless without an owner. */
  readonly until: number
}

const isExtension = (operation: { readonly _tag: string }): operation is LeaseOperation => operation._tag === "Extend"

/** The default interval, which does not constrain the time. */
const ANY_TIME: During = { from: -Infinity, until: Infinity }

/**
 * Turns the specification of a lock into that of a lease (a lock with a TTL). Once the lease has run out, the lock of a
 * paused, partitioned or crashed client may go to another; any earlier is a violation.
 *
 * An owner whose lease has expired may get `unlocked: false` from `Unlock`, or may still unlock successfully if no
 * other client has acquired the lock. Affecting another owner's lock is a violation, as with any lock. `Extend` renews
 * the lease. If a library renews in the background, record those renewals; otherwise a premature takeover goes
 * undetected.
 *
 * The history needs real timestamps. Record it with `recorded(leased(…), …)`, or with
 * `new HistoryRecorder({ clock: () => performance.now() })`.
 *
 * With several clocks or lock servers, subtract the skew and the time to reach all servers from the duration.
 *
 * @param object - an exclusive lock: `mutex()`, `fencedLock()`, or your own object with `owned`.
 * @throws InvalidDefinition if the object has no owner, or the duration is not a positive number.
 *
 * @example
 * ```ts
 * import { judge, leased, mutex, type RecordedOperation } from "touchstone/oracle"
 *
 * const locked = (owner: string, invoked: number): RecordedOperation<any, any> => ({
 *   process: owner,
 *   operation: { _tag: "Lock", owner },
 *   invoked,
 *   outcome: { _tag: "Ok", result: { _tag: "LockOk" }, at: invoked + 2 },
 * })
 * const lease = leased(mutex(), { milliseconds: 1_000, unit: "milliseconds" })
 * judge(lease, [locked("ann", 0), locked("bob", 999)]).verdict // => "consistent"
 * judge(lease, [locked("ann", 0), locked("bob", 900)]).verdict // => "inconsistent"
 * ```
 *
 * @category Locks
 */
export const leased = <S, Operation extends { readonly _tag: string }, Result extends { readonly _tag: string }>(
  object: NondeterministicObject<S, Operation, Result>,
  lease: LeaseOptions,
): NondeterministicObject<LeasedState<S>, Operation | LeaseOperation, Result | LeaseResult> => {
  const { milliseconds, unit } = withKnownKeys("a lease", lease, ["milliseconds", "unit"])
  if (!(Number.isFinite(milliseconds) && milliseconds > 0)) {
    throw new InvalidDefinition({
      reason: `the duration of a lease is ${show(milliseconds)} milliseconds; expected a positive number`,
    })
  }
  if (unit !== undefined) oneOf("unit of time", unit, TIME_UNITS)
  const { owned, part, timed } = object
  if (timed !== undefined) {
    throw new InvalidDefinition({ reason: "this lock is already leased; apply leased only once" })
  }
  if (owned === undefined) {
    const reason = "only an exclusive lock can be leased, such as mutex() or fencedLock(): " +
      "this object has no `owned`"
    throw new InvalidDefinition({ reason })
  }
  if (part !== undefined) {
    throw new InvalidDefinition({ reason: "this object has several parts; lease each lock separately" })
  }
  const durationMicros = Math.floor(1_000 * milliseconds)
  /** One step uses a lock's state several times, so a user's function must not change it. */
  const call = <Input>(of: (lock: S, input: Input) => ReadonlyArray<S>, lock: S, input: Input): ReadonlyArray<S> =>
    isBuiltIn(object) ? of(lock, input) : callPurely("step", of, lock, input)
  const lost = (lock: S): S => call((held) => [owned.lost(held)], lock, "expiry")[0]
  /** The lock states that an operation can lead to, each with whether the lease restarts. */
  const lockSuccessors = (
    lock: S,
    operation: Operation | LeaseOperation,
    answer: Answer<Result | LeaseResult>,
  ): ReadonlyArray<readonly [next: S, isRenewed: boolean]> => {
    const owner = owned.by(lock)
    if (!isExtension(operation)) {
      return call<Operation>((...inputs) => object.step(...inputs, answer as Answer<Result>), lock, operation)
        .map((next) => [next, owned.by(next) !== owner])
    }
    const isOwn = owner === operation.owner
    const { _tag, extended = isOwn } = (answer?.result ?? { _tag: "ExtendOk" }) as LeaseResult
    return _tag === "ExtendOk" && extended === isOwn ? [[lock, isOwn]] : []
  }
  const schemas = operationSchemasOf(object)
  const leasedObject: NondeterministicObject<LeasedState<S>, Operation | LeaseOperation, Result | LeaseResult> = {
    initial: { lock: object.initial, now: -Infinity, until: -Infinity },
    owned: {
      by: ({ lock }) => owned.by(lock),
      lost: (state) => ({ ...state, lock: lost(state.lock), until: -Infinity }),
    },
    timed: { ...(unit !== undefined && { unit }) },
    step: (state, operation, answer, { from, until } = ANY_TIME) => {
      /** The successor states if the operation takes effect on `lock` at `time`. */
      const at = (time: number, lock: S): ReadonlyArray<LeasedState<S>> =>
        time > Math.ceil(1_000 * until) ? [] : lockSuccessors(lock, operation, answer).map(([next, isRenewed]) => {
          // A pending operation without effect must not advance the clock: it may never have happened.
          if (answer === undefined && next === lock && !isRenewed) return state
          if (owned.by(next) === null) return { lock: next, now: time, until: -Infinity }
          return { lock: next, now: time, until: isRenewed ? time + durationMicros : state.until }
        })
      const now = Math.max(state.now, Math.floor(1_000 * from))
      return [
        ...at(now, state.lock),
        // Alternatively, the lease expires first.
        ...(owned.by(state.lock) === null ? [] : at(Math.max(now, state.until), lost(state.lock))),
      ]
    },
  }
  return schemas === undefined ? leasedObject : withOperationSchemas({
    operations: { ...schemas.operations, ...LeaseOperation.cases },
    results: { ...schemas.results, ...LeaseResult.cases },
  }, leasedObject)
}
