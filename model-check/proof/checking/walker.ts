/**
 * Repeatable random walks of the model checker through an instance of a proof. They use the engine's own network,
 * crashes and lost writes, and none of the prover's account of them.
 *
 * @module
 */
import { unordered } from "../../../src/system/environment/network.ts"
import type { ProofInstance } from "../../../src/system/proof/instance.ts"
import { definitionOf } from "../../../src/system/proof/model.ts"
import { SystemModels } from "../../../src/system/system-models.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../../engine/step/compiled-model.ts"
import type { Occurrence, Snapshot } from "../result.ts"
import { occurrenceOf, snapshotOf } from "./engine-states.ts"
import { Mismatch } from "./interpretation.ts"

const WALKS = 4
const LENGTH = 30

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
    if (step.action === "crash") return this.#recover(state, step)
    const occurrence = occurrenceOf(this.#instance, step)
    if (occurrence !== undefined) return { state: step.state, occurrence }
    throw new Mismatch(`the engine takes the step ${step.action}, which the proof does not know`)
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
