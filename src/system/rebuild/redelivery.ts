/**
 * Turns off the rules that a model cannot afford under unbounded duplication.
 *
 * Each redelivery of an old acknowledgement would flip an alternating bit again. That multiplies the states, and leaves
 * a blocked run without a terminal state, so `deadlockFree` would miss it. In Raft, each redelivered rejection would
 * likewise restart replication, and empty heartbeats and no-ops both cause such rejections.
 *
 * Only the shipped configurations, the explorer and stored searches run such a model. A user's new check must state
 * these rules: see `model-check/engine/unstated-rules.ts`.
 *
 * @module
 */
import type { Processes } from "../blueprint.ts"
import { earlierProcess } from "../process/earlier-process.ts"
import { type OptionsFor, rowsOf } from "../rules/settings.ts"
import { settingsIn } from "./system-rules.ts"

const turnedOff: OptionsFor = ({ given, of, rules }) => {
  const rows = rowsOf(of).filter(([option, rule]) =>
    rule.offUnderRedelivery && rules[option] && !given.includes(option)
  )
  return rows.length === 0 ? undefined : Object.fromEntries(rows.map(([option]) => [option, false]))
}

/** The options of those among these rules that the processes have only by default. */
export const unstatedRules = (processes: Processes): ReadonlyArray<string> => [
  ...new Set(settingsIn(processes).flatMap((settings) => Object.keys(turnedOff(settings) ?? {}))),
]

/** The processes without these rules, except those passed as options; `undefined` if that changes nothing. */
export const underRedelivery = (processes: Processes): Processes | undefined =>
  settingsIn(processes).some(turnedOff)
    ? processes.map((one) => ({ ...one, process: earlierProcess(one.process, turnedOff) }))
    : undefined
