/**
 * The liveness properties of a reduced search: the predicates that label its states, and the ways to violate them.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Liveness } from "../../../src/model/properties/liveness.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { memoizePredicate } from "../check/predicates.ts"
import type { MemoizedCall } from "../memo/memoized-call.ts"
import { bind } from "../step/bindings.ts"
import type { Transitions } from "../step/transitions.ts"
import { IDENTITY } from "./permutation-table.ts"
import { asymmetry, type Quotient } from "./quotient.ts"
import { EXPANDED, RecordedGraph } from "./recorded-graph.ts"
import type { Waiting } from "./waiting-graph.ts"

/** A liveness property with its arguments bound, and the positions of its labels. */
interface Goal {
  readonly name: string
  readonly kind: Liveness["kind"]
  readonly parameters: { readonly [name: string]: unknown }
  readonly holds: number
  /** Absent if it has no trigger. */
  readonly after: number | undefined
}

/** The instances of the properties of a model that has only liveness properties, and the graph that they label. */
export class Goals {
  readonly graph: RecordedGraph
  /** The predicate of each label after `EXPANDED`. */
  readonly calls: Array<MemoizedCall> = []

  readonly #model: AnyModel
  readonly #quotient: Quotient
  readonly #all: Array<Goal> = []

  /** @throws a ModelError. */
  constructor(model: AnyModel, { calls, layout }: Transitions, quotient: Quotient) {
    this.#model = model
    this.#quotient = quotient
    for (const [name, property] of Object.entries(model.properties)) {
      const { after, holds, kind, parameters: domains } = property as Liveness
      bind(layout, `property ${name}`, domains, (parameters) => {
        // The check of equivariance identifies a call by its name, so the trigger needs a name of its own.
        const label = (title: string, of: Liveness["holds"]): number => {
          const is = () => of(calls.recorder.views[0], calls.recorder.argumentsOf(parameters))
          return EXPANDED + this.calls.push(memoizePredicate(calls, { kind: "property", name: title, parameters }, is))
        }
        const trigger = after && label(`${name} (its premise)`, after)
        this.#all.push({ name, kind, parameters, holds: label(name, holds), after: trigger })
      })
    }
    this.graph = new RecordedGraph(layout.memory, EXPANDED + 1 + this.calls.length)
  }

  /** Whether a behaviour through this state satisfies all properties, whatever follows. */
  areMet(state: number): boolean {
    // Every other kind can still be violated after its goal has held once.
    for (const { holds, kind } of this.#all) if (kind !== "eventually" || !this.graph.is(state, holds)) return false
    return true
  }

  /** Explains why a property is vacuous, if it is. */
  vacuity(name: string): string | undefined {
    const own = this.#all.filter((goal) => goal.name === name)
    if (own.length === 0) return "its parameters never had a value"
    if (own.some(({ after }) => after === undefined || this.graph.isEver(after))) return undefined
    return "its premise was never true"
  }

  /**
   * The ways to violate a property: one for each orbit of its instances.
   *
   * @param initials - the number of initial states, which come first in the graph.
   * @throws NotSymmetric
   */
  *waiting(name: string, initials: number): Generator<Waiting> {
    const { generators, names, permutations } = this.#quotient
    const keyOf = ({ parameters }: Goal, id: number): string =>
      encode(names?.permutedArguments(name, parameters, permutations.all[id]) ?? parameters)
    const byKey = new Map(this.#all.flatMap((goal) => goal.name === name ? [[keyOf(goal, IDENTITY), goal]] : []))
    const imageOf = (goal: Goal, id: number): Goal => {
      const image = byKey.get(keyOf(goal, id))
      if (image !== undefined) return image
      const moved = names!.names.filter((_, at) => permutations.all[id][at] !== at)
      throw asymmetry(this.#model, moved, `${name} is not defined for all of them`)
    }
    const left = new Set(byKey.values())
    for (const first of left) {
      const orbit = new Set([first])
      for (const goal of orbit) for (const id of generators) orbit.add(imageOf(goal, id))
      for (const goal of orbit) left.delete(goal)
      const goals = [...orbit]
      const images: Array<ReadonlyArray<number> | undefined> = []
      yield {
        ...this.#patternOf(goals, initials),
        permuted: (at, id) => (images[id] ??= goals.map((goal) => goals.indexOf(imageOf(goal, id))))[at],
      }
    }
  }

  #patternOf(goals: ReadonlyArray<Goal>, initials: number): Omit<Waiting, "permuted"> {
    const { graph } = this
    const { kind } = goals[0]
    const isMissing = (state: number, at: number): boolean => !graph.is(state, goals[at].holds)
    const isTriggered = (state: number, at: number): boolean => {
      const { after } = goals[at]
      return after === undefined || graph.is(state, after)
    }
    // A goal that must last is violated if it is false infinitely often. Any other is violated only if it stays false.
    const mustLast = kind === "eventuallyAlways" || kind === "leadsToAlways"
    return {
      instances: goals.length,
      isWithin: mustLast ? () => true : isMissing,
      isVisited: mustLast ? isMissing : () => true,
      isEntry: kind === "eventually" ? (state) => state < initials : isTriggered,
    }
  }
}
