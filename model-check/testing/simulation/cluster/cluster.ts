/**
 * The nodes of one execution, and the calls to them.
 *
 * @module
 */
import { type Actor, currentActor } from "../actor.ts"
import type { Controller } from "../controller.ts"
import { mixText } from "../hash.ts"
import { fingerprintAll, shown } from "../remote/payload.ts"
import { invalid } from "../simulation-error.ts"
import { atPlace, captureStack } from "../source-place.ts"
import { BudgetedTransport } from "./budgeted-transport.ts"
import { Host, type Settle, type Start } from "./host.ts"
import type { Peer, SimulatedNode } from "./node.ts"
import { SampledTransport } from "./sampled-transport.ts"
import type { Transport } from "./transport.ts"

/** In the plain schedule, nodes come after the processes and before the scenario. */
const FIRST_ORDER = 2 ** 16

const callText = ({ name }: Host, method: string, args: ReadonlyArray<unknown>): string =>
  `${name}.${method}(${args.map(shown).join(", ")})`

const outcomeText = (isError: boolean, value: unknown): string =>
  isError ? `throws ${shown(value)}` : value === undefined ? "done" : shown(value)

/** Creates nodes, and turns calls of their methods into packets. */
export class Cluster {
  readonly hosts = new Map<string, Host>()
  readonly transport: Transport
  readonly #controller: Controller
  #hasStarted = false

  constructor(controller: Controller) {
    this.#controller = controller
    this.transport = controller.sample === undefined
      ? new BudgetedTransport(controller, this.hosts)
      : new SampledTransport(controller, this.hosts, controller.sample)
  }

  /** The actors of the nodes that are up. */
  get running(): Array<Actor> {
    return Array.from(this.hosts.values(), ({ actor }) => actor).filter(({ status }) => status === "running")
  }

  add<Methods>(name: string, start: Start): SimulatedNode<Methods> {
    const host = new Host(this.#controller, name, FIRST_ORDER + this.hosts.size, start)
    this.hosts.set(name, host)
    return {
      name,
      remote: this.#peer(host, true),
      local: this.#peer(host, false),
      get instance() {
        return host.instance as Methods | undefined
      },
      crash: () => host.crash(),
      restart: () => {
        host.scheduleRestart()
        if (this.#hasStarted) host.boot()
      },
    }
  }

  /** Starts the nodes that have not started, or whose restart is pending. */
  boot(): void {
    this.#hasStarted = true
    for (const host of this.hosts.values()) host.boot()
  }

  /** Undoes the faults that last: the partition, and the downtime of nodes that the search has crashed. */
  recover(): void {
    this.transport.heal()
    if (this.#hasStarted) this.boot()
  }

  /** After a crash that the search chose, a node restarts at the same instant or at a later one. */
  crashed({ name }: Actor): void {
    const controller = this.#controller
    this.hosts.get(name)?.scheduleRestart(controller.pick(2) === 0 ? undefined : controller.agenda.delay())
  }

  #peer<Methods>(host: Host, isRemote: boolean): Peer<Methods> {
    const controller = this.#controller
    const call = (method: string, given: Array<unknown>): Promise<unknown> => {
      const caller = currentActor()
      if (caller?.environment !== controller || !this.#hasStarted) {
        throw (caller?.environment ?? controller).abort(invalid(
          `${host.name}.${method} is called${atPlace(captureStack())} before or after its execution; call it from a ` +
            "process or node, and keep no peer in a module",
        ))
      }
      const args = host.copy(given, method)
      return new Promise((resolve, reject) => {
        if (caller.status === "crashed") return
        const settle: Settle = (isError, value) => {
          if (caller.status !== "crashed") (isError ? reject : resolve)(value)
        }
        if (!controller.isScheduling) host.invoke(method, args, settle)
        else if (isRemote) this.#request(caller, host, method, args, settle)
        else this.#callLocally(caller, host, method, args, settle)
      })
    }
    return new Proxy(Object.create(null), {
      // Promises and serialisers probe any object for these members.
      get: (methods, key) =>
        typeof key === "symbol" || key === "then" || key === "toJSON"
          ? undefined
          : methods[key] ??= (...args: Array<unknown>) => call(key, args),
    })
  }

  #request(caller: Actor, callee: Host, method: string, args: Array<unknown>, settle: Settle): void {
    const controller = this.#controller
    const { agenda, isTraced, sample } = controller
    const serial = caller.nextSerial()
    const stack = controller.stack()
    const fail = (): void => settle(true, callee.unreachable())
    const mayRepeat = (sample?.rates ?? agenda.budgets).duplicate > 0
    const reply: Settle = (isError, value) => {
      if (caller.status === "crashed") return
      const label = isTraced ? outcomeText(isError, value) : ""
      const text = isTraced ? `${caller.name} ← ${callee.name}.${method}: ${label}` : ""
      // Only a search that can give `holds` needs to notice every difference between executions.
      const content = sample ? Number(isError) : fingerprintAll(0, [value])
      const deliver = (): void => settle(isError, value)
      this.transport.send({ kind: "reply", caller, callee, serial, content, stack, text, label, deliver, fail })
    }
    const text = isTraced ? `${caller.name} → ${callText(callee, method, args)}` : ""
    const content = mixText(sample ? callee.actor.id : fingerprintAll(callee.actor.id, args), method)
    const deliver = (): void => callee.invoke(method, mayRepeat ? callee.copy(args, method) : args, reply)
    this.transport.send({ kind: "request", caller, callee, serial, content, stack, text, label: method, deliver, fail })
  }

  #callLocally(caller: Actor, host: Host, method: string, args: Array<unknown>, settle: Settle): void {
    const controller = this.#controller
    const { now, trace } = controller
    const text = trace && callText(host, method, args)
    const called = trace?.note(host.actor, `${text} is called`, "call")
    host.invoke(method, args, (isError, value) => {
      if (trace !== undefined && trace.steps.at(-1) === called) trace.steps.pop()
      const since = controller.now > now ? `, called at ${now} ms` : ""
      trace?.note(host.actor, `${text}${since}: ${outcomeText(isError, value)}`, isError ? "call" : "note")
      // As an event, the result waits for a paused caller, and a loop of failing calls cannot hang the simulation.
      const run = (): void => settle(isError, value)
      controller.schedule({ kind: "task", actor: caller, serial: caller.nextSerial(), run, describe: () => "" })
    })
  }
}
