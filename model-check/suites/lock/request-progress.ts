/**
 * The liveness property that the suites of the locks with a lease share.
 *
 * @module
 */
import { type Language, type Liveness, names } from "../../../src/index.ts"
import type { AnyState } from "../../../src/model/actions/action.ts"

/** Whether a client waits for the lock or holds it, in its own view or in the server's. */
const hasRequest = (s: AnyState, { client }: { readonly client: string }): boolean =>
  s.phase[client] !== "idle" || s.owner["server"] === client

/**
 * Every request eventually ends: its client is idle, and the server has no lease for it. Unlike `noDeadlock` and
 * `becomesFree`, which are about terminal states, this also rules out a livelock. The request need not be granted.
 */
export const requestsEnd = (
  { leadsTo }: Pick<Language<any>, "leadsTo">,
  { clients }: { readonly clients: number },
): { readonly requestsEnd: Liveness } => ({
  requestsEnd: leadsTo({ client: names("c", clients) }, hasRequest, (s, client) => !hasRequest(s, client)),
})
