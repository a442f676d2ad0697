/**
 * Saga participants: executing or compensating a step, and recording that, in one local transaction.
 *
 * Each step of each saga is executed at most once and compensated at most once. A rejected or compensated step is never
 * executed afterwards, even if its request arrives after the compensation.
 *
 * @module
 */
import { Schema } from "effect"
import { recordAttempt, tryCallback } from "../../model/caught-error.ts"
import { defer } from "../../system/process/process.ts"
import { returnedJson } from "../returned-json.ts"
import { InvalidSaga, type SagaStep } from "./step.ts"

/** The durable state of a participant. */
export const participantLog = {
  /** The service's data, which its steps change. */
  kept: Schema.Json,
  /** The status of each step, by `saga: step`. A rejected step is also `undone`, since it has no effect. */
  steps: Schema.Record(Schema.String, Schema.Literals(["done", "undone"])),
}

/** The type of {@link participantLog}. */
export interface ParticipantLog {
  readonly kept: Schema.Json
  readonly steps: { readonly [step: string]: "done" | "undone" }
}

/** The key of a saga's step in the log. */
export const stepOf = (saga: string, { name }: Pick<SagaStep, "name">): string => `${saga}: ${name}`

/** The participant's updated log, or the reason why the request must be tried again. */
type StepResult = ParticipantLog | "waits" | "threw"

const THREW: unique symbol = Symbol("threw")

/** Executes a step, unless it was executed, rejected or compensated before. */
export const doStep = (log: ParticipantLog, saga: string, step: SagaStep): StepResult => {
  const name = stepOf(saga, step)
  if (log.steps[name] !== undefined) return log
  const callback = `${step.name}.does`
  const data = tryCallback(callback, () => {
    const returned = step.does(log.kept, saga)
    return returned === defer || returned === undefined ? returned : returnedJson(callback, returned)
  }, () => THREW)
  if (data === defer) return "waits"
  const hasFailed = data === undefined || data === THREW
  if (hasFailed && step.isRetriable === true) return data === THREW ? "threw" : "waits"
  recordAttempt({ callback, hasSucceeded: !hasFailed })
  return hasFailed
    ? { ...log, steps: { ...log.steps, [name]: "undone" } }
    : { kept: data, steps: { ...log.steps, [name]: "done" } }
}

/**
 * Compensates a step if it was executed. It is recorded as undone in any case, since its request may still arrive.
 *
 * @throws {@link InvalidSaga} when it was executed and has no compensation.
 */
export const undoStep = (log: ParticipantLog, saga: string, step: SagaStep): StepResult => {
  const name = stepOf(saga, step)
  const steps = { ...log.steps, [name]: "undone" as const }
  if (log.steps[name] !== "done") return { ...log, steps }
  if (step.undoes === undefined) {
    throw new InvalidSaga({ reason: `${step.service} cannot undo ${step.name}; give the step a compensation (undoes)` })
  }
  const callback = `${step.name}.undoes`
  const data = tryCallback(callback, () => {
    const returned = step.undoes!(log.kept, saga)
    return returned === defer ? returned : returnedJson(callback, returned)
  }, () => THREW)
  if (data === defer) return "waits"
  return data === THREW ? "threw" : { kept: data, steps }
}

/**
 * The step of this name.
 *
 * @param of - the service or the saga that has these steps, for the error.
 * @throws {@link InvalidSaga} when there is none.
 */
export const namedStep = (of: string, steps: ReadonlyArray<SagaStep>, name: string): SagaStep => {
  const step = steps.find((step) => step.name === name)
  if (step !== undefined) return step
  throw new InvalidSaga({
    reason: `${of} has no step ${name}; expected one of: ${steps.map(({ name }) => name).join(", ") || "none"}`,
  })
}
