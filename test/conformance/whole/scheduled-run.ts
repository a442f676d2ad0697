/**
 * Runs a system as a schedule has it: each of its processes is one of the operating system, with its log on the disk. Whether a message arrives, and when a clock goes
 * on, is up to the schedule. So the same happens in each run, however busy the machine is.
 *
 * @module
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { setTimeout as pause } from "node:timers/promises"
import { HistoryRecorder } from "../../../model-check/oracle/index.ts"
import type { Player, Players } from "./players.ts"

/** Which process of which schedule a player is. */
export interface ProcessSettings {
  readonly schedule: string
  readonly isBroken: boolean
  readonly name: string
  readonly directory: string
  /** Whether it has lost its disk, and is to run all the same. */
  readonly acceptDataLoss?: boolean
}

/** A message on its way. */
export interface Mail {
  readonly from: string
  readonly to: string
  readonly message: { readonly _tag: string; readonly [field: string]: any }
}

/** What becomes of some messages. Of several rules that concern one, the last counts. */
interface Rule {
  readonly concerns: (mail: Mail) => boolean
  readonly becomes: (deliver: () => void) => void
}

/** How a schedule is run. */
export interface RunSettings {
  /** Its name. */
  readonly schedule: string
  readonly isBroken: boolean
  /** Those that run from the beginning. */
  readonly processes: ReadonlyArray<string>
  /** For so many milliseconds something is waited for. */
  readonly patience: number
}

/** A system that runs as a schedule has it. */
export class ScheduledRun implements AsyncDisposable {
  readonly #players: Players
  readonly #settings: Omit<ProcessSettings, "name">
  /** Whether the rule is broken. */
  readonly isBroken: boolean
  readonly #running = new Map<string, Player>()
  readonly #lives = new Map<string, number>()
  readonly #patience: number
  #rules: ReadonlyArray<Rule> = []
  #now = 0
  /** What the clients were answered. */
  readonly history = new HistoryRecorder<any, any>({ clock: () => this.#now })

  private constructor(players: Players, { isBroken, patience, schedule }: RunSettings) {
    this.#players = players
    this.#settings = { schedule, isBroken, directory: mkdtempSync(join(tmpdir(), "touchstone-schedule-")) }
    this.isBroken = isBroken
    this.#patience = patience
  }

  /** Starts the processes of a schedule. */
  static async start(players: Players, settings: RunSettings): Promise<ScheduledRun> {
    const run = new ScheduledRun(players, settings)
    await Promise.all(settings.processes.map((process) => run.begin(process)))
    return run
  }

  /** Starts a process, with what it has on its disk. */
  async begin(name: string, acceptDataLoss = false): Promise<void> {
    this.#lives.set(name, (this.#lives.get(name) ?? 0) + 1)
    const player = this.#players.take()
    this.#running.set(name, player)
    player.sent = (to, text) => this.#carry(name, to, text)
    await player.call("play", { ...this.#settings, name, acceptDataLoss } satisfies ProcessSettings)
  }

  /** Kills a process. What it has sent is still on its way. */
  async kill(name: string): Promise<void> {
    const player = this.#running.get(name)
    this.#running.delete(name)
    await player?.kill()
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
    return (this.#running.get(name) as Player).call(method, ...args)
  }

  /** Waits until a process is in such a state, and gives that. */
  async until(name: string, isSo: (state: any) => boolean): Promise<any> {
    const end = performance.now() + this.#patience
    while (true) {
      const state = await this.call(name, "state")
      if (isSo(state)) return state
      if (performance.now() > end) throw new Error(`${name} is never so: ${isSo}; it is ${JSON.stringify(state)}`)
      await pause(10)
    }
  }

  /** Time passes for all. The timers of those who are `late` have yet to fire. */
  async pass(ticks: number, late: ReadonlyArray<string> = []): Promise<void> {
    this.#now += ticks
    await Promise.all([...this.#running.keys()].map((name) => this.call(name, "move", ticks, late.includes(name))))
  }

  /** The clock of one process runs ahead of the others: its timers fire. */
  async hurry(name: string, ticks = 1): Promise<void> {
    await this.call(name, "move", ticks, false)
  }

  /** Messages are lost, until that is undone. */
  lose(concerns: Rule["concerns"]): () => void {
    return this.#rule({ concerns, becomes: () => {} })
  }

  /** Messages arrive twice, until that is undone. */
  repeat(concerns: Rule["concerns"]): () => void {
    return this.#rule({
      concerns,
      becomes: (deliver) => {
        deliver()
        deliver()
      },
    })
  }

  /** Messages stay on their way, until that is undone: then they arrive. */
  keep(concerns: Rule["concerns"]): () => void {
    const kept: Array<() => void> = []
    const undo = this.#rule({ concerns, becomes: (deliver) => void kept.push(deliver) })
    return () => {
      undo()
      for (const deliver of kept.splice(0)) deliver()
    }
  }

  /** The name of a client in the history: each of its lives has another one. */
  nameOf(client: string): string {
    return `${client}.${this.#lives.get(client) ?? 1}`
  }

  /** Lets a client do an operation, and records what comes of it. Who need not know that need not wait for it. */
  record(
    client: string,
    operation: { readonly _tag: string; readonly [field: string]: unknown },
    work: () => Promise<unknown>,
  ): Promise<unknown> {
    const late = pause(this.#patience, undefined, { ref: false }).then(() => {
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

  #carry(from: string, to: string, text: string): void {
    const mail = { from, to, message: JSON.parse(text).message }
    const deliver = () => this.#running.get(to)?.receive(from, text)
    const rule = this.#rules.findLast(({ concerns }) => concerns(mail))
    if (rule === undefined) deliver()
    else rule.becomes(deliver)
  }

  /** Ends all processes, and removes what they have written. */
  async [Symbol.asyncDispose](): Promise<void> {
    const players = [...this.#running.values()]
    this.#running.clear()
    await Promise.all(players.map((player) => this.#players.give(player)))
    rmSync(this.#settings.directory, { recursive: true, force: true })
  }
}
