/**
 * What can run, and how: a system whose assumptions a real machine can keep, and how long its ticks and its timers take.
 *
 * @module
 */
import { Effect, Random } from "effect"
import { withKnownKeys } from "../model/definition.ts"
import { InvalidDefinition } from "../model/errors.ts"
import { show } from "../model/show.ts"
import type { Named, Processes, SystemDefinition } from "../system/blueprint.ts"

/** A time in milliseconds, or the least and the most of one that is drawn anew each time. */
export type Milliseconds = number | readonly [least: number, most: number]

/** How a process of a system runs. */
export interface NodeOptions<N extends string = string> {
  /** Which process of the system it is. */
  readonly name: N
  /**
   * How long a tick of the system's clock is. In a system without a clock, how long it takes until a timer fires: each one, or by name.
   */
  readonly milliseconds?: Milliseconds | { readonly [timer: string]: Milliseconds }
  /** Whether all steps are recorded; unless given, where the variable `NODE_ENV` is `test`, as it is in a test of vitest. */
  readonly trace?: boolean
  /** How many instances there may be at a time; 100,000 unless given. A message that would begin one more is refused. */
  readonly instances?: number
  /**
   * Start although the log is missing, damaged or older than it was, with whatever is left of it; peers accept that.
   * The process may then contradict what it did before. Set it for one start only: while it is set, no loss is detected.
   */
  readonly acceptDataLoss?: boolean | undefined
}

/** A system as `system` makes it. */
export interface RunnableSystem<L extends Processes = Processes> {
  readonly definition: Pick<SystemDefinition<L>, "name" | "processes" | "network" | "clock" | "detector" | "faults">
}

/** The process of a system that has this name. */
export type ProcessNamed<L extends Processes, N extends string> = L[number] extends infer E
  ? E extends Named<infer M, infer P> ? N extends M ? P : never : never
  : never

/** The names of all {@link NodeOptions}. */
export const NODE_OPTIONS = ["name", "milliseconds", "trace", "instances", "acceptDataLoss"] as const

/** How long things take. */
export interface Timing {
  /** A time in ticks. */
  readonly ticks: (milliseconds: number) => number
  /** In how many milliseconds a timer fires that is set to so many ticks. */
  readonly wait: (timer: string, ticks: number) => Effect.Effect<number>
}

const isTime = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.length === 2 && value.every(isTime) && value[0] <= value[1]
    : typeof value === "number" && value >= 0 && Number.isFinite(value)

/**
 * The timing of a process.
 *
 * @throws InvalidDefinition when the system has no such process, or assumes what no real machine keeps, or a time is missing.
 */
export const timingOf = (
  { clock, detector, name: system, network, processes }: RunnableSystem["definition"],
  options: NodeOptions,
): Timing => {
  const { milliseconds, name } = withKnownKeys("how a process runs", options, NODE_OPTIONS)
  const refuse = (reason: string): InvalidDefinition => new InvalidDefinition({ reason })
  if (![undefined, true, false].includes(options.acceptDataLoss)) {
    throw refuse(`acceptDataLoss of ${name} is ${show(options.acceptDataLoss)}; give true or false`)
  }
  const process = processes.find((one) => one.name === name)?.process
  if (process === undefined) {
    throw refuse(
      `the system ${system} has no process ${name}; there are: ${processes.map(({ name }) => name).join(", ")}`,
    )
  }
  if (network.order === "connections") {
    throw refuse(`${system} is told when a connection closes, which the runtime does not offer`)
  }
  const kind = typeof detector === "object" ? detector.kind : detector
  if (kind !== undefined && kind !== "unreliable") {
    throw refuse(`${system} relies on a detector that is ${kind}, and no real one is`)
  }
  if (clock !== undefined) {
    if (typeof milliseconds !== "number" || !(milliseconds > 0)) {
      throw refuse(`milliseconds of ${name} is ${show(milliseconds)}; say how long a tick of the clock of ${system} is`)
    }
    return {
      ticks: (time) => Math.floor(time / milliseconds),
      wait: (_, ticks) => Effect.succeed(ticks * milliseconds),
    }
  }
  const timers = Object.keys(process.timers)
  const times = typeof milliseconds === "object" && !Array.isArray(milliseconds)
    ? withKnownKeys(`milliseconds of ${name}`, milliseconds as { readonly [timer: string]: Milliseconds }, timers)
    : Object.fromEntries(timers.map((timer) => [timer, milliseconds as Milliseconds]))
  const without = timers.find((timer) => !isTime(times[timer]))
  if (without !== undefined) throw refuse(`say in milliseconds how long ${name} waits until its timer ${without} fires`)
  return {
    ticks: () => 0,
    wait: (timer) => {
      const time = times[timer] as Milliseconds
      return typeof time === "number" ? Effect.succeed(time) : Random.nextBetween(...time)
    },
  }
}
