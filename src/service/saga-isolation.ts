/**
 * # Isolation of sagas
 *
 * Every step of a {@link saga} is visible immediately, even if it is compensated later, so concurrent sagas can produce
 * anomalies. These *countermeasures* follow Richardson, *Microservices Patterns* (2018), chapter 4. Each is a way to
 * write steps, and needs no support from the orchestrator.
 *
 * | anomaly | without a countermeasure | with it | countermeasure |
 * |---|---|---|---|
 * | *dirty read*: a saga takes an item that another saga added and later removes | `dirty-read` | `semantic-lock` | {@link semanticLock}: a step marks the data that it changes, and other sagas wait until its saga ends |
 * | | | `pessimistic-view` | reorder the steps, so that the item appears only after the last step that can fail |
 * | *lost update*: a compensation restores an old value | `old-value-restored` | `commutative-updates` | compensate with the inverse update, which commutes with the updates of other sagas |
 * | *lost update*: a step writes a value computed from an earlier step's read | `stale-value` | `reread-value` | {@link rereadValue}: read the value again, and reject the step if it has changed |
 *
 * **Guarantees.** The completed sagas are serializable, and the compensated ones leave no effect.
 *
 * **Costs.** A semantic lock adds one step at its service, and makes concurrent sagas wait. Sagas that lock in
 * different orders therefore deadlock (`deadlock`), unless they have a deadline (`deadlock-ends`). Rereading a value
 * rejects sagas that would succeed alone.
 *
 * **Not implemented**: the *version file*, which reorders updates at their destination; and choosing between a saga and
 * a distributed transaction *by value*.
 *
 * @module
 */
import type { Schema } from "effect"
import { encode } from "../model/values/encoding.ts"
import { defer } from "../system/process/process.ts"
import { ifDone, type SagaStep } from "./saga/step.ts"

/**
 * A service's data, and the unfinished saga that holds the semantic lock on it.
 *
 * @category Sagas
 */
export type Marked<S> = { readonly value: S; readonly pending: string | null }

/**
 * Wraps a step in a semantic lock. The step marks its data as pending, and the locking steps of other sagas wait. The
 * mark is removed by the compensation, or by the step `clear`, which belongs at the end of the saga.
 *
 * @returns two steps on {@link Marked} data: `mark`, which replaces the given step, and `clear`, which cannot fail.
 *
 * @example
 * ```ts
 * import { defer } from "touchstone"
 * import { semanticLock } from "touchstone/service"
 *
 * const { clear, mark } = semanticLock({
 *   name: "take",
 *   service: "stock",
 *   does: (left: number) => left > 0 ? left - 1 : undefined,
 *   undoes: (left: number) => left + 1,
 * })
 * mark.does({ value: 1, pending: null }, "order1") // => { value: 0, pending: "order1" }
 * mark.does({ value: 0, pending: "order1" }, "order2") === defer // => true
 * clear.does({ value: 0, pending: "order1" }, "order1") // => { value: 0, pending: null }
 * ```
 *
 * @category Sagas
 */
export const semanticLock = <S>({ does, undoes, ...step }: SagaStep<S>): {
  readonly mark: SagaStep<Marked<S>>
  readonly clear: SagaStep<Marked<S>>
} => ({
  mark: {
    ...step,
    does: ({ pending, value }, saga) =>
      pending !== null && pending !== saga
        ? defer
        : ifDone(does(value, saga), (after: S) => ({ value: after, pending: saga })),
    ...undoes !== undefined && {
      undoes: ({ value }: Marked<S>, saga: string) =>
        ifDone(undoes(value, saga), (after) => ({ value: after, pending: null })),
    },
  },
  clear: {
    name: `${step.name}, for good`,
    service: step.service,
    isRetriable: true,
    does: ({ value }) => ({ value, pending: null }),
  },
})

/**
 * A service's data, and the value that each unfinished saga has read.
 *
 * @category Sagas
 */
export type Reread<S> = { readonly value: S; readonly read: { readonly [saga: string]: S } }

/** Discards the value that a saga has read. */
const withoutRead = <S>({ read, value }: Reread<S>, saga: string): Reread<S> => ({
  value,
  read: Object.fromEntries(Object.entries(read).filter(([other]) => other !== saga)),
})

/**
 * Wraps a step in an optimistic lock across steps: it is rejected if the value has changed since the saga read it.
 *
 * @returns two steps on {@link Reread} data: `read`, and `change`, which replaces the given step.
 *
 * @example
 * ```ts
 * import { rereadValue } from "touchstone/service"
 *
 * const { change } = rereadValue({ name: "raise", service: "prices", does: (price: number) => price * 2 })
 * change.does({ value: 5, read: { sale1: 5 } }, "sale1") // => { value: 10, read: {} }
 * change.does({ value: 4, read: { sale1: 5 } }, "sale1") // => undefined
 * ```
 *
 * @category Sagas
 */
export const rereadValue = <S extends Schema.Json>({ does, undoes, ...step }: SagaStep<S>): {
  readonly read: SagaStep<Reread<S>>
  readonly change: SagaStep<Reread<S>>
} => ({
  read: {
    name: `read for ${step.name}`,
    service: step.service,
    does: ({ read, value }, saga) => ({ value, read: { ...read, [saga]: value } }),
    undoes: withoutRead,
  },
  change: {
    ...step,
    does: (data, saga) =>
      encode(data.value) === encode(data.read[saga])
        ? ifDone(does(data.value, saga), (value: S) => withoutRead({ ...data, value }, saga))
        : undefined,
    ...undoes !== undefined && {
      undoes: (data: Reread<S>, saga: string) => ifDone(undoes(data.value, saga), (value) => ({ ...data, value })),
    },
  },
})
