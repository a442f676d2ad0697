/**
 * The phases of a lock client.
 *
 * @module
 */
import { Schema } from "effect"

/**
 * The phase of a lock client: `idle`, `waiting` for the lock, `holding` it as far as it knows, or `releasing` it, when
 * it no longer holds it.
 *
 * A client that is `holding` only *believes* that it holds the lock. Most lock bugs are cases in which the server
 * disagrees.
 *
 * @category Shared definitions
 */
export const LockPhase = Schema.Literals(["idle", "waiting", "holding", "releasing"])
/**
 * The type of {@link LockPhase}.
 *
 * @category Shared definitions
 */
export type LockPhase = typeof LockPhase.Type
