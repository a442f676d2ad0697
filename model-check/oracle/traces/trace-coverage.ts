/**
 * Measures which parts of a model the validated traces cover.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { CompiledModel, type CompiledState } from "../../engine/step/compiled-model.ts"
import type { ExplainedStep } from "./explanation.ts"
import { withReading } from "./logged-state.ts"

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

/** Replays the accepted explanations in a separate compilation, so that its coverage is exactly that of the traces. */
export class TraceCoverage {
  readonly #compiled: CompiledModel
  readonly #actions = new Set<string>()
  /** The current state of the replay. */
  state: CompiledState

  constructor(model: AnyModel) {
    this.#compiled = new CompiledModel(model)
    this.state = this.#compiled.initial()
  }

  /** Replays initial states and steps. */
  replay(path: ReadonlyArray<number | Omit<ExplainedStep, "state">>): void {
    for (const by of path) {
      if (typeof by === "number") this.state = this.#compiled.initial(by)
      else {
        this.#actions.add(by.action)
        const before = withReading(this.#compiled, by.reading, this.state)
        this.state = this.#compiled.step(before, by.action, by.parameters) as CompiledState
      }
    }
  }

  /** The milestones of the replayed steps. */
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
