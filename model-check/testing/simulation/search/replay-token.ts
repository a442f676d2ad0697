/**
 * Replay tokens, format 1: `1:<late>.<lost>.<pause>.<crash>.<maxDelay>:<step>.<choice>-…:<checksum>`.
 *
 * The fault budgets are part of the token because they determine the numbering of choices. The checksum covers the
 * events up to the last deviation, so that a changed scenario cannot silently run another schedule.
 *
 * @module
 */
import { inspect } from "node:util"
import type { Settings } from "../options.ts"
import { invalid } from "../simulation-error.ts"
import type { Run, Schedule } from "./schedule.ts"

/** A parsed replay token. */
export interface Replay {
  readonly faults: Settings["faults"]
  readonly schedule: Schedule
  readonly checksum: string
}

/** A hash of a run, by which a replay notices that the scenario has changed. */
export const checksumOf = ({ schedule, signatures }: Run): string =>
  ((signatures[schedule.at(-1)?.[0] ?? 0] ?? 0) >>> 0).toString(36)

/** The token that replays a run. */
export const tokenOf = ({ crash, late, lost, maxDelay, pause }: Settings["faults"], run: Run): string =>
  [
    1,
    [late, lost, pause, crash, maxDelay].join("."),
    run.schedule.map((deviation) => deviation.join(".")).join("-"),
    checksumOf(run),
  ].join(":")

const TOKEN = /^1:((?:\d{1,16}\.){4}[1-9]\d{0,15}):((?:\d+\.[1-9]\d*(?:-\d+\.[1-9]\d*)*)?):([0-9a-z]{1,7})$/

/** @throws {@link SimulationError} for anything but a token. */
export const parseToken = (token: unknown): Replay => {
  const [, budgets, deviations, checksum] = (typeof token === "string" && TOKEN.exec(token)) || []
  const numbers = (text: string): Array<number> => text.split(".").map(Number)
  const schedule = (deviations ? deviations.split("-") : []).map((text) => numbers(text) as [number, number])
  if (budgets === undefined || schedule.some(([step], index) => index > 0 && step <= schedule[index - 1]![0])) {
    throw invalid(`replay is ${inspect(token)}; it must be a token that a report of this version printed`)
  }
  const [late, lost, pause, crash, maxDelay] = numbers(budgets) as [number, number, number, number, number]
  return { faults: { late, lost, pause, crash, maxDelay }, schedule, checksum: checksum! }
}
