/**
 * The variant of a timed system's model that validates traces with logged clock readings.
 *
 * The model for checking starts with all clocks at 0 and all processes running, and ends at a horizon; real runs do
 * not. In this variant each process starts with its own step, its clock shows the logged reading, and there is no
 * horizon. The actions enforce the constraints on a single clock: a process cannot take a step if one of its timers
 * should already have fired. The trace validator checks the constraints between clocks, and message delays.
 *
 * @module
 */
import { Record, Struct } from "effect"
import { emptyHistory } from "../../history/history.ts"
import type { Action, Actions } from "../../model/actions/action.ts"
import type { LoggedClocks } from "../../model/logged-clocks.ts"
import type { PlainState } from "../../model/trace.ts"
import { invalid } from "../../model/validation/definition.ts"
import type { Blueprint } from "../blueprint.ts"
import { mayBreak } from "../environment/breakable.ts"
import type { Timer } from "../environment/clock.ts"
import type { Channel } from "../environment/network.ts"
import { affectedBy } from "../faults/affected.ts"
import type { PlannedFault } from "../faults/fault.ts"
import { SystemSteps } from "./step.ts"
import type { SystemLanguage } from "./system-language.ts"

/** A replacement fault that hits no process. It only enables the status `wiped`, which here means "not started". */
const REPLACEMENT: PlannedFault = { kind: "replacement", total: 0, each: 0, of: [], groups: [] }

/** The values of the variables before any process has started. */
const BEFORE_START: { readonly [variable: string]: unknown } = {
  status: () => "wiped",
  network: [],
  channels: () => [],
  timers: [],
  replies: [],
  history: emptyHistory,
}

/** The actions that advance clocks. The logged readings replace them. */
const CLOCK_ACTIONS = ["tick", "drift"] as const

/** The arguments of a logged step. A trace may omit any of them. */
interface Logged extends Partial<Record<"envelope" | "channel" | "end", Pick<Channel, "from" | "to">>> {
  readonly timer?: Timer
}

/** Finds the process that takes each action. For other actions it is the argument `process`. */
const PROCESS: { readonly [action: string]: (parameters: Logged) => unknown } = {
  deliver: ({ channel, envelope }) => (envelope ?? channel)?.to,
  redeliver: ({ channel, envelope }) => (envelope ?? channel)?.to,
  timeout: ({ timer }) => timer?.process,
  closed: ({ end }) => end?.from,
}

const processOf = (names: ReadonlyArray<string>): LoggedClocks["processOf"] => (action, parameters) => {
  // The action of an input starts with the name of its process, and one name may be a prefix of another.
  const [name] = names.filter((name) => action.startsWith(`${name}.`)).toSorted((one, other) =>
    other.length - one.length
  )
  const of = PROCESS[action.replace(/And(Crash|Stop)$/, "")]
  const process = name ?? (of === undefined ? parameters["process"] : of(parameters))
  return names.find((name) => name === process)
}

/**
 * The blueprint of a system whose clock readings come from a trace.
 *
 * @throws InvalidDefinition if its clocks can jump.
 */
export const withLoggedClocks = (plan: Blueprint): Blueprint => {
  const { definition, faults } = plan
  const clock = plan.clock!
  if (clock.jumps.total !== 0) {
    throw invalid(
      `the clocks of ${definition.name} can jump, so their readings are unconstrained; validate its traces against a model with a skew instead of jumps`,
    )
  }
  return {
    ...plan,
    // The trace validator checks delays, so messages need no age.
    definition: { ...definition, network: { ...definition.network, delay: undefined } },
    // The global clock stays at 0, so a local clock's offset is its reading.
    clock: { ...clock, horizon: 0 },
    drifts: true,
    faults: faults.some(({ kind }) => kind === "replacement") ? faults : [...faults, REPLACEMENT],
  }
}

/** The actions, initial state and clock model that replace the compiled ones in a model with logged clocks. */
export const logged = (
  { clock, definition: { network }, faults, names }: Blueprint,
  loggedPlan: Blueprint,
  { action }: SystemLanguage,
  { actions, initial }: { readonly actions: Actions<any>; readonly initial: PlainState },
): { readonly actions: Actions<any>; readonly initial: PlainState; readonly clocks: LoggedClocks } => {
  const { horizon, late, rate, skew } = clock!
  const steps = new SystemSteps(loggedPlan)
  const pausing = affectedBy(faults, "pause")
  const clocks: LoggedClocks = {
    areRead: horizon !== undefined,
    rate,
    skew,
    delay: network.delay,
    mayHoldUp: network.partitions !== 0 || network.links !== 0 || pausing.size > 0,
    ...(network.partitions === 0 && network.breakable?.links !== undefined && {
      isTimely: (from: string, to: string) => !pausing.has(to) && !mayBreak(network, "links", from, to),
    }),
    variable: "offset",
    processOf: processOf(names),
    missed: ({ offset, status, timers }, process) => {
      if (pausing.has(process) || status[process] !== "up") return undefined
      const timer = missed(timers.filter((timer: Timer) => timer.process === process), offset[process])
      const shown = `it was due at ${timer?.at}, its clock shows ${
        offset[process]
      }, and the clock of the model has late: ${late}`
      return timer && `the timer ${timer.timer} of ${process} is too late: ${shown}`
    },
    isStart: (action) => ["begin", "restart", "replace"].includes(action),
  }
  /**
   * A timer that should have fired before the local time `now`. A local clock may skip readings, since it advances by
   * up to `rate.max` per global tick.
   */
  const missed = (timers: ReadonlyArray<Timer>, now: number): Timer | undefined =>
    timers.find(({ at }) => now >= at! + late + rate.max)
  const timely = (action: Action<any>, name: string): Action<any> => ({
    ...action,
    run: (s, args) => {
      const process = clocks.processOf(name, args)
      // A trace need not log pauses, so a process that may pause can be late by any time.
      const isTimely = process === undefined || pausing.has(process) || !steps.guards.isUp(s, process) ||
        missed(s.timers.where({ process }), steps.guards.now(s, process)) === undefined
      return isTimely && action.run(s, args)
    },
  })
  return {
    clocks,
    initial: Record.map(initial, (value, name) => Object.hasOwn(BEFORE_START, name) ? BEFORE_START[name] : value),
    actions: {
      begin: action(
        { process: names },
        (s, { process }) => s.status[process] === "wiped" && steps.started(s, process),
      ),
      ...Record.map(Struct.omit(actions, CLOCK_ACTIONS), timely),
    },
  }
}
