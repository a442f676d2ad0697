/**
 * Saga steps: local transactions and their compensations.
 *
 * @module
 */
import { Data } from "effect"
import { defer, type Deferred } from "../../system/process/process.ts"

/**
 * The steps do not form a valid saga, or belong to no known service. The message states the reason and the remedy.
 *
 * @category Errors
 */
export class InvalidSaga extends Data.TaggedError("InvalidSaga")<{ readonly reason: string }> {
  override get message(): string {
    return this.reason
  }
}

/**
 * A step of a saga: a local transaction of one service. Its functions receive the service's data, `S`, and the saga's
 * name.
 *
 * The *pivot* is the last step that can fail. Every step before it has a compensation, and every step after it is
 * *retriable*: it eventually succeeds.
 *
 * @category Sagas
 */
export interface SagaStep<S = any> {
  /** The name that identifies it in messages. */
  readonly name: string
  /** The name of the service that executes it. */
  readonly service: string
  /**
   * Returns the service's new data, `undefined` to reject the step, or `defer` to make the request wait. An exception
   * rejects the step too. Here and in `undoes`, `data` is a copy that you may change and return, and data that is not
   * JSON counts as an exception. A check warns of a step that is always rejected.
   */
  readonly does: (data: S, saga: string) => S | Deferred | undefined
  /** The compensation, which returns the service's new data. It is tried again if it returns `defer` or throws. */
  readonly undoes?: (data: S, saga: string) => S | Deferred
  /** Whether the step eventually succeeds when retried. The service never rejects such a step. */
  readonly isRetriable?: boolean
}

/**
 * Maps the result of a step, for wrapping one step in another. A rejection or a `defer` is passed through.
 *
 * @example
 * ```ts
 * import { ifDone } from "touchstone/service"
 *
 * const take = (left: number) => left > 0 ? left - 1 : undefined
 * const takeAndCount = ({ left, sold }: { readonly left: number; readonly sold: number }) =>
 *   ifDone(take(left), (left) => ({ left, sold: sold + 1 }))
 * takeAndCount({ left: 1, sold: 0 }) // => { left: 0, sold: 1 }
 * takeAndCount({ left: 0, sold: 1 }) // => undefined
 * ```
 *
 * @category Sagas
 */
export const ifDone: {
  <S, T>(after: S | Deferred, keep: (part: S) => T): T | Deferred
  <S, T>(after: S | Deferred | undefined, keep: (part: S) => T): T | Deferred | undefined
} = <S, T>(after: S | Deferred | undefined, keep: (part: S) => T): any =>
  after === undefined || after === defer ? after : keep(after as S)

/**
 * Checks that the steps have distinct names.
 *
 * @throws {@link InvalidSaga} when two have the same name.
 */
const validateStepNames = (steps: ReadonlyArray<SagaStep>): void => {
  const names = steps.map(({ name }) => name)
  const duplicate = names.find((name, at) => names.indexOf(name) !== at)
  if (duplicate !== undefined) {
    throw new InvalidSaga({ reason: `two steps are called ${duplicate}; give each a unique name` })
  }
}

/**
 * Validates the steps of a saga in this order, and returns them.
 *
 * @throws {@link InvalidSaga} when there are no steps, a name is repeated, or a step without a compensation precedes
 *   one that can fail.
 *
 * @example
 * ```ts
 * import { sagaSteps } from "touchstone/service"
 *
 * const take = {
 *   name: "take",
 *   service: "stock",
 *   does: (left: number) => left > 0 ? left - 1 : undefined,
 *   undoes: (left: number) => left + 1,
 * }
 * const charge = { name: "charge", service: "payment", does: (account: number) => account > 0 ? account - 1 : undefined }
 * // The charge has no compensation, so it must be the last step that can fail.
 * sagaSteps([take, charge]).length // => 2
 * ```
 *
 * @category Sagas
 */
export const sagaSteps = (steps: ReadonlyArray<SagaStep>): ReadonlyArray<SagaStep> => {
  const invalid = (reason: string) => new InvalidSaga({ reason })
  if (steps.length === 0) throw invalid("a saga has no steps; give it at least one")
  validateStepNames(steps)
  const pivot = steps.findLastIndex(({ isRetriable }) => isRetriable !== true)
  const final = steps.find(({ undoes }, at) => undoes === undefined && at < pivot)
  if (final !== undefined) {
    throw invalid(
      `${final.service} cannot undo ${final.name}, but ${steps[pivot]?.name} may still fail after it; ` +
        `give ${final.name} a compensation (undoes), or move it after ${steps[pivot]?.name}`,
    )
  }
  return steps
}

/**
 * Selects a service's own steps from those of all sagas, without duplicates.
 *
 * @throws {@link InvalidSaga} when two have the same name.
 */
export const ownSteps = (self: string, steps: ReadonlyArray<SagaStep>): ReadonlyArray<SagaStep> => {
  const own = steps.filter(({ service }) => service === self).filter((step, at, all) =>
    !all.slice(0, at).includes(step)
  )
  validateStepNames(own)
  return own
}

/**
 * Checks that these steps belong to these services.
 *
 * @throws {@link InvalidSaga} when one belongs to a service that does not exist.
 */
export const validateServices = (steps: ReadonlyArray<SagaStep>, services: ReadonlyArray<string>): void => {
  const orphan = steps.find(({ service }) => !services.includes(service))
  if (orphan === undefined) return
  const { name, service } = orphan
  throw new InvalidSaga({
    reason: `${name} is a step of ${service}, which does not exist; expected one of: ${services.join(", ") || "none"}`,
  })
}

/** The keys of a step, for validating options. */
export const STEP_KEYS: ReadonlyArray<string> = ["name", "service", "does", "undoes", "isRetriable"]
