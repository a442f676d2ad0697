/**
 * Generates fast-check commands from a model, for model-based testing.
 *
 * {@link conforms} does the same without another library. Use these commands if you already have a fast-check property:
 * fast-check then generates, shrinks and replays them.
 *
 * @module
 */
import type { Model } from "../../src/model/model.ts"
import { withoutView } from "../../src/model/reduction/counter-abstraction.ts"
import { rejectSystem } from "../../src/model/validation/model-argument.ts"
import { encode } from "../../src/model/values/encoding.ts"
import type { Variables } from "../../src/model/variables/variable.ts"
import { key } from "../engine/state/fingerprint.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../engine/step/compiled-model.ts"
import { requireStatedRules } from "../engine/unstated-rules.ts"
import type { CoverageGaps } from "../oracle/traces/trace-coverage.ts"
import { showAction } from "../report/text/value.ts"
import { type ObservingActions, performStep } from "./perform-step.ts"
import { WalkCoverage } from "./walk-coverage.ts"

export type { ObservingActions }

/** The `cloneMethod` of fast-check, which is an optional dependency and cannot be imported here. */
const CLONE = Symbol.for("fast-check/cloneMethod")

/**
 * The model's side of a fast-check run: the initial state and the steps taken so far.
 *
 * @category Model-based testing
 */
export interface ModelRun {
  readonly start: CompiledState
  readonly steps: Array<CompiledStep>
}

/**
 * A fast-check `AsyncCommand` for a system `S`.
 *
 * @category Model-based testing
 */
export interface ModelCommand<S> {
  /** Whether any action of the model is enabled. */
  readonly check: (run: Readonly<ModelRun>) => boolean
  /** @throws {@link touchstone/testing!NotAsExpected | NotAsExpected} if the system diverges from the model. */
  readonly run: (run: ModelRun, system: S) => Promise<void>
  /** The command's label in fast-check's output. */
  readonly toString: () => string
}

/**
 * The result of {@link commandsOf}: the pieces for `fc.commands` and `fc.asyncModelRun`.
 *
 * @category Model-based testing
 */
export interface ModelCommands<S> {
  /** Creates the model's side of a new run. */
  readonly begin: () => ModelRun
  /**
   * Maps a number to a command that takes one of the enabled steps. The same number tends to select the same step when
   * earlier commands are removed, which helps shrinking.
   */
  readonly command: (number: number) => ModelCommand<S>
  /** Returns the actions and milestones that no command has exercised so far. Call it after the test. */
  readonly unseen: () => CoverageGaps
}

/**
 * Turns a model into fast-check commands, for stateful, model-based testing with `fc.commands`.
 *
 * @param model - the model. Runs start in its first initial state.
 * @param actions - the implementation of each action on the system.
 * @throws a ModelError.
 *
 * @example
 * ```ts
 * import * as fc from "fast-check"
 * import { commandsOf } from "touchstone/testing"
 * import { range, variables } from "touchstone"
 *
 * const { action, model } = variables({ free: range(0, 2) })
 * const seats = model({
 *   name: "seats",
 *   initial: { free: 2 },
 *   actions: {
 *     book: action((s) => s.free > 0 && { free: s.free - 1 }),
 *     cancel: action((s) => s.free < 2 && { free: s.free + 1 }),
 *   },
 * })
 *
 * const { begin, command } = commandsOf(seats, {
 *   book: (hall: { free: number }) => ({ free: --hall.free }),
 *   cancel: (hall) => ({ free: ++hall.free }),
 * })
 * const run = fc.property(fc.commands([fc.nat().map(command)]), (commands) =>
 *   fc.asyncModelRun(() => ({ model: begin(), real: { free: 2 } }), commands))
 * await fc.assert(run) // => undefined
 * ```
 *
 * @category Model-based testing
 */
export const commandsOf = <V extends Variables, A, S>(
  model: Model<V, A>,
  actions: ObservingActions<V, A, S>,
): ModelCommands<S> => {
  rejectSystem("commandsOf(…)", model)
  requireStatedRules(model)
  const compiled = new CompiledModel({ ...withoutView(model), properties: {} })
  const coverage = new WalkCoverage(compiled.model, () => compiled.transitions.milestones)
  const stateOf = ({ start, steps }: ModelRun): CompiledState => steps.at(-1)?.state ?? start
  const command = (number: number): ModelCommand<S> => {
    let text = `command ${number}`
    const made: ModelCommand<S> = {
      check: (run) => compiled.enabled(stateOf(run)).length > 0,
      run: async (run, system) => {
        const rank = ({ action, parameters }: CompiledStep) => key(number, [], encode([action, parameters]))[0]
        const step = compiled.enabled(stateOf(run)).reduce((one, other) => rank(other) < rank(one) ? other : one)
        coverage.add(compiled.plain(stateOf(run)), [step])
        run.steps.push(step)
        const { action, parameters } = step
        text = showAction(action, parameters)
        const state = compiled.plain(step.state)
        await performStep(
          model,
          actions,
          system,
          { action, parameters, state },
          () => compiled.trace(run.start, run.steps),
        )
      },
      toString: () => text,
    }
    // A command prints the step that it took. Each attempt at shrinking needs its own copy, or it would overwrite the
    // text of the run that failed.
    return Object.assign(made, { [CLONE]: () => command(number) })
  }
  return { begin: () => ({ start: compiled.initial(), steps: [] }), command, unseen: () => coverage.unseen }
}
