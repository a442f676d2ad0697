/**
 * Model errors. Each names its location (action and arguments, property or variable), carries the trace that led to it
 * if there is one, and says how to fix it.
 *
 * @module
 */
import { Data } from "effect"
import type { Trace } from "./trace.ts"
import { show, showThrown } from "./values/show.ts"

/**
 * Identifies the model function that was running when an error occurred.
 *
 * @category Errors
 */
export interface ModelCall {
  /**
   * The kind of function. A `mapping` belongs to a refinement; an `expression` is displayed along a trace; a
   * `declaration` is the `obsolete` of a process, or the domain of a dependent parameter.
   */
  readonly kind:
    | "action"
    | "property"
    | "initial state"
    | "mapping"
    | "constraint"
    | "expression"
    | "view"
    | "declaration"
  readonly name: string
  /** Its arguments, by name. */
  readonly parameters: { readonly [name: string]: unknown }
  /** The 1-based index of the initial state, if there are several. */
  readonly number?: number
}

/** The verb for error messages: an initial state "has" a value, a function "returns" it. */
const returns = ({ kind }: ModelCall): string => kind === "initial state" ? "has" : "returns"

const describeCall = (call: ModelCall): string => {
  if (call.kind === "constraint") return `the constraint of ${call.name}`
  const args = Object.entries(call.parameters).map(([name, value]) => `${name}: ${show(value)}`).join(", ")
  return call.kind !== "initial state"
    ? `${call.kind} ${call.name}${args && `(${args})`}`
    : call.number === undefined
    ? "the initial state"
    : `initial state ${call.number}`
}

/**
 * A state, message or parameter contains a value that is neither plain data nor an instance that a Schema can encode,
 * such as a function or a symbol.
 *
 * @category Errors
 */
export class UnencodableValue extends Data.TaggedError("UnencodableValue")<{
  readonly value: string
  /** Why the value cannot be encoded. If absent, it is not plain data. */
  readonly reason?: string
  /** The variable that the value was assigned to or looked up in, if known. */
  readonly variable?: string
  /** The function that produced the value, if known. */
  readonly asked?: ModelCall
  /** Whether the value was looked up rather than assigned. */
  readonly isSought?: boolean
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
  readonly trace?: Trace
}> {
  override get message(): string {
    const { asked, variable } = this
    const given = variable === undefined
      ? ""
      : asked === undefined
      ? `invalid value for ${variable}: `
      : this.isSought === true
      ? `${describeCall(asked)} searches ${variable} for an invalid value: `
      : `${describeCall(asked)} assigns an invalid value to ${variable}: `
    return `${given}${this.value} ${
      this.reason ?? "is not plain data"
    }, so it cannot be part of a state, a message or a parameter`
  }
}

/**
 * An action or an initial state assigned a value outside a variable's domain, or a function searched a set or a bag for
 * an element outside its domain.
 *
 * @category Errors
 */
export class ValueOutsideDomain extends Data.TaggedError("ValueOutsideDomain")<{
  readonly asked: ModelCall
  /** The path of the variable, such as `rmState.rm1`. Empty if the whole update or state is invalid. */
  readonly variable: string
  readonly value: unknown
  /** Whether the value was looked up rather than assigned. */
  readonly isSought: boolean
  /** A description of the domain. */
  readonly expected: string
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
  readonly trace: Trace
}> {
  override get message(): string {
    const value = show(this.value)
    if (this.variable === "") {
      if (this.value instanceof Promise && this.asked.kind === "action") {
        const remedy = "an action is one atomic, synchronous step, so split it into several at each await"
        return `${describeCall(this.asked)} is async; ${remedy}`
      }
      const is = this.asked.kind === "initial state" ? "is" : "returns"
      return `${describeCall(this.asked)} ${is} ${value} where ${this.expected} is expected`
    }
    return this.isSought
      ? `${
        describeCall(this.asked)
      } searches ${this.variable} for ${value}, which is outside its domain: ${this.expected}`
      : `${describeCall(this.asked)} sets ${this.variable} to ${value}, which is outside its domain: ${this.expected}`
  }
}

/**
 * An action or an initial state assigns to a variable, key or field that the model does not declare.
 *
 * @category Errors
 */
export class UnknownVariable extends Data.TaggedError("UnknownVariable")<{
  readonly asked: ModelCall
  readonly variable: string
  /** The names that are declared at that position. */
  readonly known: ReadonlyArray<string>
  readonly trace: Trace
}> {
  override get message(): string {
    return `${describeCall(this.asked)} ${
      returns(this.asked)
    } ${this.variable}, which the model does not declare; expected one of: ${this.known.join(", ")}`
  }
}

