/**
 * The executions that have had a violation. A restart or an error can come between a violation and its report, and must
 * not turn it into a pass.
 *
 * @module
 */
import type { SimulatedViolation } from "../base/ending.ts"
import type { Granularity } from "../base/granularity.ts"
import type { Sample } from "./sample.ts"

/** A violation, and the choices that have led to it. */
interface Failure {
  readonly violation: SimulatedViolation
  readonly schedule: ReadonlyArray<readonly [step: number, choice: number]>
  readonly sample: Sample | undefined
  readonly granularity: Granularity
}

/** The failures of one search, across its attempts. */
export class Failures {
  /** The latest one of the current attempt. */
  latest: Failure | undefined
  /** Those of earlier attempts. The facts that have changed since may explain them, or not. */
  readonly discarded: Array<Failure> = []

  /** The violation that has been seen last, if any. */
  get violation(): SimulatedViolation | undefined {
    return (this.latest ?? this.discarded.at(-1))?.violation
  }

  /** Is called at a restart. The next attempt starts with the plain schedule anyway, unless it is a swarm search. */
  discard(): void {
    const { latest } = this
    if (latest !== undefined && (latest.schedule.length > 0 || latest.sample !== undefined)) this.discarded.push(latest)
    this.latest = undefined
  }

  /** Is called before a search. */
  clear(): void {
    this.latest = undefined
    this.discarded.length = 0
  }
}
