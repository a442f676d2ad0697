/**
 * Warnings about likely mistakes that must not stop a program.
 *
 * @module
 */

const printed = new Set<string>()

/** Prints a warning to the console, once for each text. */
export const warn = (text: string): void => {
  if (printed.has(text)) return
  printed.add(text)
  // oxlint-disable-next-line no-console -- constructors run outside Effect, and in browsers too
  console.warn(`touchstone: warning: ${text}`)
}
