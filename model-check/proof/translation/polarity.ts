/**
 * The polarity of messages in claims.
 *
 * The formulas have no step that loses a message, and none in which a process crashes between writing and sending. A
 * run with these faults corresponds to one with the same local states, in which the missing messages are sent and never
 * delivered. So a claim carries over to it if taking messages away cannot make the claim false, which is so if they
 * occur only under a negation. Lemmas need not carry over.
 *
 * @module
 */
import { occursWithPolarity } from "../logic/polarity.ts"
import { primed } from "./local-state.ts"
import type { Translation } from "./translation.ts"

/** The names of the claims that a missing message may falsify. */
export const claimsNeedingMessages = ({ goals, space }: Translation): ReadonlyArray<string> => {
  const relations = new Set(space.routes.values().flatMap(({ cell }) => [cell.name, primed(cell)]))
  return goals.filter(({ after, kind }) => kind !== "lemma" && occursWithPolarity(relations, after, true))
    .map(({ name }) => name)
}
