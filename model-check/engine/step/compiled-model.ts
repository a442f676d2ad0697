/**
 * Computes the steps of a model from any state, for callers that run their own exploration.
 *
 * It uses the same layout and decision trees as the search, so a model function runs once per distinct sequence of
 * reads. States are immutable values, and stay valid indefinitely.
 *
 * @module
 */
import { InvalidDefinition, NoInitialState } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { underView } from "../../../src/model/reduction/view-trials.ts"
import type { PlainState, Trace } from "../../../src/model/trace.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { DISABLED } from "../abi.ts"
import { Memory } from "../memory.ts"
import type { Layout } from "../state/layout.ts"
import { VaryingLocations } from "../state/varying-locations.ts"
import { Gates } from "./gates.ts"
import { after, type Written } from "./outcomes.ts"
import { compile, type ProverFactory, type Transitions } from "./transitions.ts"

/**
 * A state of a {@link CompiledModel}, as an array with one value ID or element count per field. Trailing zeros may be
 * missing, so equal states can differ in length. Compare them with {@link CompiledModel.fingerprint}.
 *
 * @category Compiled models
 */
export type CompiledState = Int32Array<ArrayBuffer>

/**
 * An enabled step.
 *
 * @category Compiled models
 */
export interface CompiledStep {
  readonly action: string
  readonly parameters: { readonly [name: string]: unknown }
  /** The successor state. */
  readonly state: CompiledState
  /** Whether the step is a fault. */
  readonly isFault?: boolean
}

/**
 * A model prepared for step-by-step exploration. The model's constraint is not applied: the caller decides how far to
 * explore.
 *
 * Results of model functions are memoised, which affects only speed.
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
 *
 * @category Compiled models
 */
export class CompiledModel {
  readonly model: AnyModel
  readonly layout: Layout
  readonly transitions: Transitions
  /**
   * The action instances, indexed by their gate: the set or bag element that must be present for an instance to be
   * enabled.
   */
  readonly #gates: Gates
  /** The number of instances that have been added to `#gates`, and to `#instances`. */
  #bound = 0
  #indexed = 0
  /** The value of {@link variations} when the memoised results were last discarded. */
  #variations = 0
  /** Finds an action instance's index from its encoded name and arguments. */
  readonly #instances = new Map<string, number>()
  /** The current state, packed for model functions. */
  #words = new Int32Array(0)

  /**
   * @param memory - accounts for the memory of memoised results.
   * @param prover - verifies the result of each call. Trace validation uses it to check that a model is symmetric.
   * @param auditAll - as in the options of `check`; or the audits' findings in a compilation that this one replaces.
   * @throws a ModelError.
   */
  constructor(
    model: AnyModel,
    memory = new Memory(),
    prover?: ProverFactory,
    auditAll: boolean | VaryingLocations = false,
  ) {
    if (model.initial.length === 0) throw new NoInitialState({ model: model.name })
    this.model = model
    const varying = auditAll instanceof VaryingLocations ? auditAll : new VaryingLocations([], auditAll)
    this.transitions = compile(underView(model), { memory, prover, varying })
    this.layout = this.transitions.layout
    this.#gates = new Gates(this.layout)
  }

  /**
   * Returns an initial state of the model; by default the first.
   *
   * @throws a ModelError.
   */
  initial(index = 0): CompiledState {
    return this.#unpack(this.transitions.initial(this.model, index))
  }

  /**
   * Compiles an arbitrary state, written in the same form as an initial state.
   *
   * @throws a ModelError.
   */
  state(given: { readonly [variable: string]: unknown }): CompiledState {
    return this.#unpack(this.transitions.initial({ ...this.model, initial: [given] }, 0))
  }

  /**
   * Lists the enabled steps of a state, including stuttering steps, in an order that depends only on the model.
   *
   * @param isWanted - selects the action instances to evaluate; by default all.
   * @throws a ModelError.
   */
  enabled(
    state: CompiledState,
    isWanted: (action: string, parameters: CompiledStep["parameters"]) => boolean = () => true,
  ): ReadonlyArray<CompiledStep> {
    const { instances, words } = this.look(state)
    const steps: Array<{ -readonly [key in keyof CompiledStep]: CompiledStep[key] }> = []
    for (const number of instances) {
      const { name: action, parameters } = this.transitions.instances[number].call.callee
      const outcome = isWanted(action, parameters) ? this.transitions.outcome(number, words, 0) : DISABLED
      if (outcome === DISABLED) continue
      steps.push({ action, parameters, state: this.after(state, outcome), isFault: this.transitions.faults[outcome] })
    }
    // Finding a representative packs another state, which overwrites `words`.
    for (const step of steps) step.state = this.represent(step.state)
    return steps
  }

  /**
   * The representative of a state under the model's view.
   *
   * @internal
   */
  represent(state: CompiledState): CompiledState {
    if (!this.transitions.hasView) return state
    const outcome = this.transitions.represented(this.pack(state))
    return outcome === DISABLED ? state : this.after(state, outcome)
  }

