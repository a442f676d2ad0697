/**
 * The method invocations that derive from one call, such as `db.delete(table)` and the `where(…)` on its result. They
 * are recorded by the caller, and evaluated when a request arrives.
 *
 * @module
 */
import { isAsync, isLazy, isPromise } from "../base/reflection.ts"

/** One method call of a chain. */
export interface Invocation {
  /** The path of the method, for reports. */
  readonly name: string
  /** The invocation on whose result it is called. */
  readonly parent?: Invocation
  /** Looks the method up, which evaluates the parent. */
  readonly resolve: () => readonly [method: Function, receiver: unknown]
  readonly args: Array<unknown>
  /** Whether the caller waits for its result, or for a request in flight that carries it. */
  readonly isAwaited: () => boolean
  outcome?: { readonly value: unknown } | { readonly error: unknown }
}

/** Runs an invocation, at most once. */
export const evaluate = (invocation: Invocation): unknown => {
  try {
    invocation.outcome ??= { value: Reflect.apply(...invocation.resolve(), invocation.args) }
  } catch (error) {
    invocation.outcome = { error }
  }
  if ("error" in invocation.outcome) throw invocation.outcome.error
  return invocation.outcome.value
}

/** Whether an invocation changes a query, even if the caller also awaits it. */
const refinesQuery = ({ outcome, parent }: Invocation): boolean =>
  outcome === undefined && parent?.outcome !== undefined && "value" in parent.outcome && isLazy(parent.outcome.value)

/** The invocations of one builder, in the order of the program. */
export class Builder {
  readonly invocations: Array<Invocation> = []
  /** Whether an unawaited part was lost. The awaited part then fails, as the batch would. */
  isBroken = false

  /**
   * Evaluates the earlier statements that only fill the builder. In the program they are synchronous, so no fault and no
   * reordering may skip one: a `delete` would run without its `where`.
   *
   * @param reordered - is called for a statement that ran ahead of its request, and may have been a call of its own.
   */
  fillUpTo(first: Invocation, reordered: (invocation: Invocation) => void): void {
    for (const invocation of this.invocations) {
      if (invocation === first) return
      if (invocation.outcome !== undefined && "value" in invocation.outcome) continue
      if (invocation.parent !== undefined && invocation.isAwaited() && !refinesQuery(invocation)) continue
      const [method, receiver] = invocation.resolve()
      if (isAsync(method)) continue
      const value = evaluate(invocation)
      // Its own request reports a rejection.
      if (isPromise(value)) value.catch(() => {})
      if (value !== receiver && invocation.parent !== undefined && !isLazy(value)) reordered(invocation)
    }
  }
}
