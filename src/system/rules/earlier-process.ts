/**
 * Shipped processes with the settings of an earlier release.
 *
 * @module
 */
import { Record } from "effect"
import { type AnyProcess, ignore } from "../process/process.ts"

/** Whether {@link legacyOf} returns another process. */
export const hasLegacy = (process: AnyProcess): boolean => {
  if (process.origin === undefined || process.settings?.profile?.isChosen !== false) return false
  const { inputs, receive, restart, timers } = process.origin.process
  // Inputs may have been removed.
  const hasOwnInputs = Object.entries(process.inputs).every(([name, { on }]) => on === inputs[name]?.on)
  return hasOwnInputs && process.receive === receive && process.timers === timers && process.restart === restart
}

/** A process with the profile `legacy`; or the process itself, if it has no profiles or its handlers were changed. */
export const legacyOf = (process: AnyProcess): AnyProcess => {
  if (!hasLegacy(process)) return process
  const { inputs, receive, restart, timers } = process.origin!.rebuild({ profile: "legacy" })
  // Newer events stay declared, so that both models have the same actions and coverage goals.
  const messages = Record.map(process.receive, (_, tag) => receive[tag] ?? (() => ignore))
  const choices = Record.map(process.inputs, (input, name) => ({ ...input, on: inputs[name]?.on ?? (() => ignore) }))
  return { ...process, inputs: choices, receive: messages, restart, timers }
}
