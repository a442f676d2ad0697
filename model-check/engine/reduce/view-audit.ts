/**
 * Tests whether a model's view is sound, by running a bounded search without the view. Passing this audit is evidence,
 * not a proof.
 *
 * A view is sound if mapping each state to its representative is a bisimulation. That is, a reachable state and its
 * representative must satisfy the same predicates. And each action must lead from both to the same representatives.
 *
 * The audit checks these conditions in every state that it visits. That is stronger than comparing the verdicts of two
 * searches. It also covers liveness, which a bounded search alone cannot decide.
 *
 * Half of the budget goes to a breadth-first search, which finds the shortest counterexample. The rest goes to random
 * walks, which go deeper and so reach higher counter values. Both halves are deterministic.
 *
 * Separately from this audit, each call of an action or property is repeated under six renumberings: shifted by 1 to 5
 * and by a million, with wide and uneven gaps, and with the `nothing` numbers equal or in either order.
 *
 * @module
 */
import type { AnyState, DependentParameters } from "../../../src/model/actions/action.ts"
import { isModelError, type ModelCall, UnsoundView, ValueOutsideDomain } from "../../../src/model/errors.ts"
import type { AnyModel, Property } from "../../../src/model/model.ts"
import { Scope } from "../../../src/model/reduction/counter-scope.ts"
import { withoutNumbers } from "../../../src/model/reduction/renumbering.ts"
import type { Viewed } from "../../../src/model/reduction/view-trials.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { DISABLED } from "../abi.ts"
import { bind } from "../step/bindings.ts"
import { CompiledModel, type CompiledState, type CompiledStep } from "../step/compiled-model.ts"
import { VIEW_AUDIT_DEPTH, VIEW_AUDIT_MAX, VIEW_AUDIT_MIN, VIEW_AUDIT_SHARE } from "../thresholds.ts"

/**
 * Each transition costs this much of the audit's budget, plus 1 for each slot of the state. Large states cost more, so
 * that the audit takes about the same time for any state size.
 */
const TRANSITION = 10

type Holds = (...given: ReadonlyArray<any>) => unknown

/** A function of a property, with its arguments bound. */
interface Predicate {
  readonly callee: ModelCall
  /** Identifies the predicate. Numbers in its arguments are left out if the view may change them. */
  readonly label: string
  readonly elementFields: ReadonlyArray<number>
  readonly isAboutSteps: boolean
  readonly holds: Holds
}

/**
 * Everything that the checker can observe in a state: the results of predicates, and the steps. Successors are
 * identified by their representatives under the view.
 */
interface Behaviour {
  /** Each key describes one predicate result or one step, as text. Its value is the property or action responsible. */
  readonly observations: ReadonlyMap<string, ModelCall>
  readonly steps: ReadonlyArray<CompiledStep>
}

/** A state that the audit has reached, without applying the view. `from` leads back to an initial state. */
interface Node {
  readonly state: CompiledState
  readonly from?: { readonly node: Node; readonly step: CompiledStep }
}

const functionsOf = (property: Property): readonly [DependentParameters, ReadonlyArray<Holds>] => {
  switch (property.about) {
    case "states":
    case "steps":
      return [property.parameters, [property.holds]]
    case "cycles":
      return [property.parameters, property.after === undefined ? [property.holds] : [property.holds, property.after]]
    case "ends":
      return [{}, [property.mayEnd]]
    default:
      return [{}, []]
  }
}

/**
 * Returns a label for an action or property instance, to match it between a state and that state's representative. If
 * any argument is a set element, the label omits all numbers in the arguments, because the view may renumber them.
 */
const labelOf = ({ kind, name, parameters }: ModelCall, elementFields: ReadonlyArray<number>): string =>
  encode([kind, name, elementFields.length === 0 ? parameters : withoutNumbers(parameters)])

/**
 * Makes pseudo-random choices with a linear congruential generator. Its seed is fixed, so the audit is deterministic.
 */
const randomChooser = (): <A>(options: ReadonlyArray<A>) => A => {
  let seed = 1
  return (options) => {
    seed = Math.imul(seed, 1_103_515_245) + 12_345 | 0
    return options[(seed >>> 8) % options.length]
  }
}

