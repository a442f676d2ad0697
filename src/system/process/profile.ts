/**
 * Profiles of the replicated services. Stored traces and checkpoints depend on a protocol's exact steps, so a rule that
 * changes them belongs to a profile.
 *
 * @module
 */
import { Record } from "effect"
import { InvalidDefinition } from "../../model/errors.ts"
import { show } from "../../model/values/show.ts"
import type { Budget } from "../faults/budget.ts"
import { type AnyProcess, ignore } from "./process.ts"

/**
 * The rules that a replicated service follows. The default is `full` if a client's `requests` or Raft's `changes` are
 * unbounded (in Multi-Paxos, `rounds`), and otherwise `core`. A process constructed alone has `full`, unless its `terms`
 * or `rounds` are bounded. Pass `full` to check or deploy all rules with bounded budgets.
 *
 * - `full`: all rules.
 * - `core`: omits rules for throughput and availability that add states to a model. These are Raft's pipelining,
 *   retention, `addServer`, `removeServer` and catch-up of a replaced disk; and in the other services, the replacement
 *   of a leader that cannot receive.
 * - `legacy`: the rules of version 0.5.0. Also omits chunked transfers outside Raft, and the rules that protect a
 *   client from cyclic hints and from the expiry of its first request. Stored traces, paths and checkpoints fall
 *   back to it.
 *
 * @category Sessions
 */
export type ServiceProfile = "full" | "core" | "legacy"

/**
 * The option that every replicated service and its servers take.
 *
 * @category Sessions
 */
export interface Profiled {
  /** The rules to follow: see {@link ServiceProfile}. */
  readonly profile?: ServiceProfile | undefined
}

/** The given profile, or the default for these budgets. A process that has none is unbounded. */
export const profileOf = ({ profile }: Profiled, budgets: ReadonlyArray<Budget> = ["unbounded"]): ServiceProfile => {
  if (profile === undefined) return budgets.includes("unbounded") ? "full" : "core"
  if (["full", "core", "legacy"].includes(profile)) return profile
  throw new InvalidDefinition({ reason: `profile is ${show(profile)}; expected "full", "core" or "legacy"` })
}

/** Keyed by the message handlers, which a copy of a process shares unless it changes them. */
const registered = new WeakMap<object, { readonly current: AnyProcess; readonly legacy: () => AnyProcess }>()

/** Registers how to construct a process with the profile `legacy`. */
export const withLegacy = <P extends AnyProcess>(current: P, { profile }: Profiled, legacy: () => AnyProcess): P => {
  if (profile !== "legacy") registered.set(current.receive, { current, legacy })
  return current
}

const registrationOf = (process: AnyProcess) => {
  const entry = registered.get(process.receive)
  if (entry === undefined) return undefined
  const { inputs, restart, timers } = entry.current
  // Inputs may have been removed.
  const hasOwnInputs = Object.entries(process.inputs).every(([name, { on }]) => on === inputs[name]?.on)
  return hasOwnInputs && process.timers === timers && process.restart === restart ? entry : undefined
}

/** Whether {@link legacyOf} returns another process. */
export const hasLegacy = (process: AnyProcess): boolean => registrationOf(process) !== undefined

/** A process with the profile `legacy`; or the process itself, if it has no profiles or its handlers were changed. */
export const legacyOf = (process: AnyProcess): AnyProcess => {
  const entry = registrationOf(process)
  if (entry === undefined) return process
  const { inputs, receive, restart, timers } = entry.legacy()
  // Newer events stay declared, so that both models have the same actions and coverage goals.
  const messages = Record.map(process.receive, (_, tag) => receive[tag] ?? (() => ignore))
  const choices = Record.map(process.inputs, (input, name) => ({ ...input, on: inputs[name]?.on ?? (() => ignore) }))
  return { ...process, inputs: choices, receive: messages, restart, timers }
}
