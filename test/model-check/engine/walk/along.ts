/**
 * Lets the naive twin judge a single walk.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, type Trace, variables } from "../../../../src/index.ts"

/** A model that starts in a walk's initial state, and can take only that walk's steps, in order. */
export const along = (model: AnyModel, { steps }: Trace): AnyModel => {
  const [start, ...taken] = steps
  const { action, model: make, sequence } = variables({ ...model.variables, at: Schema.Int })
  const takes = taken.map(({ action: name, parameters }, index) => {
    const { run } = model.actions[String(name)]
    const once = action((s: any) => {
      const update: unknown = s.at === index && run(s, parameters)
      return typeof update === "object" && update !== null && sequence(update as any, { at: index + 1 } as any)
    })
    return [`${index}`, once] as const
  })
  // The end of a walk need not be a deadlock.
  const properties = Object.entries(model.properties).filter(([, { kind }]) => kind !== "deadlockFree")
  return make({
    name: `a walk of ${model.name}`,
    initial: { ...start?.state, at: 0 } as any,
    actions: Object.fromEntries(takes),
    properties: Object.fromEntries(properties),
  })
}
