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
 * The zeros in a call's inputs are first negated all together. Up to this many of them are then negated one at a time,
 * because `Object.is` on two zeros changes its result only if just one is negated.
 */
const SINGLE_ZEROS = 8

/**
 * Only this many hypothetical calls (`hypothetical-call.ts`) are audited. They do not count as calls of any memoised
 * function, so they need their own limit.
 */
const HYPOTHETICAL_CALLS = 1_024

/**
 * How many of the audit's three extreme cases a call is repeated in. With `one`, successive calls rotate through the
 * cases.
 */
export type Effort = "all" | "one" | "none"

/** Replaces a value with an equal one. The same function is applied to all inputs of a trial. */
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

/** The cache of occurrences is cleared at this size. */
const MAX_OCCURRENCES = 2 ** 15

const NONE: ModelCall["parameters"] = {}

const isObject = (value: unknown): value is object => typeof value === "object" && value !== null

/** Replaces each object by the first one that equals it. */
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
  /** A location for the arguments of each parameter, keyed by its name. These locations are not part of any state. */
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

  /** Counts a call that a reduction makes outside any step, and returns the effort for it. */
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

    /** Runs a trial, unless the variation changes no input. Returns whether it ran. */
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
   * Determines which of the three extreme cases could change the inputs. For most calls none could, so no trial is
   * needed.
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

  /** Numbers the zeros that may stand for `-0`, and negates the chosen ones. */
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

/** The inputs that a variation changes. */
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
