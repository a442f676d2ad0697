/**
 * Attaches its settings to a shipped process.
 *
 * @module
 */
import type { AnyProcess } from "../process/process.ts"
import type { ProcessSettings } from "./settings.ts"

/**
 * Returns the process with its settings. This must be the last step of a constructor that changes a handler.
 *
 * @param rebuild - calls the constructor again, with some options replaced. Only a process with rules needs it.
 */
export const withSettings = <P extends AnyProcess>(
  process: P,
  settings: ProcessSettings,
  rebuild?: (earlier: object) => AnyProcess,
): P => ({ ...process, settings, ...rebuild !== undefined && { origin: { process, rebuild } } })
