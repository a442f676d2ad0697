/**
 * The machine on which a node runs: its disk, and one actor for each time that the node starts.
 *
 * @module
 */
import { Effect } from "effect"
import { types } from "node:util"
import { Actor, type PendingEvent } from "../actor.ts"
import { runFiber } from "../control/fibers.ts"
import type { Controller } from "../controller.ts"
import { SequenceHash } from "../hash.ts"
import { shown } from "../remote/payload.ts"
import { isThenable } from "../remote/reflection.ts"
import { invalid, isAssertion } from "../simulation-error.ts"
import { atPlace, captureStack } from "../source-place.ts"
import type { Disk } from "./node.ts"
import { snapshot } from "./snapshot.ts"

/** Receives the result or the error of a call. */
export type Settle = (isError: boolean, value: unknown) => void

/** Creates the object whose methods a node serves. */
export type Start = (context: { readonly disk: Disk }) => object

/** Runs one node. */
export class Host {
  readonly name: string
  /** The current incarnation: `new` while a restart is pending, and `crashed` if none is. */
  actor: Actor
  instance: object | undefined
  readonly #controller: Controller
  readonly #start: Start
  readonly #stored = new Map<string, unknown>()
  readonly #openCalls = new Set<Settle>()
  #restart: PendingEvent | undefined

  constructor(controller: Controller, name: string, order: number, start: Start) {
    this.name = name
    this.#controller = controller
    this.#start = start
    this.actor = new Actor(controller, "process", name, { history: new SequenceHash(), order, isDaemon: true })
  }

  /** The error of a call that the network or a crash has broken. Its stack would be costly, and show no user code. */
  unreachable(): Error {
    const limit = Error.stackTraceLimit
    Error.stackTraceLimit = 0
    const error = Object.assign(new Error(`${this.name} is unreachable`), { code: "ECONNRESET" })
    Error.stackTraceLimit = limit
    return error
  }

  /** Copies what the node receives, returns or stores. */
  copy<A>(value: A, use: string): A {
    return snapshot(value, (part) => {
      throw this.#invalid(
        `${this.name}.${use} passes ${part}${atPlace(captureStack())}; only data can be sent or stored`,
      )
    })
  }

  /** Starts the current incarnation now, unless it has started. */
  boot(): void {
    const { actor, name } = this
    if (actor.status !== "new") return
    if (this.#restart !== undefined) {
      this.#controller.cancel(this.#restart)
      this.#controller.trace?.note(actor, `${name} restarts`, "restart")
    }
    actor.status = "running"
    actor.onCrash(() => {
      this.instance = undefined
      for (const settle of this.#openCalls) settle(true, this.unreachable())
    })
    actor.dispatch(() => {
      const instance = this.#start({ disk: this.#diskOf(actor) })
      if (Object(instance) !== instance || isThenable(instance) || Effect.isEffect(instance)) {
        throw this.#invalid(`node ${name} starts as ${shown(instance)}; return an object with methods, synchronously`)
      }
      if (actor.status === "running") this.instance = instance
    })
  }

  /** Stops the node, and cancels a pending restart. */
  crash(): void {
    const { actor } = this
    if (actor.status === "crashed") return
    this.#controller.injected("crash", actor.name)
    this.#controller.trace?.add(this.#controller.now, { action: "crash", actor })
    this.#controller.crash(actor)
  }

  /** Schedules the next incarnation of a crashed node. */
  scheduleRestart(downtime?: PendingEvent["held"]): void {
    const { history, name, order, restarts, status } = this.actor
    if (status !== "crashed") return
    const actor = new Actor(this.#controller, "process", name, {
      history,
      order,
      restarts: restarts + 1,
      isDaemon: true,
    })
    this.actor = actor
    this.#restart = {
      kind: "start",
      actor,
      serial: actor.nextSerial(),
      held: downtime,
      run: () => this.boot(),
      describe: () => "",
    }
    this.#controller.schedule(this.#restart)
  }

  /** Runs a method as the node. */
  invoke(method: string, args: Array<unknown>, settle: Settle): void {
    const controller = this.#controller
    const { actor, instance, name } = this
    if (instance === undefined) return settle(true, this.unreachable())
    const body: unknown = Reflect.get(instance, method)
    if (typeof body !== "function") {
      return void this.#invalid(`${name}.${method} is called, but ${name} has no such method`)
    }

    const once: Settle = (isError, value) => void (this.#openCalls.delete(once) && settle(isError, value))
    const fail = (error: unknown): void => {
      // The caller might swallow it, as a retry loop does.
      if (isAssertion(error)) controller.threw(actor, error)
      once(true, error)
    }
    const finish = (result: unknown): void => {
      if (isThenable(result)) result.then(finish, fail)
      // Preempting a fiber at each operation would spend a swarm's budget inside nodes rather than between them.
      else if (Effect.isEffect(result)) {
        finish((controller.sample ? Effect.runPromise : runFiber)(result as Effect.Effect<unknown, unknown>))
      } else if (types.isGeneratorObject(result)) {
        this.#invalid(`${name}.${method} is a generator, which nothing would run; use an async function or Effect.gen`)
      } else once(false, this.copy(result, method))
    }
    const run = (): void => {
      try {
        finish(Reflect.apply(body, instance, args))
      } catch (error) {
        fail(error)
      }
    }
    this.#openCalls.add(once)
    // A search can pause an actor only before an event of its own.
    if (controller.isScheduling && (actor.isPaused || controller.agenda.budgets.pause > 0)) {
      const describe = (): string => `${name} handles ${method}`
      controller.schedule({ kind: "task", actor, serial: actor.nextSerial(), run, describe })
    } else actor.enter(run)
  }

  /** Code that continues after its node has crashed must leave no trace. */
  #diskOf(actor: Actor): Disk {
    const stored = this.#stored
    return {
      get: <Value>(key: string) => this.copy(stored.get(key) as Value | undefined, "disk.get"),
      set: (key, value) => void (actor.hasEnded || stored.set(key, this.copy(value, "disk.set"))),
      delete: (key) => void (actor.hasEnded || stored.delete(key)),
    }
  }

  #invalid(message: string): Error {
    return this.#controller.abort(invalid(message))
  }
}
