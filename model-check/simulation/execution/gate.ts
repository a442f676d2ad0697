/**
 * Keeps background jobs from destroying data at a virtual date. A scenario asks for the time of its setup and of its
 * processes' own timeouts. The time of a fault is asked for too, but not for background jobs. In the first minute of any
 * other time, a program does only what it would do in a real test. Each later request passes this gate:
 *
 * - Redis undoes its writes after the execution (`redis/undo-log.ts`), unless the program is killed first.
 * - PostgreSQL runs it once the old rows have a copy (`postgres/safety-copy.ts`). Sequences advance.
 * - If nothing can undo it, the result has a warning. That applies to a database that the role cannot copy, to a remote
 *   or handler that does real I/O, and to the deletion of a file.
 *
 * @module
 */
import { type Actor, keepsAlive, outside, type PendingEvent } from "../base/actor.ts"
import { LONGEST_LEASE } from "../base/delay.ts"
import type { DryRun } from "../base/dry-run.ts"
import type { SimulationError } from "../base/simulation-error.ts"
import type { DataGate } from "../scheduling/horizon.ts"
import type { Execution } from "./execution.ts"

/** In milliseconds. */
const UNGUARDED = 60_000

const isBackground = ({ hasEnded, kind }: Actor): boolean => kind === "scenario" || hasEnded

/** Whether a process, a node or a fake waits for a timer. */
const isTimeout = (event: PendingEvent): boolean =>
  event.timer !== undefined && !event.timer.repeats && !isBackground(event.actor) &&
  (keepsAlive(event) || event.actor.kind === "process")

/** The gate of one execution. */
export class Gate implements DataGate {
  isNeeded = false
  protected readonly execution: Execution
  #undo: DryRun | undefined
  /** The milliseconds that the scenario has asked for. Until the setup has ended, those are all. */
  #asked = Infinity
  /** The further milliseconds for which faults have lasted. */
  #delayed = 0

  constructor(execution: Execution) {
    this.execution = execution
  }

  /** The final check and the teardown are the test's own code. */
  get protectsData(): boolean {
    const { current, isScheduling, now } = this.execution
    // A process may have given up its own request, which is late.
    const isOfJob = current?.actor === undefined || current.actor.kind === "scenario" ||
      (current.actor.hasEnded && current.event?.held === undefined)
    return isScheduling && now > this.#asked + (isOfJob ? 0 : this.#delayed) + UNGUARDED
  }

  /** The timers that must not fire during the final check or the teardown, whose requests pass no gate. */
  get unguardedTimers(): ReadonlyArray<PendingEvent> {
    const { agenda: { events }, now } = this.execution
    return now > this.#asked + UNGUARDED ? events.filter((event) => event.isBackground || event.timer?.repeats) : []
  }

  /** Is called at the end of the setup, with the milliseconds for which jobs are known to run. */
  start(time = 0): void {
    // With a token of 0.14.0 or earlier the clock may start years ahead, where even the first job finds real data old.
    this.isNeeded = time > (this.execution.facts.origin === "epoch" ? 0 : UNGUARDED)
    this.#asked = this.execution.now
  }

  /** Is called before the clock advances in a step. */
  advance(time: number, hasSettled = false): void {
    const { agenda: { budgets, events, now }, kit, population: { haveEnded } } = this.execution
    // A kit chooses its own times, up to the end of its workload.
    const isAsked = kit !== undefined ? !hasSettled : !haveEnded && events.some(isTimeout)
    if (isAsked) return void (this.#asked += time - now)
    // A delay may be prolonged until any timer is due, even a daily one.
    const longest = Math.max(budgets.maxDelay, LONGEST_LEASE + 1)
    const end = Math.max(now, ...events.flatMap(({ held }) => held === undefined ? [] : held.since + longest))
    this.#delayed += Math.min(time, end) - now
  }

  /** It starts early if it can, since undoing only the later writes would bring a finished job back. */
  get undo(): DryRun | undefined {
    const { execution } = this
    if (!this.protectsData && !(this.isNeeded && execution.isScheduling)) return undefined
    if (this.#undo !== undefined) return this.#undo
    const rollbacks: DryRun["rollbacks"] = []
    execution.teardown(async () => {
      execution.didIo(execution.scenario, "restores keys")
      while (rollbacks.length > 0) await outside(rollbacks.pop()!)
    })
    return this.#undo = { rollbacks, gate: this }
  }

  get withholds(): boolean {
    return false
  }

  cannotUndo(target: string): SimulationError | undefined {
    const message = `Background jobs have run at a future date, and nothing has undone their changes to ${target}. ` +
      "Keep only disposable data there."
    return void this.execution.warn({ kind: "unprotectedData", message })
  }
}
