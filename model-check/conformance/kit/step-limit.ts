/**
 * Bounds the cost of a long wait. Virtual time is free, unless the implementation polls or has intervals.
 *
 * @module
 */
import type { World } from "../../simulation/index.ts"

/** Resolves when the execution has taken about this many further steps. */
export const afterSteps = (world: World, steps: number): Promise<void> => world.until(() => steps-- <= 0)
