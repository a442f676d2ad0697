/**
 * The faults `skew` and `jump`. Each *machine* has a wall clock of its own, which is either right or off by `maxSkew`.
 * All wrong clocks of an execution err in the same direction, so no two readings ever disagree by more than that.
 *
 * The search decides at a reading, so a machine that never reads the date adds no schedule.
 *
 * @module
 */
import type { Actor, Environment } from "../base/actor.ts"
import type { SimulatedFault } from "../base/simulated-fault.ts"
import { captureStack, placeIn } from "../base/source-place.ts"
import type { Trace } from "../reporting/trace.ts"
import type { Agenda } from "../scheduling/agenda.ts"

/** The part of an execution that is needed here. */
interface Network extends Environment {
  readonly agenda: Agenda
  readonly trace: Trace | undefined
  readonly isSetUp: boolean
  pick(count: number, fault: SimulatedFault["kind"]): number
  injected(kind: SimulatedFault["kind"], target: string): void
}

/** Tells where code runs. */
interface Machines {
  readonly isNode: (actor: Actor) => boolean
  /** The program to which the running code belongs, if any. */
  readonly owningProgram: () => { readonly isStarted: boolean; readonly name: string | undefined } | undefined
}

const LOADED = "the loaded program"

const SHARED =
  "The setup calls world.load, so all processes and handlers share one clock; to give a process its own, " +
  "call world.load only inside processes, or use world.start."

const OFFSETS =
  "A wrong clock is off by exactly faults.maxSkew, and does not drift. Servers and fakes have the right time. " +
  "A date that a module saved before the simulation is never wrong, even if performance.now advances it."

interface Clock {
  offset: number
  /** The offset at its first reading. */
  readonly origin: number
}

/** Whose clock the running code reads instead of its actor's, and whether that may go wrong there. */
interface Reader {
  readonly actor: Actor | undefined
  readonly mayFail: boolean
}

/** The wall clocks of an execution that has a budget for them. */
export class WallClocks {
  /** Whether the setup has loaded a program, whose memory any process or handler may use. */
  isShared = false
  /** The choices that programs have made while the setup started them. */
  setupChoices = 0
  /** Describes the first reading of the scenario itself, which has the right time. Only a traced execution has it. */
  scenarioReading: string | undefined
  readonly #network: Network
  readonly #machines: Machines
  /** By the name of their machine, which outlives a crash. */
  readonly #clocks = new Map<string, Clock>()
  /** The offset of every wrong clock, or 0 before the first fault. */
  #error = 0
  #reader: Reader | undefined

  constructor(network: Network, machines: Machines) {
    this.#network = network
    this.#machines = machines
  }

  get hasFailed(): boolean {
    return this.#error !== 0
  }

  /** How far a clock may be ahead, in milliseconds. */
  get lead(): number {
    return Math.max(0, this.#error)
  }

  /** Whether the running code is the scenario's own, and could compare its date with that of a machine. */
  isScenario(actor: Actor): boolean {
    return this.#reader === undefined && actor.kind === "scenario" && this.#machineOf(actor) === undefined
  }

  /** Runs synchronous code on the clock of an actor, or else of the running one. */
  reading<A>(reader: Reader, code: () => A): A {
    const outer = this.#reader
    this.#reader = reader
    try {
      return code()
    } finally {
      this.#reader = outer
    }
  }

  /** The offset of a reading of the date. */
  offsetOf(actor: Actor): number {
    return this.#read(actor, true)?.offset ?? 0
  }

  /** The offset of `performance.timeOrigin` and of `process.hrtime`, which a later jump leaves alone. */
  originOf(actor: Actor): number {
    return this.#read(actor, false)?.origin ?? 0
  }

  #read(running: Actor, seesJumps: boolean): Clock | undefined {
    const network = this.#network
    const { actor = running, mayFail = true } = this.#reader ?? {}
    const machine = this.#machineOf(actor)
    if (machine === undefined) return undefined
    const clock = this.#clocks.get(machine)
    if (!mayFail || actor.status === "crashed" || !(network.isScheduling || network.phase === "setup")) return clock
    if (clock !== undefined) {
      if (seesJumps) clock.offset = this.#after("jump", actor, machine, clock.offset)
      return clock
    }
    const offset = this.#after("skew", actor, machine, 0) || this.#after("jump", actor, machine, 0)
    return this.#clocks.getOrInsert(machine, { offset, origin: offset })
  }

  /** Lets the search decide on a fault, and returns the offset afterwards. */
  #after(fault: "skew" | "jump", actor: Actor, machine: string, offset: number): number {
    const network = this.#network
    const { budgets } = network.agenda
    // How often a setup reads the date may depend on real time.
    if (budgets[fault] === 0 || (fault === "jump" && !network.isScheduling)) return offset
    const others = this.hasFailed ? [this.#error - offset] : [budgets.maxSkew, -budgets.maxSkew]
    const index = network.pick(1 + others.length, fault)
    if (!network.isSetUp) this.setupChoices++
    if (index === 0) return offset
    const next = others[index - 1]
    this.#error ||= next
    budgets[fault]--
    network.injected(fault, machine)
    const change = fault === "skew"
      ? `is ${budgets.maxSkew} ms ${next > 0 ? "ahead" : "behind"}`
      : `jumps ${next > offset ? "forward" : "back"} by ${budgets.maxSkew} ms`
    network.trace?.note(actor, `FAULT the clock of ${machine} ${change}`, "fault", placeIn(captureStack()))
    return next
  }

  /** States the assumptions of this execution. It is called when the first step is next. */
  started(): void {
    this.#network.assume(OFFSETS)
    if (this.isShared) this.#network.assume(SHARED)
  }

  /** There is none for code that has the right time. */
  #machineOf(actor: Actor): string | undefined {
    const { isReliable, kind, name, service } = actor
    if (kind === "remote" && service === undefined) return undefined
    const program = kind === "scenario" || service !== undefined ? this.#machines.owningProgram() : undefined
    if (program?.isStarted) return program.name
    if (kind === "scenario") return program && LOADED
    const isFake = isReliable && service !== undefined
    if (this.isShared && !isFake && !this.#machines.isNode(actor)) return LOADED
    return isReliable ? undefined : service ?? name
  }
}
