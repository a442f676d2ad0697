/**
 * The semantics of a simulation: the pending events, the virtual clock, and the choices that they allow.
 *
 * Computation and messages take no time. The clock advances only when nothing else is enabled, and then to the next
 * instant at which a timer is due or a delay ends. A late message or a paused process may continue at any such instant.
 *
 * @module
 */
import type { Actor, PendingEvent } from "./actor.ts"
import type { FaultBudgets } from "./options.ts"

/**
 * A possible next step. `drop` discards a request that may not have been sent before a crash or an abort. `choose` is
 * one of the values that code asks for in the middle of a step.
 */
export type Choice =
  | { readonly action: "run" | "late" | "lost" | "drop"; readonly event: PendingEvent; readonly actor: Actor }
  | { readonly action: "pause" | "crash"; readonly event?: undefined; readonly actor: Actor }
  | { readonly action: "advance"; readonly event?: undefined; readonly actor?: undefined; readonly time: number }
  | { readonly action: "choose"; readonly event?: undefined; readonly actor?: undefined }

const remove = <A>(list: Array<A>, element: A): void => {
  const index = list.indexOf(element)
  if (index === 0) list.shift()
  else if (index > 0) list.splice(index, 1)
}

/** Preempted fibers come first, and the latest first, as on the call stack that they would have without preemption. */
const precedes = (one: PendingEvent, other: PendingEvent): boolean =>
  (one.actor.order - other.actor.order || (other.preemptedAt ?? 0) - (one.preemptedAt ?? 0) ||
    one.serial - other.serial) < 0

/** In the plain schedule, a remote finishes its work on a call before another process runs. */
const isPartOfCall = ({ actor, kind }: PendingEvent): boolean => kind === "task" && actor.kind === "remote"

/** Holds the pending events of one execution, and lists the choices for its next step. */
export class Agenda {
  now = 0
  /** The actor of the last step. In the plain schedule it continues for as long as it can. */
  last: Actor | undefined
  /** Sorted by actor and serial, so that the order does not depend on how independent steps were interleaved. */
  readonly events: Array<PendingEvent> = []
  /** The remaining fault budgets. */
  readonly budgets: { -readonly [Fault in keyof FaultBudgets]-?: number }
  readonly #delaysAnyEvent: boolean

  constructor(budgets: Required<FaultBudgets>, delaysAnyEvent: boolean) {
    this.#delaysAnyEvent = delaysAnyEvent
    this.budgets = { ...budgets }
  }

  add(event: PendingEvent): void {
    const { events } = this
    let index = events.length
    for (; index > 0 && precedes(event, events[index - 1]!); index--) events[index] = events[index - 1]!
    events[index] = event
    event.lane?.push(event)
  }

  remove(event: PendingEvent): void {
    remove(this.events, event)
    if (event.lane !== undefined) remove(event.lane, event)
  }

  /** Removes an event that happens now. */
  take(event: PendingEvent): void {
    this.remove(event)
    if (!isPartOfCall(event)) this.last = event.actor
  }

  /** The interval of a delay or pause that starts now. */
  delay(): NonNullable<PendingEvent["held"]> {
    return { since: this.now, until: this.now + this.budgets.maxDelay }
  }

  /**
   * The choices, starting with that of the plain schedule. Faults are optional, so there are no choices if only a fault
   * could happen.
   *
   * @param crashable - the processes that may crash.
   */
  choices(crashable: () => ReadonlyArray<Actor>): Array<Choice> {
    const { budgets, last, now } = this
    const choices: Array<Choice> = []
    const early: Array<Choice> = []
    let continuing = 0
    let next = Infinity
    for (const event of this.events) {
      const { actor, held, kind, lane, timer } = event
      if (timer !== undefined && timer.due > now) {
        next = Math.min(next, timer.due)
        continue
      }
      if (lane !== undefined && lane[0] !== event) continue
      if (actor.isPaused && kind !== "request" && kind !== "resume") continue
      if (timer !== undefined && this.#followsAnotherTimer(event)) continue
      const choice: Choice = { action: "run", event, actor }
      if (held !== undefined && held.until > now) {
        next = Math.min(next, held.until)
        if (held.since < now) early.push(choice)
      } else if (actor === last || isPartOfCall(event)) choices.splice(continuing++, 0, choice)
      else choices.push(choice)
    }
    if (choices.length === 0) {
      if (next === Infinity) return choices
      choices.push({ action: "advance", time: next })
    }
    const due = choices.length
    choices.push(...early)
    const steps = choices.length

    // A delay matters only once the clock advances. Before that, each enabled event that is not run becomes the plain
    // choice, so offering the delay there loses no behaviour, unless a pause disables the event first (`hidesDelay`).
    for (let index = 0; index < (this.#delaysAnyEvent ? due : 1); index++) {
      const { event } = choices[index]!
      if (event === undefined || event.actor.isReliable) continue
      const { actor, held, kind, message } = event
      if (budgets.late > 0 && message !== undefined && !message.isLocal && held === undefined) {
        choices.push({ action: "late", event, actor })
      }
      if (budgets.pause > 0 && actor.kind === "process" && kind !== "request" && kind !== "resume") {
        choices.push({ action: "pause", actor })
      }
    }
    for (let index = 0; index < steps; index++) {
      const { event } = choices[index]!
      if (event?.message?.lose === undefined) continue
      const { actor } = event
      if (actor.status === "crashed" || event.message.isAbandoned) choices.push({ action: "drop", event, actor })
      else if (budgets.lost > 0 && !actor.isReliable) choices.push({ action: "lost", event, actor })
    }
    if (budgets.crash > 0) { for (const actor of crashable()) choices.push({ action: "crash", actor }) }
    return choices
  }

  /** Node fires the timers of a process by due time, and guarantees an order among equal ones only for equal delays. */
  #followsAnotherTimer({ actor, serial, timer }: PendingEvent): boolean {
    const { delay, due } = timer!
    return this.events.some((other) =>
      other.actor === actor && other.timer !== undefined &&
      (other.timer.due < due || (other.timer.due === due && other.timer.delay === delay && other.serial < serial))
    )
  }
}
