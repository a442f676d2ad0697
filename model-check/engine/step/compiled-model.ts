/**
 * The compiled model: what can happen in a state, for who explores by himself.
 *
 * It asks by the same layout and decision trees as the search, so a function of the model runs once per distinct question. States
 * are values: nothing changes them, and they stay valid however long they are kept.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import { InvalidDefinition, NoInitialState } from "../../../src/model/errors.ts"
import type { Model } from "../../../src/model/model.ts"
import { underView } from "../../../src/model/numbers.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { DISABLED } from "../abi.ts"
import { Memory } from "../memory.ts"
import type { Layout } from "../state/layout.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import { Gates } from "./gates.ts"
import { after, type Written } from "./outcomes.ts"
import { compile, type Instance, type Transitions } from "./transitions.ts"

/**
 * A state of a {@link CompiledModel}: the numbers of its fields, each in a place of its own that never moves. Behind the end
 * all are 0, so states are compared by {@link CompiledModel.fingerprint}.
 */
export type CompiledState = Int32Array<ArrayBuffer>

/** A step that can be taken. */
export interface CompiledStep {
  readonly action: string
  readonly parameters: { readonly [name: string]: unknown }
  /** The state to which it leads. */
  readonly state: CompiledState
  /** Whether something goes wrong in it. */
  readonly isFault?: boolean
}

/**
 * A model, ready to be explored step by step. The constraint of the model is not asked for: whoever explores decides how far.
 *
 * What is learned of the model makes later questions faster, and nothing else depends on it.
 *
 * @example
 * ```ts
 * import { CompiledModel } from "touchstone/model-check"
 * import { TwoPhase } from "touchstone/spec/tla"
 *
 * const compiled = new CompiledModel(TwoPhase({ rms: 2 }))
 * const start = compiled.initial()
 * compiled.enabled(start).map(({ action }) => action)
 * // => ["tmAbort", "rmPrepare", "rmPrepare", "rmChooseToAbort", "rmChooseToAbort"]
 *
 * const prepared = compiled.step(start, "rmPrepare", { rm: "rm2" })
 * prepared && compiled.plain(prepared)["rmState"] // => { rm1: "working", rm2: "prepared" }
 * compiled.step(start, "tmCommit") // => undefined
 * ```
 */
export class CompiledModel {
  readonly model: Model<any>
  readonly layout: Layout
  readonly transitions: Transitions
  /** The instances of actions, by where to look for them. */
  readonly #gates: Gates
  #bound = 0
  /** Per action and arguments, the instance. */
  readonly #instances = new Map<string, number>()
  /** The state that is asked about, as functions are asked. */
  #words = new Int32Array(0)

  /**
   * @param memory - where all that is learned is entered.
   * @param symmetric - names that the model must treat alike. Whatever it is asked, it is refused by a `NotSymmetric` where it does not.
   * @throws a ModelError.
   */
  constructor(model: Model<any>, memory = new Memory(), symmetric?: SymmetricNames) {
    if (model.initial.length === 0) throw new NoInitialState({ model: model.name })
    this.model = model
    this.transitions = compile(underView(model), { memory, symmetric })
    this.layout = this.transitions.layout
    this.#gates = new Gates(this.layout)
  }

  /**
   * An initial state of the model, the first one unless an index is given.
   *
   * @throws a ModelError.
   */
  initial(index = 0): CompiledState {
    return this.#unpack(this.transitions.initial(this.model, index))
  }

  /**
   * Any state, given as an initial one.
   *
   * @throws a ModelError.
   */
  state(given: { readonly [variable: string]: unknown }): CompiledState {
    return this.#unpack(this.transitions.initial({ ...this.model, initial: [given] }, 0))
  }

