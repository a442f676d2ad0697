/**
 * Marks properties as lemmas. A lemma states how our version of a protocol meets its guarantees, so a safe change may
 * violate it. A property is a guarantee only if its violation would harm a user of the protocol.
 *
 * @module
 */
import { Record } from "effect"
import type { Properties, Property } from "../src/index.ts"

/** The same property, which a report calls a lemma. */
export const asLemma = <P extends Property>(property: P): P => ({ ...property, isLemma: true })

/** The same properties as lemmas, except for the witnesses. */
export const asLemmas = (properties: Properties): Properties =>
  Record.map(properties, (property) => property.sought === "example" ? property : asLemma(property))
