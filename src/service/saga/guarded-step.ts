/**
 * Protects a saga's participant from errors in the user's steps.
 *
 * @module
 */
import { copyJson } from "../../history/json-copy.ts"
import { recordAttempt, tryCallback } from "../../model/caught-error.ts"
import { type AnyProcess, defer } from "../../system/process/process.ts"
import { returnedJson } from "../returned-json.ts"
import type { ParticipantLog } from "../saga.ts"
import type { SagaStep } from "./step.ts"

/** Stands for the service's data after an exception, until the transaction is rolled back. */
const THREW = Symbol("threw")

/** Whether a guarded step has thrown, so that this log must be discarded. */
export const hasThrown = (log: ParticipantLog): boolean => (log.kept as unknown) === THREW

/**
 * Wraps a step, so that it catches exceptions and data that is not JSON. Such an error rejects the step. If the step is
 * retriable, or the error is in its compensation, the caller must test the resulting log with {@link hasThrown}. A check
 * reports these errors, and also a step that is always rejected.
 *
 * The step receives a copy of the data: the log would not see a change in place, and a rejection could not undo it.
 */
export const guardedStep = (step: SagaStep): SagaStep => {
  const { name, service } = step
  const isRetriable = step.isRetriable === true
  const does: SagaStep["does"] = (data, saga) => {
    const callback = `${name}.does`
    const result = tryCallback(callback, () => {
      const returned = step.does(copyJson(data), saga)
      return returned === defer || returned === undefined ? returned : returnedJson(callback, returned)
    }, () => isRetriable ? THREW : undefined)
    const hasFailed = result === undefined || result === THREW
    const isTriedAgain = result === defer || (hasFailed && isRetriable)
    if (!isTriedAgain) recordAttempt({ callback, hasSucceeded: !hasFailed })
    return result
  }
  const undoes: SagaStep["undoes"] = (data, saga) => {
    const callback = `${name}.undoes`
    return tryCallback(callback, () => {
      const returned = step.undoes!(copyJson(data), saga)
      return returned === defer ? returned : returnedJson(callback, returned)
    }, () => THREW)
  }
  return { name, service, isRetriable, does, ...step.undoes !== undefined && { undoes } }
}

/**
 * Makes a participant with guarded steps drop a request whose step has thrown. The orchestrator retries, so deferring
 * the request would store each retry for as long as the error lasts.
 */
export const withRollback = <P extends AnyProcess>(participant: P): P => {
  const rollingBack = (handler: AnyProcess["receive"][string]): typeof handler => (log, request, context) => {
    const reaction = handler(log, request, context)
    return reaction._tag === "Next" && hasThrown(reaction.state) ? { ...reaction, state: log, commands: [] } : reaction
  }
  const { DoStep, UndoStep } = participant.receive
  return { ...participant, receive: { DoStep: rollingBack(DoStep), UndoStep: rollingBack(UndoStep) } }
}