/**
 * In a `sequence`, a plain value overwrites the result of an earlier update.
 *
 * @category Errors
 */
export class LostUpdate extends Data.TaggedError("LostUpdate")<{
  readonly asked: ModelCall
  /** The path of the variable, such as `balance.alice`. */
  readonly variable: string
  readonly trace: Trace
}> {
  override get message(): string {
    return `${
      describeCall(this.asked)
    } writes ${this.variable} twice in a sequence, so the first value is lost; make the second update a function of the current value`
  }
}

/**
 * A `sequence` was spread into an object, which drops either the sequence or the updates next to it.
 *
 * @category Errors
 */
export class SpreadSequence extends Data.TaggedError("SpreadSequence")<{
  readonly asked: ModelCall
  readonly trace: Trace
}> {
  override get message(): string {
    return `${
      describeCall(this.asked)
    } spreads a sequence into an object, which loses updates; combine them with sequence(one, other)`
  }
}

/**
 * An initial state omits a variable.
 *
 * @category Errors
 */
export class MissingVariable extends Data.TaggedError("MissingVariable")<{
  readonly asked: ModelCall
  readonly variable: string
}> {
  override get message(): string {
    return `${describeCall(this.asked)} has no value for ${this.variable}; every variable needs one`
  }
}

/**
 * An action, a property or a refinement mapping threw an exception.
 *
 * @category Errors
 */
export class FunctionThrew extends Data.TaggedError("FunctionThrew")<{
  readonly asked: ModelCall
  readonly cause: unknown
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
  readonly trace: Trace
}> {
  override get message(): string {
    const reason = this.cause instanceof Error ? this.cause.message : show(this.cause)
    // A model error comes from the library, so do not say that the user's function threw it.
    return isModelError(this.cause)
      ? `${describeCall(this.asked)}: ${reason}`
      : `${describeCall(this.asked)} threw: ${reason}`
  }
}

/**
 * A property or a constraint returned a value that is not a boolean.
 *
 * @category Errors
 */
export class NotBoolean extends Data.TaggedError("NotBoolean")<{
  readonly asked: ModelCall
  readonly value: unknown
  readonly trace: Trace
}> {
  override get message(): string {
    const does = this.value instanceof Promise ? "is async" : `returns ${show(this.value)}`
    return `${describeCall(this.asked)} ${does}; it must return true or false, synchronously`
  }
}

/**
 * An action, a property or a refinement mapping read an undeclared variable, key or field.
 *
 * @category Errors
 */
export class UndeclaredRead extends Data.TaggedError("UndeclaredRead")<{
  readonly asked: ModelCall
  readonly variable: string
  /** The names that are declared at that position. */
  readonly known: ReadonlyArray<string>
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
  readonly trace: Trace
}> {
  override get message(): string {
    return `${describeCall(this.asked)} reads ${this.variable}, which is not declared; expected one of: ${
      this.known.join(", ")
    }`
  }
}

/**
 * An action, a property or a refinement mapping made a comparison that can never be true: it compared a whole set or
 * bag, or compared a part of the state by reference (`===`). A property could otherwise hold by accident.
 *
 * @category Errors
 */
export class NeverEqual extends Data.TaggedError("NeverEqual")<{
  readonly asked: ModelCall
  /** The path of the variable, such as `votes.p1`. */
  readonly variable: string
  /** The kind of comparison, and what to write instead. */
  readonly reason: string
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
  readonly trace: Trace
}> {
  override get message(): string {
    return `${describeCall(this.asked)} compares ${this.variable} ${this.reason}`
  }
}

/**
 * The result of a function depends on the insertion order of a `Set`, a `Map` or an object that occurs in several
 * orders. States that differ only in insertion order are treated as one, so the check could miss behaviours.
 *
 * @category Errors
 */
export class OrderDependent extends Data.TaggedError("OrderDependent")<{
  readonly asked: ModelCall
  /** The path of the container, such as `state.server.waiting`. `[]` stands for any item or element. */
  readonly variable: string
  /** Two orders of its keys that give different results. */
  readonly orders: readonly [string, string]
}> {
  /** The message without its subject. */
  get reason(): string {
    return `depends on the insertion order of ${this.variable} (${
      this.orders.join(" or ")
    }), which is not part of a state; use an array if the order matters, or else sort the entries before using them`
  }

  override get message(): string {
    return `${describeCall(this.asked)} ${this.reason}`
  }
}

