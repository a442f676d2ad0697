/**
 * Checks step properties on the steps that a message reduction skips.
 *
 * Such a step only consumes a message, without any other effect. A step property does not read that message, so to the
 * property the step is a stuttering step. Each step property therefore gets a *stutter invariant*. It says that
 * stuttering in the current state is neither a counterexample nor a witness of the property.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { StateProperty, StepProperty } from "../../../src/model/properties/property.ts"
import type { Report } from "../report.ts"

/** Maps the name of each stutter invariant to the name of its step property. */
export type Stutters = ReadonlyMap<string, string>

const onStutter = ({ holds, parameters, sought }: StepProperty): StateProperty => ({
  kind: "always",
  about: "states",
  sought: "counterexample",
  parameters,
  holds: (s: AnyState, args) => {
    try {
      return holds(s, s, args) === (sought === "counterexample")
    } catch {
      // Treat an error as a violation, so that the check falls back to a search without the message reduction. That
      // search reports the error if the model really has such a stuttering step.
      return false
    }
  },
})

/** Adds a stutter invariant for each step property of a model. */
export const withStutterInvariants = (
  model: AnyModel,
): { readonly model: AnyModel; readonly stutters: Stutters } => {
  const properties = { ...model.properties }
  const stutters = new Map<string, string>()
  for (const [name, property] of Object.entries(model.properties)) {
    if (property.about !== "steps") continue
    let unused = name
    while (Object.hasOwn(properties, unused)) unused += "'"
    properties[unused] = onStutter(property)
    stutters.set(unused, name)
  }
  return { model: { ...model, properties }, stutters }
}

/** Removes the stutter invariants from a report. */
export const withoutStutterInvariants = (report: Report, stutters: Stutters): Report => {
  const isOwn = ({ name }: { readonly name: string }) => !stutters.has(name)
  return {
    ...report,
    properties: report.properties.filter(isOwn),
    ...(report.vacuous !== undefined && { vacuous: report.vacuous.filter(isOwn) }),
  }
}
