/**
 * Lets one expected text fit the paths of every system.
 *
 * @module
 */
import { sep } from "node:path"

/** Replaces the separators of Windows in a path, or in a text with paths. */
export const withSlashes = (text: string): string => text.replaceAll(sep, "/")
