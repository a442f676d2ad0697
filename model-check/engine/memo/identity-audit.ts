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
import { isObject } from "../../../src/model/values/plain.ts"
import type { Memory } from "../memory.ts"
import { givenArguments } from "../state/constants.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import { mapParts } from "../state/layer.ts"
import type { Layout } from "../state/layout.ts"
import { Location, ownerOf } from "../state/location.ts"
import type { Suspicion } from "../state/varying-locations.ts"
import type { Recorder } from "./recorder.ts"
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
  readonly #recorder: Recorder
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
  #hypothetical = 0
  /** Maps the encoding of each object within an element of a set or bag to the slot of that element. */
  readonly #inElements = new Map<string, number>()
  /** The number of constants that have been compared with the elements. */
  #compared = 0

  constructor(layout: Layout, recorder: Recorder, isAbstract: boolean) {
    this.#orders = layout.orders
    this.#memory = layout.memory
    this.#recorder = recorder
    this.#isAbstract = isAbstract
    if (!layout.orders.isOn) return
    layout.onElement((slot, _, element) => isObject(element) && this.#addElement(element, slot, layout.location(slot)))
  }

  /**
   * Finds out whether a new element has a part in common with another element or a constant. Until then, no trial can
   * change the elements of its set, so calls that iterate the set need none.
   */
  #addElement(element: object, slot: number, at: Location): void {
    const { hasEqualElements } = this.#recorder
    // The call that has written the element may have taken it from a constant.
    this.#recorder.objects++
    if (hasEqualElements[slot]) return
    for (const { key } of this.#occurrencesIn(element, at)) {
      const other = this.#orders.constants.known.has(key) ? slot : this.#inElements.get(key)
      if (other === undefined) this.#inElements.set(key, slot)
      else hasEqualElements[slot] = hasEqualElements[other] = true
    }
  }

  /** Does the same for the constants that have been found since the last call. */
  compareElementsWithConstants(): void {
    const { known } = this.#orders.constants
    if (known.size === this.#compared) return
    for (const key of known.keys().drop(this.#compared)) {
      const slot = this.#inElements.get(key)
      if (slot !== undefined) this.#recorder.hasEqualElements[slot] = true
    }
    this.#compared = known.size
  }

  /** Counts a call that a reduction makes outside any step, and returns whether its objects are to be varied. */
  samplesHypothetical(): boolean {
    return ++this.#hypothetical <= HYPOTHETICAL_CALLS || this.#orders.auditsAll
  }

  /**
   * Makes the trials of a call. Returns false if it has too many zeros to negate each.
   *
   * @param variesObjects - if false, only the signs of zeros are varied.
   */
  check<K>(call: AuditedCall<K | string>, variesObjects: boolean): boolean {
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
    if (inputs.size === 0) return true

    /** Repeats the call on varied inputs, and reports a changed result as a suspicion. */
    const attempt = (cause: Suspicion["cause"], vary: Variation, originals = NONE): void => {
      const substitutes = substitutesOf(inputs, vary)
      for (const name in originals) substitutes.set(name, originals[name])
      if (substitutes.size === 0) return
      const result = runTrial(this.#orders, new Set(), () => call.repeat(substitutes))
      if (result === call.result || call.hasSameEffect?.(result) === true) return
      const { kind, name } = call.callee
      const variables = [...new Set(substitutes.keys().map((key) => inputs.get(key)!.at.name))]
      this.#orders.suspect({ cause, kind, name, variables, isAbstract: this.#isAbstract })
    }

    if (variesObjects) {
      const { hasConstant, hasEqual, hasRepeated } = this.#survey(inputs)
      if (hasEqual) attempt("identity", sharing())
      if (hasRepeated) attempt("identity", unsharing())
      if (hasConstant || given !== NONE) attempt("identity", this.#restoring, given)
    }
    if (!this.#orders.hasNegativeZero) return true
    const all = this.#negating(() => true)
    attempt("negativeZero", all.vary)
    const singles = this.#orders.auditsAll ? all.zeros() : Math.min(all.zeros(), SINGLE_ZEROS)
    // A single zero has just been negated.
    if (singles === 1) return true
    for (let one = 0; one < singles; one++) {
      attempt("negativeZero", this.#negating((zero) => zero === one).vary)
    }
    return singles === all.zeros()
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
