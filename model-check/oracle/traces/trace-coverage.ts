/**
 * What traces have covered of a model.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import { CompiledModel, type CompiledState } from "../../engine/step/compiled-model.ts"
import type { ExplainedStep } from "./explanation.ts"
import { whereRead } from "./logged-state.ts"

/** What no trace has shown so far, by name: what the tests that were traced do not test. */
export interface Unseen {
  readonly actions: ReadonlyArray<string>
  /** What some behaviour should do, such as that a process receives each of its messages: see {@link touchstone!Model.milestones}. */
  readonly milestones: ReadonlyArray<string>
}

/** Goes the ways that explain traces, and no others: so what the model's functions come to here is what the traces show. */
export class TraceCoverage {
  readonly #compiled: CompiledModel
  readonly #actions = new Set<string>()
  /** The state that the trace has come to. */
  state: CompiledState

  constructor(model: Model<any>) {
    this.#compiled = new CompiledModel(model)
    this.state = this.#compiled.initial()
  }

  /** Goes on, by an initial state or a step each. */
  go(way: ReadonlyArray<number | Omit<ExplainedStep, "state">>): void {
    for (const by of way) {
      if (typeof by === "number") this.state = this.#compiled.initial(by)
      else {
        this.#actions.add(by.action)
        const before = whereRead(this.#compiled, by.reading, this.state)
        this.state = this.#compiled.step(before, by.action, by.parameters) as CompiledState
      }
    }
  }

  get unseen(): Unseen {
    const { model: { actions, milestones = [] }, transitions } = this.#compiled
    return {
      actions: Object.keys(actions).filter((name) => !this.#actions.has(name)),
      milestones: milestones.map(({ name }) => name).filter((name) => !transitions.milestones.has(name)),
    }
  }
}
