/**
 * Models whose violations occur only after all their steps are memoised. Otherwise, a violation is usually a cache
 * miss, which the kernel never handles.
 *
 * @module
 */
import { Schema } from "effect"
import type { AnyModel, Property } from "../../../../src/model/model.ts"

const isLater = (state: any): boolean => state.isSecondRound

/** Restricts a property to the second round. */
const later = (property: Property): Property =>
  property.about === "states" || property.about === "steps"
    ? {
      ...property,
      holds: (...given: [any, any, any?]) =>
        isLater(given[0])
          ? (property.holds as (...given: Array<any>) => boolean)(...given)
          : property.sought !== "example",
    }
    : property

/** Duplicates a model's states. Properties are off in the first round, and each state has a step to its copy. */
export const withSecondRound = (model: AnyModel): AnyModel => ({
  ...model,
  variables: { ...model.variables, isSecondRound: Schema.Boolean },
  initial: model.initial.map((state: any) => ({ ...state, isSecondRound: false })),
  actions: { ...model.actions, again: { parameters: {}, run: (s) => !isLater(s) && { isSecondRound: true } } },
  properties: Object.fromEntries(Object.entries(model.properties).map(([name, property]) => [name, later(property)])),
  ...(model.constraint && { constraint: (s) => !isLater(s) || model.constraint?.(s) === true }),
})
