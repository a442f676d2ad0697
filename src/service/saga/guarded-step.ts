/**
 * Protects a saga's participant from errors in the user's steps.
 *
 * @module
 */
import { recordAttempt, tryCallback } from "../../model/caught-error.ts"
import { defer } from "../../system/process/process.ts"
import { returnedJson } from "../returned-json.ts"
import { THREW } from "../saga.ts"
import type { SagaStep } from "./step.ts"

/**
 * Wraps a step, so that its functions return `THREW` if they throw, or return data that is not JSON. A check reports
 * these errors, and also a step that is always rejected.
 */
export const guardedStep = (step: SagaStep): SagaStep => {
  const { name, service } = step
  const isRetriable = step.isRetriable === true
  const does: SagaStep["does"] = (data, saga) => {
    const callback = `${name}.does`
    const result = tryCallback(callback, () => {
      const returned = step.does(data, saga)
      return returned === defer || returned === undefined ? returned : returnedJson(callback, returned)
    }, () => THREW)
    const hasFailed = result === undefined || result === THREW
    const isTriedAgain = result === defer || (hasFailed && isRetriable)
    if (!isTriedAgain) recordAttempt({ callback, hasSucceeded: !hasFailed })
    return result
  }
  const undoes: SagaStep["undoes"] = (data, saga) => {
    const callback = `${name}.undoes`
    return tryCallback(callback, () => {
      const returned = step.undoes!(data, saga)
      return returned === defer ? returned : returnedJson(callback, returned)
    }, () => THREW)
  }
  return { name, service, isRetriable, does, ...step.undoes !== undefined && { undoes } }
}
