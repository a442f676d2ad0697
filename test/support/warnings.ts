/**
 * Captures the library's warnings.
 *
 * @module
 */
import { onTestFinished, vi } from "vitest"

/** Collects what the rest of this test prints with `console.warn`. The library prints each text once per process. */
export const capturedWarnings = (): ReadonlyArray<string> => {
  const warnings: Array<string> = []
  const spy = vi.spyOn(console, "warn").mockImplementation((text) => void warnings.push(text))
  onTestFinished(() => spy.mockRestore())
  return warnings
}
