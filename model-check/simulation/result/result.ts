/**
 * The result of a simulation, and the data from which its report is written.
 *
 * @module
 */
import type { SpaceTime } from "../../report/diagram/space-time.ts"
import type { SimulatedViolation } from "../base/ending.ts"
import type { Preemptions } from "../base/preemptions.ts"
import type { SimulatedFault } from "../base/simulated-fault.ts"
import type { SimulationAssumption } from "../base/simulation-assumption.ts"
import type { SimulationWarning } from "../base/simulation-warning.ts"
import type { SplitWrites } from "../base/split-writes.ts"
import type { Facts } from "../scheduling/facts.ts"
import type { EditedDefinition } from "../scheduling/fixture.ts"
import type { Progress } from "../search/progress.ts"

/**
 * The result of a simulation.
 *
 * @category Running simulations
 */
export interface SimulationResult {
  /**
   * - `holds`: every schedule within the fault budgets ran to its end without a violation, except for those that
   *   {@link preemptions} leaves out;
   * - `violated`: one has a violation, and repeated it when run again;
   * - `incomplete`: none was found, but a limit was reached, the search was random or a replay, or the scenario
   *   has not tested what it says. Or an execution has failed, but did not repeat that, or correct code may fail too.
   */
  readonly verdict: "holds" | "violated" | "incomplete"
  /** Why a search is `incomplete`. */
  readonly reason?: string
  /** The executions of the search, not counting those for shrinking and for the report. */
  readonly executions: number
  /**
   * The second search, whose executions the other fields do not count. Absent for a replay, and if the first search
   * has found a violation or has scheduled no statement of PostgreSQL.
   */
  readonly splitWrites?: SplitWrites
  /** The steps of all executions. */
  readonly steps: number
  /** The number of executions that were cut off. */
  readonly cut: number
  /** How many faults of each kind were injected, in all executions. */
  readonly faults: { readonly [Kind in SimulatedFault["kind"]]?: number }
  /** The steps of a violation or a replay, as the report lists them. */
  readonly schedule?: ReadonlyArray<string>
  /** The data for the space-time diagram of a violation. */
  readonly diagram?: SpaceTime
  /** All schedules with at most this many deviations have passed. Absent if no such bound was completed. */
  readonly bound?: number
  /** Present if the scenario has fibers of Effect, and the search has not preempted them in every way. */
  readonly preemptions?: Preemptions
  /** Present if the verdict is `violated`. */
  readonly violation?: SimulatedViolation
  /** The value for the option `replay` that reruns the violation, or else an execution that was cut off. */
  readonly replay?: string
  /** The assumptions that excluded schedules from a search without a violation. Absent if there are none. */
  readonly assumed?: ReadonlyArray<SimulationAssumption>
  /** The messages of `assumed`. */
  readonly assumptions?: ReadonlyArray<string>
  /**
   * The gaps that could hide a bug from this search, and that the simulation cannot detect. The report leaves out those
   * that every program with timers has. Absent if there are none.
   */
  readonly limits?: ReadonlyArray<string>
  /** The signs that the search has tested less than its scenario suggests. Absent if there are none. */
  readonly warnings?: ReadonlyArray<SimulationWarning>
  /** The definitions in PostgreSQL that were edited for virtual time, and then restored. Absent if there are none. */
  readonly edited?: ReadonlyArray<EditedDefinition>
  /** The ISO date at which the last execution's clock started, if the clock was read. */
  readonly startDate?: string
  /** If a search has found a violation that depends on the time of day, an ISO date from which its schedule passes. */
  readonly passingStartDate?: string
  /** A readable report of the verdict. For a violation, it lists the schedule. */
  readonly report: string
}

/** What a pass has found that leaves the verdict open. */
export type Doubt =
  /** A schedule fails under a condition that only the user knows, which completes "the verdict depends on whether". */
  | { readonly kind: "question"; readonly condition: string; readonly failure: ReadonlyArray<string> }
  /** A violation could not be repeated. */
  | { readonly kind: "unconfirmed"; readonly violation: SimulatedViolation; readonly cause: string }
  /** The scenario holds under `isolated`, after this many executions. */
  | { readonly kind: "holdsIfIsolated"; readonly executions: number }

/** What a verdict rests on, and thus the subject of its report. */
export type Basis =
  | Doubt
  | { readonly kind: "replay" }
  /** A search without a violation. It `isLimited` if a larger search might complete it. */
  | { readonly kind: "search"; readonly isLimited: boolean; readonly limits: ReadonlyArray<string> }
  | {
    readonly kind: "violation"
    /** The distance of its execution from the plain schedule. */
    readonly size: number
    readonly unit: "deviation" | "fault"
    readonly advice: ReadonlyArray<string>
    /** If it is excused, the case in which it is a violation all the same. */
    readonly condition?: string
  }

/** What has been noted after the verdict was found. */
export type Note =
  | SimulationWarning
  | { readonly kind: "passed"; readonly title: string; readonly executions: number }
  | { readonly kind: "edited"; readonly definitions: number }

/** A result before its report is written. */
export interface Findings {
  readonly result: Omit<SimulationResult, "report">
  /** The executions that ran to their end without a violation. */
  readonly passed: number
  /** Whether an execution has failed, although the verdict is not `violated`. No test must accept such a result. */
  readonly isSuspect?: boolean
  /** The violation of a result that is `incomplete` because correct code may have it too. */
  readonly excused?: SimulatedViolation
  readonly basis: Basis
  readonly notes?: ReadonlyArray<Note>
  /** The counts of the search that has found the verdict. */
  readonly progress: Progress
  /** The facts at the end of that search. Later passes change those of `progress`. */
  readonly facts: Facts
}
