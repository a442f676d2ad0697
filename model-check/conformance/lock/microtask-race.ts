/**
 * A race within one process. The simulation runs all microtasks of a step in Node's order, so it finds no window between
 * two `await`s of a lock. Here the search chooses the microtask of one caller's action at which another action starts.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import { currentExecution } from "../../simulation/execution/execution.ts"
import type { World } from "../../simulation/index.ts"
import { clientName } from "../kit/store-clients.ts"
import type { WatchedCall } from "../kit/watchdog.ts"

/** What a client can do in a race. */
export type Verb = "acquire" | "release" | "abort"

/** The position of a client's script, and what that client does. */
type Action = readonly [client: number, verb: Verb]

/** The second action waits for the first to start. Each client of a race has one turn. */
export type Race = readonly [first: Action, second: Action]

/** How many microtasks are tried from the start of the first action. */
export const MICROTASKS = 64

/** How many are tried from the end of a release, which may have waited for a timer. */
const MICROTASKS_AFTER_RELEASE = 4

const VERBS = { acquire: "arrives", release: "releases", abort: "gives up" }

const described = ([client, verb]: Action): string => `${clientName(client)} ${VERBS[verb]}`

/** Describes a race for the report. */
export const describeRace = ([first, second]: Race): string => `${described(second)} just after ${described(first)}`

const matches = ([client, verb]: Action, id: string, other: Verb): boolean =>
  clientName(client) === id && verb === other

/** Times the two actions of a race in one execution. */
export class MicrotaskRace {
  readonly #world: World
  readonly #race: Race
  readonly #start = Promise.withResolvers<void>()
  /** The promise that the lock has returned for the first client's latest call. */
  #lastCall: Promise<unknown> | undefined
  #isDecided = false

  constructor(world: World, race: Race) {
    this.#world = world
    this.#race = race
  }

  /** Shows the race the lock's own promises. Those of the kit settle some microtasks later, when a window has closed. */
  watching(call: WatchedCall): WatchedCall {
    return (id, method, invoke) =>
      call(id, method, () => {
        const result = invoke()
        const mayRelease = method === "release" || method === "withLock"
        if (mayRelease && matches(this.#race[0], id, "release") && result instanceof Promise) this.#lastCall = result
        return result
      })
  }

  /** Performs an action of a client: immediately, unless it is the second of the race. */
  perform<A>(id: string, verb: Verb, action: () => Promise<A>): Promise<A> {
    const [first, second] = this.#race
    if (matches(first, id, verb)) this.#start.resolve()
    return matches(second, id, verb) && !this.#isDecided ? this.#performSecond(action) : action()
  }

  /** Records the end of a client's script. If it never got the lock, nobody must wait for its release. */
  ended(id: string): void {
    if (matches(this.#race[0], id, "release")) this.#start.resolve()
  }

  async #performSecond<A>(action: () => Promise<A>): Promise<A> {
    const [first] = this.#race
    this.#isDecided = true
    // This continues ahead of all microtasks that the first action queues.
    await this.#start.promise
    const choice = currentExecution().pick(MICROTASKS + (first[1] === "release" ? MICROTASKS_AFTER_RELEASE : 0))
    const isAfterEnd = choice >= MICROTASKS
    const microtasks = choice % MICROTASKS
    try {
      if (isAfterEnd) await this.#lastCall
    } catch {
      // Its caller reports the error.
    }
    for (let passed = 0; passed < microtasks; passed++) await undefined
    const event = isAfterEnd ? `the release of ${clientName(first[0])} has ended` : described(first)
    this.#world.note(`${microtasks === 0 ? "immediately" : counted(microtasks, "microtask")} after ${event}:`)
    return action()
  }
}
