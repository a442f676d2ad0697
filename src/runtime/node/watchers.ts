/**
 * Watchers: the callers of `until` whose conditions do not hold yet.
 *
 * @module
 */
import { Data, Effect } from "effect"

/**
 * An instance will have no further state, because it has ended or has been forgotten.
 *
 * @category Errors
 */
export class InstanceEnded extends Data.TaggedError("InstanceEnded")<{
  readonly node: string
  readonly instance: string
}> {
  /** The operation of a failed call may have taken effect: the node no longer knows. */
  readonly mayTakeEffect: boolean = true

  override get message(): string {
    return `${this.node} no longer has the instance ${this.instance}; wait for its state after begin, and before it is ended or forgotten`
  }
}

/** The watchers of each instance. They are woken by the node itself, not through the queue of its callbacks. */
export class Watchers {
  readonly #of = new Map<string, Set<() => void>>()

  /** Calls `check` now and after each logged change of an instance, until it returns a result. */
  watch<A, E>(instance: string, check: () => Effect.Effect<A, E> | undefined): Effect.Effect<A, E> {
    return Effect.callback<A, E>((resume) => {
      const watchers = this.#of.get(instance) ?? new Set()
      const remove = (): void => {
        if (watchers.delete(watcher) && watchers.size === 0) this.#of.delete(instance)
      }
      const watcher = (): void => {
        let result: Effect.Effect<A, E> | undefined
        try {
          result = check()
        } catch (cause) {
          // The node's own fiber calls this, and must survive the caller's mistake.
          result = Effect.die(cause)
        }
        if (result === undefined) return
        remove()
        resume(result)
      }
      this.#of.set(instance, watchers.add(watcher))
      watcher()
      return Effect.sync(remove)
    })
  }

  /** Lets the watchers of these instances check again. */
  wake(instances: ReadonlyArray<string>): void {
    for (const instance of instances) this.#of.get(instance)?.forEach((watcher) => watcher())
  }
}
