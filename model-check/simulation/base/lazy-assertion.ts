/**
 * Assertions that are Effects. One that nobody awaits or runs checks nothing, so it fails the test that has made it, or
 * else the script's exit.
 *
 * In a test file, an assertion outside a test's own function may be meant for a test that is skipped, so it is exempt.
 *
 * @module
 */
import { Effect } from "effect"
import { type Awaitable, awaitable } from "../../../src/model/awaitable.ts"
import { sourceMapped } from "../../../src/model/stack-frames.ts"
import { userLocationOf } from "../../../src/model/user-code.ts"
import { failTestAtEnd, isScript } from "./enclosing-test.ts"

/** The messages for the assertions of a script that have not started. */
const unstarted = new Set<() => string>()

const failExit = (code: number): void => {
  if (code !== 0 || unstarted.size === 0 || !isScript()) return
  for (const text of new Set(Array.from(unstarted, (message) => message()))) process.stderr.write(`${text}\n`)
  process.exitCode = 1
}

let isWatchingExit = false

const watchExit = (): void => {
  if (isWatchingExit) return
  isWatchingExit = true
  process.on("exit", failExit)
  // A runner such as Mocha sets the exit code in a listener of its own, so this one must come last.
  process.once("beforeExit", () => process.off("exit", failExit).on("exit", failExit))
}

/** Turns the Effect of the assertion `name` into an {@link Awaitable} that must be started. */
export const lazyAssertion = (name: string) => <A, E, R>(effect: Effect.Effect<A, E, R>): Awaitable<A, E, R> => {
  const origin = new Error()
  const message = (): string => {
    const place = userLocationOf(Object.assign(new Error(), { stack: sourceMapped(origin.stack ?? "") }))
    const call = place === undefined ? `${name}(…)` : `${name}(…) at ${place}`
    return `${call} was never started, so it checked nothing; await it, or run it as an Effect`
  }
  const withdraw = failTestAtEnd(message)
  if (isScript()) {
    unstarted.add(message)
    watchExit()
  }
  return awaitable(Effect.suspend(() => {
    withdraw()
    unstarted.delete(message)
    return effect
  }))
}
