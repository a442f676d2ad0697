/**
 * Two sagas that compete for a semantic lock, shared by the suite and the fault matrices.
 *
 * @module
 */
import type { Sagas, ServiceData } from "../../../../spec/service/index.ts"
import { type SagaStep, semanticLock } from "../../../../src/service/index.ts"

const counting = (name: string, service: string): SagaStep<number> => ({
  name,
  service,
  does: (count) => count + 1,
  undoes: (count) => count - 1,
})

/**
 * The events that take and release the lock travel on the same channel, from `payment` to `stock`.
 *
 * @param throws - whether the first order's charge throws, while it holds the lock.
 */
export const contending = (throws: boolean): { readonly sagas: Sagas; readonly services: ServiceData } => {
  const { clear, mark } = semanticLock(counting("take", "stock"))
  const charge: SagaStep<number> = {
    ...counting("charge", "payment"),
    does: (count, saga) => {
      if (throws && saga === "order1") throw new Error("the card is blocked")
      return count + 1
    },
  }
  const steps = [counting("authorize", "payment"), mark, charge, clear]
  return { sagas: { order1: steps, order2: steps }, services: { payment: 0, stock: { value: 0, pending: null } } }
}
