/**
 * Compositional verification: a large part of a system is replaced by a smaller specification that has all its
 * observable behaviours. A property that holds with the specification then holds with the part.
 *
 * That the part *refines* its specification is a separate check. A {@link Specification} becomes a system only together
 * with a reference to that check, and every report says whether the check was run or is only assumed.
 *
 * @module
 */
import type { AnyState } from "../../model/actions/action.ts"
import { variables } from "../../model/language.ts"
import type { AnyModel, Property, Refines } from "../../model/model.ts"
import type { SystemDefinition } from "../blueprint.ts"
import { system } from "../system.ts"

/** Maps a refinement property to its specification. Keyed by identity, since a modified copy states something else. */
const refined = new WeakMap<Property, Specification<any, any>>()

/** Records that a property implies the refinement of a specification. Only a theorem justifies that, so it is not exported to users. */
export const implyingRefinement = <P extends Property>(specification: Specification<any, any>, property: P): P => {
  refined.set(property, specification)
  return property
}

/**
 * A reference to properties of a suite's configuration, as evidence for {@link standsFor}. Created by `shown` of
 * `touchstone/model-check`.
 *
 * @category Composition
 */
export class Shown {
  readonly #by: string
  readonly #model: AnyModel | undefined

  constructor(by: string, model?: AnyModel) {
    this.#by = by
    this.#model = model
  }

  /** The suite, its configuration, and the properties. */
  get by(): string {
    return this.#by
  }

  /** The model of the configuration, with those properties alone. */
  get model(): AnyModel | undefined {
    return this.#model
  }
}

/**
 * A family of abstract systems that can replace a subsystem that refines them. Created by {@link specification}.
 *
 * @category Composition
 */
export class Specification<A extends ReadonlyArray<any>, D extends SystemDefinition<any>> {
  readonly #definition: (...given: A) => D

  constructor(definition: (...given: A) => D) {
    this.#definition = definition
  }

  /**
   * The property that a part refines this specification. {@link standsFor} accepts it as evidence.
   *
   * @param given - the arguments of the specification.
   * @param mapping - as for `refines`: a function of the part's state for each variable of the specification's model.
   * @throws InvalidDefinition if the mapping lacks a variable, or has an unknown one.
   */
  refinement(given: A, mapping: { readonly [variable: string]: (state: AnyState) => unknown }): Refines {
    const abstract: AnyModel = system<any, any, any, any, any>(this.#definition(...given)).model()
    return implyingRefinement(this, variables<any>({}).refines(abstract, mapping as never))
  }

  /** Returns the function that builds the specification's systems, each with a remark on the evidence for using it. */
  standing({ by, model }: Shown): (...given: A) => D {
    const isEvidence = model !== undefined &&
      Object.values(model.properties).some((property) => refined.get(property) === this)
    return (...given) => {
      const definition = this.#definition(...given)
      const { name, obligations = [], remarks = [] } = definition
      if (!isEvidence) {
        const remark = `${name} stands for a part: assumed, not checked; ${by} is not a refinement of it`
        return { ...definition, remarks: [...remarks, remark] }
      }
      const assumed = `${name} stands for ${model.name}, by ${by}: assumed, not checked`
      const checked = `${name} stands for ${model.name}, which refines it, as ${by} shows`
      return {
        ...definition,
        remarks: [...remarks, assumed],
        obligations: [...obligations, { model, source: by, assumed, checked }],
      }
    }
  }
}

/**
 * Declares an abstract specification of a subsystem, for compositional verification. `definition` builds the smallest
 * system with the same observable behaviour. Use it through {@link standsFor}.
 *
 * @example
 * ```ts
 * import { machine, named, specification, system, unordered } from "touchstone"
 * import { Schema } from "effect"
 *
 * const { input, next, process } = machine({ volatile: { lit: Schema.Boolean }, messages: Schema.Never })
 * const lamp = process({ initial: { lit: false }, inputs: { press: input(({ lit }) => next({ lit: !lit })) } })
 * const lamps = specification((name: string) =>
 *   system({ name: "a lamp", processes: [named(name, lamp)], network: unordered() }).definition)
 * "definition" in lamps // => false
 * ```
 *
 * @category Composition
 */
export const specification = <const A extends ReadonlyArray<any>, D extends SystemDefinition<any>>(
  definition: (...given: A) => D,
): Specification<A, D> => new Specification(definition)

/**
 * Substitutes a specification for a part of a system. Returns the function that builds the definition to pass to
 * {@link subsystem}.
 *
 * Before `check` reports that the composed system holds, it checks the configuration that `shownBy` names, and the
 * report names the part that was checked there. The report says "assumed, not checked" instead if that check does not
 * hold, or if none of the properties is a refinement of this specification: {@link Specification.refinement}, or for
 * `atomicService` the property `linearizable` of `replicatedService`.
 *
 * @param shownBy - `shown(suite, configuration, property)` of `touchstone/model-check`.
 *
 * @example
 * ```ts
 * import { fifo, register, standsFor, subsystem } from "touchstone"
 * import { atomicService } from "touchstone/replication"
 * import { shown, suites } from "touchstone/model-check"
 *
 * const primaryBackup = suites.find(({ name }) => name === "replication/primary-backup")
 * const store = standsFor(atomicService, shown(primaryBackup!, "stops", "linearizable"))
 * const { processes } = subsystem("stock", store({ object: register(0), clients: [], network: fifo() }))
 * processes.map(({ name }) => name) // => ["stock.server"]
 * ```
 *
 * @category Composition
 */
export const standsFor = <A extends ReadonlyArray<any>, D extends SystemDefinition<any>>(
  specification: Specification<A, D>,
  shownBy: Shown,
): (...given: A) => D => specification.standing(shownBy)
