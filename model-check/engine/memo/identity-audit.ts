/**
 * The identity audit: finds functions that distinguish equal values, by reference or by the sign of a zero.
 *
 * A state records neither object identity nor the sign of a zero, so a function receives whichever copy of a value was
 * interned first. The audit repeats a call in three extreme cases:
 * - all equal objects are the same object;
 * - no object occurs twice;
 * - objects are the model's own constants, where possible.
 *
 * The audit also tries the *aliasing patterns* in between, if there are few. In these, only some equal objects are the
 * same object. Where the model has written `-0`, the audit also replaces 0 by `-0`. A changed result is only a
 * *suspicion*, since the model may never reach such a state. A second search, on plain objects, then decides
 * (`check/plain-search.ts`). A function is also suspected if it reads an instance whose inner objects no trial can
 * replace.
 *
 * The trials reach the objects inside a `Schema.Class` and inside Effect's containers, such as `Option`, `Result`,
 * `Chunk`, `HashMap` and `HashSet`. In any other class they reach the public, writable fields that its Schema encodes
 * under the same names. A function that reads an instance with other inner objects cannot be tested, so it is a
 * suspect, and its entry in `unaudited` lists the variables under `opaque`. The search on plain objects decides such a
 * suspect, unless the fields are private. The audit cannot see private fields, so it infers them: an instance is opaque
 * if it is encoded as an object or array but has no public field, or if its encoding contains an object that no public
 * field holds. Any other object in a private field goes unnoticed, without a remark.
 *
 * The audit remembers up to 4,096 constants, including about the first 2,048 objects in initial states. Beyond that,
 * `sampledAudits` counts each call whose trials may have lacked a constant.
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import { isImmutable, markImmutableCopy } from "../../../src/model/values/immutable-cache.ts"
import { knownInstances } from "../../../src/model/values/instance.ts"
import { isObject } from "../../../src/model/values/plain.ts"
import type { Memory } from "../memory.ts"
import { type Constants, givenArguments } from "../state/constants.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import { mapParts, type Opacity, opacityOf } from "../state/layer.ts"
import type { Layout } from "../state/layout.ts"
import { Location, ownerOf } from "../state/location.ts"
import type { SkippedCalls, Suspicion } from "../state/varying-locations.ts"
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

/** Try at most this many aliasing patterns for one call. With `auditAll`, the limit is `MAX_PATTERNS`. */
const FEW_PATTERNS = 24
const MAX_PATTERNS = 720
/** The initial budget for trying aliasing patterns, in trials. Each audited call adds to it. `auditAll` ignores it. */
const ALLOWANCE = 256
const ALLOWANCE_PER_CALL = 1 / 8

/**
 * Replaces a value with an equal one, which may differ in object identity or in the sign of a zero. One variation is
 * applied to all inputs of a repeated call.
 */
type Variation = (value: unknown, at: Location) => unknown

/**
 * Runs one trial: applies `vary` to a call's inputs, repeats the call, and records a suspicion if the result changes.
 * `originals` replaces arguments by the model's own objects, from which they were copied. A variation with a `name`
 * depends only on the inputs, so the calls in one state can share its results.
 */
type Attempt = (cause: Suspicion["cause"], vary: Variation, name?: string, originals?: ModelCall["parameters"]) => void

interface Input {
  readonly value: unknown
  readonly at: Location
}

/** An object within a value, and its encoding. */
interface Occurrence {
  readonly object: object
  readonly key: string
  readonly opacity: Opacity | undefined
}

/** The cache `#occurrences` is cleared once it lists more than this many objects. */
const MAX_OCCURRENCES = 2 ** 15

/** The cache `#varied` is cleared once it has this many entries. */
const MAX_VARIED = 64

const NONE: ModelCall["parameters"] = {}

/**
 * Varies the objects within a value. A copy inherits the original's ID and validity, so that a trial which writes it
 * back to the state need not examine it again.
 */
