/**
 * Bounds the cost of a long wait. Virtual time is free, unless the implementation polls or has intervals.
 *
 * @module
 */
import { setTimeout as sleep } from "node:timers/promises"
import { TIMEOUT_MAX } from "../../simulation/control/timers.ts"
import type { World } from "../../simulation/index.ts"

/** Resolves when the execution has taken about this many further steps. */
export const afterSteps = (world: World, steps: number): Promise<void> => world.until(() => steps-- <= 0)

/** Waits until a virtual time, but for at most about this many steps. Returns whether it has reached that time. */
export const sleepUntil = async (world: World, due: number, steps: number): Promise<boolean> => {
  const sleepInPieces = async (): Promise<void> => {
    while (world.now < due) await sleep(Math.min(Math.ceil(due - world.now), TIMEOUT_MAX))
  }
  await Promise.race([sleepInPieces(), afterSteps(world, steps)])
  return world.now >= due
}