  /**
   * Packs a state, and lists the action instances that may be enabled in it. The returned `words` are valid until
   * another state is packed.
   */
  look(state: CompiledState): { readonly instances: Int32Array; readonly words: Int32Array } {
    const words = this.pack(state)
    this.#bind()
    const open = this.#gates.scan(words, 0)
    // Sort the instances by index. The scan's own order depends on where the set elements lie in the vector.
    return { instances: this.#gates.instances.subarray(0, open).toSorted(), words }
  }

  /**
   * Lets an action be taken with arguments that its parameters do not list. This applies to a parameter whose listed
   * values are samples of a larger domain. An argument from that domain is added to the list.
   */
  admit(action: string, parameters: CompiledStep["parameters"]): void {
    this.transitions.admit(action, parameters)
  }

  /**
   * Returns the successor for an action and its arguments, or `undefined` if that step is not enabled.
   *
   * @throws InvalidDefinition if the model has no such action; a ModelError.
   */
  step(
    state: CompiledState,
    action: string,
    parameters: CompiledStep["parameters"] = {},
  ): CompiledState | undefined {
    if (!this.transitions.actions.includes(action)) {
      const reason = `the model ${this.model.name} has no action ${action}; expected one of: ${
        this.transitions.actions.join(", ")
      }`
      throw new InvalidDefinition({ reason })
    }
    this.admit(action, parameters)
    const words = this.pack(state)
    this.#index()
    const instance = this.#instances.get(encode([action, parameters]))
    const outcome = instance === undefined ? DISABLED : this.transitions.outcome(instance, words, 0)
    return outcome === DISABLED ? undefined : this.represent(this.after(state, outcome))
  }

  /** Converts a state to plain data. */
  plain(state: CompiledState): PlainState {
    return this.layout.plain(this.pack(state), 0)
  }

  /** Builds the trace that takes these steps in order from a state. */
  trace(start: CompiledState, steps: ReadonlyArray<CompiledStep>): Trace {
    return {
      steps: [
        { action: null, parameters: {}, state: this.plain(start) },
        ...steps.map(({ action, parameters, state }) => ({ action, parameters, state: this.plain(state) })),
      ],
    }
  }

  /** Returns the 64-bit fingerprint of a state. Two different states collide with probability 2⁻⁶⁴. */
  fingerprint(state: CompiledState): string {
    this.layout.completeKeys()
    const { keyBase, keyHi, keyLo } = this.layout
    let lo = 0
    let hi = 0
    for (let field = 0; field < state.length; field++) {
      const at = keyBase[field] + state[field]
      lo ^= keyLo[at]
      hi ^= keyHi[at]
    }
    return `${lo},${hi}`
  }

  /**
   * Counts the locations whose insertion order is known to vary. When this count grows, visited states must be explored
   * again: only a sample of their calls was tested for a dependence on that order. So callers must include the count in
   * the key of a visited state.
   *
   * @internal
   */
  get variations(): number {
    return this.layout.orders.variations
  }

  /** Packs a state into the vector that model functions read. The vector is valid until another state is packed. */
  pack(state: CompiledState): Int32Array {
    // Position any new or widened fields. This may change the format of vectors, which is safe because no other packed
    // vector is in use.
    this.layout.settle()
    const { stride } = this.layout
    // Discard all memoised results if another insertion order has been found to vary. Only some of the memoised calls
    // were tested for a dependence on that order, so they must all run again.
    if (this.#variations < this.variations) this.transitions.calls.trees.clear()
    this.#variations = this.variations
    if (this.#words.length === stride) this.#words.fill(0)
    else this.#words = new Int32Array(stride)
    for (let field = 0; field < state.length; field++) {
      const number = state[field]
      if (number !== 0) this.layout.set(this.#words, 0, field, number)
    }
    return this.#words
  }

  #unpack(words: Int32Array): CompiledState {
    return new Int32Array(this.layout.fieldCount).map((_, field) => this.layout.get(words, 0, field))
  }

  /**
   * Returns the writes that an action's cached result, `outcome`, makes in a state. The array alternates between a
   * field and its new value ID or count.
   */
  writes(state: CompiledState, outcome: number): Written {
    return this.transitions.outcomes[outcome].map((number, at, writes) => {
      const field = writes[at - 1]
      return number < 0 ? this.layout.count(field, after(state[field] ?? 0, number)) : number
    })
  }

  /** Returns a copy of a state with the writes applied. */
  written(state: CompiledState, writes: Written): CompiledState {
    const written = new Int32Array(this.layout.fieldCount)
    written.set(state)
    for (let at = 0; at < writes.length; at += 2) written[writes[at]] = writes[at + 1]
    return written
  }

  /**
   * Returns the successor of a state. `outcome` identifies the step's interned writes.
   *
   * @internal
   */
  after(state: CompiledState, outcome: number): CompiledState {
    return this.written(state, this.writes(state, outcome))
  }

  /** Registers the instances created for newly discovered set elements. */
  #bind(): void {
    const { instances } = this.transitions
    for (; this.#bound < instances.length; this.#bound++) {
      this.#gates.add(instances[this.#bound].elementFields[0], this.#bound)
    }
  }

  /** Indexes the new instances by name and arguments. Only {@link step} needs that, and encoding them takes time. */
  #index(): void {
    const { instances } = this.transitions
    for (; this.#indexed < instances.length; this.#indexed++) {
      const { name, parameters } = instances[this.#indexed].call.callee
      this.#instances.set(encode([name, parameters]), this.#indexed)
    }
  }
}
