/**
 * A message reduction skips the steps that only consume a message without effect. To a step property, which does not
 * read that message, such a step changes nothing. So each step property gets an invariant: that a step which changes
 * nothing does not decide it.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import type { StateProperty, StepProperty } from "../../../src/model/properties/property.ts"
import type { Report } from "../report.ts"

/** The names of the step properties, by the names of their invariants. */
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
      // The full search reports the error, if such a step exists.
      return false
    }
  },
})

/** Adds these invariants to a model. */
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

/** Removes them from a report. */
export const withoutStutterInvariants = (report: Report, stutters: Stutters): Report => {
  const isOwn = ({ name }: { readonly name: string }) => !stutters.has(name)
  return {
    ...report,
    properties: report.properties.filter(isOwn),
    ...(report.vacuous !== undefined && { vacuous: report.vacuous.filter(isOwn) }),
  }
}
