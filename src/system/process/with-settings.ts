/**
 * Attaches its settings to a shipped process, and carries them through composition.
 *
 * @module
 */
import type { ProcessSettings } from "../rules/settings.ts"
import { earlierProcess, isUnchanged } from "./earlier-process.ts"
import type { AnyProcess } from "./process.ts"

/**
 * Returns the process with its settings. This must be the last step of a constructor that changes a handler.
 *
 * @param rebuild - calls the constructor again, with some options replaced. Only a rule whose default has changed
 *   needs it.
 */
export const withSettings = <P extends AnyProcess>(
  process: P,
  settings: ProcessSettings,
  rebuild?: (earlier: object) => AnyProcess,
): P => {
  const origin: AnyProcess["origin"] = {
    process,
    settings: [settings, ...process.origin?.settings ?? []],
    isExact: isUnchanged(process),
    rebuild: (optionsFor) => {
      const options = optionsFor(settings)
      const rebuilt = options && rebuild?.(options).origin
      // The process may itself be composed of shipped ones.
      return withSettings(earlierProcess(rebuilt?.process ?? process, optionsFor), rebuilt?.settings[0] ?? settings)
    },
  }
  return { ...process, origin }
}

/** Builds a process from others. It has their settings, and is built again to give them those of an earlier release. */
export const derivedProcess = <P extends AnyProcess>(
  parts: ReadonlyArray<AnyProcess>,
  build: (parts: ReadonlyArray<AnyProcess>) => P,
): P => {
  const process = build(parts)
  const settings = parts.flatMap(({ origin }) => origin?.settings ?? [])
  if (settings.length === 0 || parts.includes(process)) return process
  const origin: AnyProcess["origin"] = {
    process,
    settings,
    isExact: parts.every(isUnchanged),
    rebuild: (optionsFor) => derivedProcess(parts.map((part) => earlierProcess(part, optionsFor)), build),
  }
  return { ...process, origin }
}
