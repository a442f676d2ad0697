/**
 * Row constructors for suites: they combine a system, its scenario, its properties and optional seeded bugs.
 *
 * @module
 */
import { InvalidDefinition, type Model, type Properties, type Property, type System } from "../../src/index.ts"
import { type Row, violated } from "../suite-definition/suite.ts"
import { withoutProperties } from "../suite-definition/witness.ts"
import { type Sabotage, sabotage, showing } from "./sabotage.ts"

/**
 * The properties of a system `S` with constants `K` in a scenario `C`, or functions that each create one
 * property.
 */
export type Claim<S, K, C> =
  | ((system: S, constants: K, circumstances: C) => Properties)
  | { readonly [property: string]: (system: S) => Property }

/** An optional restriction on timers. By default, a timer can fire at any time. */
export interface Timing {
  readonly timers?: (model: Model<any>) => Model<any>
}

/** A scenario, or a function from the constants to one. */
type Under<K, C> = C | ((constants: K) => C)

/**
 * Creates the row constructors of a suite.
 *
 * @param systemOf - the system with these constants, in this scenario.
 * @param all - all properties of the system, including those that its seeded bugs violate.
 * @param usual - the default scenario of a seeded bug.
 */
export const claims = <K, C extends Timing, S extends { readonly model: (properties: any) => Model<any> }>(
  systemOf: (constants: K, circumstances: C) => S,
  all: ReadonlyArray<Claim<S, K, C>>,
  usual: NoInfer<Under<K, C>>,
) => {
  const given = (circumstances: Under<K, C>, constants: K): C =>
    typeof circumstances === "function" ? circumstances(constants) : circumstances
  const timed = (model: Model<any>, { timers = (same) => same }: C): Model<any> => timers(model)
  const claimed = (system: S, constants: K, circumstances: C, some: ReadonlyArray<Claim<S, K, C>>): Properties =>
    Object.assign(
      {},
      ...some.map((claim) =>
        typeof claim === "function"
          ? claim(system, constants, circumstances)
          : Object.fromEntries(Object.entries(claim).map(([name, property]) => [name, property(system)]))
      ),
    )
  const broken = (
    name: string,
    constants: K,
    property: string,
    steps: number,
    who: string,
    change: Required<Sabotage>["change"],
    under: Under<K, C> = usual,
  ): Row<K> => {
    const model = (constants: K): Model<any> => {
      const circumstances = given(under, constants)
      const made = sabotage(
        systemOf(constants, circumstances) as S & System<any, any, any, any, any>,
        { who, property, change },
        (system) => claimed(system as S & typeof system, constants, circumstances, all),
      )
      return timed(made, circumstances)
    }
    return violated<K>(name, constants, model, property, steps)
  }
  return {
    /** Builds models of the system with some of its properties. */
    claiming: (under: Under<K, C>, ...some: ReadonlyArray<Claim<S, K, C>>) => (constants: K): Model<any> => {
      const circumstances = given(under, constants)
      const system = systemOf(constants, circumstances)
      return timed(system.model(claimed(system, constants, circumstances, some)), circumstances)
    },
    /** The row of a seeded bug, in which some processes break a rule. */
    broken,
    /** The row of a system that violates a property without a seeded bug. */
    violating: (name: string, constants: K, property: string, steps: number, under: Under<K, C>): Row<K> => {
      const model = (constants: K): Model<any> => {
        const circumstances = given(under, constants)
        const system = systemOf(constants, circumstances)
        return timed(showing(system, claimed(system, constants, circumstances, all), property), circumstances)
      }
      return violated<K>(name, constants, model, property, steps)
    },
  }
}

/** Builds the same model without some of its properties, such as a goal that is too deep for a few random walks. */
export const omitting =
  <K>(modelOf: (constants: K) => Model<any>, ...names: ReadonlyArray<string>) => (constants: K): Model<any> => {
    const model = modelOf(constants)
    const unknown = names.find((name) => !Object.hasOwn(model.properties, name))
    if (unknown !== undefined) {
      throw new InvalidDefinition({ reason: `${model.name} has no property ${unknown} to omit` })
    }
    return withoutProperties(model, names)
  }
