/**
 * Descriptions of an execution's steps. Capturing them is slow, so only the execution that is reported is traced.
 *
 * @module
 */
import { promiseHooks } from "node:v8"
import { getOrInsert } from "../../../src/model/values/lookup.ts"
import { type Actor, currentActor, type Environment, type PendingEvent } from "../base/actor.ts"
import { captureLazily, captureStack, placeIn } from "../base/source-place.ts"
import type { Choice } from "../scheduling/agenda.ts"

/** One step, as the report shows it. */
export interface TracedStep {
  /** Virtual milliseconds since the execution started. */
  readonly time: number
  readonly text: string
  /** `file:line` of the call or timer. */
  readonly place: string | undefined
  readonly role: "step" | "note" | "fault"
  readonly choice: Taken | Remark
  /** The name of its actor. For a handler's call of a real server, that of the request which makes the call. */
  readonly sender?: string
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

const textOf = ({ action, actor, event }: Taken, sender: string): string => {
  if (event === undefined) return `FAULT ${actor.name} ${action === "crash" ? "crashes" : "pauses"}`
  const text = event.describe(sender)
  if (action === "prolong") {
    if (event.message !== undefined) return `FAULT still late: ${text}`
    return `FAULT ${actor.name} stays ${event.kind === "resume" ? "paused" : "down"}`
  }
  if (action !== "run") return `FAULT ${action === "drop" ? "never sent" : action}: ${text}`
  if (event.fate === undefined || text === "") return text
  // The fault is the partition, which has a line of its own.
  return `${event.fate === "partitioned" ? "" : "FAULT "}${event.fate}: ${text}`
}

/** A request and its replies have the same key. */
const keyOf = ({ actor, serial }: PendingEvent): string => `${actor.id} ${serial}`

const synchronous = (stack = ""): string => stack.replaceAll(/^\s*at async .*$/gm, "")

/** Collects the steps of one execution. */
export class Trace {
  readonly steps: Array<TracedStep> = []
  /** The unsettled promises that actors created, oldest first. `await` creates one too. */
  readonly #unsettled = new Map<
    Promise<unknown>,
    { readonly actor: Actor; readonly client: string | undefined; readonly origin: ReturnType<typeof captureLazily> }
  >()
  /** The name of the request that a handler serves: in each of its events, in the current step, in the running code. */
  readonly #clients = new Map<string, string | undefined>()
  #clientOfStep: string | undefined
  #client: string | undefined
  /** The keys of the requests that each actor has sent to handlers. */
  readonly #requests = new Map<string, Array<string>>()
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
          this.#unsettled.set(promise, { actor, client: this.#client, origin: captureLazily() })
        }
      },
      // One request may wake another, as when it frees a lock.
      before: (promise) => void (this.#client = this.#unsettled.get(promise)?.client ?? this.#clientOfStep),
      after: () => void (this.#client = this.#clientOfStep),
      settled: (promise) => void this.#unsettled.delete(promise),
    })
  }

  scheduled(event: PendingEvent): void {
    event.scheduledAt = this.steps.length - 1
    // A reply belongs to the client of its request.
    const isNew = event.actor.service !== undefined && !this.#clients.has(keyOf(event))
    if (isNew) this.#clients.set(keyOf(event), this.#client)
  }

  add(time: number, choice: Taken): void {
    const { action, actor, event } = choice
    const place = event?.kind === "reply" ? undefined : this.#placeIn(event?.stack)
    const client = event && this.#clients.get(keyOf(event))
    const isArrival = event?.kind === "request" && event.message.remote.service !== undefined
    this.#client = this.#clientOfStep = isArrival ? client ?? this.#nameOf(event) : client
    const sender = client && event.message?.remote.isReal ? `${actor.service} (${client})` : actor.name
    const text = textOf(choice, sender)
    // The driver of a kit is not the user's code, so its steps explain nothing.
    if (text === "" || (actor.isReliable && event?.message === undefined && place === undefined)) return
    const isFault = action !== "run" || (event.fate !== undefined && event.fate !== "partitioned")
    this.steps.push({ time, text, place, role: isFault ? "fault" : "step", choice, sender })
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

  /** A request is named after its client, with a number from the second on. */
  #nameOf(request: PendingEvent): string {
    const [{ name }, key] = [request.actor, keyOf(request)]
    const keys = getOrInsert(this.#requests, name, () => [])
    const number = keys.indexOf(key) + 1 || keys.push(key)
    return number === 1 ? name : `${name} #${number}`
  }

  #placeIn(stack: string | undefined): string | undefined {
    if (!this.#places.has(stack)) this.#places.set(stack, placeIn(stack))
    return this.#places.get(stack)
  }

  /** The stack of the latest `await` of an actor that has not completed, preferring the user's own code. */
  awaitOf(actor: Actor): string | undefined {
    const client = actor === currentActor() && actor.service !== undefined ? this.#client : undefined
    const own = [...this.#unsettled.values()]
      .filter((promise) => promise.actor === actor && (client === undefined || promise.client === client))
    const isInProject = (stack: string | undefined): boolean => this.#placeIn(stack)?.includes("node_modules") === false
    // A library that calls the user's code back has promises of its own, which the user's outer call awaits.
    const direct = this.#environment.hasServer
      ? own.findLast(({ origin }) => isInProject(synchronous(origin.stack)))
      : undefined
    return (direct ?? own.findLast(({ origin }) => isInProject(origin.stack)))?.origin.stack
  }
}
