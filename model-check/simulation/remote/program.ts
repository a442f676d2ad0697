/**
 * Processes that share memory, such as a pool, and so crash together: the others would wait for the connections and
 * locks that the crashed one holds there.
 *
 * @module
 */
import { AsyncLocalStorage } from "node:async_hooks"
import type { Server } from "node:net"
import { type Actor, owningActor } from "../base/actor.ts"
import { invalid } from "../base/simulation-error.ts"
import type { Controller } from "./controller.ts"

/** How a process takes the crash of its program. Other actors have no part in it. */
export type Role = (actor: Actor) => "crashes" | "must run" | undefined

/** The fields of `process` that a started program has to itself. */
export type Invocation = Pick<NodeJS.Process, "argv" | "env">

const context = new AsyncLocalStorage<Program>()
const owners = new WeakMap<Actor, Program>()

/** The program whose code the scenario is running, such as a loop that a module has started in the setup. */
export const programOf = (actor: Actor): Program | undefined =>
  actor.kind === "scenario" ? owners.get(actor) ?? context.getStore() : undefined

/** The program whose code is running, even if that is outside the simulation. */
export const currentProgram = (): Program | undefined => context.getStore()

/** Like {@link currentProgram}, but also within a request to a started program. */
export const owningProgram = (): Program | undefined => {
  const actor = owningActor()
  return (actor && owners.get(actor)) ?? currentProgram()
}

/** The invocation of the started program whose code is running, be it in its start-up or in a request. */
export const currentInvocation = (): Invocation | undefined => owningProgram()?.invocation

/** Crashes a process because another has crashed. */
export const crashWith = (network: Controller, actor: Actor, first: Actor): void => {
  network.assume("Processes that share a result of world.load, or a connection, are one program, and crash together.")
  network.trace?.note(actor, `${actor.name} crashes with ${first.name}, whose program it shares`)
  network.crash(actor)
}

/** One result of `world.load` or `world.start`. */
export class Program {
  /** The process whose crash has ended it. */
  crashedBy: Actor | undefined
  /** Under `world.start`, receives each HTTP server that would listen on a port. */
  listens: ((server: Server) => void) | undefined
  /** Under `world.start`, the name of this instance in traces. */
  name: string | undefined
  /** Present under `world.start`. */
  invocation: Invocation | undefined
  readonly #network: Controller
  readonly #roleOf: Role
  readonly #processes = new Set<Actor>()
  readonly #listeners: Array<(first: Actor) => void> = []

  constructor(network: Controller, roleOf: Role) {
    this.#network = network
    this.#roleOf = roleOf
  }

  /** Whether it runs from its entry point. */
  get isStarted(): boolean {
    return this.listens !== undefined
  }

  /** The actor that has loaded it, as long as that execution lasts. */
  get scenario(): Actor | undefined {
    return this.#network.isOver ? undefined : this.#network.scenario
  }

  /** Runs code whose timers and connections end with the program. */
  run<A>(code: () => A): A {
    return context.run(this, code)
  }

  /** Notes that all code of an actor is its own, even a callback that runs in another asynchronous context. */
  own(actor: Actor): void {
    owners.set(actor, this)
  }

  onCrash(listener: (first: Actor) => void): void {
    this.#listeners.push(listener)
  }

  /** Adds an actor, if it is a process. */
  join(actor: Actor | undefined): void {
    if (actor === undefined || this.#processes.has(actor) || this.#roleOf(actor) === undefined) return
    this.#processes.add(actor)
    actor.isInProgram = true
    if (this.crashedBy !== undefined) return this.#follow(actor, this.crashedBy)
    actor.onCrash(() => this.crash(actor))
  }

  /** Ends its processes, timers and connections, because an actor has crashed. */
  crash(first: Actor): void {
    if (this.crashedBy !== undefined) return
    this.crashedBy = first
    for (const other of this.#processes) this.#follow(other, first)
    if (this.#listeners.length > 0) this.#network.touchShared()
    for (const listener of this.#listeners) listener(first)
  }

  #follow(actor: Actor, first: Actor): void {
    const network = this.#network
    // Isolated processes are separate programs by declaration.
    if (actor.status === "crashed" || (network.isIsolated && actor.history !== first.history)) return
    if (this.#roleOf(actor) === "crashes") return crashWith(network, actor, first)
    if (actor.hasEnded) return
    const message = `${actor.label} uses the program in which ${first.name} has crashed`
    network.abort(invalid(`${message}; call world.load inside the process`))
  }
}
