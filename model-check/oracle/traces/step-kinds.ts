/**
 * Partitions the steps that events refer to into disjoint kinds, for counting.
 *
 * A `deliver` to `p1` and a `deliver` to `coordinator` never match the same step, so they are counted separately. If
 * the log also has a bare `deliver`, all three may match the same steps, and form one kind.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import type { SymmetricNames } from "../../engine/state/symmetric-names.ts"
import type { CompiledModel } from "../../engine/step/compiled-model.ts"
import { json } from "./agreement.ts"
import type { Expected } from "./expected-event.ts"
import { hasWildcard } from "./wildcards.ts"

/** No name. */
const NO_NAME = -1

/** A kind of step. Kinds that differ only in a symmetric name share a number. */
export interface StepKind {
  readonly kind: number
  /** That name, if there is one. */
  readonly owner: number | undefined
}

/** An event as a pattern for steps, and the kind of those steps. */
interface Pattern {
  readonly expected: Expected
  readonly kind: StepKind
}

/** The kinds of the steps that a set of events refers to. */
export class StepKinds {
  readonly #compiled: CompiledModel
  readonly #names: SymmetricNames
  readonly #numbers = new Map<string, number>()
  /** The distinct event patterns of each action. */
  readonly #patterns = new Map<string, Map<string, Pattern>>()
  /** The actions whose steps all form one kind, identified up to symmetric names. */
  readonly #coarse = new Set<number>()
  /** The kind of each instance; -1 if no event matches it. */
  #known: Array<StepKind | -1 | undefined> = []

  constructor(compiled: CompiledModel, names: SymmetricNames) {
    this.#compiled = compiled
    this.#names = names
  }

  /** Adds an event. Returns whether the known kinds have changed. */
  add(expected: Expected): boolean {
    const { action, parameters = {} } = expected.event
    const patterns = this.#patterns.getOrInsertComputed(String(action), () => new Map())
    const text = encode(json(parameters))
    if (patterns.has(text)) return false
    patterns.set(text, { expected, kind: this.#kindOf([action, parameters]) })
    const whole = this.#kindOf(action)
    const isNamedByAction = whole.owner !== undefined || Object.keys(parameters).length === 0
    // Actions named after a participant share one kind, and each counts towards its own participant.
    if (isNamedByAction || this.#names.occurringIn([action, parameters]).length > 1) this.#coarse.add(whole.kind)
    this.#known = []
    return true
  }

  /** The kind of the step that an event is about. */
  ofEvent({ event: { action, parameters = {} }, hasActionWildcard }: Expected): StepKind {
    const whole = this.#kindOf(action)
    if (hasActionWildcard) return { kind: whole.kind, owner: undefined }
    return this.#coarse.has(whole.kind) ? whole : this.#kindOf([action, parameters])
  }

  /**
   * The kind of an action instance, or undefined if no event refers to it.
   *
   * @returns `changed` if it merges two kinds; all kinds must then be looked up again.
   */
  ofInstance(number: number): StepKind | "changed" | undefined {
    const known = this.#known[number]
    if (known !== undefined) return known === -1 ? undefined : known
    const { call: { callee: { name, parameters } } } = this.#compiled.transitions.instances[number]
    const whole = this.#kindOf(name)
    if (this.#coarse.has(whole.kind)) return this.#known[number] = whole
    const matching = [...this.#patterns.get(name)?.values() ?? []]
      .filter(({ expected }) => expected.isAction(name, parameters))
    if (matching.length > 1) {
      this.#coarse.add(whole.kind)
      this.#known = []
      return "changed"
    }
    const kind = matching[0]?.kind
    this.#known[number] = kind ?? -1
    return kind
  }

  #kindOf(pattern: unknown): StepKind {
    const text = this.#names.signature(NO_NAME, pattern, "")
    const kind = this.#numbers.getOrInsertComputed(text, () => this.#numbers.size)
    // A pattern with a wildcard has no owner.
    const [owner] = hasWildcard(pattern) ? [] : this.#names.occurringIn(pattern)
    return { kind, owner }
  }
}
