/**
 * Keeps time that nobody has asked for from destroying data. In its first minute, a program does only what it would do
 * in a real test. Each later request passes this gate:
 *
 * - Redis undoes its writes after the execution (`redis/undo-log.ts`), unless the program is killed first.
 * - PostgreSQL runs it in a dry run, or once the old rows have a copy (`postgres/safety-copy.ts`). Sequences advance.
 * - If nothing can undo it, it is *withheld*. That applies to a database that the role cannot copy, to a remote or
 *   handler that does real I/O, and to the deletion of a file. The look-ahead continues without it. An execution that
 *   needs it ends the simulation with an error.
 *
 * @module
 */
import { type Actor, type Environment, outside } from "../../base/actor.ts"
import type { DryRun } from "../../base/dry-run.ts"
import { invalid, type SimulationError } from "../../base/simulation-error.ts"
import { type PackageTimers, Restart } from "./package-timers.ts"

/** In milliseconds. */
const UNGUARDED = 60_000

/** Ends an execution that can run again, now that its database is prepared. */
export class Repetition extends Restart {}

interface Guessing extends Environment {
  readonly scenario: Actor
  readonly settledAt: number | undefined
  readonly session: { readonly packageTimers: PackageTimers }
}

/** The gate of one execution. */
export class Gate {
  /** The targets of the requests that it has withheld. */
  readonly withheld: Array<string> = []
  /** What must happen before the execution can run again. */
  preparation: (() => Promise<void>) | undefined
  readonly #execution: Guessing
  #undo: DryRun | undefined

  constructor(execution: Guessing) {
    this.#execution = execution
  }

  get isGuessing(): boolean {
    const { now, settledAt = Infinity } = this.#execution
    return now > settledAt + UNGUARDED
  }

  /** Collects the guessed writes to Redis, which the teardown undoes. */
  get undo(): DryRun | undefined {
    if (!this.isGuessing) return undefined
    if (this.#undo !== undefined) return this.#undo
    const [execution, { rollbacks }] = [this.#execution, this.#undo = { rollbacks: [] } as DryRun]
    execution.teardown(async () => {
      execution.didIo(execution.scenario, "restores keys")
      while (rollbacks.length > 0) await outside(rollbacks.pop()!)
    })
    return this.#undo
  }

  /** Refusing the I/O itself may leave a client unusable, so a remote that has done some gets no guessed request. */
  admits({ isReal, name }: Actor): boolean {
    const { realRemotes } = this.#execution.session.packageTimers
    if (isReal) realRemotes.add(name)
    if (!this.isGuessing || !realRemotes.has(name)) return true
    this.withhold(`${name}, which does real I/O`)
    return false
  }

  withhold(target: string): SimulationError {
    const execution = this.#execution
    const error = invalid(
      `a background job would reach ${target}, at a time that the simulator has only guessed. That could destroy ` +
        "data, so say how long time runs with world.runFor",
    )
    this.withheld.push(target)
    if (!execution.isLookingAhead) return execution.abort(error)
    execution.assume("A job that is over a minute away does no real I/O that cannot be undone.")
    return error
  }
}
