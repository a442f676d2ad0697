/**
 * Schedules: scripted sequences of events that make a seeded bug visible to clients.
 *
 * @module
 */
import type { JudgedObject } from "../../../model-check/oracle/index.ts"
import type { RunnableSystem } from "../../../src/runtime/index.ts"
import type { ScheduledRun } from "./scheduled-run.ts"

/** A system with an optional seeded bug, and the script that exposes it. */
export interface Schedule {
  /** Builds the system, with or without the bug. */
  readonly system: (isBroken: boolean) => RunnableSystem<any>
  /** The specification that clients should observe. */
  readonly object: JudgedObject<any, any>
  /** The processes that run from the start. */
  readonly processes: ReadonlyArray<string>
  readonly script: (run: ScheduledRun) => Promise<unknown>
}

/** The length of a tick, in milliseconds. In a system without a clock, each timer fires after one tick. */
export const TICK = 1
