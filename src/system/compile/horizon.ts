/**
 * The horizon of a clock. The model's time ends there and real time does not. States at the horizon stand for all later
 * times only if the processes would react in the same way later.
 *
 * That is certain for a handler that does not read the clock. One that does is sampled at later times, and reports
 * list the sampling as an assumption.
 *
 * @module
 */
import type { AnyState } from "../../model/actions/action.ts"
import { encode } from "../../model/values/encoding.ts"
import { bindings, type Blueprint } from "../blueprint.ts"
import type { Timer } from "../environment/clock.ts"
import { isBroken } from "../environment/connection.ts"
import { ageOf } from "../environment/in-flight.ts"
import type { Channel } from "../environment/network.ts"
import type { Event } from "../process/process.ts"
import type { SystemGuards } from "./guards.ts"

/** The sampled distances from the horizon: the next 64 ticks, then powers of two beyond any plausible deadline. */
const SAMPLE_OFFSETS = [
  ...Array.from({ length: 64 }, (_, index) => index + 1),
  ...Array.from({ length: 36 }, (_, index) => 2 ** (index + 7)),
]

/** Whether fairness requires an event. */
type Urgency = "required" | "optional"

/** An event that may happen to a process. */
interface PossibleEvent {
  readonly event: Event
  readonly from?: string
  readonly isOptional?: boolean
}

/** Finds the processes whose behaviour depends on the time beyond the horizon. */
export class Horizon {
  readonly #plan: Blueprint
  readonly #guards: SystemGuards
  /** Whether a reaction changes at later times, by all the inputs of its handler. */
  readonly #sampled = new Map<string, boolean>()

  constructor(plan: Blueprint, guards: SystemGuards) {
    this.#plan = plan
    this.#guards = guards
  }

  /**
   * The processes that would react differently to some event at a later time, or that are paused with a timer due
   * later; none before the horizon. Each comes with whether fairness requires such a step.
   */
  dependents(s: AnyState): ReadonlyMap<string, Urgency> {
    const dependents = new Map<string, Urgency>()
    if (s.clock < this.#plan.clock!.horizon!) return dependents
    for (const name of this.#plan.names) {
      const changing = this.#possibleEvents(s, name).filter((possible) => this.#changesLater(s, name, possible))
      if (this.#isPausedWithTimer(s, name) || changing.some(({ isOptional }) => isOptional !== true)) {
        dependents.set(name, "required")
      } else if (changing.length > 0) dependents.set(name, "optional")
    }
    return dependents
  }

  #changesLater(s: AnyState, name: string, { event, from }: PossibleEvent): boolean {
    const now = this.#guards.now(s, name)
    let readsClock = false
    const reaction = this.#guards.reactAt(s, name, event, from, () => {
      readsClock = true
      return now
    })
    if (!readsClock) return false
    const differsAfter = (ticks: number): boolean => {
      try {
        return encode(this.#guards.reactAt(s, name, event, from, () => now + ticks)) !== encode(reaction)
      } catch {
        // A handler need not cope with times beyond the horizon: it may store them in a bounded field.
        return true
      }
    }
    // The timers are an input of the handler too, through `isDue`.
    const key = encode([name, s.state[name], s.timers.where({ process: name }), event, from ?? null, now])
    if (!this.#sampled.has(key)) this.#sampled.set(key, SAMPLE_OFFSETS.some(differsAfter))
    return this.#sampled.get(key)!
  }

  #isPausedWithTimer(s: AnyState, process: string): boolean {
    return s.status[process] === "paused" &&
      s.timers.where({ process }).some(({ at }: Timer) => this.#guards.now(s, process) < at!)
  }

  #possibleEvents(s: AnyState, name: string): ReadonlyArray<PossibleEvent> {
    if (!this.#guards.isUp(s, name)) return s.status[name] === "down" ? [{ event: { _tag: "Restart" } }] : []
    const { delay, order } = this.#plan.definition.network
    const { closed, inputs } = this.#plan.processes.get(name)!
    const tracked = this.#guards.nextMessages(s)
    // Any message that was ever sent may arrive again, but fairness requires only its first delivery.
    const duplicates = this.#plan.tracksDeliveries ? [...s.network] : []
    const messages = [...tracked, ...duplicates].flatMap((envelope, index): ReadonlyArray<PossibleEvent> => {
      const { from, message, to } = envelope
      const isBlocked = to !== name || ageOf(envelope) < (delay?.min ?? 0) || this.#guards.isCut(s, envelope) ||
        (order === "connections" && isBroken(s, to, from))
      return isBlocked ? [] : [{ event: { _tag: "Message", message }, from, isOptional: index >= tracked.length }]
    })
    const ends: ReadonlyArray<Channel> = order === "connections" && closed !== undefined
      ? s.broken.where({ from: name })
      : []
    return [
      ...messages,
      ...(s.timers.where({ process: name }) as ReadonlyArray<Timer>)
        .filter(({ at }) => this.#guards.now(s, name) >= at!)
        .map(({ timer }): PossibleEvent => ({ event: { _tag: "Timer", timer } })),
      ...ends.map(({ to }): PossibleEvent => ({ event: { _tag: "Closed", from: to }, from: to })),
      ...Object.entries(inputs).flatMap(([input, { isDue = false, parameters }]) =>
        bindings(parameters, `${name}.${input}`)
          .map((args): PossibleEvent => ({ event: { _tag: "Input", input, args }, isOptional: !isDue }))
      ),
    ]
  }
}
