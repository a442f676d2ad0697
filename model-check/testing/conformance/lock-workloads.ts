/**
 * The workloads of the lock kit. Times are percentages of the lease.
 *
 * @module
 */
import type * as FastCheck from "fast-check"
import type { KitFault } from "./options.ts"
import { clientName, type Workload } from "./store-clients.ts"

/** The methods that acquire a lock. */
export const ACQUIRE_METHODS = ["tryAcquire", "acquire"] as const

/** A client's arrival time, and its hold times in each turn. It calls `extend` between the hold times of one turn. */
type Script = readonly [arrival: number, ...turns: ReadonlyArray<ReadonlyArray<number>>]

/** A workload of the lock kit. */
export interface LockPlan {
  readonly method: typeof ACQUIRE_METHODS[number]
  readonly scripts: ReadonlyArray<Script>
  /**
   * Whether a further client takes the lock first, and crashes. The search would find that crash too, but rarely
   * together with a race between the clients that take over.
   */
  readonly isAbandoned?: boolean
}

/** The optional features of the lock under test. */
export interface LockFeatures {
  readonly methods: ReadonlyArray<LockPlan["method"]>
  readonly canExtend: boolean
  readonly isLeased: boolean
  readonly renews: boolean
}

/** The longest delay or pause. It outlasts a lease, and ends while a client that arrived at 110 holds the lock. */
export const MAX_DELAY = 125

/**
 * Polling takes many steps, so most of these workloads avoid it: they hold the lock only briefly, or their clients
 * arrive just before or after a lease ends.
 */
export const fixedWorkloads = (
  { canExtend, isLeased, methods, renews }: LockFeatures,
  mayCrash: boolean,
): ReadonlyArray<Workload<LockPlan>> =>
  methods.flatMap((method) => {
    const workloads = (faults: ReadonlyArray<KitFault | undefined>, ...scripts: ReadonlyArray<Script>) =>
      faults.map((fault) => ({ plan: { method, scripts }, fault }))
    const none = [undefined]
    return [
      workloads(none, [0, canExtend ? [10, 10] : [10], [10]]),
      workloads(none, [0, [0], [0]], [0, [0]]),
      workloads(none, [0, [0]], [0, [0]], [0, [0]]),
      workloads(none, [0, [10]], [10, [0]], [10, [0]]),
      workloads(none, [0, [99]], [98, [10]], [98, [10]]),
      workloads(["crash", "lost", "late"], [0, canExtend ? [10, 10] : [10]]),
      isLeased && workloads(none, [0, [115], [10]], [110, [10]], [110, [10]]),
      isLeased && workloads(["pause", "late"], [0, [10], [10]], [110, [30]]),
      // A background renewal, declared or not, is delayed until another client holds the lock.
      isLeased && workloads(["pause"], [0, [90], [0]], [110, [99]]),
      isLeased && workloads(["lost"], [0, [90]]),
      isLeased && mayCrash && [{ plan: { method, isAbandoned: true, scripts: [[200, [0]], [200, [0]]] } } as const],
      isLeased && canExtend && workloads(none, [0, [150, 30]], [110, [90]]),
      isLeased && canExtend && workloads([undefined, "pause", "lost"], [0, [70, 99]], [168, [40]]),
      renews && workloads([undefined, "pause", "late"], [0, [450]], [190, [90]], [440, [10]]),
      workloads(["pause", "late", "crash", "lost"], [0, [10], [10]], [0, [30]]),
    ].flatMap((list): ReadonlyArray<Workload<LockPlan>> => list || [])
  })

/** Two to four clients, some of which overrun their leases. */
export const generatedPlans = (
  fc: typeof FastCheck,
  { canExtend, methods, renews }: LockFeatures,
): FastCheck.Arbitrary<LockPlan> => {
  // Races need simultaneous steps, so times are on a coarse grid.
  const time = fc.oneof(fc.nat(2), fc.nat(renews ? 30 : 15)).map((tenths) => 10 * tenths)
  const turns = fc.array(fc.array(time, { minLength: 1, maxLength: canExtend ? 3 : 1 }), { minLength: 1, maxLength: 3 })
  const script = fc.tuple(time, turns).map(([arrival, rest]): Script => [arrival, ...rest])
  return fc.record({ method: fc.constantFrom(...methods), scripts: fc.array(script, { minLength: 2, maxLength: 4 }) })
}

/** Describes a plan for the report. */
export const describePlan = ({ isAbandoned, scripts }: LockPlan, milliseconds: (percent: number) => number): string =>
  (isAbandoned ? "the owner crashes; " : "") + scripts.map(([arrival, ...turns], index) => {
    const durations = turns.map((turn) => turn.map(milliseconds).join(" + ")).join(", then ")
    return `${clientName(index)}${
      arrival > 0 ? ` arrives at ${milliseconds(arrival)} ms and` : ""
    } works for ${durations} ms`
  }).join("; ")
