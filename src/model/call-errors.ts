/**
 * Errors in the functions of a model: its actions, properties, initial states and mappings.
 *
 * @module
 */
import { Data } from "effect"
import { CHOICE_ADVICE, describeCall, type FailedCall, type Located, type ModelCall } from "./model-call.ts"
import type { Trace } from "./trace.ts"
import { describeResult } from "./validation/property-form.ts"
import { show } from "./values/show.ts"

/**
 * A state, message or parameter contains a value that is neither plain data nor an instance that a Schema can encode,
 * such as a function or a symbol.
 *
 * @category Errors
 */
export class UnencodableValue extends Data.TaggedError("UnencodableValue")<
  Located & {
    readonly value: string
    /** Why the value cannot be encoded. If absent, it is not plain data. */
    readonly reason?: string
    /** The variable that the value was assigned to or looked up in, if known. */
    readonly variable?: string
    /** The function that produced the value, if known. */
    readonly asked?: ModelCall
    /** Whether the value was looked up rather than assigned. */
    readonly isSought?: boolean
    readonly trace?: Trace
  }
> {
  override get message(): string {
    const { asked, isSought, reason = "is not plain data", value, variable } = this
    const problem = `${value} ${reason}, so it cannot be part of a state, a message or a parameter`
    if (variable === undefined) return problem
    if (asked === undefined) return `invalid value for ${variable}: ${problem}`
    const use = isSought === true
      ? `searches ${variable} for an invalid value`
      : `assigns an invalid value to ${variable}`
    return `${describeCall(asked)} ${use}: ${problem}`
  }
}

/**
 * An action or an initial state assigned a value outside a variable's domain, or a function searched a set or a bag for
 * an element outside its domain.
 *
 * @category Errors
 */
export class ValueOutsideDomain extends Data.TaggedError("ValueOutsideDomain")<
  FailedCall & Located & {
    /** The path of the variable, such as `rmState.rm1`. Empty if the whole update or state is invalid. */
    readonly variable: string
    readonly value: unknown
    /** Whether the value was looked up rather than assigned. */
    readonly isSought: boolean
    /** A description of the domain. */
    readonly expected: string
  }
> {
  override get message(): string {
    const [call, value] = [describeCall(this.asked), show(this.value)]
    if (this.variable !== "") {
      const use = this.isSought ? `searches ${this.variable} for` : `sets ${this.variable} to`
      return `${call} ${use} ${value}, which is outside its domain: ${this.expected}`
    }
    if (this.value instanceof Promise && this.asked.kind === "action") {
      return `${call} is async; an action is one atomic, synchronous step, so split it into several at each await`
    }
    const verb = this.asked.kind === "initial state" ? "is" : "returns"
    return `${call} ${verb} ${value} where ${this.expected} is expected`
  }
}

/**
 * An action or an initial state assigns to a variable, key or field that the model does not declare.
 *
 * @category Errors
 */
export class UnknownVariable extends Data.TaggedError("UnknownVariable")<
  FailedCall & {
    readonly variable: string
    /** The names that are declared at that position. */
    readonly known: ReadonlyArray<string>
  }
> {
  override get message(): string {
    const verb = this.asked.kind === "initial state" ? "has" : "returns"
    return `${describeCall(this.asked)} ${verb} ${this.variable}, which the model does not declare; ` +
      `expected one of: ${this.known.join(", ")}`
  }
}

/**
 * In a `sequence`, a plain value overwrites the result of an earlier update.
 *
 * @category Errors
 */
export class LostUpdate extends Data.TaggedError("LostUpdate")<
  FailedCall & {
    /** The path of the variable, such as `balance.alice`. */
    readonly variable: string
  }
> {
  override get message(): string {
    return `${describeCall(this.asked)} writes ${this.variable} twice in a sequence, so the first value is lost; ` +
      "make the second update a function of the current value"
  }
}

/**
 * A `sequence` was spread into an object, which drops either the sequence or the updates next to it.
 *
 * @category Errors
 */
