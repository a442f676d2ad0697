/**
 * # Fencing tokens
 *
 * The properties of fencing tokens, for any lock that issues them and any resource that checks them. Follows Kleppmann,
 * *How to do distributed locking* (2016), section *Making the lock safe with fencing*.
 *
 * Servers and resources both observe a `token`: the last one issued, and the highest one seen.
 *
 * @module
 */
import type { Schema } from "effect"
import type { CommonVariables, Language, Processes, Properties, RecordOf, State, StateOf } from "../../src/index.ts"
import type { fencedLeaseClient, fencedLeaseServer, resource } from "../../src/lock/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { lockServersOf, type OwnerVariables } from "./mutual-exclusion.ts"
import { resourcesOf } from "./resource.ts"

/**
 * The observed owners and tokens.
 *
 * @category Leases
 */
export type TokenVariables = OwnerVariables & { readonly token: RecordOf<string, Schema.Int> }

/**
 * Fencing tokens increase.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `tokensIncrease` | each new owner gets a higher token than all earlier ones | `∀ s : owner′[s] ∉ {null, owner[s]} ⇒ token′[s] > token[s]` |
 * | `tokensAreRemembered` | a resource never forgets a token that it has seen | `∀ r : token′[r] ≥ token[r]` |
 *
 * @category Leases
 */
export const fencingTokens = (
  system: Pick<Language<TokenVariables>, "step"> & { readonly definition: { readonly processes: Processes } },
): Properties => ({
  tokensIncrease: system.step({ server: lockServersOf(system) }, (before, after, { server }) => {
    const [oldOwner, newOwner] = [before.owner[server], after.owner[server]]
    return newOwner === null || newOwner === oldOwner || after.token[server] > before.token[server]
  }),
  tokensAreRemembered: system.step(
    { resource: resourcesOf(system) },
    (before, after, { resource }) => after.token[resource] >= before.token[resource],
  ),
})

/**
 * The variable that the properties read: the local states.
 *
 * @category Leases
 */
export type GrantVariables = Pick<CommonVariables<Processes>, "state">

/**
 * A `fencedLease` issues its tokens one at a time, and only on request.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `grantsNoMore` | no more tokens are issued than there are requests | `token[server] ≤ clients × requests` |
 * | `mayGrantAll` | in some run, every request gets a token | |
 * | `tokensAreGiven` | a client has a token exactly while it holds the lock, and that token was issued | `∀ c : IF phase[c] = holding THEN 0 < token[c] ≤ token[server] ELSE token[c] = 0` |
 * | `writesNoMore` | each holder writes at most once | `value[resource] ≤ token[server]` |
 *
 * @param language - the property constructors of the system.
 * @param requests - the number of requests per client.
 * @category Leases
 */
export const tokensGranted = (
  { always, reachable }: Pick<Language<GrantVariables>, "always" | "reachable">,
  clients: ReadonlyArray<string>,
  requests: number,
): Properties => {
  validateLimits({ requests })
  const issued = ({ state }: State<GrantVariables>) =>
    (state["server"] as StateOf<ReturnType<typeof fencedLeaseServer>>).token
  return {
    grantsNoMore: always((s) => issued(s) <= clients.length * requests),
    mayGrantAll: reachable((s) => issued(s) === clients.length * requests),
    tokensAreGiven: always({ c: clients }, (s, { c }) => {
      const { phase, token } = s.state[c] as StateOf<ReturnType<typeof fencedLeaseClient>>
      return phase === "holding" ? token > 0 && token <= issued(s) : token === 0
    }),
    writesNoMore: always((s) => (s.state["resource"] as StateOf<ReturnType<typeof resource>>).value <= issued(s)),
  }
}