  /**
   * All steps that can be taken in a state, in an order that depends on the model alone; those that change nothing are among them.
   *
   * @param isWanted - only the steps for which it is true are looked at; all unless given.
   * @throws a ModelError.
   */
  enabled(
    state: CompiledState,
    isWanted: (action: string, parameters: CompiledStep["parameters"]) => boolean = () => true,
  ): ReadonlyArray<CompiledStep> {
    const { instances, words } = this.look(state)
    return Array.from(instances).flatMap((number) => {
      const { name: action, parameters } = (this.transitions.instances[number] as Instance).question.asked
      const outcome = isWanted(action, parameters) ? this.transitions.outcome(number, words, 0) : DISABLED
      return outcome === DISABLED
        ? []
        : [{
          action,
          parameters,
          state: this.written(state, this.writes(state, outcome)),
          isFault: this.transitions.faults[outcome] as boolean,
        }]
    }).map((step) => ({ ...step, state: this.#represent(step.state) }))
  }

  /** The state that stands for a state, by the view of the model. */
  #represent(state: CompiledState): CompiledState {
    if (!this.transitions.hasView) return state
    const outcome = this.transitions.represented(this.pack(state))
    return outcome === DISABLED ? state : this.written(state, this.writes(state, outcome))
  }

  /** The instances of actions that may be enabled in a state, and the state as they are asked about it, until another one is looked at. */
  look(state: CompiledState): { readonly instances: Int32Array; readonly words: Int32Array } {
    const words = this.pack(state)
    this.#bind()
    const open = this.#gates.scan(words, 0)
    // They are sorted, since what is open comes in the order of the words in which it is found.
    return { instances: this.#gates.instances.subarray(0, open).toSorted(), words }
  }

  /** Tries an action from now on with these arguments too: where a parameter has samples, with any value for which they stand. */
  admit(action: string, parameters: CompiledStep["parameters"]): void {
    this.transitions.admit(action, parameters)
  }

  /**
   * The state to which an action leads with these arguments; nothing where it is not enabled.
   *
   * @throws InvalidDefinition where the model has no such action; a ModelError.
   */
  step(
    state: CompiledState,
    action: string,
    parameters: CompiledStep["parameters"] = {},
  ): CompiledState | undefined {
    if (!this.transitions.actions.includes(action)) {
      const reason = `the model ${this.model.name} has no action ${action}; available: ${
        this.transitions.actions.join(", ")
      }`
      throw new InvalidDefinition({ reason })
    }
    this.admit(action, parameters)
    const words = this.pack(state)
    this.#bind()
    const instance = this.#instances.get(encode([action, parameters]))
    const outcome = instance === undefined ? DISABLED : this.transitions.outcome(instance, words, 0)
    return outcome === DISABLED ? undefined : this.#represent(this.written(state, this.writes(state, outcome)))
  }

  /** A state as plain data. */
  plain(state: CompiledState): PlainState {
    return this.layout.plain(this.pack(state), 0)
  }

  /** The behaviour that takes these steps, one after the other, from a state. */
  trace(start: CompiledState, steps: ReadonlyArray<CompiledStep>): Trace {
    return {
      steps: [
        { action: null, parameters: {}, state: this.plain(start) },
        ...steps.map(({ action, parameters, state }) => ({ action, parameters, state: this.plain(state) })),
      ],
    }
  }

  /** 64 bits that say which state it is: two different ones have the same with a probability of 2⁻⁶⁴. */
  fingerprint(state: CompiledState): string {
    const { keyBase, keyHi, keyLo } = this.layout
    let lo = 0
    let hi = 0
    for (let field = 0; field < state.length; field++) {
      const at = (keyBase[field] as number) + (state[field] as number)
      lo ^= keyLo[at] as number
      hi ^= keyHi[at] as number
    }
    return `${lo},${hi}`
  }

  /** A state as a vector, as functions are asked about it. It is valid until another one is packed. */
  pack(state: CompiledState): Int32Array {
    // The safe point: no vector is held but the one that is made here.
    this.layout.settle()
    const { stride } = this.layout
    if (this.#words.length === stride) this.#words.fill(0)
    else this.#words = new Int32Array(stride)
    for (let field = 0; field < state.length; field++) {
      const number = state[field] as number
      if (number !== 0) this.layout.set(this.#words, 0, field, number)
    }
    return this.#words
  }

  #unpack(words: Int32Array): CompiledState {
    return Int32Array.from({ length: this.layout.fieldCount }, (_, field) => this.layout.get(words, 0, field))
  }

  /** What an outcome writes in a state: `[field, number, field, number, …]`. */
  writes(state: CompiledState, outcome: number): Written {
    return (this.transitions.outcomes[outcome] as Written).map((number, at, writes) => {
      const field = writes[at - 1] as number
      return number < 0 ? this.layout.count(field, after(state[field] ?? 0, number)) : number
    })
  }

  /** A state once some of its fields are written. */
  written(state: CompiledState, writes: Written): CompiledState {
    const written = new Int32Array(this.layout.fieldCount)
    written.set(state)
    for (let at = 0; at < writes.length; at += 2) written[writes[at] as number] = writes[at + 1] as number
    return written
  }

  /** Takes up the instances that came with new elements of sets. */
  #bind(): void {
    const { instances } = this.transitions
    for (; this.#bound < instances.length; this.#bound++) {
      const { members, question: { asked } } = instances[this.#bound] as Instance
      this.#gates.add(members[0], this.#bound)
      this.#instances.set(encode([asked.name, asked.parameters]), this.#bound)
    }
  }
}
