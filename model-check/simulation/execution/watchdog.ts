/**
 * Detects code that the scheduler cannot control: loops that keep virtual time from advancing, and processes that run
 * out of turn.
 *
 * @module
 */
import { type Actor, receiverOf } from "../base/actor.ts"
import { invalid, SimulationError } from "../base/simulation-error.ts"
import { atPlace, captureStack } from "../base/source-place.ts"
import { expectOrphans } from "../control/orphans.ts"
import type { Network } from "../remote/connection.ts"
import type { Choice } from "../scheduling/agenda.ts"

/** More reads of the clock in one step are a loop that waits for it to advance. */
const CLOCK_READS = 1_000_000

/** Stacks are captured for this many steps before `maxStepsPerInstant`, so that the error has a source line. */
const SPIN_STACKS = 50

/** Watches one execution, and ends the simulation with an error. */
export class Watchdog {
  /** The last step in which one isolated process has woken another. */
  wokeAt: number | undefined
  readonly #network: Network
  readonly #maxStepsPerInstant: number
  #clockReads = 0
  #stepsAtInstant = 0

  constructor(network: Network, maxStepsPerInstant: number) {
    this.#network = network
    this.#maxStepsPerInstant = maxStepsPerInstant
  }

  get needsStacks(): boolean {
    return this.#stepsAtInstant > this.#maxStepsPerInstant - SPIN_STACKS
  }

  stepped(): void {
    this.#clockReads = 0
  }

  clockAdvanced(): void {
    this.#stepsAtInstant = 0
  }

  readClock(actor: Actor): void {
    if (++this.#clockReads <= CLOCK_READS) return
    throw this.escaped(actor, "busy-waits for the clock", "Virtual time advances only while every process waits.")
  }

  /** Counts a step of an actor. */
  took({ event }: Choice): void {
    if (++this.#stepsAtInstant <= this.#maxStepsPerInstant || event === undefined) return
    const message =
      `${event.actor.name} loops without sleeping${atPlace(event.stack)}, so virtual time cannot advance; ` +
      "add a sleep to the retry loop"
    this.#network.abort(new SimulationError({ reason: "stalled", message }))
  }

  /** Checks that a process, whose code is running, has a reason to run now. */
  running(actor: Actor | undefined, step: Choice | undefined): void {
    if (actor?.kind !== "process") return
    if (actor.environment.isOver) {
      this.escaped(
        actor,
        "continues after its execution has ended",
        "It waited for something outside the simulation, or for state that an earlier execution left in a module.",
      )
    } else if (this.#network.isIsolated && this.#network.isScheduling) {
      // A process shares its history with the actors that serve its requests to stateless handlers.
      const runner = step?.event ? receiverOf(step.event) : step?.actor
      if (runner?.history === actor.history) return
      // Requests that share a client may wait for each other: for a connection, or for the client to start.
      if (this.#network.hasServer) {
        this.wokeAt = this.#network.step
        return this.#network.noteSharing(false)
      }
      this.#network.abort(invalid(
        `${actor.name} is woken through shared memory${atPlace(captureStack())}; remove { isolated: true }`,
      ))
    }
  }

  /** Ends the simulation, because an actor is outside its control. */
  escaped(actor: Actor, what: string, advice: string, stack = captureStack()): SimulationError {
    expectOrphans()
    return this.#network.abort(
      new SimulationError({ reason: "escaped", message: `${actor.name} ${what}${atPlace(stack)}. ${advice}` }),
    )
  }
}
