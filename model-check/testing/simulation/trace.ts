/**
 * The steps of an execution in words. Capturing them is slow, so only the execution that is reported is traced.
 *
 * @module
 */
import { promiseHooks } from "node:v8"
import { type Actor, currentActor, type Environment, type PendingEvent } from "./actor.ts"
import type { Choice } from "./agenda.ts"
import { captureStack, placeIn } from "./source-place.ts"

/** One step, as the report shows it. */
export interface TracedStep {
  /** Virtual milliseconds since the execution started. */
  readonly time: number
  readonly text: string
  /** `file:line` of the call or timer. */
  readonly place: string | undefined
  readonly choice: Exclude<Choice, { readonly action: "advance" }>
}

const textOf = ({ action, actor, event }: TracedStep["choice"]): string => {
  if (event === undefined) return `FAULT ${actor.name} ${action === "crash" ? "crashes" : "pauses"}`
  return action === "run"
    ? event.describe()
    : `FAULT ${action === "drop" ? "never sent" : action}: ${event.describe()}`
}

/** Collects the steps of one execution. */
export class Trace {
  readonly steps: Array<TracedStep> = []
  /** The unsettled promises that actors created, oldest first. `await` creates one too. */
  readonly #unsettled = new Map<Promise<unknown>, { readonly actor: Actor; readonly stack: string }>()
  readonly stop: Function

  constructor(environment: Environment) {
    this.stop = promiseHooks.createHook({
      init: (promise) => {
        const actor = currentActor()
        if (actor?.environment === environment) this.#unsettled.set(promise, { actor, stack: captureStack() })
      },
      settled: (promise) => void this.#unsettled.delete(promise),
    })
  }

  scheduled(event: PendingEvent): void {
    event.scheduledAt = this.steps.length - 1
  }

  add(time: number, choice: TracedStep["choice"]): void {
    const place = choice.event?.kind === "reply" ? undefined : placeIn(choice.event?.stack)
    this.steps.push({ time, text: textOf(choice), place, choice })
  }

  /** The stack of the latest `await` of an actor that has not completed, preferring the user's own code. */
  awaitOf(actor: Actor): string | undefined {
    const stacks = [...this.#unsettled.values()].filter((promise) => promise.actor === actor).map(({ stack }) => stack)
    return stacks.findLast((stack) => placeIn(stack)?.includes("node_modules") === false)
  }
}
