/**
 * The identity audit: finds functions that distinguish equal values, by reference or by the sign of a zero.
 *
 * A state records neither object identity nor the sign of a zero, so a function receives whichever copy of a value was
 * interned first. The audit repeats a call in three extreme cases:
 * - all equal objects are the same object;
 * - no object occurs twice;
 * - objects are the model's own constants, where possible.
 *
 * It also negates the zeros at locations to which `-0` has been written. A changed result is only a *suspicion*, since
 * the model may never reach such a state. A search on plain objects then decides (`check/plain-search.ts`).
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import { knownInstances } from "../../../src/model/values/instance.ts"
import type { Memory } from "../memory.ts"
import { givenArguments } from "../state/constants.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import { mapParts } from "../state/layer.ts"
import { Location, ownerOf } from "../state/location.ts"
import type { Suspicion } from "../state/varying-locations.ts"
import { type AuditedCall, runTrial } from "./trial.ts"

/**
 * The maximum number of zeros in a call's inputs that are replaced by `-0` one at a time. Negating all zeros together
 * is not enough: `Object.is(a, b)` changes its result only if exactly one of the two zeros is negated.
 */
const SINGLE_ZEROS = 8

/**
 * The maximum number of hypothetical calls (`hypothetical-call.ts`) that are audited for object identity. They belong
 * to no memoised function, so they need their own limit.
 */
const HYPOTHETICAL_CALLS = 1_024

/**
 * How thoroughly a call is audited. The audit can vary the inputs in three ways: it shares equal objects, copies
 * repeated objects, or restores the model's constants. `all` tries each way. `one` tries a single way, and successive
 * calls take turns.
 */
export type Effort = "all" | "one" | "none"

/**
 * Replaces a value with an equal one, which may differ in object identity or in the sign of a zero. One variation is
 * applied to all inputs of a repeated call.
 */
type Variation = (value: unknown, at: Location) => unknown

interface Input {
  readonly value: unknown
  readonly at: Location
}

/** An object within a value, and its encoding. */
interface Occurrence {
  readonly object: object
  readonly key: string
}

/** The cache of the objects within each value (`#occurrences`) is cleared once it lists more objects than this. */
const MAX_OCCURRENCES = 2 ** 15

const NONE: ModelCall["parameters"] = {}

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** Returns a variation that makes equal objects identical: it replaces each object by the first equal one. */
const sharing = (): Variation => {
  const firsts = new Map<string, object>()
  const vary: Variation = (value, at) => {
    if (!isObject(value)) return value
    const key = at.owner.encode(value)
    const first = firsts.get(key) ?? mapParts(value, at, vary)
    firsts.set(key, first)
    return first
  }
  return vary
}

/** Keeps the first occurrence of each object, and replaces every later occurrence by a copy. */
const unsharing = (): Variation => {
  const seen = new Set<object>()
  const vary: Variation = (value, at) =>
    isObject(value) ? mapParts(value, at, vary, { copies: seen.size === seen.add(value).size }) : value
  return vary
}

/** Audits the calls of a model's functions. */
export class IdentityAudit {
  readonly #orders: InsertionOrders
  readonly #memory: Memory
  readonly #isAbstract: boolean
  /**
   * For each parameter name, a `Location` that stands for the parameter's arguments. The audit needs a location for
   * every input, although arguments are not part of the state.
   */
  readonly #parameters = new Map<string, Location>()
  /** The objects among the arguments that have already been registered as constants. */
  readonly #arguments = new WeakSet<object>()
  #occurrences = new Map<object, ReadonlyArray<Occurrence>>()
  #cached = 0
  #turn = 0
  #hypothetical = 0

  constructor(orders: InsertionOrders, memory: Memory, isAbstract: boolean) {
    this.#orders = orders
    this.#memory = memory
    this.#isAbstract = isAbstract
  }

  /** Counts a call that a reduction makes outside any step, and returns how thoroughly to audit that call. */
  nextHypotheticalEffort(): Effort {
    return ++this.#hypothetical <= HYPOTHETICAL_CALLS ? "all" : "none"
  }

