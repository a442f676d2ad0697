/**
 * The options of a simulation, and their validation.
 *
 * @module
 */
import { inspect } from "node:util"
import { checkKeys, invalid } from "./simulation-error.ts"

/**
 * How many faults of each kind one execution may have. There are none by default.
 *
 * @category Running simulations
 */
export interface FaultBudgets {
  /** A request or reply is delayed by up to `maxDelay`, while timers fire. */
  readonly late?: number
  /** A request or reply is lost, and the call fails with an error whose `code` is `"ECONNRESET"`. */
  readonly lost?: number
  /** A process receives no reply and none of its timers fire, for up to `maxDelay`. */
  readonly pause?: number
  /** A process stops. Each of its requests in flight may or may not arrive. */
  readonly crash?: number
  /** The longest delay or pause, in virtual milliseconds. The default is 60,000. */
  readonly maxDelay?: number
}

/**
 * How to search. Reaching any limit makes the verdict `incomplete`.
 *
 * @category Running simulations
 */
export interface SimulationOptions {
  readonly faults?: FaultBudgets
  /** Explores only the schedules with at most this many deviations from the plain schedule. */
  readonly maxDeviations?: number
  /** The default is no limit, or 1,000 for a random search. */
  readonly maxExecutions?: number
  /** Real time for the whole search. The default is 60. */
  readonly maxSeconds?: number
  /** Cuts off an execution after this many steps. The default is 5,000. */
  readonly maxSteps?: number
  /** Real time that one call of a real server, the setup or the final check may take. The default is 20. */
  readonly stallSeconds?: number
  /**
   * Declares that the processes share no memory, and interact only through remotes. The search then skips schedules
   * that only reorder independent steps. A variable that the test itself updates from several processes is shared
   * memory too.
   */
  readonly isolated?: boolean
  /** `"random"` samples schedules with PCT, and never gives `holds`. It needs the package `fast-check`. */
  readonly search?: "exhaustive" | "random"
  /** The seed of a random search. The default is 1. */
  readonly seed?: number
  /** Runs only the schedule of this token, which a report printed. The token includes the fault budgets. */
  readonly replay?: string
}

/** The options with their defaults. */
export interface Settings extends Required<Omit<SimulationOptions, "faults" | "replay">> {
  readonly faults: Required<FaultBudgets>
}

/** The kinds of faults that have a budget. */
export const FAULTS = ["late", "lost", "pause", "crash"] as const

/** The names of all options, so that a misspelt one is rejected. */
export const OPTIONS = [
  "faults",
  "maxDeviations",
  "maxExecutions",
  "maxSeconds",
  "maxSteps",
  "stallSeconds",
  "isolated",
  "search",
  "seed",
  "replay",
] as const

const check = <A>(name: string, value: A, isValid: boolean, expected: string): A => {
  if (!isValid) throw invalid(`${name} is ${inspect(value)}; it must be ${expected}`)
  return value
}

const integer = (name: string, value: number, least: number): number =>
  check(name, value, Number.isSafeInteger(value) && value >= least, `an integer of at least ${least}`)

const limit = (name: string, value: number, least: number): number =>
  value === Infinity ? value : integer(name, value, least)

const seconds = (name: string, value: number): number =>
  check(name, value, typeof value === "number" && value > 0, "a positive number")

/** @throws {@link SimulationError} for an unknown or invalid option. */
export const settingsOf = (options: SimulationOptions): Settings => {
  checkKeys("the options of a simulation", options, OPTIONS)
  const { faults = {}, isolated = false, search = "exhaustive", seed = 1 } = options
  checkKeys("faults", faults, [...FAULTS, "maxDelay"])
  check("search", search, search === "exhaustive" || search === "random", `"exhaustive" or "random"`)
  for (const name of search === "random" ? ["maxDeviations", "isolated"] as const : ["seed"] as const) {
    if (options[name] !== undefined) throw invalid(`${name} has no effect on the ${search} search; remove it`)
  }
  return {
    faults: {
      late: integer("faults.late", faults.late ?? 0, 0),
      lost: integer("faults.lost", faults.lost ?? 0, 0),
      pause: integer("faults.pause", faults.pause ?? 0, 0),
      crash: integer("faults.crash", faults.crash ?? 0, 0),
      maxDelay: integer("faults.maxDelay", faults.maxDelay ?? 60_000, 1),
    },
    maxDeviations: limit("maxDeviations", options.maxDeviations ?? Infinity, 0),
    maxExecutions: limit("maxExecutions", options.maxExecutions ?? (search === "random" ? 1_000 : Infinity), 1),
    maxSeconds: seconds("maxSeconds", options.maxSeconds ?? 60),
    maxSteps: integer("maxSteps", options.maxSteps ?? 5_000, 1),
    stallSeconds: seconds("stallSeconds", options.stallSeconds ?? 20),
    isolated: check("isolated", isolated, typeof isolated === "boolean", "true or false"),
    search,
    seed: check("seed", seed, Number.isSafeInteger(seed), "an integer"),
  }
}
