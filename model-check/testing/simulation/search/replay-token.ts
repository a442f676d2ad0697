/**
 * Replay tokens, format 1: `1:<late>.<lost>.<pause>.<crash>.<maxDelay>:<step>.<choice>-…:<checksum>`.
 *
 * The fault budgets are part of the token because they determine the numbering of choices. The checksum covers the
 * events up to the last deviation, so that a changed scenario cannot silently run another schedule.
 *
 * Format 2 is for a budget of duplicates, which follows `maxDelay`. Format 3 is for a swarm search:
 * `3:<seed>:<fault>.…:<value>.<shrink>.…-…:<checksum>`, in base 36, with a checksum of the whole execution.
 *
 * Format 4 adds a granularity to a token of format 1 or 2: `4:<c|p>[d].<fake>.…:<token>`, for cooperative or preemptive
 * fibers, delays of any event, and the ids of fakes in base 36. Without it, the scheduling points are those of 0.4.0.
 *
 * @module
 */
import { inspect } from "node:util"
import { COARSE, type Granularity } from "../granularity.ts"
import { type Settings, settingsOf } from "../options.ts"
import type { SamplePlan } from "../sample.ts"
import { invalid } from "../simulation-error.ts"
import type { Run, Schedule } from "./schedule.ts"

/** A parsed replay token. */
export interface Replay {
  readonly faults: Settings["faults"]
  readonly schedule: Schedule
  readonly checksum: string
  readonly granularity: Granularity
  readonly plan?: SamplePlan
}

/** A hash of a run, by which a replay notices that the scenario has changed. */
export const checksumOf = ({ sample, schedule, signatures }: Run): string =>
  ((signatures.at(sample ? -1 : schedule.at(-1)?.[0] ?? 0) ?? 0) >>> 0).toString(36)

const encoded = (numbers: ReadonlyArray<number>): string => numbers.map((number) => number.toString(36)).join(".")
const decoded = (text: string): Array<number> => text === "" ? [] : text.split(".").map((part) => parseInt(part, 36))

/** The token that replays a run. */
export const tokenOf = ({ crash, duplicate, late, lost, maxDelay, pause }: Settings["faults"], run: Run): string => {
  if (run.sample !== undefined) {
    const { faults, plan: { seed, shrinks } } = run.sample
    const paths = Array.from(shrinks, (entry) => encoded(entry.flat())).join("-")
    return [3, encoded([seed]), encoded(faults), paths, checksumOf(run)].join(":")
  }
  const budgets = [late, lost, pause, crash, maxDelay].join(".")
  const deviations = run.schedule.map((deviation) => deviation.join(".")).join("-")
  const token = [duplicate === 0 ? `1:${budgets}` : `2:${budgets}.${duplicate}`, deviations, checksumOf(run)].join(":")
  const { delaysAnyEvent, fakes, fibers } = run.granularity
  if (fibers === "alternating" || !(run.hasFibers || delaysAnyEvent || fakes.length > 0)) return token
  return `4:${fibers[0]}${delaysAnyEvent ? "d" : ""}${fakes.map((id) => `.${encoded([id >>> 0])}`).join("")}:${token}`
}

const TOKEN =
  /^[12]:((?:(?<=1:)(?:\d{1,16}\.){4}|(?<=2:)(?:\d{1,16}\.){5})[1-9]\d{0,15}):((?:\d+\.[1-9]\d*(?:-\d+\.[1-9]\d*)*)?):([0-9a-z]{1,7})$/
const SWARM_TOKEN = /^3:[0-9a-z]+(?::(?:[0-9a-z]+(?:[.-][0-9a-z]+)*)?){2}:[0-9a-z]{1,7}$/
const GRANULARITY = /^4:([cp])(d?)((?:\.[0-9a-z]{1,7})*):/

const parseGranularity = (token: string): Granularity => {
  const [, fibers, delays, fakes = ""] = GRANULARITY.exec(token) ?? []
  return {
    fibers: fibers === undefined ? "alternating" : fibers === "c" ? "cooperative" : "preemptive",
    fakes: decoded(fakes.slice(1)).map((id) => id | 0),
    delaysAnyEvent: delays === "d",
  }
}

const parseSwarmToken = (token: string): Replay => {
  const [, seed = "", faults = "", paths = "", checksum = ""] = token.split(":")
  const shrinks = new Map((paths ? paths.split("-") : []).map(decoded).map(([value, ...path]) => [value!, path]))
  const plan = { seed: parseInt(seed, 36), faults: decoded(faults), shrinks }
  return { faults: settingsOf({}).faults, schedule: [], checksum, granularity: COARSE, plan }
}

/** @throws {@link SimulationError} for anything but a token. */
export const parseToken = (token: unknown): Replay => {
  if (typeof token === "string" && SWARM_TOKEN.test(token)) return parseSwarmToken(token)
  const [, budgets, deviations, checksum] = (typeof token === "string" && TOKEN.exec(token.replace(GRANULARITY, ""))) ||
    []
  const numbers = (text: string): Array<number> => text.split(".").map(Number)
  const schedule = (deviations ? deviations.split("-") : []).map((text) => numbers(text) as [number, number])
  if (budgets === undefined || schedule.some(([step], index) => index > 0 && step <= schedule[index - 1]![0])) {
    throw invalid(`replay is ${inspect(token)}; it must be a token that a report of this version printed`)
  }
  const [late = 0, lost = 0, pause = 0, crash = 0, maxDelay = 0, duplicate = 0] = numbers(budgets)
  return {
    faults: { late, lost, pause, crash, duplicate, maxDelay },
    schedule,
    checksum: checksum!,
    granularity: parseGranularity(String(token)),
  }
}
