/**
 * Runs the shipped processes of two-phase commit in rounds, one transaction after another, under the crashes and
 * partitions that a reader of the home page injects. A message takes one round, and every participant votes yes.
 *
 * @module
 */
import { twoPhaseCommitProcesses } from "../../../src/commit/two-phase-commit/constructors.ts"
import { type AnyProcess, type Event, type Next, recovered, type Tagged } from "../../../src/system/process/process.ts"
import { react } from "../../../src/system/process/reaction.ts"

const COORDINATOR = "coordinator"
const PROCESSES = twoPhaseCommitProcesses(["p1", "p2"], "unbounded")

/** The rounds after which a timer fires. It exceeds a round trip, so only a fault causes a timeout. */
const TIMEOUT = 3

/** A message in flight. */
export interface Flight {
  readonly from: string
  readonly to: string
  readonly message: Tagged
}

/** A process, and the faults that the reader has injected into it. */
export interface LiveNode {
  readonly name: string
  readonly process: AnyProcess
  state: any
  /** The round in which each timer fires. */
  readonly timers: Map<string, number>
  isCrashed: boolean
  isPartitioned: boolean
}

/** How far a process has come. A participant is `uncertain` between its yes vote and the decision. */
export type Phase = "waiting" | "uncertain" | "committed" | "aborted"

/** The phase of a process. For a crashed one, it is what its log holds. */
export const phaseOf = ({ name, state }: LiveNode): Phase => {
  if (name === COORDINATOR) return state.committed ? "committed" : state.aborted ? "aborted" : "waiting"
  return state.decision !== "none" ? state.decision : state.vote === "yes" ? "uncertain" : "waiting"
}

const isDecided = (node: LiveNode): boolean => ["committed", "aborted"].includes(phaseOf(node))

/** A coordinator and two participants. */
export class LiveCommit {
  readonly nodes: ReadonlyArray<LiveNode> = PROCESSES.map(({ name, process }) => ({
    name,
    process,
    state: process.start.state,
    timers: new Map(),
    isCrashed: false,
    isPartitioned: false,
  }))
  inFlight: Array<Flight> = []
  /** The number of the current transaction, from 1. */
  transaction = 0
  #round = 0
  /** The participants that have timed out on the decision of this transaction. */
  readonly #overdue = new Set<LiveNode>()

  constructor() {
    this.#startTransaction()
  }

  /** Runs one round. The next transaction starts when all processes are up and have decided. */
  step(): void {
    this.#round++
    if (this.nodes.every((node) => !node.isCrashed && isDecided(node))) return this.#startTransaction()
    for (const flight of this.inFlight.splice(0).filter((flight) => this.arrives(flight))) {
      this.#handle(this.#node(flight.to), { _tag: "Message", message: flight.message }, flight.from)
    }
    for (const node of this.nodes.filter(({ isCrashed }) => !isCrashed)) {
      // A participant ignores this input unless it has been asked and has not voted.
      if (node.name !== COORDINATOR) this.#handle(node, { _tag: "Input", input: "vote", args: { yes: true } })
      for (const [timer, due] of node.timers) {
        if (due > this.#round) continue
        node.timers.delete(timer)
        this.#overdue.add(node)
        this.#handle(node, { _tag: "Timer", timer })
      }
    }
  }

  /** Whether a message will be delivered in the next round, unless the faults change. */
  arrives({ from, to }: Flight): boolean {
    return !this.#node(from).isPartitioned && !this.#node(to).isPartitioned && !this.#node(to).isCrashed
  }

  /** Crashes a process, which keeps only its log; or restarts it. */
  toggleCrash(name: string): void {
    const node = this.#node(name)
    node.isCrashed = !node.isCrashed
    if (!node.isCrashed) return this.#handle(node, { _tag: "Restart" })
    node.state = recovered(node.process, node.state)
    node.timers.clear()
  }

  /** Partitions a process from the others, or heals its partition. */
  togglePartition(name: string): void {
    const node = this.#node(name)
    node.isPartitioned = !node.isPartitioned
  }

  /** The situation, in a sentence or two. */
  get status(): string {
    const listed = (nodes: ReadonlyArray<LiveNode>): string =>
      new Intl.ListFormat("en").format(nodes.map(({ name }) => name === COORDINATOR ? "the coordinator" : name))
    const crashed = this.nodes.filter(({ isCrashed }) => isCrashed)
    const running = this.nodes.filter(({ isCrashed }) => !isCrashed)
    const blocked = running.filter((node) => phaseOf(node) === "uncertain" && this.#overdue.has(node))
    if (blocked.length > 0) return `Blocked: ${listed(blocked)} voted yes, and may neither commit nor abort alone.`
    if (crashed.length > 0 && running.every(isDecided)) return `Restart ${listed(crashed)} to continue.`
    const outcome = this.nodes.find(isDecided)
    if (outcome === undefined) {
      return this.nodes.some((node) => phaseOf(node) === "uncertain")
        ? "A participant that votes yes holds its locks until it learns the decision."
        : "The coordinator asks both participants to vote."
    }
    if (this.nodes.every(isDecided)) return `All processes have ${phaseOf(outcome)}.`
    return phaseOf(outcome) === "committed"
      ? "Both votes are yes, so the coordinator logs the commit and announces it."
      : "A crash or a timeout aborts the transaction."
  }

  #node(name: string): LiveNode {
    return this.nodes.find((node) => node.name === name)!
  }

  /** The processes handle a single transaction, so each one has new processes and an empty network. */
  #startTransaction(): void {
    this.transaction++
    this.inFlight = []
    this.#overdue.clear()
    for (const node of this.nodes) {
      node.timers.clear()
      this.#apply(node, node.process.start)
    }
  }

  #handle(node: LiveNode, event: Event, from?: string): void {
    const context = { now: this.#round, ...from !== undefined && { from } }
    const reaction = react(node.name, node.process, node.state, event, context)
    if (reaction._tag === "Next") this.#apply(node, reaction)
  }

  #apply(node: LiveNode, { commands, state }: Next<unknown>): void {
    node.state = state
    for (const command of commands) {
      if (command._tag === "Send") this.inFlight.push({ from: node.name, to: command.to, message: command.message })
      else if (command._tag === "SetTimer") node.timers.set(command.timer, this.#round + TIMEOUT)
      else if (command._tag === "CancelTimer") node.timers.delete(command.timer)
    }
  }
}
