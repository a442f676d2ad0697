/**
 * The messages of sagas.
 *
 * @module
 */
import { Schema } from "effect"

const about = {
  saga: Schema.String,
  /** The name of the step. */
  step: Schema.String,
}

/**
 * The messages of sagas. Services respond to an orchestrator's requests; in a choreography, the responses are the
 * events.
 *
 * @category Sagas
 */
export const SagaMessage = Schema.TaggedUnion({
  /** Requests a step. */
  DoStep: about,
  /** Requests a step's compensation. */
  UndoStep: about,
  /** The step was executed, now or earlier. */
  StepDone: about,
  /** The step was rejected, and will never be executed. */
  StepRefused: about,
  /** The step has no remaining effect, and will never be executed again. */
  StepUndone: about,
})

/**
 * The outcome of a saga, as reported to its client: completed (`done`) or fully compensated (`undone`).
 *
 * @category Sagas
 */
export const SagaOutcome = Schema.Struct({ saga: Schema.String, outcome: Schema.Literals(["done", "undone"]) })
/**
 * The type of {@link SagaOutcome}.
 *
 * @category Sagas
 */
export type SagaOutcome = typeof SagaOutcome.Type