/** Compares the reachable states of one model with their representatives. */
class ViewAudit {
  readonly #model: AnyModel
  readonly #compiled: CompiledModel
  readonly #predicates: Array<Predicate> = []
  /**
   * The deadlock property, if there is one. A state and its representative must then also agree on whether any step
   * changes the state.
   */
  readonly #deadlock: ModelCall | undefined
  /** Caches the steps from each state that the audit has checked. The key is the state's fingerprint. */
  readonly #steps = new Map<string, ReadonlyArray<CompiledStep>>()
  /** Caches the behaviour of each representative, by fingerprint. It is `undefined` outside the model's constraint. */
  readonly #expected = new Map<string, Behaviour | undefined>()
  readonly #representatives = new Map<string, CompiledState>()
  #spent = 0

  constructor(model: AnyModel) {
    const { numbers = {}, ...plain } = this.#model = model
    // Compile the model's own functions, without the view. Only `#represent` applies the view.
    this.#compiled = new CompiledModel({ ...plain, counters: new Scope(numbers) } as Viewed)
    for (const [name, property] of Object.entries(model.properties)) {
      if (property.about === "ends") this.#deadlock = { kind: "property", name, parameters: {} }
      const [parameters, functions] = functionsOf(property)
      bind(this.#compiled.layout, `property ${name}`, parameters, (parameters, elementFields) => {
        const callee: ModelCall = { kind: "property", name, parameters }
        functions.forEach((holds, index) => {
          const label = `${labelOf(callee, elementFields)} ${index}`
          this.#predicates.push({ callee, label, elementFields, isAboutSteps: property.about === "steps", holds })
        })
      })
    }
  }

  /** Runs the audit. It yields after each state, so that the caller can pause it. */
  *run(transitions: number): Generator<undefined, void> {
    const budget = Math.min(VIEW_AUDIT_MAX, VIEW_AUDIT_MIN + VIEW_AUDIT_SHARE * transitions * this.#cost)
    const initial = this.#model.initial.map((_, index): Node => ({ state: this.#compiled.initial(index) }))
    const queue = [...initial]
    let next = 0
    for (; next < queue.length && this.#spent < budget / 2; next++) {
      const node = queue[next]
      if (this.#steps.has(this.#key(node.state))) continue
      for (const step of this.#visit(node)) queue.push({ state: step.state, from: { node, step } })
      yield
    }
    if (next === queue.length) return
    const choose = randomChooser()
    while (this.#spent < budget) {
      let node = choose(initial)
      for (let length = 0; length < VIEW_AUDIT_DEPTH && this.#spent < budget; length++) {
        this.#spent++
        const steps = this.#visit(node)
        yield
        if (steps.length === 0) break
        const unvisited = steps.filter(({ state }) => !this.#steps.has(this.#key(state)))
        const step = choose(unvisited.length > 0 ? unvisited : steps)
        node = { state: step.state, from: { node, step } }
      }
    }
  }

  get #cost(): number {
    return TRANSITION + this.#compiled.layout.slots.length
  }

  /** Returns the steps to follow from a state. On the first visit, it compares the state with its representative. */
  #visit(node: Node): ReadonlyArray<CompiledStep> {
    const key = this.#key(node.state)
    const steps = this.#steps.get(key) ?? this.#compare(node)
    this.#steps.set(key, steps)
    return steps
  }

  #compare(node: Node): ReadonlyArray<CompiledStep> {
    let expected: Behaviour | undefined
    let found: Behaviour
    try {
      expected = this.#expectedOf(this.#represent(node.state))
      if (expected === undefined) return []
      found = this.#behaviour(node.state)
    } catch (error) {
      if (!isModelError(error)) throw error
      // Ignore three kinds of error, which do not show that the view is unsound:
      // - The representative threw. The main search reports that error.
      // - A value exceeded its domain. Domains need only hold the values that remain after the view is applied.
      // - The error has no `asked` field, so it names no function to blame.
      if (expected === undefined || error instanceof ValueOutsideDomain || !("asked" in error)) return []
      throw this.#unsoundView(
        node,
        error.asked,
        `it fails (${error.message}), but not in its representative`,
      )
    }
    for (const [one, other] of [[found, expected], [expected, found]] as const) {
      for (const [observation, callee] of one.observations) {
        if (other.observations.has(observation)) continue
        const what = callee.kind === "action" ? "has different successors" : "has a different result"
        throw this.#unsoundView(node, callee, `it ${what} than in its representative`)
      }
    }
    return found.steps
  }

  /** Returns the behaviour of a representative, or `undefined` if it is outside the model's constraint. */
  #expectedOf(representative: CompiledState): Behaviour | undefined {
    const key = this.#key(representative)
    if (!this.#expected.has(key)) {
      const { constraint, name } = this.#model
      const isInside = constraint === undefined ||
        this.#evaluate({ kind: "constraint", name, parameters: {} }, constraint, [representative]) === true
      this.#expected.set(key, isInside ? this.#behaviour(representative) : undefined)
    }
    return this.#expected.get(key)
  }

  #behaviour(state: CompiledState): Behaviour {
    const compiled = this.#compiled
    const { transitions } = compiled
    const observations = new Map<string, ModelCall>()
    const observe = (states: ReadonlyArray<CompiledState>, context: string): void => {
      for (const { callee, holds, isAboutSteps, label, elementFields } of this.#predicates) {
        if (isAboutSteps !== states.length > 1 || elementFields.some((field) => (state[field] ?? 0) === 0)) continue
        observations.set(`${label} ${context} ${String(this.#evaluate(callee, holds, states))}`, callee)
      }
    }
    observe([state], "")
    const { instances, words } = compiled.look(state)
    // Evaluate all instances before packing any other state, because packing overwrites `words`.
    const enabled = Array.from(instances).flatMap((number) => {
      const outcome = transitions.outcome(number, words, 0)
      return outcome === DISABLED ? [] : [{
        instance: transitions.instances[number],
        after: compiled.after(state, outcome),
        isFault: transitions.faults[outcome],
      }]
    })
    this.#spent += (1 + enabled.length) * this.#cost
    const steps = enabled.map(({ after, instance: { elementFields, call: { callee } }, isFault }): CompiledStep => {
      const target = this.#key(this.#represent(after))
      observations.set(`${labelOf(callee, elementFields)} ${isFault} ${target}`, callee)
      observe([state, after], target)
      if (this.#deadlock !== undefined && this.#key(after) !== this.#key(state)) {
        observations.set(`changes ${isFault}`, this.#deadlock)
      }
      return { action: callee.name, parameters: callee.parameters, state: after }
    })
    return { observations, steps }
  }

  #evaluate(callee: ModelCall, holds: Holds, states: ReadonlyArray<CompiledState>): unknown {
    const { calls } = this.#compiled.transitions
    const { recorder } = calls
    states.forEach((state, side) => recorder.load(side as 0 | 1, this.#compiled.pack(state).slice(), 0))
    recorder.begin(false)
    const views = recorder.views.slice(0, states.length) as ReadonlyArray<AnyState>
    return calls.run(callee, () => holds(...views, callee.parameters))
  }

  #represent(state: CompiledState): CompiledState {
    const key = this.#key(state)
    const representative = this.#representatives.get(key) ?? this.#compiled.represent(state)
    this.#representatives.set(key, representative)
    return representative
  }

  #key(state: CompiledState): string {
    this.#compiled.layout.settle()
    return this.#compiled.fingerprint(state)
  }

  #unsoundView(last: Node, callee: ModelCall, difference: string): UnsoundView {
    const steps: Array<CompiledStep> = []
    let node = last
    for (; node.from !== undefined; node = node.from.node) steps.push(node.from.step)
    return new UnsoundView({
      asked: callee,
      reason: `without the view, the model reaches a state in which ${difference}`,
      trace: this.#compiled.trace(node.state, steps.toReversed()),
    })
  }
}

/**
 * Audits the view of a model. The iterator yields after each state.
 *
 * @param transitions - the number of transitions that the search under the view has generated. A larger search gets a
 * longer audit.
 * @throws UnsoundView, with a trace of the model without its view.
 */
export const auditView = (model: AnyModel, transitions: number): Iterator<undefined, void> =>
  new ViewAudit(model).run(transitions)
