/**
 * Schedules a direct walk of a system: first under a fault mix, then in a fair suffix without faults.
 *
 * Unless the mix disturbs it, the system runs as in production: messages are delivered first, and then the timer
 * that was set longest ago fires. So heartbeats keep a leader in office, and a walk gets deep into the protocol.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { DirectStep, DirectWalker } from "./direct-walker.ts"
import type { FaultMix } from "./fault-mix.ts"
import { FaultyNetwork, linkOf, OFFSETS } from "./faulty-network.ts"
import { draw, type Random } from "./random.ts"
import { hashOf } from "./rendezvous.ts"

/** A model may have an action with this name that ends all faults. The fair suffix takes it first. */
export const STABILIZE = "stabilize"
/** The actions that end a fault. */
export const RECOVERIES = ["restart", "replace", "resume", "heal", "healLink"]
/**
 * Makes some kinds of input rare. Each walk picks one of these probabilities for each kind. When the scheduler tries an
 * input, it admits that kind with this probability.
 */
const INPUT_RATES = [1, 1, 0.2, 0.01]
/** A crash is this many times likelier just after an input, because inputs are rare and start new work. */
const CRASH_AFTER_INPUT = 4
/** The fair suffix fires a timer after at most this many other steps. */
const PATIENCE = 64

/** Returns the process that handles a delivery, a timeout or an input. */
export const actorOf = (step: DirectStep): string =>
  linkOf(step)?.to ?? Object(step.parameters["timer"]).process ?? step.name.split(".")[0]

/** The actions of a system that are neither faults nor steps of the network, the timers or a recovery. */
export const inputsOf = ({ actions }: AnyModel): ReadonlyArray<string> => {
  const scheduled = new Set([STABILIZE, "deliver", "timeout", "tick", ...RECOVERIES])
  return Object.keys(actions).filter((name) => actions[name].fault === undefined && !scheduled.has(name))
}

/** Schedules the walks of one walker. */
export class FaultMixScheduler {
  readonly #walker: DirectWalker
  readonly #processes: ReadonlyArray<string>
  readonly #faults: ReadonlyArray<string>
  readonly #crashesInStep: ReadonlyArray<string>
  readonly #inputs: ReadonlyArray<string>
  /** Maps each input to a hash of its name without digits. So `c1.ask` and `c2.ask` get the same hash. */
  readonly #kinds: ReadonlyMap<string, number>

  constructor(model: AnyModel, walker: DirectWalker) {
    const { actions, processes = [] } = model
    const names = Object.keys(actions)
    this.#walker = walker
    this.#processes = processes
    // Include the action `timeout`, because a timeout that wrongly suspects a process counts as a fault.
    this.#faults = names.filter((name) => actions[name].fault === "alone" || name === "timeout")
    this.#crashesInStep = names.filter((name) => actions[name].fault === "in a step")
    this.#inputs = inputsOf(model)
    this.#kinds = new Map(this.#inputs.map((name) => [name, hashOf("input", name.replace(/\d+/g, ""))]))
  }

  /** Continues the walk under a mix, up to this length. */
  disturb(random: Random, mix: FaultMix, length: number): void {
    const walker = this.#walker
    const network = new FaultyNetwork(walker, this.#processes, random, mix)
    const preference = (input: string, round: number): number =>
      draw(mix.inputSeed ^ this.#kinds.get(input)!, round, OFFSETS)
    const isDue = (input: string): boolean => random.chance(INPUT_RATES[preference(input, 0) % INPUT_RATES.length])
    const input = (names: ReadonlyArray<string>): boolean =>
      this.#any(
        random,
        names,
        false,
        (name) => random.chance(mix.habit) ? preference(name, 1) : random.below(OFFSETS),
      )
    while (walker.path.length < length && walker.violated === undefined) {
      const isDisturbed = walker.path.length >= mix.onset
      const isEager = !isDisturbed || mix.idleInput === 1
      const hasStepped = (isDisturbed && this.#disturbance(random, mix)) ||
        (random.chance(mix.busyInput) && input(this.#inputs.filter(isDue))) ||
        (isDisturbed ? network.step() : this.#any(random, ["deliver"], false)) ||
        (isEager ? input(this.#inputs) : random.chance(mix.idleInput) && input(this.#inputs.filter(isDue))) ||
        this.#timeout(random) || input(this.#inputs) || this.#any(random, ["deliver", ...RECOVERIES], false)
      if (hasStepped) continue
      if (!walker.candidates.has(STABILIZE)) walker.checkTerminal()
      if (walker.violated !== undefined || !this.#any(random, this.#faults, true)) return
    }
  }

  /** Continues the walk without faults, until no step is possible or the walk has `length` steps. */
  settle(random: Random, length: number): void {
    const walker = this.#walker
    const isOpen = (): boolean => walker.path.length < length && walker.violated === undefined
    if (isOpen()) this.#any(random, [STABILIZE], false)
    while (isOpen() && this.#any(random, RECOVERIES, false));
    while (isOpen()) {
      const hasStepped = (walker.path.length % PATIENCE === 0 && this.#timeout(random)) ||
        this.#any(random, ["deliver"], false) || this.#any(random, this.#inputs, false) ||
        this.#timeout(random) || this.#any(random, RECOVERIES, false)
      if (!hasStepped) return walker.checkTerminal()
    }
  }

  /** Randomly takes a fault, a recovery or an early timeout, at the mix's rates. Returns whether it took a step. */
  #disturbance(random: Random, { crash, earlyTimeout, fault, recovery }: FaultMix): boolean {
    const last = this.#walker.path.at(-1)
    const isLastActor = ({ parameters }: DirectStep): boolean => parameters["process"] === (last && actorOf(last))
    // Check whether the last step may have been a crash. Unsent messages and unsynced writes can be lost only between a
    // crash and the restart.
    const mayHaveCrashed = last?.action.fault !== undefined && last.name !== "lose"
    const isAfterInput = last !== undefined && this.#kinds.has(last.name)
    return (mayHaveCrashed && random.chance(0.5) && this.#any(random, ["loseUnsent", "loseUnforced"], true)) ||
      (random.chance(recovery) && this.#any(random, RECOVERIES, false)) ||
      (random.chance(isAfterInput ? CRASH_AFTER_INPUT * crash : crash) &&
        this.#walker.takeFirst("crash", 0, true, isLastActor)) ||
      (random.chance(fault) && this.#any(random, random.chance(0.15) ? this.#crashesInStep : this.#faults, true)) ||
      (random.chance(earlyTimeout) && this.#any(random, ["timeout", "tick"], false))
  }

  #timeout(random: Random): boolean {
    return this.#walker.takeFirst("timeout", 0, false) || this.#any(random, ["tick"], false)
  }

  /**
   * Takes a step of one of these actions, and returns whether any was possible. Each action is equally likely, however
   * many steps it has.
   */
  #any(
    random: Random,
    actions: ReadonlyArray<string>,
    isFault: boolean,
    startOf: (action: string) => number = () => random.below(OFFSETS),
  ): boolean {
    const untried = [...actions]
    while (untried.length > 0) {
      const at = random.below(untried.length)
      if (this.#walker.takeFirst(untried[at], startOf(untried[at]), isFault)) return true
      untried[at] = untried.at(-1)!
      untried.pop()
    }
    return false
  }
}
