/**
 * What a test writes: a scenario, which sets up processes and remotes in a world.
 *
 * @module
 */
import type { Effect } from "effect"
import type { JudgedObject } from "../../oracle/histories/consistency.ts"
import type { RecordedCall } from "./recording.ts"
import type { RemoteOptions } from "./remote/connection.ts"

/**
 * How a process behaves.
 *
 * @category Scenarios
 */
export interface ProcessOptions {
  /** Whether the process runs again from the start after a crash. The default is `false`. */
  readonly restart?: boolean
}

/**
 * One execution, as its scenario sees it.
 *
 * @category Scenarios
 */
export interface World {
  /**
   * Adds a process, which starts after the scenario has returned. If it throws or fails, that is a violation.
   *
   * @param body - a function, usually `async`; or an Effect, or a function that returns one.
   */
  readonly process: (
    name: string,
    body: (() => unknown) | Effect.Effect<unknown, unknown>,
    options?: ProcessOptions,
  ) => void
  /**
   * Puts an object or function behind a simulated network, and returns the client for it. The request and the reply of
   * each call are scheduling points. During the setup and the final check, calls go straight to the target.
   *
   * @param name - several connections to one server may share it.
   */
  readonly remote: <Target extends object>(name: string, target: Target, options?: RemoteOptions) => Target
  /** Starts a history, and returns the function that records operations in it. It must be linearizable. */
  readonly record: <Operation, Result>(object: JudgedObject<Operation, Result>) => RecordedCall<Operation, Result>
}

/**
 * Sets up one execution, and runs again for each: it must create all state afresh. It may return a check, which runs
 * after all processes have ended and throws, or returns `false`, if the outcome is wrong.
 *
 * @category Scenarios
 */
export type Scenario = (world: World) => void | (() => unknown) | PromiseLike<void | (() => unknown)>
