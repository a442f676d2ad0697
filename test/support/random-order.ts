/**
 * The ways in which a random action combines its updates.
 *
 * @module
 */
import * as fc from "fast-check"
import { variables } from "../../src/index.ts"

/** Merged into one object (the last write wins), or as a flat, left-nested or right-nested sequence. */
export const order = fc.constantFrom("together", "flat", "left", "right")

const { sequence } = variables({})

/** Combines updates into one update or sequence. */
export const inOrder = (
  order: "together" | "flat" | "left" | "right",
  updates: ReadonlyArray<object>,
): object => {
  switch (order) {
    case "together":
      return Object.assign({}, ...updates) as object
    case "flat":
      return sequence(...updates)
    case "left":
      return updates.reduce<object>((before, update) => sequence(before, update), sequence())
    case "right":
      return updates.reduceRight<object>((after, update) => sequence(update, after), sequence())
  }
}

/** Whether an update of a set or bag is an add/remove delta, which preserves earlier writes. */
export const isDelta = (update: unknown): boolean =>
  typeof update === "object" && update !== null && !(Symbol.iterator in update)
