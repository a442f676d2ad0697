/**
 * Waiters: the callers of `request` whose replies are outstanding.
 *
 * @module
 */
import { Data, type Deferred } from "effect"
import type { InvalidDefinition } from "../../model/errors.ts"

/**
 * A `request` will get no reply: the process ignores the input in its current state, or the instance has ended.
 *
 * @category Errors
 */
export class InputIgnored extends Data.TaggedError("InputIgnored")<{
  readonly node: string
  readonly input: string
  readonly instance: string
}> {
  override get message(): string {
    return `${this.node} will not reply to the input ${this.input} in ${this.instance}: it ignores the input in its current state, or the instance has ended`
  }
}

/** A caller that waits for the reply to an input. */
export interface Waiter {
  readonly input: string
  /** The label of the request, if the process labels its replies. */
  readonly request: unknown
  readonly done: Deferred.Deferred<any, InputIgnored | InvalidDefinition>
}

/** The waiting callers, in order of arrival. */
export class Waiters {
  readonly #of = new Map<string, ReadonlyArray<Waiter>>()

  add(instance: string, waiter: Waiter): void {
    this.#of.set(instance, [...this.#of.get(instance) ?? [], waiter])
  }

  /** Removes and returns the matching waiters. */
  take(instance: string, concerns: (waiter: Waiter) => boolean = () => true): ReadonlyArray<Waiter> {
    const { false: left = [], true: taken = [] } = Object.groupBy(
      this.#of.get(instance) ?? [],
      (waiter) => `${concerns(waiter)}`,
    )
    if (left.length > 0) this.#of.set(instance, left)
    else this.#of.delete(instance)
    return taken
  }

  /** The waiter that a reply answers: the one with its label, or else the oldest. */
  answered(instance: string, request?: string | number): Waiter | undefined {
    const first = this.#of.get(instance)?.find((waiter) => request === undefined || waiter.request === request)
    return this.take(instance, (waiter) => waiter === first)[0]
  }
}
