/**
 * Models in which something is wrong only once all their steps are known. Mostly what is wrong is also new, and so the kernel never comes near it.
 *
 * @module
 */
import { Schema } from "effect"
import type { Model, Property } from "../../../../src/model/model.ts"

const isLater = (state: any): boolean => state.isSecondRound

/** The same property, of the second round alone. */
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

/** A model that has each of its states twice: from each one of the first round, where nothing is claimed, a step leads to the second. */
export const withSecondRound = (model: Model<any>): Model<any> => ({
  ...model,
  variables: { ...model.variables, isSecondRound: Schema.Boolean },
  initial: model.initial.map((state: any) => ({ ...state, isSecondRound: false })),
  actions: { ...model.actions, again: { parameters: {}, run: (s) => !isLater(s) && { isSecondRound: true } } },
  properties: Object.fromEntries(Object.entries(model.properties).map(([name, property]) => [name, later(property)])),
  ...(model.constraint && { constraint: (s) => !isLater(s) || model.constraint?.(s) === true }),
})
