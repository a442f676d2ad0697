/**
 * Checks the part of `progress` that requires every call to terminate.
 *
 * @module
 */
import type { World } from "../../simulation/index.ts"
import { type Async, attempt, type Outcome } from "./outcome.ts"

/** Calls a method of the implementation in a process. */
export type WatchedCall = <A>(process: string, method: string, call: () => Async<A>) => Promise<Outcome<A>>

/** Whether a crash has stopped a process. */
export const hasCrashed = ({ faults }: World, process: string): boolean =>
  faults.some(({ kind, target }) => kind === "crash" && target === process)

/**
 * Watches for calls that take too long. It needs no timer: if nothing advances the clock, the execution is a deadlock.
 *
 * @param limit - the virtual milliseconds that a call may take.
 */
export const watchdog = (world: World, limit: number): WatchedCall => {
  const pending = new Set<{ readonly process: string; readonly method: string; readonly since: number }>()
  world.invariant("progress", () => {
    for (const { method, process, since } of pending) {
      const age = world.now - since
      if (age <= limit) return
      if (!hasCrashed(world, process)) world.fail("progress", `${process} still waits for ${method} after ${age} ms`)
    }
  })
  return async (process, method, call) => {
    const entry = { process, method, since: world.now }
    pending.add(entry)
    const outcome = await attempt(call)
    pending.delete(entry)
    return outcome
  }
}