  /** @param isSame - whether the result of a trial has the same effect as that of the call. */
  check<K>(call: AuditedCall<K | string>, effort: Effort, isSame = (result: unknown) => result === call.result): void {
    const given = givenArguments.get(call.callee.parameters) ?? NONE
    const inputs = new Map<K | string, Input>()
    for (const [name, original] of Object.entries(given)) {
      const at = this.#locationOf(name)
      inputs.set(name, { value: call.callee.parameters[name], at })
      if (!isObject(original) || this.#arguments.has(original)) continue
      this.#arguments.add(original)
      this.#orders.constants.addArgument(original, at)
    }
    call.inputs((key, value, at) => void (inputs.has(key) || inputs.set(key, { value, at })))
    if (inputs.size === 0) return

    /**
     * Repeats the call on varied inputs, and reports a changed result as a suspicion. Returns false, without calling
     * the function, if the variation changes no input.
     */
    const attempt = (cause: Suspicion["cause"], vary: Variation, originals = NONE): boolean => {
      const substitutes = substitutesOf(inputs, vary)
      for (const name in originals) substitutes.set(name, originals[name])
      if (substitutes.size === 0) return false
      if (isSame(runTrial(this.#orders, new Set(), () => call.repeat(substitutes)))) return true
      const { kind, name } = call.callee
      const variables = [...new Set(substitutes.keys().map((key) => inputs.get(key)!.at.name))]
      this.#orders.suspect({ cause, kind, name, variables, isAbstract: this.#isAbstract })
      return true
    }

    if (this.#orders.hasNegativeZero) {
      const all = this.#negating(() => true)
      attempt("negativeZero", all.vary)
      const singles = all.zeros() > 1 ? Math.min(all.zeros(), SINGLE_ZEROS) : 0
      for (let one = 0; one < singles; one++) attempt("negativeZero", this.#negating((zero) => zero === one).vary)
    }
    if (effort === "none") return
    const { hasConstant, hasEqual, hasRepeated } = this.#survey(inputs)
    const extremes = [
      () => hasEqual && attempt("identity", sharing()),
      () => hasRepeated && attempt("identity", unsharing()),
      () => (hasConstant || given !== NONE) && attempt("identity", this.#restoring, given),
    ]
    const first = this.#turn++
    for (let next = first; next < first + extremes.length; next++) {
      if (extremes[next % extremes.length]() && effort === "one") return
    }
  }

  /**
   * Checks whether the inputs contain distinct but equal objects, the same object twice, or a copy of a model constant.
   * Most inputs contain none of these, so the call need not be repeated.
   */
  #survey(inputs: ReadonlyMap<unknown, Input>): { hasEqual: boolean; hasRepeated: boolean; hasConstant: boolean } {
    const [objects, keys] = [new Set<object>(), new Set<string>()]
    let [count, hasConstant] = [0, false]
    for (const { at, value } of inputs.values()) {
      if (!isObject(value)) continue
      for (const { key, object } of this.#occurrencesIn(value, at)) {
        count++
        objects.add(object)
        keys.add(key)
        if (this.#orders.constants.has(key)) hasConstant = true
      }
    }
    return { hasEqual: keys.size < objects.size, hasRepeated: objects.size < count, hasConstant }
  }

  #occurrencesIn(value: object, at: Location): ReadonlyArray<Occurrence> {
    const known = this.#occurrences.get(value)
    if (known !== undefined) return known
    const found: Array<Occurrence> = []
    const visit: Variation = (part, at) => {
      found.push({ object: part as object, key: at.owner.encode(part) })
      return mapParts(part as object, at, visit)
    }
    visit(value, at)
    if (this.#cached > MAX_OCCURRENCES) [this.#occurrences, this.#cached] = [new Map(), 0]
    this.#cached += found.length
    this.#occurrences.set(value, found)
    return found
  }

  /** Replaces each object with the constant that it was copied from, if there is one. */
  readonly #restoring: Variation = (value, at) =>
    isObject(value) ? this.#orders.constants.find(value, at) ?? mapParts(value, at, this.#restoring) : value

  /**
   * Returns a variation that replaces some zeros by `-0`. It counts the zeros at locations to which `-0` has been
   * written, and `isChosen` selects among them by index. `zeros` returns the count so far.
   */
  #negating(isChosen: (zero: number) => boolean): { readonly vary: Variation; readonly zeros: () => number } {
    let zeros = 0
    const vary: Variation = (value, at) => {
      if (isObject(value)) return mapParts(value, at, vary, { zeros: true })
      return value === 0 && this.#orders.mayBeNegativeZero(at) && isChosen(zeros++) ? -0 : value
    }
    return { vary, zeros: () => zeros }
  }

  #locationOf(parameter: string): Location {
    const at = this.#parameters.get(parameter) ??
      new Location([`parameter ${parameter}`], ownerOf(this.#memory, knownInstances))
    this.#parameters.set(parameter, at)
    return at
  }
}

/** Applies a variation to all inputs, and returns the new values of the inputs that it changes. */
const substitutesOf = <K>(inputs: ReadonlyMap<K, Input>, vary: Variation): Map<K, unknown> => {
  const substitutes = new Map<K, unknown>()
  const varied = new Map<unknown, Input>()
  for (const [key, { at, value }] of inputs) {
    // If a step does not change a variable, a step property receives the same object before and after the step, and may
    // use `===` to test for a change. So both occurrences must get the same substitute.
    const earlier = varied.get(value)
    const substitute = earlier?.at === at ? earlier.value : vary(value, at)
    if (isObject(value)) varied.set(value, { at, value: substitute })
    if (!Object.is(substitute, value)) substitutes.set(key, substitute)
  }
  return substitutes
}
