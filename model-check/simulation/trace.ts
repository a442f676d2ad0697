/**
 * Descriptions of an execution's steps. Capturing them is slow, so only the execution that is reported is traced.
 *
 * @module
 */
import { promiseHooks } from "node:v8"
import { type Actor, currentActor, type Environment, type PendingEvent } from "./actor.ts"
import type { Choice } from "./agenda.ts"
import { captureLazily, captureStack, placeIn } from "./source-place.ts"

/** One step, as the report shows it. */
export interface TracedStep {
  /** Virtual milliseconds since the execution started. */
  readonly time: number
  readonly text: string
  /** `file:line` of the call or timer. */
  readonly place: string | undefined
  readonly role: "step" | "note" | "fault"
  readonly choice: Taken | Remark
  /** Whether a node wrote to its disk in this step. */
  hasWritten?: boolean
}

type Taken = Exclude<Choice, { readonly action: "advance" | "choose" }>

/** A line that is not a step of the search. */
interface Remark {
  readonly action: keyof typeof ROLES
  readonly actor: Actor | undefined
  readonly event?: undefined
}

const ROLES = { note: "note", restart: "note", partition: "fault", call: "step", result: "note" } as const

const textOf = ({ action, actor, event }: Taken): string => {
  if (event === undefined) return `FAULT ${actor.name} ${action === "crash" ? "crashes" : "pauses"}`
  if (action === "prolong") {
    if (event.message !== undefined) return `FAULT still late: ${event.describe()}`
    return `FAULT ${actor.name} stays ${event.kind === "resume" ? "paused" : "down"}`
  }
  if (action !== "run") return `FAULT ${action === "drop" ? "never sent" : action}: ${event.describe()}`
  if (event.fate === undefined || event.describe() === "") return event.describe()
  // The fault is the partition, which has a line of its own.
  return `${event.fate === "partitioned" ? "" : "FAULT "}${event.fate}: ${event.describe()}`
}

const synchronous = (stack = ""): string => stack.replaceAll(/^\s*at async .*$/gm, "")

/** Collects the steps of one execution. */
export class Trace {
  readonly steps: Array<TracedStep> = []
  /** The unsettled promises that actors created, oldest first. `await` creates one too. */
  readonly #unsettled = new Map<
    Promise<unknown>,
    { readonly actor: Actor; readonly origin: ReturnType<typeof captureLazily> }
  >()
  /** Periodic steps have the same stack, which is slow to parse. */
  readonly #places = new Map<string | undefined, string | undefined>()
  readonly #environment: Environment
  readonly stop: Function

  constructor(environment: Environment) {
    this.#environment = environment
    this.stop = promiseHooks.createHook({
      init: (promise) => {
        const actor = currentActor()
        if (actor?.environment === environment && (!actor.isDaemon || environment.hasServer)) {
          this.#unsettled.set(promise, { actor, origin: captureLazily() })
        }
      },
      settled: (promise) => void this.#unsettled.delete(promise),
    })
  }

  scheduled(event: PendingEvent): void {
    event.scheduledAt = this.steps.length - 1
  }

  add(time: number, choice: Taken): void {
    const { action, actor, event } = choice
    const place = event?.kind === "reply" ? undefined : this.#placeIn(event?.stack)
    const text = textOf(choice)
    // The driver of a kit is not the user's code, so its steps explain nothing.
    if (text === "" || (actor.isReliable && event?.message === undefined && place === undefined)) return
    const isFault = action !== "run" || (event.fate !== undefined && event.fate !== "partitioned")
    this.steps.push({ time, text, place, role: isFault ? "fault" : "step", choice })
  }

  note(by: Actor | undefined, text: string, action: Remark["action"] = "note", place?: string): TracedStep {
    const actor = by?.kind === "scenario" || by?.isReliable ? undefined : by
    this.steps.push({ time: this.#environment.now, text, place, role: ROLES[action], choice: { action, actor } })
    return this.steps.at(-1)!
  }

  /** Notes a value of `world.choose`, if the user's own code asked for it. */
  chose(describe: () => string): void {
    const place = this.#placeIn(synchronous(captureStack()))
    if (place !== undefined) this.note(currentActor(), describe(), "note", place)
  }

  #placeIn(stack: string | undefined): string | undefined {
    if (!this.#places.has(stack)) this.#places.set(stack, placeIn(stack))
    return this.#places.get(stack)
  }

  /** The stack of the latest `await` of an actor that has not completed, preferring the user's own code. */
  awaitOf(actor: Actor): string | undefined {
    const own = [...this.#unsettled.values()].filter((promise) => promise.actor === actor)
    const isInProject = (stack: string | undefined): boolean => this.#placeIn(stack)?.includes("node_modules") === false
    // A library that calls the user's code back has promises of its own, which the user's outer call awaits.
    const direct = this.#environment.hasServer
      ? own.findLast(({ origin }) => isInProject(synchronous(origin.stack)))
      : undefined
    return (direct ?? own.findLast(({ origin }) => isInProject(origin.stack)))?.origin.stack
  }
}