const varyParts = (value: object, at: Location, vary: Variation, copies = false): object => {
  const varied = mapParts(value, at, vary, { copies })
  if (varied !== value) markImmutableCopy(varied, value)
  return varied
}

/** Returns a variation that makes equal objects identical: it replaces each object by the first equal one. */
const sharing = (): Variation => {
  const firsts = new Map<string, object>()
  const vary: Variation = (value, at) => {
    if (!isObject(value)) return value
    const key = at.owner.encode(value)
    let first = firsts.get(key)
    if (first === undefined) firsts.set(key, first = varyParts(value, at, vary))
    return first
  }
  return vary
}

/** Keeps the first occurrence of each object, and replaces every later occurrence by a copy. */
const unsharing = (): Variation => {
  const seen = new Set<object>()
  const vary: Variation = (value, at) =>
    isObject(value) ? varyParts(value, at, vary, seen.size === seen.add(value).size) : value
  return vary
}

/**
 * Enumerates the ways in which equal objects can alias each other, and yields a variation for each. Every object
 * becomes an earlier equal object, an equal model constant, or a distinct object. Apply each variation before
 * requesting the next.
 */
function* aliasingPatterns(constants: Constants): Iterable<Variation> {
  /**
   * Selects the current pattern: `choices[i]` picks the replacement for the `i`-th object visited, and defaults to 0.
   * The array counts up like an odometer.
   */
  let choices: Array<number> = []
  for (;;) {
    const [groups, seen] = [new Map<string, Array<object>>(), new Set<object>()]
    const made: Array<{ readonly choice: number; readonly isLast: boolean }> = []
    const vary: Variation = (value, at) => {
      if (!isObject(value)) return value
      const equals = groups.getOrInsertComputed(
        at.owner.encode(value),
        () => [constants.find(value, at)].filter(isObject),
      )
      const choice = choices[made.length] ?? 0
      made.push({ choice, isLast: choice >= equals.length })
      if (choice < equals.length) return equals[choice]
      const distinct = varyParts(value, at, vary, seen.size === seen.add(value).size)
      equals.push(distinct)
      return distinct
    }
    yield vary
    const digit = made.findLastIndex(({ isLast }) => !isLast)
    if (digit < 0) return
    choices = made.slice(0, digit + 1).map(({ choice }, at) => at === digit ? choice + 1 : choice)
  }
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
  /** The latest inputs and their substitutes, by the name of a variation and the keys of the inputs. */
  readonly #varied = new Map<string, readonly [ReadonlyArray<Input>, ReadonlyMap<unknown, unknown>]>()
  #hypothetical = 0
  #allowance = ALLOWANCE
  /**
   * The objects found in set and bag elements, keyed by encoding. `slot` is the set or bag. `since` is the value of
   * `Recorder.objects` just before the element was discovered.
   */
  readonly #inElements = new Map<string, { readonly slot: number; readonly since: number }>()
  /** How many of the known model constants `compareElementsWithConstants` has processed. */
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
   * Sets `hasEqualElements` if an object in a new set element also occurs in another element or in a model constant.
   * While that flag is unset, no trial can change the set's elements, so calls that iterate the set need no trials.
   */
  #addElement(element: object, slot: number, at: Location): void {
    const { hasEqualElements } = this.#recorder
    // The current call may have taken the new element from a model constant. So count it as a call in which object
    // identity may matter.
    const since = this.#recorder.objects++
    if (hasEqualElements[slot]) return
    for (const { key } of this.#occurrencesIn(element, at)) {
      const other = this.#orders.constants.known.has(key) ? slot : this.#inElements.get(key)?.slot
      if (other === undefined) this.#inElements.set(key, { slot, since })
      else hasEqualElements[slot] = hasEqualElements[other] = true
    }
  }

  /**
   * Sets `hasEqualElements` for each set or bag whose elements contain a copy of a newly found model constant.
   *
   * @param before - the value of `Recorder.objects` before the call.
   */
  compareElementsWithConstants(before: number): void {
    const { constants } = this.#orders
    if (constants.known.size === this.#compared) return
    for (const key of constants.encodings.slice(this.#compared)) {
      const element = this.#inElements.get(key)
      if (element === undefined) continue
      this.#recorder.hasEqualElements[element.slot] = true
      // Report that the audit is incomplete if earlier calls may have received the element. Those calls were neither
      // audited nor counted as skipped.
      if (element.since < before) constants.markLate()
    }
    this.#compared = constants.known.size
  }

  /** Counts a call that a reduction makes outside any step. Returns whether to audit it for object identity. */
  samplesHypothetical(): boolean {
    return ++this.#hypothetical <= HYPOTHETICAL_CALLS || this.#orders.auditsAll
  }

  /**
   * Audits one call. If there are too many cases to try them all, the call is counted in `skipped`.
   *
   * @param variesObjects - if false, only the signs of zeros are varied.
   */
  check<K>(call: AuditedCall<K | string>, variesObjects: boolean, skipped: SkippedCalls): void {
    const given = givenArguments.get(call.callee.parameters) ?? NONE
    const inputs = new Map<K | string, Input>()
    for (const [name, original] of Object.entries(given)) {
      const at = this.#locationOf(name)
      inputs.set(name, { value: call.callee.parameters[name], at })
      if (!isObject(original) || this.#arguments.has(original)) continue
      this.#arguments.add(original)
      this.#orders.constants.addArgument(original, at)
    }
    const addInputs = () => call.inputs((key, value, at) => void (inputs.has(key) || inputs.set(key, { value, at })))
    addInputs()

    const attempt: Attempt = (cause, vary, variation, originals = NONE) => {
      const substitutes = this.#substitutesOf(inputs, vary, variation)
      for (const name in originals) substitutes.set(name, originals[name])
      if (substitutes.size === 0) return
      const result = runTrial(this.#orders, new Set(), () => call.repeat(substitutes))
      addInputs()
      if (result === call.result || call.hasSameEffect?.(result) === true) return
      const { kind, name } = call.callee
      const variables = [...new Set(substitutes.keys().map((key) => inputs.get(key)!.at.name))]
      this.#orders.suspect({ cause, kind, name, variables, isAbstract: this.#isAbstract })
    }

    let [hasAllPatterns, hasAllSigns] = [true, true]
    // A trial may read further inputs, as in `a === b && b === c`. These must be varied together with the others.
    for (let varied = 0; varied < inputs.size;) {
      varied = inputs.size
      hasAllPatterns = !variesObjects || this.#tryObjects(inputs, given, attempt)
      hasAllSigns = !this.#orders.hasNegativeZero || this.#trySigns(attempt)
    }
    if (variesObjects) this.#suspectOpaque(call.callee, inputs.values())
    if (!hasAllPatterns) skipped.aliasing++
    if (!hasAllSigns) skipped.identity++
  }

  /** Copying a large table takes much longer than a call that reads it. */
  #substitutesOf<K>(inputs: ReadonlyMap<K, Input>, vary: Variation, name: string | undefined): Map<K, unknown> {
    const all = [...inputs.values()]
    const isFrozen = all.every(({ value }) => !isObject(value) || isImmutable(value))
    if (name === undefined || !isFrozen) return substitutesOf(inputs, vary)
    const key = JSON.stringify([name, ...inputs.keys()])
    const [earlier, known] = this.#varied.get(key) ?? []
    if (earlier?.every(({ at, value }, index) => Object.is(value, all[index].value) && at === all[index].at)) {
      return new Map(known as ReadonlyMap<K, unknown>)
    }
    const substitutes = substitutesOf(inputs, vary)
    if (this.#varied.size >= MAX_VARIED) this.#varied.clear()
    this.#varied.set(key, [all, new Map(substitutes)])
    return substitutes
  }

  /** Suspects a function that has read an opaque instance, because the trials say nothing about its inner objects. */
  #suspectOpaque({ kind, name }: ModelCall, inputs: Iterable<Input>): void {
    for (const { at, value } of inputs) {
      if (!isObject(value)) continue
      for (const { opacity } of this.#occurrencesIn(value, at)) {
        if (opacity === undefined) continue
        const isAbstract = this.#isAbstract
        this.#orders.suspect({ cause: "identity", kind, name, variables: [at.name], isAbstract, opacity })
      }
    }
  }

  /** Varies the identities of the objects in the inputs, and returns whether it has tried every aliasing pattern. */
  #tryObjects(inputs: ReadonlyMap<unknown, Input>, given: ModelCall["parameters"], attempt: Attempt): boolean {
    const { auditsAll, constants } = this.#orders
    const { hasConstant, hasEqual, hasRepeated, patterns } = this.#survey(inputs, given)
    if (hasEqual) attempt("identity", sharing(), "sharing")
    if (hasRepeated) attempt("identity", unsharing(), "unsharing")
    if (hasConstant || given !== NONE) attempt("identity", this.#restoring, `restoring ${constants.changes}`, given)
    this.#allowance += ALLOWANCE_PER_CALL
    // The trials above tried the extreme aliasing patterns. If there are at most two patterns, none is left to try.
    if (patterns <= 2) return true
    if (patterns > (auditsAll ? MAX_PATTERNS : Math.min(this.#allowance, FEW_PATTERNS))) return false
    for (const vary of aliasingPatterns(constants)) {
      this.#allowance--
      attempt("identity", vary)
    }
    return true
  }

  /**
   * Repeats the call with `-0` for 0: first for all candidate zeros together, then for one at a time. Returns false if
   * there were too many to try each alone.
   */
  #trySigns(attempt: Attempt): boolean {
    const all = this.#negating(() => true)
    attempt("negativeZero", all.vary)
    const singles = this.#orders.auditsAll ? all.zeros() : Math.min(all.zeros(), SINGLE_ZEROS)
    // If there is only one zero, the trial above has already negated it alone.
    if (singles === 1) return true
    for (let one = 0; one < singles; one++) attempt("negativeZero", this.#negating((zero) => zero === one).vary)
    return singles === all.zeros()
  }

  /**
   * Checks whether the inputs contain distinct but equal objects, the same object twice, or a copy of a model constant.
   * Most inputs contain none of these, so the call need not be repeated. `patterns` is an upper bound on the number of
   * aliasing patterns.
   */
  #survey(inputs: ReadonlyMap<unknown, Input>, given: ModelCall["parameters"]) {
    const objects = new Set<object>()
    /** How often each value has occurred so far, keyed by its encoding. */
    const counts = new Map<string, number>()
    let [count, hasConstant, patterns] = [0, false, 1]
    for (const [input, { at, value }] of inputs) {
      if (!isObject(value)) continue
      // Treat an argument as a model constant without looking it up. The argument's original object is already known,
      // so a constant found later cannot invalidate these trials.
      const isArgument = typeof input === "string" && input in given
      for (const { key, object } of this.#occurrencesIn(value, at)) {
        const earlier = counts.get(key) ?? 0
        const isConstant = isArgument || this.#orders.constants.has(key)
        count++
        objects.add(object)
        counts.set(key, earlier + 1)
        hasConstant ||= isConstant
        patterns *= earlier + Number(isConstant) + 1
      }
    }
    return { hasEqual: counts.size < objects.size, hasRepeated: objects.size < count, hasConstant, patterns }
  }

  #occurrencesIn(value: object, at: Location): ReadonlyArray<Occurrence> {
    const known = this.#occurrences.get(value)
    if (known !== undefined) return known
    const found: Array<Occurrence> = []
    const visit: Variation = (part, at) => {
      found.push({ object: part as object, key: at.owner.encode(part), opacity: opacityOf(part as object, at) })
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
    isObject(value) ? this.#orders.constants.find(value, at) ?? varyParts(value, at, this.#restoring) : value

  /**
   * Returns a variation that replaces some zeros by `-0`. The candidates are the zeros at locations where the model has
   * written `-0`. `isChosen` selects candidates by index, and `zeros` returns how many have been visited.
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
