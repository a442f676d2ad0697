/**
 * The scope of idempotency keys.
 *
 * @module
 */
import { InvalidDefinition } from "../model/errors.ts"
import { show } from "../model/values/show.ts"

/**
 * The namespace of idempotency keys.
 *
 * - `"client"`, the default: two clients that choose the same key do not affect each other.
 * - `"global"`: all senders share one namespace. Use it only if they act for one principal, such as the relays of an
 *   outbox or several instances of one application. Otherwise a client can obtain another client's result.
 *
 * @category Idempotency keys
 */
export type KeyScope = "client" | "global"

/** Validates a scope, and returns whether each client has its own keys. */
export const isPerClient = (scope: KeyScope): boolean => {
  if (scope === "client" || scope === "global") return scope === "client"
  throw new InvalidDefinition({ reason: `keyScope is ${show(scope)}; give "client" or "global"` })
}