export class SpreadSequence extends Data.TaggedError("SpreadSequence")<FailedCall> {
  override get message(): string {
    return `${describeCall(this.asked)} spreads a sequence into an object, which loses updates; ` +
      "combine them with sequence(one, other)"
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
 * A property or a constraint returned a value that is not a boolean, or used another property as one.
 *
 * @category Errors
 */
export class NotBoolean extends Data.TaggedError("NotBoolean")<FailedCall & { readonly value: unknown }> {
  override get message(): string {
    return `${describeCall(this.asked)} ${describeResult(this.value)}`
  }
}

/**
 * An action, a property or a refinement mapping read an undeclared variable, key or field.
 *
 * @category Errors
 */
export class UndeclaredRead extends Data.TaggedError("UndeclaredRead")<
  FailedCall & Located & {
    readonly variable: string
    /** The names that are declared at that position. */
    readonly known: ReadonlyArray<string>
  }
> {
  override get message(): string {
    return `${describeCall(this.asked)} reads ${this.variable}, which is not declared; ` +
      `expected one of: ${this.known.join(", ")}`
  }
}

/**
 * An action, a property or a refinement mapping made a comparison that can never be true: it compared a whole set or
 * bag, or compared a part of the state by reference (`===`). A property could otherwise hold by accident.
 *
 * @category Errors
 */
export class NeverEqual extends Data.TaggedError("NeverEqual")<
  FailedCall & Located & {
    /** The path of the variable, such as `votes.p1`. */
    readonly variable: string
    /** The kind of comparison, and what to write instead. */
    readonly reason: string
  }
> {
  override get message(): string {
    return `${describeCall(this.asked)} compares ${this.variable} ${this.reason}`
  }
}

const orderAdvice = ({ kind }: ModelCall): string =>
  (kind === "action" ? `${CHOICE_ADVICE}; otherwise ` : "") +
  "use an array if the order matters, or else sort the entries before using them"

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
    return `depends on the insertion order of ${this.variable} (${this.orders.join(" or ")}), which is not part of a ` +
      `state; ${orderAdvice(this.asked)}`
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
  /** Set if the equal objects differ in insertion order, and that explains the difference. */
  readonly dependsOnOrder?: true
  /** The variables and parameters that hold those values. */
  readonly variables: ReadonlyArray<string>
  /** The steps that lead to a state in which it matters. */
  readonly trace: Trace
}> {
  override get message(): string {
    const variables = this.variables.join(" and ")
    if (this.dependsOnOrder === true) {
      return `${describeCall(this.asked)} depends on the insertion order of a Set, Map or object in ${variables}, ` +
        `but a state records only contents; ${orderAdvice(this.asked)}`
    }
    return this.distinction === "identity"
      ? `${describeCall(this.asked)} compares an object in ${variables} by reference (===, includes, indexOf, or has ` +
        "of a Set or Map), but a state records only contents; compare an ID, or use isDeepStrictEqual"
      : `${describeCall(this.asked)} tells -0 from 0 in ${variables} (by a division, Object.is or ` +
        "isDeepStrictEqual), but a state stores both as 0; write x + 0 where x may be -0, " +
        "or keep the sign in a variable of its own"
  }
}

/**
 * An action, a property or a refinement mapping tried to mutate the state that it received.
 *
 * @category Errors
 */
export class InputMutated extends Data.TaggedError("InputMutated")<FailedCall & Located & { readonly reason: string }> {
  override get message(): string {
    return `${describeCall(this.asked)} mutates its input (${this.reason}); return an update instead`
  }
}

/**
 * An action, a property or a refinement mapping returned different results for the same state.
 *
 * @category Errors
 */
export class ImpureFunction extends Data.TaggedError("ImpureFunction")<
  FailedCall & {
    readonly first: string
    readonly second: string
  }
> {
  override get message(): string {
    return `${describeCall(this.asked)} is not a pure function: for the same state it returned ${this.first}, ` +
      `then ${this.second}; make each nondeterministic choice a parameter`
  }
}

/**
 * A function distinguishes states that the model's {@link view} treats as equivalent.
 *
 * @category Errors
 */
export class UnsoundView extends Data.TaggedError("StatesToldApart")<
  FailedCall & {
    /** How the function behaves differently after renumbering. */
    readonly reason: string
  }
> {
  override get message(): string {
    return `${describeCall(this.asked)} distinguishes states that the view treats as equivalent: ${this.reason}; ` +
      "use a finer view, or bound these numbers with a constraint instead"
  }
}

/**
 * An initial state or a function breaks a declared symmetry: it treats one {@link symmetric} name differently from the
 * others.
 *
 * @category Errors
 */
export class NotSymmetric extends Data.TaggedError("NotSymmetric")<
  FailedCall & {
    /** The names whose permutation exposed the asymmetry. */
    readonly names: ReadonlyArray<string>
    /** How the result differs under that permutation. */
    readonly reason: string
  }
> {
  override get message(): string {
    const among = this.names.length === 0 ? "names" : this.names.join(", ")
    return `${describeCall(this.asked)} is not symmetric in ${among}, which are declared symmetric: ${this.reason}`
  }
}
