/**
 * The options of a node. A system can run only if a real machine can satisfy its assumptions.
 *
 * @module
 */
import { Effect, Random } from "effect"
import { InvalidDefinition } from "../model/errors.ts"
import { withKnownKeys } from "../model/validation/definition.ts"
import { show } from "../model/values/show.ts"
import type { Named, Processes, SystemDefinition } from "../system/blueprint.ts"

/**
 * A duration in milliseconds, or a range from which it is drawn at random each time.
 *
 * @category Nodes
 */
export type Milliseconds = number | readonly [least: number, most: number]

/**
 * The options of a node.
 *
 * @category Nodes
 */
export interface NodeOptions<N extends string = string> {
  /** The name of the process to run. */
  readonly name: N
  /**
   * The length of a tick of the system's clock. For a system without a clock, the duration of all timers, or of each
   * timer by name.
   */
  readonly milliseconds?: Milliseconds | { readonly [timer: string]: Milliseconds }
  /** Whether to record every step. By default only if `NODE_ENV` is `test`, as it is under Vitest. */
  readonly trace?: boolean
  /**
   * The maximum number of concurrent instances. A message that would start another one is rejected. Default: 100,000.
   */
  readonly instances?: number
  /**
   * Start although the log is missing, damaged or older than it was, with whatever is left of it; peers accept that.
   * The process may then contradict what it did before. Set it for one start only: while it is set, no loss is detected.
   */
  readonly acceptDataLoss?: boolean | undefined
}

/**
 * A system, as `system` returns it.
 *
 * @category Nodes
 */
export interface RunnableSystem<L extends Processes = Processes> {
  readonly definition: Pick<SystemDefinition<L>, "name" | "processes" | "network" | "clock" | "detector" | "faults">
}

/** The process of a system that has this name. */
export type ProcessNamed<L extends Processes, N extends string> = L[number] extends infer E
  ? E extends Named<infer M, infer P> ? N extends M ? P : never : never
  : never

/** The names of all {@link NodeOptions}. */
export const NODE_OPTIONS = ["name", "milliseconds", "trace", "instances", "acceptDataLoss"] as const

/** Converts between ticks and milliseconds. */
export interface Timing {
  /** A time in ticks. */
  readonly ticks: (milliseconds: number) => number
  /** The milliseconds until a timer fires that is set to this many ticks. */
  readonly wait: (timer: string, ticks: number) => Effect.Effect<number>
}

const isTime = (value: unknown): boolean =>
  Array.isArray(value)
    ? value.length === 2 && value.every(isTime) && value[0] <= value[1]
    : typeof value === "number" && value >= 0 && Number.isFinite(value)

/**
 * The timing of a process.
 *
 * @throws InvalidDefinition if the system has no such process, makes an assumption that the runtime cannot satisfy, or
 *   a duration is missing.
 */
export const timingOf = (
  { clock, detector, name: system, network, processes }: RunnableSystem["definition"],
  options: NodeOptions,
): Timing => {
  const { milliseconds, name } = withKnownKeys("the options of a node", options, NODE_OPTIONS)
  const invalid = (reason: string): InvalidDefinition => new InvalidDefinition({ reason })
  if (![undefined, true, false].includes(options.acceptDataLoss)) {
    throw invalid(`acceptDataLoss of ${name} is ${show(options.acceptDataLoss)}; give true or false`)
  }
  const process = processes.find((one) => one.name === name)?.process
  if (process === undefined) {
    throw invalid(
      `the system ${system} has no process ${name}; expected one of: ${processes.map(({ name }) => name).join(", ")}`,
    )
  }
  if (network.order === "connections") {
    throw invalid(`${system} assumes notifications of closed connections, which the runtime does not provide`)
  }
  const kind = typeof detector === "object" ? detector.kind : detector
  if (kind !== undefined && kind !== "unreliable") {
    throw invalid(
      `${system} assumes a failure detector that is ${kind}, but the runtime can only provide an unreliable one`,
    )
  }
  if (clock !== undefined) {
    if (typeof milliseconds !== "number" || !(milliseconds > 0)) {
      throw invalid(
        `milliseconds of ${name} is ${show(milliseconds)}; give the length of a tick of the clock of ${system}`,
      )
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
  if (without !== undefined) {
    throw invalid(`the timer ${without} of ${name} has no valid duration; give one in the option milliseconds`)
  }
  return {
    ticks: () => 0,
    wait: (timer) => {
      const time = times[timer] as Milliseconds
      return typeof time === "number" ? Effect.succeed(time) : Random.nextBetween(...time)
    },
  }
}
