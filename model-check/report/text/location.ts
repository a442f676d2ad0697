/**
 * Formats source locations.
 *
 * @module
 */

/**
 * Formats a source location, `path:line:column`, relative to the working directory if the file is inside it.
 *
 * @example
 * ```ts
 * import { showLocation } from "touchstone/model-check"
 *
 * showLocation(`${process.cwd()}/models/mine.ts:3:14`) // => "models/mine.ts:3:14"
 * showLocation("/elsewhere/mine.ts:3:14") // => "/elsewhere/mine.ts:3:14"
 * ```
 *
 * @category Reports
 */
export const showLocation = (place: string): string => {
  // A browser has no working directory.
  const folder = globalThis.process?.cwd?.()
  const isBelow = folder !== undefined && place.startsWith(folder) && /[/\\]/.test(place.charAt(folder.length))
  return isBelow ? place.slice(folder.length + 1) : place
}
