/**
 * Measures which parts of a model the validated traces cover.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { CompiledModel, type CompiledState } from "../../engine/step/compiled-model.ts"
import { type Explanation, pathOf } from "./explanation.ts"
import { withReading } from "./logged-state.ts"
import { MAX_GROWTH_BYTES, RENEWAL_BYTES, RENEWAL_EVENTS } from "./retention.ts"

/**
 * The coverage gaps of the validated traces: the parts of the model that the traced tests do not exercise.
 *
 * @category Trace validation
 */
export interface CoverageGaps {
  readonly actions: ReadonlyArray<string>
  /**
   * The coverage goals that were not reached, such as a process receiving a message: see
   * {@link touchstone!Model.milestones}.
   */
  readonly milestones: ReadonlyArray<string>
}

/**
 * Replays the accepted explanations in a separate compilation, so that its coverage is exactly that of the traces: the
 * search also tries steps that it then rejects.
 */
export class TraceCoverage {
  #compiled: CompiledModel
  /** The bytes of a new compilation. It grows like that of the search, and is replaced too. */
  readonly #fresh: number
  /** The number of replays in the current trace, since the compilation was replaced. */
  #events = 0
  readonly #actions = new Set<string>()
  /** The end of the last replay, and its state in this compilation. */
  #last: { readonly explanation: Explanation; readonly state: CompiledState } | undefined

  constructor(model: AnyModel) {
    this.#compiled = new CompiledModel(model)
    this.#fresh = this.#compiled.layout.memory.held
  }

  /**
   * Covers the steps of an explanation after `from`, or from its start.
   *
   * @param searched - the compilation to which the states belong.
   * @param tried - the milestones of all steps that the search has tried, if they are known.
   */
  cover(searched: CompiledModel, to: Explanation, from?: Explanation, tried?: ReadonlySet<string>): void {
    const path = pathOf(to, from)
    for (const by of path) if (typeof by === "object") this.#actions.add(by.action)
    // Usually the steps cannot reach a new milestone, and need not be computed again.
    if (path.length === 0 || tried?.isSubsetOf(this.milestones) === true) return
    this.#events = from === undefined ? 0 : this.#events + 1
    // Short traces share a cache.
    const allowance = this.#events < RENEWAL_EVENTS ? MAX_GROWTH_BYTES : RENEWAL_BYTES
    if (this.#compiled.layout.memory.held > 2 * this.#fresh + allowance) this.#renew()
    const compiled = this.#compiled
    let state = from &&
      (this.#last?.explanation === from ? this.#last.state : compiled.state(searched.plain(from.state)))
    for (const by of path) {
      state = typeof by === "number"
        ? compiled.initial(by)
        : compiled.step(withReading(compiled, by.reading, state!), by.action, by.parameters)
    }
    this.#last = { explanation: to, state: state! }
  }

  /** Adds what another coverage of the same model has covered. */
  include(other: TraceCoverage): void {
    for (const action of other.#actions) this.#actions.add(action)
    for (const milestone of other.milestones) this.#compiled.transitions.milestones.add(milestone)
  }

  #renew(): void {
    const { milestones } = this
    this.#compiled = new CompiledModel(this.#compiled.model)
    for (const milestone of milestones) this.#compiled.transitions.milestones.add(milestone)
    this.#last = undefined
    this.#events = 0
  }

  /** The milestones of the covered steps. */
  get milestones(): ReadonlySet<string> {
    return this.#compiled.transitions.milestones
  }

  get unseen(): CoverageGaps {
    const { model: { actions, milestones = [] }, transitions } = this.#compiled
    return {
      actions: Object.keys(actions).filter((name) => !this.#actions.has(name)),
      milestones: milestones.map(({ name }) => name).filter((name) => !transitions.milestones.has(name)),
    }
  }
}
