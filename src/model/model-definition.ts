/**
 * Validates the definition of a model, and builds the model.
 *
 * @module
 */
import type { Actions } from "./actions/action.ts"
import { validateParameters } from "./actions/parameter.ts"
import type { Model, Properties } from "./model.ts"
import { type FairGroups, validateGroups } from "./properties/fair-group.ts"
import { symmetricIn } from "./reduction/symmetric.ts"
import { invalid, isRecord, ModelTypeId, withKnownKeys } from "./validation/definition.ts"
import { rejectNested } from "./validation/predicates.ts"
import { isProperty } from "./validation/property-form.ts"
import { show } from "./values/show.ts"
import type { Initial, Variables } from "./variables/variable.ts"

/** The argument of `Language.model`, without the types that only check its names. */
interface Definition<V extends Variables> extends Pick<Model<V>, "name" | "milestones" | "remarks" | "constraint"> {
  readonly initial: Initial<V> | Iterable<Initial<V>>
  readonly actions: Actions<V>
  readonly fairness?: FairGroups
  readonly properties?: Properties
}

const KEYS = ["name", "initial", "actions", "properties", "milestones", "remarks", "constraint", "fairness"] as const

const isIterable = <A>(value: unknown): value is Iterable<A> => Symbol.iterator in Object(value)

/** Repeats the compiler's checks at run time, for untyped callers. */
const validate = (name: string, actions: Actions<any>, properties: Properties): void => {
  for (const [of, given] of Object.entries({ actions, properties })) {
    if (isRecord(given)) continue
    throw invalid(`the ${of} of the model ${name} are ${show(given)}; expected an object that maps names to them`)
  }
  for (const [action, given] of Object.entries(actions)) {
    if (typeof given?.run !== "function") {
      throw invalid(`in the model ${name}, ${action} is not an action; create it with action(…)`)
    }
    validateParameters(`action ${action}`, given.parameters, true)
    if (Object.hasOwn(properties, action)) {
      throw invalid(`the model ${name} has both an action and a property named ${action}`)
    }
  }
  for (const [property, given] of Object.entries(properties)) {
    if (!isProperty(given)) {
      throw invalid(`in the model ${name}, ${property} is not a property; create it with always(…), for example`)
    }
    if ("parameters" in given) validateParameters(`property ${property}`, given.parameters, true)
  }
}

/**
 * Builds a model over these variables.
 *
 * @throws {@link InvalidDefinition}
 */
export const modelOf = <V extends Variables>(variables: V, definition: Definition<V>): Model<V> => {
  const subject = `the definition of ${definition?.name === undefined ? "a model" : `the model ${definition.name}`}`
  withKnownKeys(subject, definition, KEYS)
  const { actions, constraint, fairness, initial, milestones = [], name, properties = {}, remarks = [] } = definition
  validate(name, actions, properties)
  if (fairness !== undefined) validateGroups(name, actions, fairness)
  rejectNested("constraint", [constraint])
  if (constraint !== undefined && typeof constraint !== "function") {
    throw invalid(`the constraint of the model ${name} is ${show(constraint)}; expected a function of the state`)
  }
  const symmetric = symmetricIn(
    variables,
    [...Object.values(actions), ...Object.values(properties)]
      .flatMap((given) => "parameters" in given ? [given.parameters] : []),
  )
  return {
    [ModelTypeId]: true,
    name,
    variables,
    initial: isIterable<Initial<V>>(initial) ? [...initial] : [initial],
    actions,
    properties,
    milestones,
    remarks,
    ...(constraint !== undefined && { constraint }),
    ...(fairness !== undefined && { fairness }),
    ...(symmetric.length > 0 && { symmetric }),
  }
}
