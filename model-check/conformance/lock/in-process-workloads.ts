/**
 * The further workloads for a lock within one process. Times are percentages of the lease.
 *
 * @module
 */
import type { AcquireMethod, LockFeatures } from "./lock-subject.ts"
import {
  applicable,
  type LockPlan,
  LONG_HOLD,
  type Script,
  withOccupants,
  type Workloads,
  workloadsOf,
} from "./lock-workloads.ts"
import type { Race } from "./microtask-race.ts"

const [A, B, C] = [0, 1, 2]

/** The first client holds the lock, and the others queue up behind it. */
const QUEUE: ReadonlyArray<Script> = [[0, [30]], [10, [5]], [12, [5]], [14, [5]]]

/** How long a waiter has to give up by a timeout of its own. */
export const longestHold = ({ isLeased, renews }: LockFeatures): number => isLeased && !renews ? 95 : LONG_HOLD

const workloadsFor = (features: LockFeatures, method: AcquireMethod): Workloads => {
  const { hasSharedMode, permits, sharing, takesSignal } = features
  const base = { method, ...sharing && { sharing } }
  const racing = (plan: Partial<LockPlan>, race: Race, scripts: ReadonlyArray<Script>, occupied = permits): Workloads =>
    workloadsOf({ ...base, ...plan, race })([undefined], ...scripts).map((one) => withOccupants(one, occupied))
  const waits = method !== "tryAcquire"
  const hold = longestHold(features)
  const quitting = { hasQuitter: true }
  return applicable(
    // The second client may give up by itself, and the third then waits behind its place.
    waits && workloadsOf({ ...base, ...quitting }, 0)([undefined], [0, [hold]], [10, [0]], [hold - 1, [0]])
      .map((one) => withOccupants(one, permits)),
    ...(hasSharedMode ? [[], [A], [B], [C]] : [[]]).flatMap((readers) => [
      // A newcomer overtakes the waiter that a release has woken.
      racing({ readers }, [[A, "release"], [C, "acquire"]], QUEUE.slice(0, 3)),
      // Without a waiter, it may join a queue that the release has already found empty.
      !readers.includes(C) && racing({ readers }, [[A, "release"], [B, "acquire"]], QUEUE.slice(0, 2)),
      !readers.includes(C) && racing({ readers }, [[B, "acquire"], [A, "release"]], [[0, [5]], [10, [5]]]),
      // Both find the lock free.
      !readers.includes(C) && racing({ readers }, [[A, "acquire"], [B, "acquire"]], [[10, [5]], [10, [5]]]),
    ]),
    // Two releases wake the same waiter, or each leaves that to the other.
    permits > 1 && racing({}, [[A, "release"], [B, "release"]], QUEUE, permits - 1),
    hasSharedMode && racing({ readers: [A, B] }, [[A, "release"], [B, "release"]], QUEUE),
    waits && takesSignal && [
      // The lock is handed to a waiter that is leaving.
      ...racing(quitting, [[B, "abort"], [A, "release"]], QUEUE.with(A, [0, [15]]).slice(0, 3)),
      ...racing(quitting, [[A, "release"], [B, "abort"]], QUEUE),
      // The signal is aborted before the lock listens to it.
      ...racing(quitting, [[B, "acquire"], [B, "abort"]], QUEUE.slice(0, 3)),
    ],
  )
}

/** Replay tokens refer to their positions. */
export const inProcessWorkloads = (features: LockFeatures): Workloads =>
  features.methods.flatMap((method) => workloadsFor(features, method))
