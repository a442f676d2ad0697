/**
 * Watches the abort signals of calls.
 *
 * @module
 */
import type { Actor, Environment } from "../base/actor.ts"

const watchers = new WeakMap<AbortSignal, Map<Environment, Array<() => void>>>()

/**
 * Calls a listener if a signal is aborted during an execution. The signal may serve many calls and outlive many
 * executions, so it gets only one listener of its own, and the ended executions are forgotten.
 */
export const onAbort = (environment: Environment, signal: AbortSignal, listener: () => void): void => {
  const executions = watchers.get(signal) ?? new Map<Environment, Array<() => void>>()
  if (!watchers.has(signal)) {
    watchers.set(signal, executions)
    signal.addEventListener("abort", () => {
      for (const [{ isOver }, listeners] of executions) if (!isOver) listeners.forEach((notify) => notify())
    })
  }
  for (const other of executions.keys()) if (other.isOver) executions.delete(other)
  executions.set(environment, [...executions.get(environment) ?? [], listener])
}

/** A signal that follows one of a remote, and whose listeners run as the actor that received it. */
export const signalFor = (receiver: Actor, signal: AbortSignal): AbortSignal => {
  if (signal.aborted) return signal
  const controller = new AbortController()
  onAbort(receiver.environment, signal, () => receiver.enter(() => controller.abort(signal.reason)))
  return controller.signal
}
