/**
 * Captures the runtime's log messages in tests.
 *
 * @module
 */
import { Effect, Logger } from "effect"
import { setTimeout as pause } from "node:timers/promises"
import { onTestFinished, vi } from "vitest"

/** A layer that collects log messages in place of printing them. */
export const collectedLog = () => {
  const lines: Array<string> = []
  const layer = Logger.layer([Logger.make(({ message }) => void lines.push(String(message)))])
  /** Waits for a line, in real time. Only the timeout of the test ends that. */
  const line = (text: string): Effect.Effect<string> =>
    Effect.promise(async (signal) => {
      while (!lines.some((one) => one.includes(text))) await pause(5, undefined, { signal })
      return lines.find((one) => one.includes(text)) as string
    })
  return { lines, layer, line }
}

/** Collects what the default logger prints in the rest of this test. Unlike a layer, it also serves `run`. */
export const capturedLog = (): ReadonlyArray<string> => {
  const lines: Array<string> = []
  const spy = vi.spyOn(console, "log").mockImplementation((...parts) => void lines.push(parts.join(" ")))
  onTestFinished(() => spy.mockRestore())
  return lines
}
