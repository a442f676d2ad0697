/**
 * The marks on those properties of a shipped protocol that are not guarantees, so that a safe change may violate them.
 *
 * @module
 */

/** A duty states what a handler does, and a lemma how our version of a protocol meets its guarantees. */
export type Mark = "duty" | "lemma"

/** The mark of a property, or of its rendered result. */
export const markOf = (property: object = {}): Mark | undefined => {
  if ("isDuty" in property) return "duty"
  return "isLemma" in property ? "lemma" : undefined
}
