/**
 * The liveness guarantees of an abstract model, which a refinement must preserve.
 *
 * The mapping takes each state to an abstract state, which gets an ID here. Mapped to these states, every fair
 * behaviour must satisfy the abstract model's fairness assumptions and liveness properties.
 *
 * @module
 */
import type { Refines } from "../../../src/model/model.ts"
import type { Liveness } from "../../../src/model/properties/liveness.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { show } from "../../../src/model/values/show.ts"
import { truthOf } from "../check/predicates.ts"
import type { CallCache } from "../memo/call-cache.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { bind } from "../step/bindings.ts"
import { CompiledModel, type CompiledState } from "../step/compiled-model.ts"
import { type Evaluate, evaluator } from "../step/evaluator.ts"
import type { Bound } from "../step/parameter-domain.ts"
import { fairSteps } from "./fair-steps.ts"
import { Obligations } from "./obligations.ts"

/** A liveness property or fairness condition of the abstract model. It refers to abstract states by their IDs. */
export type AbstractGuarantee =
  | {
    readonly description: string
    readonly kind: Liveness["kind"]
    readonly holds: (state: number) => boolean
    readonly after: (state: number) => boolean
  }
  | {
    readonly description: string
    readonly kind: "weak" | "strong"
    readonly isEnabled: (state: number) => boolean
    readonly isTaken: (from: number, to: number) => boolean
  }

const formatCall = (name: string, parameters: Bound): string => {
  const args = Object.entries(parameters).map(([parameter, value]) =>
    `${parameter}: ${typeof value === "object" ? show(value) : String(value)}`
  ).join(", ")
  return args === "" ? name : `${name}(${args})`
}

/**
 * Evaluates the liveness properties and fairness conditions of one refinement's abstract model. It also gives each
 * abstract state an ID.
 */
export class RefinedLiveness {
  readonly property: string
  /** The memoised call that maps a state to the ID of its abstract state. */
  readonly call: MemoizedCall

  readonly #abstract: CompiledModel
  readonly #evaluate: Evaluate
  readonly #states: Array<CompiledState> = []
  readonly #numbers = new Map<string, number>()

  constructor(calls: CallCache, property: string, { abstract, mapping }: Refines) {
    this.property = property
    this.#abstract = new CompiledModel(abstract, calls.layout.memory)
    this.#evaluate = evaluator(abstract)
    const callee = { kind: "mapping", name: property, parameters: {} } as const
    this.call = calls.add({
      callee,
      steps: false,
      isDerived: true,
      compute: () =>
        calls.run(callee, () => {
          const [s] = calls.recorder.views
          return this.#number(Object.fromEntries(Object.entries(mapping).map(([name, of]) => [name, of(s)])))
        }),
      show: (number) => encode(this.#abstract.plain(this.#states[number])),
    })
  }

  /** All guarantees, evaluated on the abstract states seen so far. */
  all(): ReadonlyArray<AbstractGuarantee> {
    return [...this.#fairness(), ...this.#liveness()]
  }

  #number(given: { readonly [variable: string]: unknown }): number {
    const state = this.#abstract.state(given)
    const fingerprint = this.#abstract.fingerprint(state)
    const number = this.#numbers.get(fingerprint) ?? this.#states.push(state) - 1
    this.#numbers.set(fingerprint, number)
    return number
  }

  #fairness(): ReadonlyArray<AbstractGuarantee> {
    const obligations = new Obligations(this.#abstract.model, this.#abstract.transitions)
    const fingerprints = this.#states.map((state) => this.#abstract.fingerprint(state))
    const states = this.#states.map((state) => fairSteps(this.#abstract, obligations, state))
    return [...new Set(states.flatMap(({ enables }) => [...enables]))].map((obligation) => {
      const { action, parameters, strength } = obligations.all[obligation]
      const fulfilling = states.map(({ steps }) =>
        steps.filter(({ effect }) => obligations.fulfilledBy(effect).has(obligation)).map(({ to }) => to)
      )
      // Find the abstract states in which a stuttering step fulfils the obligation. Merely being in such a state counts
      // as fulfilling it.
      const isFulfilledIn = fulfilling.map((successors, state) => successors.includes(fingerprints[state]))
      return {
        description: `${strength} fairness of ${formatCall(action, parameters)}`,
        kind: strength,
        isEnabled: (state) => states[state]?.enables.has(obligation) === true && isFulfilledIn[state] === false,
        isTaken: (from, to) => isFulfilledIn[from] === true || fulfilling[from]?.includes(fingerprints[to]) === true,
      }
    })
  }

  #liveness(): ReadonlyArray<AbstractGuarantee> {
    const { layout, model } = this.#abstract
    const states = this.#states.map((state) => this.#abstract.plain(state))
    return Object.entries(model.properties).flatMap(([name, property]) => {
      if (property.about !== "cycles") return []
      const guarantees: Array<AbstractGuarantee> = []
      bind(layout, `property ${name}`, property.parameters, (parameters) => {
        const isTrue = (of: Liveness["holds"]) => {
          const results = states.map((state) =>
            truthOf(
              { kind: "property", name, parameters },
              () => this.#evaluate(state, name, (s) => of(s, parameters)),
              () => ({ steps: [] }),
            )
          )
          return (state: number) => results[state]
        }
        guarantees.push({
          description: formatCall(name, parameters),
          kind: property.kind,
          holds: isTrue(property.holds),
          after: property.after === undefined ? () => true : isTrue(property.after),
        })
      })
      return guarantees
    })
  }
}