/**
 * The result of a function depends on whether two equal objects are the same object, or on the sign of a zero. A state
 * records neither, so the model behaves differently on plain objects than in a check.
 *
 * @category Errors
 */
export class IdentityDependent extends Data.TaggedError("IdentityDependent")<{
  readonly asked: ModelCall
  /** What it tells apart: equal objects, or `-0` and `0`. */
  readonly distinction: "identity" | "negativeZero"
  /** The variables and parameters that hold those values. */
  readonly variables: ReadonlyArray<string>
  /** The steps that lead to a state in which it matters. */
  readonly trace: Trace
}> {
  override get message(): string {
    const variables = this.variables.join(" and ")
    return this.distinction === "identity"
      ? `${describeCall(this.asked)} compares an object in ${variables} by reference (===, includes, indexOf, or has ` +
        "of a Set or Map), but a state records only contents; compare an ID, or use isDeepStrictEqual"
      : `${
        describeCall(this.asked)
      } tells -0 from 0 in ${variables} (by a division, Object.is or isDeepStrictEqual), ` +
        "but a state stores both as 0; write x + 0 where x may be -0, or keep the sign in a variable of its own"
  }
}

/**
 * An action, a property or a refinement mapping tried to mutate the state that it received.
 *
 * @category Errors
 */
export class InputMutated extends Data.TaggedError("InputMutated")<{
  readonly asked: ModelCall
  readonly reason: string
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
  readonly trace: Trace
}> {
  override get message(): string {
    return `${describeCall(this.asked)} mutates its input (${this.reason}); return an update instead`
  }
}

/**
 * An action, a property or a refinement mapping returned different results for the same state.
 *
 * @category Errors
 */
export class ImpureFunction extends Data.TaggedError("ImpureFunction")<{
  readonly asked: ModelCall
  readonly first: string
  readonly second: string
  readonly trace: Trace
}> {
  override get message(): string {
    return `${
      describeCall(this.asked)
    } is not a pure function: for the same state it returned ${this.first}, then ${this.second}; make each nondeterministic choice a parameter`
  }
}

/**
 * A function distinguishes states that the model's {@link view} treats as equivalent.
 *
 * @category Errors
 */
export class UnsoundView extends Data.TaggedError("StatesToldApart")<{
  readonly asked: ModelCall
  /** How the function behaves differently after renumbering. */
  readonly reason: string
  readonly trace: Trace
}> {
  override get message(): string {
    return `${
      describeCall(this.asked)
    } distinguishes states that the view treats as equivalent: ${this.reason}; use a finer view, or bound these numbers with a constraint instead`
  }
}

/**
 * An initial state or a function breaks a declared symmetry: it treats one {@link symmetric} name differently from the
 * others.
 *
 * @category Errors
 */
export class NotSymmetric extends Data.TaggedError("NotSymmetric")<{
  readonly asked: ModelCall
  /** The names whose permutation exposed the asymmetry. */
  readonly names: ReadonlyArray<string>
  /** How the result differs under that permutation. */
  readonly reason: string
  readonly trace: Trace
}> {
  override get message(): string {
    const among = this.names.length === 0 ? "names" : this.names.join(", ")
    return `${describeCall(this.asked)} is not symmetric in ${among}, which are declared symmetric: ${this.reason}`
  }
}

/**
 * A process declares a message `obsolete`, but reacts to it, or no longer declares it obsolete in a later state.
 *
 * @category Errors
 */
export class NotObsolete extends Data.TaggedError("NotObsolete")<{
  readonly process: string
  /** The local state in which the message is declared obsolete. */
  readonly state: unknown
  /** The message, with its sender and receiver. */
  readonly envelope: unknown
  /** Whether the message is handled or deferred in that state, or is not obsolete after the last step of the trace. */
  readonly reason: "handled" | "deferred" | "revived"
  /** A behaviour in which the process reaches that state. The message may have been in flight on another path to it. */
  readonly trace: Trace
}> {
  override get message(): string {
    const declares = `${this.process} declares ${show(this.envelope)} obsolete in the state ${show(this.state)}`
    return this.reason === "revived"
      ? `${declares}, but not after the last step of the trace; a message must stay obsolete, even after a crash`
      : `${declares}, but it is ${this.reason} there; only a message that the handler ignores can be obsolete`
  }
}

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
    return `the constraint of the model ${this.model} is false in initial state ${this.number}, so nothing would be explored from it; the constraint must hold in every initial state`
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
}> {
  override get message(): string {
    return `the domain of ${this.of} cannot be enumerated: ${this.reason}; use a finite Schema or an array of values`
  }
}

