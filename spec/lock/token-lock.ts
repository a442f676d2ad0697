/**
 * # Token lock
 *
 * The property that lets an application's own resource tell the holders of a `tokenLock` apart.
 *
 * @module
 */
import type { Always, Language } from "../../src/index.ts"
import type { GrantVariables } from "./fencing.ts"
import { lockClientsOf, type LockSystem, type LockVariables } from "./mutual-exclusion.ts"

const tokenOf = (client: unknown): number => (client as { readonly token: number }).token

/**
 * Two clients that both believe that they hold the lock have different tokens, so a resource can reject one of them.
 *
 * | property | formula |
 * |---|---|
 * | `tokensDiffer` | `∀ c ≠ d : phase[c] = holding ∧ phase[d] = holding ⇒ token[c] ≠ token[d]` |
 */
export const tokensDiffer = (
  system: Pick<LockSystem, "definition"> & Pick<Language<GrantVariables & LockVariables>, "always">,
): Always => {
  const Client = lockClientsOf(system)
  return system.always(
    { one: Client, other: Client },
    ({ phase, state }, { one, other }) =>
      one === other || phase[one] !== "holding" || phase[other] !== "holding" ||
      tokenOf(state[one]) !== tokenOf(state[other]),
  )
}
