/**
 * Measures which parts of a model the walks of a test have exercised.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import type { PlainState, TraceStep } from "../../src/model/trace.ts"
import { CompiledModel, type CompiledState } from "../engine/step/compiled-model.ts"
import type { CoverageGaps } from "../oracle/traces/trace-coverage.ts"
import { goalsOf } from "./must-reach.ts"

type Step = Pick<TraceStep, "parameters"> & { readonly action: string }

/** The goals of a test, and the steps that count towards its actions. */
export interface CoverageScope {
  readonly goals: CoverageGaps
  readonly counts: (step: Step) => boolean
}

/** The maximum number of walks that await their replay. */
const MAX_PENDING = 1_000

/**
 * A walker also tries steps that it does not take, so its milestones are too many. This class replays the walks in a
 * separate compilation. It does so only on demand, since most tests never ask.
 */
export class WalkCoverage {
  readonly #model: AnyModel
  readonly #tried: () => ReadonlySet<string>
  readonly #counts: CoverageScope["counts"]
  readonly #unseenActions: Set<string>
  #unseenMilestones: ReadonlySet<string>
  readonly #pending: Array<{ readonly start: PlainState; readonly steps: ReadonlyArray<Step> }> = []
  #compiled: CompiledModel | undefined

  /** @param tried - returns the milestones of all steps that have been tried. */
  constructor(
    model: AnyModel,
    tried: () => ReadonlySet<string>,
    { counts, goals }: CoverageScope = { goals: goalsOf(model), counts: () => true },
  ) {
    this.#model = model
    this.#tried = tried
    this.#counts = counts
    this.#unseenActions = new Set(goals.actions)
    this.#unseenMilestones = new Set(goals.milestones)
  }

  add(start: PlainState, steps: ReadonlyArray<Step>): void {
    for (const step of steps) if (this.#counts(step)) this.#unseenActions.delete(step.action)
    if (this.#pending.push({ start, steps }) < MAX_PENDING) return
    this.#replay()
    // A compilation only grows.
    this.#compiled = undefined
  }

  get unseen(): CoverageGaps {
    this.#replay()
    return { actions: [...this.#unseenActions], milestones: [...this.#unseenMilestones] }
  }

  #replay(): void {
    const tried = this.#tried()
    for (const { start, steps } of this.#pending.splice(0)) {
      if (this.#unseenMilestones.isDisjointFrom(tried)) return
      const compiled = this.#compiled ??= new CompiledModel({ ...this.#model, properties: {} })
      let state: CompiledState | undefined = compiled.state(start)
      for (const { action, parameters } of steps) state &&= compiled.step(state, action, parameters)
      this.#unseenMilestones = this.#unseenMilestones.difference(compiled.transitions.milestones)
    }
  }
}
