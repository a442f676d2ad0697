/**
 * Errors in the definition of a model or a system.
 *
 * @module
 */
import { Data } from "effect"
import type { Trace } from "./trace.ts"
import { show } from "./values/show.ts"

/**
 * A model has no initial state. It is rejected because every property would hold vacuously.
 *
 * @category Errors
 */
export class NoInitialState extends Data.TaggedError("NoInitialState")<{ readonly model: string }> {
  override get message(): string {
    return `the model ${this.model} has no initial state`
  }
}

/**
 * An initial state violates the model's constraint, so nothing would be explored from it.
 *
 * @category Errors
 */
export class InitialStateOutside extends Data.TaggedError("InitialStateOutside")<{
  readonly model: string
  /** The 1-based index of the initial state. */
  readonly number: number
  readonly trace: Trace
}> {
  override get message(): string {
    return `the constraint of the model ${this.model} is false in initial state ${this.number}, so nothing would be ` +
      "explored from it; the constraint must hold in every initial state"
  }
}

/**
 * A domain that must be enumerated, such as that of a parameter or of a record's keys, is infinite or too large.
 *
 * @category Errors
 */
export class DomainNotEnumerable extends Data.TaggedError("DomainNotEnumerable")<{
  /** The owner of the domain, such as `parameter m of action receive`. */
  readonly of: string
  /** The part of the Schema that is infinite, or the number of its values. */
  readonly reason: string
  /** What to do, if the domain is finite but too large. */
  readonly remedy?: string
}> {
  override get message(): string {
    const { of, reason, remedy = "use a finite Schema or an array of values" } = this
    return `the domain of ${of} cannot be enumerated: ${reason}; ${remedy}`
  }
}

/**
 * A definition is malformed: for example, it has a duplicate name, an unknown key or an unknown set variable.
 *
 * @category Errors
 */
export class InvalidDefinition extends Data.TaggedError("InvalidDefinition")<{
  readonly reason: string
  /**
   * Set by `transact`, `propose` and the operations of `askOf`: whether the operation may have taken effect, or may do so
   * later. Retry it under a new name only if this is `false`.
   */
  readonly mayTakeEffect?: boolean
}> {
  override get message(): string {
    return this.reason
  }
}

/**
 * A durable or unforced field of a process has a value that cannot be written to a log.
 *
 * @category Errors
 */
export class DurableNotEncodable extends Data.TaggedError("DurableNotEncodable")<{
  readonly kind: "durable" | "unforced"
  readonly field: string
  readonly reason: string
}> {
  override get message(): string {
    return `the ${this.kind} field ${this.field} cannot be encoded: ${this.reason}; use a Schema of plain data`
  }
}

/**
 * A message, a fault or a failure detector refers to a process that does not exist.
 *
 * @category Errors
 */
export class UnknownProcess extends Data.TaggedError("UnknownProcess")<{
  readonly from: string
  readonly to: string
  readonly sent: unknown
  readonly known: ReadonlyArray<string>
}> {
  override get message(): string {
    const known = `expected one of: ${this.known.join(", ")}`
    return this.sent === undefined
      ? `${this.from}: unknown process ${this.to}; ${known}`
      : `the process ${this.from} sends ${show(this.sent)} to ${this.to}, which does not exist; ${known}`
  }
}

/**
 * Two processes of a system have the same name.
 *
 * @category Errors
 */
export class DuplicateProcess extends Data.TaggedError("DuplicateProcess")<{ readonly process: string }> {
  override get message(): string {
    return `two processes are named ${this.process}; process names must be unique`
  }
}

/**
 * A budget is neither a non-negative integer nor `unbounded`.
 *
 * @category Errors
 */
export class InvalidBudget extends Data.TaggedError("InvalidBudget")<{
  /** The fault that the budget limits, such as `loss` or `crashRecovery`. */
  readonly of: string
  readonly value: unknown
}> {
  override get message(): string {
    return `the budget for ${this.of} is ${show(this.value)}; expected a non-negative integer or "unbounded"`
  }
}
