/**
 * Suspension: how a search with checkpoints stops cleanly. Every thread or runner finishes its page of the frontier and
 * takes no other; then all write a checkpoint, even in the middle of a level.
 *
 * @module
 */
import type { Memory } from "../memory.ts"
import type { Stopped } from "../report.ts"

/** The reasons to suspend a search. */
export const SUSPENSIONS = ["max-states", "max-depth", "max-seconds", "memory", "interrupted"] as const
export type Suspension = (typeof SUSPENSIONS)[number]

/** Whether a search that stops for this reason can be resumed later. */
export const isSuspension = (why: Stopped): why is Suspension => SUSPENSIONS.some((known) => known === why)

/** A search that hits its memory limit loses states and cannot write a checkpoint, so it stops a 32nd earlier. */
export const isNearlyFull = (memory: Memory): boolean => memory.limit < Infinity && !memory.fits(memory.limit / 32)
