/**
 * What each step of isolated processes depends on. A step uses the state of its actor. It also uses the shared state if
 * it is a request, or calls `touchShared`. If the processes share connections (`facts.ts`), more rules apply:
 *
 * - A request to a server uses only the tables or keys that the server reports (`tables.ts`).
 * - While a process waits in memory, as for a connection or a lock, all steps that run code depend on each other. If
 *   the process has other calls in flight, its wait for a connection must be inferred (`pool-demand.ts`).
 * - Equal requests advance in lockstep, so that they contend for whatever they share in memory.
 * - A client of Redis may queue commands, and write them in an immediate, which is then a *flush*.
 *
 * @module
 */
import { keepsAlive, type PendingEvent } from "../base/actor.ts"
import type { Execution } from "../execution/execution.ts"
import type { Choice } from "../scheduling/agenda.ts"
import { EVERYTHING, type Footprint } from "../scheduling/happens-before.ts"
import { allTables, isRedisWrite, memoryOf, REDIS_WRITE, TableParts } from "../scheduling/tables.ts"
import { callOf } from "./pool-demand.ts"
import { leavesWaiting, waitersIn } from "./waiting.ts"

/** A step that has been taken. Other steps are given by their positions in the execution. */
export interface Step {
  readonly footprint: Footprint
  readonly causes: ReadonlyArray<number>
  /** What it waits for. Any step that races with it may have taken that. */
  readonly awaited: Footprint
  /** If it flushes a queue, the step that has started the queue. Others may have joined it since, invisibly. */
  readonly queuedAt: number | undefined
}

const sharedIn = ({ population }: Execution): Footprint => 1n | allTables(population.processes.length)

const isStatement = ({ event }: Choice): boolean => event?.kind === "request" && event.message.remote.isReal

/** The part of a step's footprint that is known before it is taken. */
const footprintOf = ({ actor, event }: Choice, execution: Execution): Footprint => {
  const { agenda, population } = execution
  if (actor === undefined) return EVERYTHING
  const isAwaited = actor.kind === "process" && actor.service === undefined && !actor.isDaemon && !actor.hasEnded
  // The horizon may end the execution, or skip time, before a timer is due.
  const mustHappen = (pending: PendingEvent): boolean =>
    keepsAlive(pending) &&
    !(execution.horizon.dropsTimers && pending.timer !== undefined && pending.timer.due > agenda.now)
  // A fault of a handler precedes the end of the execution if one of the handler's own events does.
  const needed = actor.service !== undefined && (event === undefined || event.kind === "connection")
    ? agenda.events.find((pending) => pending.actor === actor && mustHappen(pending))
    : event
  if (!isAwaited && (needed === undefined || !keepsAlive(needed))) return EVERYTHING
  return actor.history === population.shared ? sharedIn(execution) : 2n << BigInt(actor.order)
}

/** Dropping the statement of a crashed process is redundant if the end of its connection can overtake it instead. */
export const isRedundant = ({ action, actor, event }: Choice, { isPooled }: Execution): boolean =>
  isPooled && action === "drop" && actor.status === "crashed" && event.message?.call?.isUnsent !== undefined

/** Follows the executions of one depth-first search. */
export class Dependence {
  readonly #tables = new TableParts()
  readonly #scheduledAt = new Map<PendingEvent | undefined, number>()
  /** For each step, the calls that it has flushed. */
  readonly #flushed: Array<ReadonlyArray<string>> = []
  #hasHiddenWait = false

  /** Notes each state of an execution, and whether a process may have a hidden wait for a connection there. */
  observe({ fresh, step }: Execution, hasHiddenWait: boolean): void {
    if (step === 0) this.#scheduledAt.clear()
    for (const event of fresh) this.#scheduledAt.set(event, step - 1)
    this.#hasHiddenWait = hasHiddenWait
  }

  /**
   * Choices of a lower rank are tried first. For the lockstep, statements come last, and the oldest first. Tasks come
   * first, so that a queue is written before another process joins it.
   */
  rankOf(choice: Choice, { isPooled }: Execution): number {
    if (!isPooled) return 0
    return isStatement(choice) ? this.#scheduledAt.get(choice.event) ?? 0 : choice.event?.kind === "task" ? -2 : -1
  }

  /** Is called before a choice is taken, and returns the footprint known so far. `finish` is called after the step. */
  of(choice: Choice, execution: Execution): { readonly footprint: Footprint; readonly finish: () => Step } {
    const { population: { processes, shared }, step } = execution
    const { action, actor, event } = choice
    const { high, low } = shared
    const causes = [this.#scheduledAt.get(event) ?? -1].filter((position) => position >= 0)
    const isProcess = actor !== undefined && actor.history !== shared
    const runsCode = execution.isPooled && !isStatement(choice)
    const mayWake = runsCode && (this.#hasHiddenWait || waitersIn(execution).length > 0)
    const own = footprintOf(choice, execution)
    const finish = (): Step => {
      const isFlush = this.#isFlush(choice, execution, step)
      this.#flushed[step] = isFlush && causes.length > 0 ? execution.fresh.map(callOf) : []
      // The footprint of a flush is added to an earlier step, where its connection may have no number (`redis-uses.ts`).
      const uses = [...execution.tableUses.flat(), ...isFlush ? REDIS_WRITE : []]
      // The footprint of any other actor has all tables already.
      const tables = isProcess
        ? this.#tables.footprintOf(uses, actor.order, processes.length, actor.id + (event?.serial ?? 0))
        : 0n
      // A statement runs on the server, so it also commutes with the code of its own process.
      let footprint = isStatement(choice) && tables !== 0n && own !== EVERYTHING ? tables : own | tables
      const isReported = isStatement(choice) && execution.tableUses.length > 0
      // Delaying a request adds to the remote's history, but runs nothing there.
      const isDelay = action === "late" || action === "prolong"
      if (!isReported && !isDelay && (shared.low !== low || shared.high !== high)) footprint |= sharedIn(execution)
      const waits = runsCode && (this.#hasHiddenWait || leavesWaiting(choice, execution))
      // Code that is not a process has the shared part, and may use the pool too.
      const memory = 1n | memoryOf(processes.length)
      if (waits || mayWake || execution.watchdog.wokeAt === execution.step) footprint |= memory
      else if (runsCode && isProcess) footprint |= memoryOf(processes.length, actor.order)
      return { footprint, causes, awaited: waits ? memory : 0n, queuedAt: isFlush ? causes[0] : undefined }
    }
    return { footprint: own, finish }
  }

  #isFlush({ actor, event }: Choice, { agenda, fresh, isPooled, tableUses }: Execution, step: number): boolean {
    if (!isPooled || event?.kind !== "task" || event.lane !== actor?.immediates) return false
    if (tableUses.flat().some(isRedisWrite)) return true
    // A client may hold its queue back until its last pipeline is answered. Its immediate then seems to do nothing.
    const flushed = new Set(this.#flushed.slice(0, step).flat())
    return fresh.length === 0 && agenda.events.some((pending) => flushed.has(callOf(pending)))
  }
}
