/**
 * Waiters: the callers of `request` whose replies are outstanding.
 *
 * @module
 */
import { Data, type Deferred } from "effect"
import type { InvalidDefinition } from "../model/errors.ts"

/** A process does not answer an input: it ignores it now, or the instance has ended. */
export class InputIgnored extends Data.TaggedError("InputIgnored")<{
  readonly node: string
  readonly input: string
  readonly instance: string
}> {
  override get message(): string {
    return `${this.node} does not answer the input ${this.input} in ${this.instance}: it ignores it now, or has ended`
  }
}

/** Somebody who waits for the reply to an input. */
export interface Waiter {
  readonly input: string
  /** Which request it is, where the process tells several apart. */
  readonly request: unknown
  readonly done: Deferred.Deferred<any, InputIgnored | InvalidDefinition>
}

/** Those who wait for replies, in the order in which they have asked. */
export class Waiters {
  readonly #of = new Map<string, ReadonlyArray<Waiter>>()

  add(instance: string, waiter: Waiter): void {
    this.#of.set(instance, [...this.#of.get(instance) ?? [], waiter])
  }

  /** Removes those whom something concerns, and gives them. */
  take(instance: string, concerns: (waiter: Waiter) => boolean = () => true): ReadonlyArray<Waiter> {
    const { false: left = [], true: taken = [] } = Object.groupBy(
      this.#of.get(instance) ?? [],
      (waiter) => `${concerns(waiter)}`,
    )
    if (left.length > 0) this.#of.set(instance, left)
    else this.#of.delete(instance)
    return taken
  }

  /** Whom a reply answers: the one whose request it names, or the one who has waited longest. */
  answered(instance: string, request?: string | number): Waiter | undefined {
    const first = this.#of.get(instance)?.find((waiter) => request === undefined || waiter.request === request)
    return this.take(instance, (waiter) => waiter === first)[0]
  }
}
