/**
 * The failover of a Redis server to an asynchronous replica, on one real server.
 *
 * The replica has a prefix of the primary's writes. So the primary keeps the writes that the replica may lack, and a
 * failover undoes a suffix of them (`undo-log.ts`). Expiry is no such write, since the replica would expire the key too.
 *
 * @module
 */
import { counted } from "../../report/text/count.ts"
import type { Actor, Lane, PendingMessage } from "../base/actor.ts"
import type { Controller } from "../remote/controller.ts"
import type { Facts } from "../scheduling/facts.ts"
import type { Replicated } from "../scheduling/failovers.ts"
import { nameOf, simulatedWaitOf } from "./commands.ts"
import type { Command } from "./driver.ts"
import type { Scripts } from "./scripts.ts"
import type { Server } from "./server.ts"
import type { Effect, Image } from "./undo-log.ts"

/** The part of `backend.ts` that is needed here. */
interface Backend {
  readonly scripts: Scripts
  enqueue(job: () => Promise<unknown>, settled: () => void): void
}

/** A connection that writes. */
export interface Writer {
  readonly server: Server
  /** The sender of its current request. */
  readonly caller: Actor | undefined
}

interface Write extends Writer, Pick<Effect, "commands"> {
  readonly images: ReadonlyArray<Image>
  readonly time: number
}

const ONE_PRIMARY =
  "A failover has no downtime, and there are never two primaries. It keeps the writes of the setup, " +
  "and those that are older than faults.maxDelay."

const WAIT_CONFIRMS = "A failover keeps every write that WAIT has confirmed. Redis guarantees that only if the " +
  "replica that it promotes is one of those that have acknowledged the write."

/** The position of the first `WAIT` that could time out, or -1. In a transaction, it returns immediately. */
const blockingWaitIn = (commands: ReadonlyArray<Command>, startsInTransaction: boolean, facts: Facts): number => {
  let isInTransaction = startsInTransaction
  return commands.findIndex((command) => {
    const name = nameOf(command)
    isInTransaction = name === "MULTI" || (isInTransaction && name !== "EXEC" && name !== "DISCARD")
    const wait = simulatedWaitOf(command, facts)
    return !isInTransaction && wait !== undefined && wait.replicas > 0 && wait.timeout > 0
  })
}

/** The server at one address, in an execution that has a budget of failovers. */
export class Primary implements Replicated {
  readonly remote: Actor
  /** The number of its failovers. */
  generation = 0
  /** The digests of the scripts that it has got since its last failover. Absent before the first. */
  scripts: Set<string> | undefined
  /** The option of `world.server`. It is absent if the scenario leaves it open. */
  demotes: boolean | undefined = false
  readonly #network: Controller
  readonly #backend: Backend
  /** The writes of this generation. */
  readonly #log: Array<Write> = []
  /** The length of the log after the last write of each connection. */
  readonly #offsets = new Map<Writer, number>()
  /** How many writes of the log the replica is known to have. */
  #confirmed = 0
  readonly #listeners: Array<(isDemoted: boolean) => void> = []

  constructor(network: Controller, backend: Backend, remote: Actor) {
    this.#network = network
    this.#backend = backend
    this.remote = remote
    network.agenda.failovers.servers.push(this)
  }

  /** Whether the execution is between its setup and its final check. */
  get isInSteps(): boolean {
    return this.#network.isScheduling
  }

  /** Whether a write could still be lost. */
  get isRecording(): boolean {
    return this.isInSteps && this.#network.agenda.budgets.failover > 0
  }

  get unconfirmed(): number {
    const { budgets: { maxDelay }, now } = this.#network.agenda
    const log = this.#log
    while (this.#confirmed < log.length && log[this.#confirmed].time + maxDelay < now) this.#confirmed++
    return log.length - this.#confirmed
  }

  /** Calls a listener, which must cut a connection unless the old primary keeps it, at the next failover. */
  onFailover(listener: (isDemoted: boolean) => void): void {
    this.#listeners.push(listener)
  }

  record(writer: Writer, { commands, hasWaited, images }: Effect): void {
    if (hasWaited) {
      this.#confirmed = Math.max(this.#confirmed, this.#offsets.get(writer) ?? 0)
      this.#network.assume(WAIT_CONFIRMS)
    }
    if (images === undefined) return
    const { caller, server } = writer
    this.#offsets.set(writer, this.#log.push({ caller, server, commands, images, time: this.#network.now }))
  }

  /** Lets the search decide whether a `WAIT` among some commands times out. Returns its position, or -1. */
  lagsAt(commands: ReadonlyArray<Command>, isInTransaction: boolean, caller: Actor): number {
    const [network, { failovers }] = [this.#network, this.#network.agenda]
    const mayLag = this.isRecording && failovers.lag !== "over" && !caller.isReliable
    const position = mayLag ? blockingWaitIn(commands, isInTransaction, network.facts) : -1
    if (position < 0 || (failovers.lag === "possible" && network.pick(2) === 0)) return -1
    failovers.lag = "over"
    network.injected("late", caller.service ?? caller.name)
    network.trace?.note(this.remote, `FAULT the replica of ${this.remote.name} lags`, "fault")
    return position
  }

  failOver(lost: number): void {
    const [network, { remote }] = [this.#network, this]
    const undone = this.#log.splice(0).slice(lost === 0 ? Infinity : -lost)
    this.#confirmed = 0
    this.#offsets.clear()
    this.generation++
    this.scripts = new Set()
    network.agenda.failovers.lag = "possible"
    network.assume(ONE_PRIMARY)
    const losses = lost === 0 ? "no write" : counted(lost, "write")
    network.trace?.note(remote, `FAULT ${remote.name} fails over, and loses ${losses}`, "fault")
    for (const write of undone) network.trace?.note(remote, `  undone: ${this.#described(write)}`, "fault")
    const isDemoted = this.#keepsConnections()
    if (isDemoted) {
      network.trace?.note(remote, "  the old primary becomes a replica, and keeps its connections", "fault")
    }
    // First, so that no subscriber or blocked command sees the keys come back.
    for (const cut of this.#listeners.splice(0)) cut(isDemoted)
    this.#backend.enqueue(async () => {
      for (const { images, server } of undone.toReversed()) await server.revert(images)
    }, network.holdStep())
  }

  /**
   * Tells a client that its connection has ended, after the replies that the old primary has sent. Each of these may
   * also not have left it.
   */
  announce(actor: Actor, replies: Lane, run: () => void): PendingMessage {
    const { remote } = this
    for (const { message } of replies) message!.isAbandoned = true
    const label = (): string => "the connection closes"
    const event: PendingMessage = {
      kind: "reply",
      actor,
      serial: actor.nextSerial(),
      lane: replies,
      describe: (name = actor.name) => `${name} ← ${remote.name}: ${label()}`,
      message: { remote, ordinal: 0, label, lose: undefined },
      run,
    }
    this.#network.schedule(event)
    return event
  }

  /** Even where a planned failover demotes the primary, a crash closes its connections. */
  #keepsConnections(): boolean {
    const network = this.#network
    if (this.demotes === false || this.#listeners.length === 0) return false
    if (this.demotes) return network.pick(2) === 0
    network.reliedOn("demotes", this.remote.name)
    return network.facts.pass === "demotes"
  }

  #described({ caller, commands }: Write): string {
    const text = commands.map((command) => this.#backend.scripts.describe(command)).join("; ")
    return `${caller?.name ?? "the scenario"} → ${this.remote.name}: ${text}`
  }
}
