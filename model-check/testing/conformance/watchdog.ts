/**
 * The part of `progress` that says that a call ends.
 *
 * @module
 */
import type { World } from "../simulation/index.ts"
import { type Async, attempt, type Outcome } from "./outcome.ts"

/** Calls a method of the implementation in a process. */
export type WatchedCall = <A>(process: string, method: string, call: () => Async<A>) => Promise<Outcome<A>>

/** A timer with a longer delay fires immediately. */
const MAX_DELAY = 2 ** 31 - 1

/** Whether a crash has stopped a process. */
export const hasCrashed = ({ faults }: World, process: string): boolean =>
  faults.some(({ kind, target }) => kind === "crash" && target === process)

/**
 * Starts a watchdog, in the setup of a scenario that ends with `world.stop`. One timer watches all calls, because a timer
 * per call would multiply the schedules.
 *
 * @param limit - the virtual milliseconds that a call may take.
 */
export const watchdog = (world: World, limit: number): WatchedCall => {
  const pending = new Set<{ readonly process: string; readonly method: string; readonly since: number }>()
  const inspect = (): void => {
    const oldest = pending.values().find(({ process }) => !hasCrashed(world, process))
    const age = world.now - (oldest?.since ?? world.now)
    if (oldest === undefined || age < limit) setTimeout(inspect, Math.min(limit - age, MAX_DELAY))
    else world.fail("progress", `${oldest.process} still waits for ${oldest.method} after ${age} ms`)
  }
  inspect()
  return async (process, method, call) => {
    const entry = { process, method, since: world.now }
    pending.add(entry)
    const outcome = await attempt(call)
    pending.delete(entry)
    return outcome
  }
}