/**
 * A definition is malformed: for example, it has a duplicate name, an unknown key or an unknown set variable.
 *
 * @category Errors
 */
export class InvalidDefinition extends Data.TaggedError("InvalidDefinition")<{ readonly reason: string }> {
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
 * A process has no valid reaction to a possible event: its handler threw, or did not return a reaction.
 *
 * @category Errors
 */
export class NotTotal extends Data.TaggedError("NotTotal")<{
  readonly process: string
  readonly state: unknown
  readonly event: unknown
  readonly reason: string
  /** The exception that the handler threw, if any. */
  readonly cause?: unknown
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
}> {
  override get message(): string {
    return `the process ${this.process} is not total: in the state ${show(this.state)}, on the event ${
      show(this.event)
    }, ${this.reason}; return next(…) or ignore`
  }
}

/**
 * A reaction does not match the declarations of the process or of the receiver: for example, a state with undeclared
 * fields or values, a timer without a handler, or a message outside its Schema.
 *
 * @category Errors
 */
export class InvalidReaction extends Data.TaggedError("InvalidReaction")<{
  readonly process: string
  /** The event being handled. Absent on start, and if the error is in a command. */
  readonly event?: unknown
  readonly reason: string
}> {
  override get message(): string {
    const asked = this.event === undefined ? "" : `, on the event ${show(this.event)},`
    return `the process ${this.process}${asked} ${this.reason}`
  }
}

/**
 * A ghost variable's update threw, or returned a value outside its Schema.
 *
 * @category Errors
 */
export class InvalidGhost extends Data.TaggedError("InvalidGhost")<{
  readonly ghost: string
  /** The process whose step the ghost was observing. */
  readonly process: string
  readonly event: unknown
  readonly reason: string
  /** The exception that was thrown, if any. */
  readonly cause?: unknown
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
}> {
  override get message(): string {
    return `the ghost ${this.ghost} of ${this.process}, on the event ${show(this.event)}, ${this.reason}`
  }
}

/**
 * A callback that a shipped protocol calls, such as the `apply` of a replicated object, has a programming error. It is
 * the `cause` of a {@link FunctionThrew}, which has the trace. See {@link expectingFailures}.
 *
 * @category Errors
 */
export class CallbackFailed extends Data.TaggedError("CallbackFailed")<{
  /** The name of the callback. */
  readonly callback: string
  readonly cause: unknown
  /** The location in user code as `path:line:column`, if known. */
  readonly at?: string
}> {
  override get message(): string {
    return `${this.callback} threw ${showThrown(this.cause)}. A deployment would fail the operation and continue; ` +
      `correct ${this.callback}, or check expectingFailures(model) if this is intended`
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

const modelErrors = [
  UnencodableValue,
  ValueOutsideDomain,
  UnknownVariable,
  LostUpdate,
  SpreadSequence,
  MissingVariable,
  FunctionThrew,
  NotBoolean,
  UndeclaredRead,
  NeverEqual,
  OrderDependent,
  IdentityDependent,
  InputMutated,
  ImpureFunction,
  UnsoundView,
  NotSymmetric,
  NotObsolete,
  NoInitialState,
  InitialStateOutside,
  DomainNotEnumerable,
  InvalidDefinition,
  DurableNotEncodable,
  NotTotal,
  InvalidReaction,
  InvalidGhost,
  CallbackFailed,
  UnknownProcess,
  DuplicateProcess,
  InvalidBudget,
] as const

/**
 * Any error in a model, raised when the model is defined or while it is explored.
 *
 * @category Errors
 */
export type ModelError = InstanceType<(typeof modelErrors)[number]>

/** `Data.TaggedError` sets the name on the prototype to the tag, which may differ from the name of the class. */
const tags: ReadonlySet<unknown> = new Set(modelErrors.map(({ prototype }) => prototype.name))

/**
 * Tests whether a thrown value is a {@link ModelError}, including one from another copy of the library.
 *
 * @example
 * ```ts
 * import { InvalidDefinition, isModelError } from "touchstone"
 *
 * isModelError(new InvalidDefinition({ reason: "a name is used twice" })) // => true
 * isModelError(new Error("a name is used twice")) // => false
 * ```
 *
 * @category Errors
 */
export const isModelError = (thrown: unknown): thrown is ModelError =>
  thrown instanceof Error && "_tag" in thrown && tags.has(thrown._tag)
