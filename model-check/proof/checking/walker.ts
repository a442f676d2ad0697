/**
 * Repeatable random walks of the model checker through an instance of a proof. They use the engine's own network,
 * crashes and lost writes, and none of the prover's account of them.
 *
 * @module
 */
import type { PlainState } from "../../../src/model/trace.ts"
import type { Timer } from "../../../src/system/environment/clock.ts"
import { type Envelope, unordered } from "../../../src/system/environment/network.ts"
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import { definitionOf } from "../../../src/system/proof/model.ts"
import { SystemModels } from "../../../src/system/system-models.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../../engine/step/compiled-model.ts"
import type { Occurrence, Snapshot } from "../result.ts"
import { Mismatch } from "./interpretation.ts"
import { asSet } from "./snapshot.ts"

const WALKS = 4
const LENGTH = 30

/** The variables of a system's model that a snapshot needs. */
interface EngineState {
  readonly state: Snapshot["state"]
  readonly network: ReadonlyArray<Envelope>
  readonly timers: ReadonlyArray<Timer>
  readonly clock?: number
  readonly [ghost: string]: unknown
}

const snapshotOf = ({ system: { ghosts = {}, processes } }: ProofInstance, plain: PlainState): Snapshot => {
  const { clock, network, state, timers } = plain as EngineState
  const ghostsOf = (process: string) =>
    Object.entries(ghosts).filter(([, { of }]) => of.includes(process)).map((
      [ghost],
    ) => [ghost, Reflect.get(plain[ghost] as object, process)])
  return {
    state,
    ghosts: Object.fromEntries(processes.map(({ name }) => [name, Object.fromEntries(ghostsOf(name))])),
    messages: asSet(network),
    timers: timers.map(({ at, process, timer }) => ({ process, timer, isDue: at !== null && at <= (clock ?? 0) })),
    clocks: clock === undefined ? {} : Object.fromEntries(processes.map(({ name }) => [name, clock])),
  }
}

/** One step of the proof. The occurrence is absent when time passes, or a message goes missing. */
interface Move {
  readonly state: CompiledState
  readonly occurrence?: Occurrence
}

/** A step of a walk. All processes are up before and after it. */
interface Walked {
  readonly before: Snapshot
  readonly occurrence: Occurrence | undefined
  readonly after: Snapshot
}

const isOmission = (action: string): boolean => action === "lose" || action.endsWith("AndCrash")

/** Walks through one instance. */
export class Walker {
  readonly #instance: ProofInstance
  readonly #model: CompiledModel
  readonly #omitsMessages: boolean
  /** The state of a Park–Miller generator: every run takes the same walks. */
  #seed = 20_011

  /** @param omitsMessages - whether messages are lost, and processes crash between writing and sending. */
  constructor(instance: ProofInstance, omitsMessages: boolean) {
    const lossy = omitsMessages && instance.system.duplication === false &&
      { network: unordered({ loss: "unbounded" }) }
    const faults = instance.system.recovery === false ? {} : { crashRecovery: "unbounded" } as const
    this.#instance = instance
    this.#omitsMessages = omitsMessages
    // The formulas describe the processes as they are deployed, so the model must omit none of their rules.
    const deployed = new SystemModels({ ...definitionOf("instance", instance.system), ...lossy, faults }, true)
    this.#model = new CompiledModel(deployed.model({}))
  }

  #snapshot(state: CompiledState): Snapshot {
    return snapshotOf(this.#instance, this.#model.plain(state))
  }

  get initial(): Snapshot {
    return this.#snapshot(this.#model.initial())
  }

  /** The steps of all walks. */
  *steps(): Generator<Walked> {
    for (let walk = 0; walk < WALKS; walk++) {
      let state = this.#model.initial()
      for (let length = 0; length < LENGTH; length++) {
        const move = this.#step(state)
        if (move === undefined) break
        yield { before: this.#snapshot(state), occurrence: move.occurrence, after: this.#snapshot(move.state) }
        state = move.state
      }
    }
  }

  #random(below: number): number {
    this.#seed = this.#seed * 48_271 % 2_147_483_647
    return this.#seed % below
  }

  #choose(steps: ReadonlyArray<CompiledStep>): CompiledStep | undefined {
    return steps.length === 0 ? undefined : steps[this.#random(steps.length)]
  }

  #step(state: CompiledState): Move | undefined {
    // Faults, timeouts and steps that change nothing are mostly left out, so that walks get deep into the protocol.
    const avoidsFaults = this.#random(6) > 0
    const all = this.#model.enabled(state, (action) => !isOmission(action) || (this.#omitsMessages && !avoidsFaults))
    const own = this.#model.fingerprint(state)
    const progressing = all.filter(({ action, state }) =>
      action !== "crash" && action !== "timeout" && this.#model.fingerprint(state) !== own
    )
    const step = this.#choose(avoidsFaults && progressing.length > 0 ? progressing : all)
    if (step === undefined || step.action === "tick") return step && { state: step.state }
    if (isOmission(step.action)) {
      const [restart = step] = this.#model.enabled(step.state, (action) => action === "restart")
      return { state: restart.state }
    }
    return step.action === "crash"
      ? this.#recover(state, step)
      : { state: step.state, occurrence: this.#occurrence(step) }
  }

  #occurrence({ action, parameters }: CompiledStep): Occurrence {
    if (action === "deliver") {
      const { from, message, to } = parameters["envelope"] as Envelope
      return { process: to, event: { _tag: "Message", message }, from }
    }
    if (action === "timeout") {
      const { process, timer } = parameters["timer"] as Timer
      return { process, event: { _tag: "Timer", timer } }
    }
    for (const { name, process } of this.#instance.system.processes) {
      const input = Object.keys(process.inputs).find((input) => action === `${name}.${input}`)
      if (input !== undefined) return { process: name, event: { _tag: "Input", input, args: parameters } }
    }
    throw new Mismatch(`the engine takes the step ${action}, which the proof does not know`)
  }

  /** A crash, perhaps with the loss of unforced writes, and the restart. */
  #recover(before: CompiledState, crash: CompiledStep): Move {
    const name = crash.parameters["process"] as string
    const losses = this.#model.enabled(crash.state, (action) => action === "loseUnforced")
    const { state: down } = this.#choose([crash, ...losses])!
    const [was, is] = [before, down].map((state) => this.#snapshot(state).state[name])
    const { unforced } = this.#instance.system.processes.find((entry) => entry.name === name)!.process
    const lost = Object.keys(unforced).filter((field) => was[field] !== is[field])
    return {
      state: this.#model.step(down, "restart", { process: name })!,
      occurrence: { process: name, event: { _tag: "Restart" }, ...(lost.length > 0 && { lost }) },
    }
  }
}
