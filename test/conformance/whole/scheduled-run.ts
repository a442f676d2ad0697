/**
 * Runs a system under a schedule. Each node is an OS process with its log on disk. The schedule controls message
 * delivery and clocks, so runs are reproducible however busy the machine is.
 *
 * @module
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { HistoryRecorder } from "../../../model-check/oracle/index.ts"
import type { HostPool, NodeHost } from "./host-pool.ts"

/** Identifies the node that a host runs. */
export interface ProcessSettings {
  readonly schedule: string
  readonly isBroken: boolean
  readonly name: string
  readonly directory: string
  /** Whether it may start although it has lost its disk. */
  readonly acceptDataLoss?: boolean
}

/** A message in flight. */
export interface Envelope {
  readonly from: string
  readonly to: string
  readonly message: { readonly _tag: string; readonly [field: string]: any }
}

/** A delivery rule for matching messages. The last matching rule wins. */
interface Rule {
  readonly concerns: (envelope: Envelope) => boolean
  readonly handle: (deliver: () => void) => void
}

/** The settings of a run. */
export interface RunSettings {
  /** The name of the schedule. */
  readonly schedule: string
  readonly isBroken: boolean
  /** The processes that run from the start. */
  readonly processes: ReadonlyArray<string>
  /** The timeout of each wait, in milliseconds. */
  readonly timeout: number
}

/** A running system that a schedule controls. */
export class ScheduledRun implements AsyncDisposable {
  readonly #hosts: HostPool
  readonly #settings: Omit<ProcessSettings, "name">
  /** Whether the seeded bug is active. */
  readonly isBroken: boolean
  readonly #running = new Map<string, NodeHost>()
  readonly #incarnations = new Map<string, number>()
  readonly #timeout: number
  #rules: ReadonlyArray<Rule> = []
  #now = 0
  /** The clients' history. */
  readonly history = new HistoryRecorder<any, any>({ clock: () => this.#now })

  private constructor(hosts: HostPool, { isBroken, timeout, schedule }: RunSettings) {
    this.#hosts = hosts
    this.#settings = { schedule, isBroken, directory: mkdtempSync(join(tmpdir(), "touchstone-schedule-")) }
    this.isBroken = isBroken
    this.#timeout = timeout
  }

  /** Starts the processes of a schedule. */
  static async start(hosts: HostPool, settings: RunSettings): Promise<ScheduledRun> {
    const run = new ScheduledRun(hosts, settings)
    await Promise.all(settings.processes.map((process) => run.begin(process)))
    return run
  }

  /** Starts a process, which recovers from its disk. */
  async begin(name: string, acceptDataLoss = false): Promise<void> {
    this.#incarnations.set(name, (this.#incarnations.get(name) ?? 0) + 1)
    const host = this.#hosts.take()
    this.#running.set(name, host)
    host.sent = (to, text) => this.#route(name, to, text)
    await host.call("play", { ...this.#settings, name, acceptDataLoss } satisfies ProcessSettings)
  }

  /** Kills a process. Messages that it has sent stay in flight. */
  async kill(name: string): Promise<void> {
    const host = this.#running.get(name)
    this.#running.delete(name)
    await host?.kill()
  }

  /** Kills a process, and starts it again. */
  async restart(name: string, { losesDisk = false }: { readonly losesDisk?: boolean } = {}): Promise<void> {
    await this.kill(name)
    if (losesDisk) {
      for (const end of ["", "-wal", "-marker"]) {
        rmSync(join(this.#settings.directory, `${name}.sqlite${end}`), { force: true })
      }
    }
    await this.begin(name, losesDisk)
  }

  /** Calls a method of a process: see `scheduled-process.ts`. */
  call(name: string, method: string, ...args: ReadonlyArray<unknown>): Promise<any> {
    return (this.#running.get(name) as NodeHost).call(method, ...args)
  }

  /** Waits until a process's state satisfies a predicate, and returns that state. */
  async until(name: string, matches: (state: any) => boolean): Promise<any> {
    const end = performance.now() + this.#timeout
    while (true) {
      const state = await this.call(name, "state")
      if (matches(state)) return state
      if (performance.now() > end) throw new Error(`${name} never satisfies ${matches}; it is ${JSON.stringify(state)}`)
      await pause(10)
    }
  }

  /** Advances all clocks. The timers of the `late` processes do not fire yet. */
  async pass(ticks: number, late: ReadonlyArray<string> = []): Promise<void> {
    this.#now += ticks
    await Promise.all([...this.#running.keys()].map((name) => this.call(name, "move", ticks, late.includes(name))))
  }

  /** Advances only one process's clock, and fires its due timers. */
  async advanceClock(name: string, ticks = 1): Promise<void> {
    await this.call(name, "move", ticks, false)
  }

  /** Drops matching messages until the returned function is called. */
  lose(concerns: Rule["concerns"]): () => void {
    return this.#rule({ concerns, handle: () => {} })
  }

  /** Duplicates matching messages until the returned function is called. */
  duplicate(concerns: Rule["concerns"]): () => void {
    return this.#rule({
      concerns,
      handle: (deliver) => {
        deliver()
        deliver()
      },
    })
  }

  /** Holds matching messages until the returned function is called, which delivers them. */
  hold(concerns: Rule["concerns"]): () => void {
    const held: Array<() => void> = []
    const undo = this.#rule({ concerns, handle: (deliver) => void held.push(deliver) })
    return () => {
      undo()
      for (const deliver of held.splice(0)) deliver()
    }
  }

  /** A client's name in the history, which differs for each incarnation. */
  nameOf(client: string): string {
    return `${client}.${this.#incarnations.get(client) ?? 1}`
  }

  /** Runs and records a client's operation. The returned promise may safely be ignored. */
  record(client: string, operation: unknown, work: () => Promise<unknown>): Promise<unknown> {
    const late = pause(this.#timeout, undefined, { ref: false }).then(() => {
      throw new Error(`${client} is not answered: ${JSON.stringify(operation)}`)
    })
    const answered = Promise.race([this.history.run(this.nameOf(client), operation, work), late])
    answered.catch(() => {})
    return answered
  }

  #rule(rule: Rule): () => void {
    this.#rules = [...this.#rules, rule]
    return () => {
      this.#rules = this.#rules.filter((other) => other !== rule)
    }
  }

  #route(from: string, to: string, text: string): void {
    const envelope = { from, to, message: JSON.parse(text).message }
    const deliver = () => this.#running.get(to)?.receive(from, text)
    const rule = this.#rules.findLast(({ concerns }) => concerns(envelope))
    if (rule === undefined) deliver()
    else rule.handle(deliver)
  }

  /** Stops all nodes, and deletes their files. */
  async [Symbol.asyncDispose](): Promise<void> {
    const hosts = [...this.#running.values()]
    this.#running.clear()
    await Promise.all(hosts.map((host) => this.#hosts.release(host)))
    rmSync(this.#settings.directory, { recursive: true, force: true })
  }
}
