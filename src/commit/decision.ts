/**
 * Votes and decisions: the two fields that every participant of an atomic commitment protocol records. The
 * specification is stated over these fields, over which participants were asked to vote, and over the coordinator's
 * reply to the client.
 *
 * @module
 */
import { Schema } from "effect"

/**
 * A participant's vote. By voting *yes*, it guarantees that it can commit and will not abort unilaterally.
 *
 * @category Shared definitions
 */
export const Vote = Schema.Literals(["none", "yes", "no"])
/**
 * The type of {@link Vote}.
 *
 * @category Shared definitions
 */
export type Vote = typeof Vote.Type

/**
 * A participant's decision.
 *
 * @category Shared definitions
 */
export const Decision = Schema.Literals(["none", "committed", "aborted"])
/**
 * The type of {@link Decision}.
 *
 * @category Shared definitions
 */
export type Decision = typeof Decision.Type

/**
 * The outcome that is reported to the client.
 *
 * @category Shared definitions
 */
export const TransactionOutcome = Schema.Literals(["committed", "aborted"])
/**
 * The type of {@link TransactionOutcome}.
 *
 * @category Shared definitions
 */
export type TransactionOutcome = typeof TransactionOutcome.Type
