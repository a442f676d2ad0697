/**
 * Detects a call that is in flight while a timer of the program is due soon. In production, that timer may fire first.
 *
 * @module
 */
import type { Actor, Environment, PendingEvent } from "../base/actor.ts"

/**
 * The longest time that a call is assumed to take if the test says nothing about `late`, in milliseconds. It covers an
 * ordinary request over the internet, and is shorter than ordinary timeouts.
 */
export const SLOW_CALL = 100

/** The time until an event, if it is a later timer of the program. A timer of a fake or a server is part of a call. */
export const waitFor = ({ actor: { environment: { now }, isReliable, kind, service }, timer }: PendingEvent): number =>
  timer && timer.due > now && (kind !== "remote" || (service !== undefined && !isReliable)) ? timer.due - now : Infinity

/** Watches all executions of a search. */
export class NearTimers {
  /** Whether a call could have lasted until such a timer. */
  hasOverlap = false
  /** The actors whose messages have arrived at the instant `#now` of the execution `#environment`. */
  readonly #callers = new Set<Actor>()
  #environment: Environment | undefined
  #now = 0

  ran({ actor, message }: PendingEvent, pending: ReadonlyArray<PendingEvent>): void {
    if (this.hasOverlap || message === undefined || message.isLocal || actor.isReliable) return
    this.hasOverlap = pending.some((event) => waitFor(event) <= SLOW_CALL)
    if (!this.#isSameInstant(actor)) this.#callers.clear()
    this.#environment = actor.environment
    this.#now = actor.environment.now
    this.#callers.add(actor)
  }

  /** The reduction may never try the order in which another actor sets its timer before the call. */
  scheduled(event: PendingEvent): void {
    if (waitFor(event) > SLOW_CALL || !this.#isSameInstant(event.actor)) return
    this.hasOverlap ||= this.#callers.values().some((caller) => caller !== event.actor)
  }

  #isSameInstant({ environment }: Actor): boolean {
    return environment === this.#environment && environment.now === this.#now
  }
}
