/**
 * Mermaid's own parser, for tests of diagrams.
 *
 * @module
 */
import { onTestFinished, vi } from "vitest"

/** The parser, with the DOM that it needs until the current test ends. Loading the two takes seconds. */
export const mermaidParser = async (): Promise<(diagram: string) => Promise<unknown>> => {
  const window = new (await import("happy-dom")).Window()
  // Mermaid itself defines the last one.
  vi.stubGlobal("window", window).stubGlobal("document", window.document).stubGlobal("injected", undefined)
  onTestFinished(() => void vi.unstubAllGlobals())
  return (await import("mermaid")).default.parse
}
