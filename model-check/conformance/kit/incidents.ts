/**
 * The trouble that needs no fault and violates no property: errors, deadlocks in the database, and duplicate events.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import { shortened } from "../../report/text/string.ts"
import { currentActor } from "../../simulation/base/actor.ts"
import { shown } from "../../simulation/base/payload.ts"
import { isError } from "../../simulation/base/reflection.ts"
import type { Execution } from "../../simulation/execution/execution.ts"
import type { SimulationWarning } from "../../simulation/index.ts"
import type { KitResult } from "./result.ts"

/** What has happened in one execution. */
interface Log {
  /** The errors that the implementation's methods have thrown. */
  readonly errors: Array<unknown>
  hasDuplicate?: boolean
  /** Whether the workload itself has made something fail. */
  isDisturbed?: boolean
}

const logs = new WeakMap<object, Log>()

/** The log of the current execution. If nothing counts its incidents, the log is discarded. */
export const currentLog = (): Log => {
  const environment = currentActor()?.environment
  return (environment?.isScheduling && logs.get(environment)) || { errors: [] }
}

const MAX_ERRORS = 3

const WARNINGS = {
  deadlock: "PostgreSQL aborted a statement to end a deadlock. That violates no property, since a call may fail and " +
    "be retried. To avoid it, take the locks in the same order everywhere.",
  duplicateEvent: "an event was published twice. That violates no property, since delivery is at least once. If " +
    "relays compete, let each claim an event before it publishes it.",
}

const SQL_CLAIM = " In PostgreSQL, select the rows FOR UPDATE SKIP LOCKED."

const messageOf = (error: unknown): string =>
  shortened((isError(error) ? `${error.name}: ${error.message}` : shown(error)).replaceAll(/\s+/g, " "), 160)

/** Counts the fault-free executions of a check that had each incident. */
export class Incidents {
  readonly #errors = new Map<string, { readonly message: string; executions: number }>()
  readonly #counts = { deadlock: 0, duplicateEvent: 0 }
  #current: Execution | undefined

  /** They are no warnings, because a method may refuse by throwing. */
  get errors(): NonNullable<KitResult["errors"]> {
    return [...this.#errors.values()].toSorted((one, other) => other.executions - one.executions).slice(0, MAX_ERRORS)
  }

  warnings(hasPostgres: boolean): ReadonlyArray<SimulationWarning> {
    return (["deadlock", "duplicateEvent"] as const).filter((kind) => this.#counts[kind] > 0).map((kind) => ({
      kind,
      message: `In ${counted(this.#counts[kind], "execution")} without any fault, ${WARNINGS[kind]}` +
        (kind === "duplicateEvent" && hasPostgres ? SQL_CLAIM : ""),
    }))
  }

  started(execution: Execution): void {
    this.ended()
    logs.set(this.#current = execution, { errors: [] })
  }

  ended(): void {
    const execution = this.#current
    this.#current = undefined
    // An execution that has restarted its search does not count.
    if (execution === undefined || execution.hasFailed || execution.faults.length > 0) return
    const { errors, hasDuplicate, isDisturbed } = logs.get(execution)!
    if (isDisturbed) return
    if (hasDuplicate) this.#counts.duplicateEvent++
    if (execution.seen.deadlockVictim) this.#counts.deadlock++
    // Messages that differ only in ids or numbers count as one.
    for (const [key, [message]] of Map.groupBy(errors.map(messageOf), (text) => text.replaceAll(/\S*\d\S*/g, ""))) {
      this.#errors.getOrInsertComputed(key, () => ({ message, executions: 0 })).executions++
    }
  }
}
