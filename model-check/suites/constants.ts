/**
 * Schemas for constants that many suites share.
 *
 * @module
 */
import { Schema } from "effect"

/** A count: an integer of at least `minimum`. */
export const atLeast = (minimum: number, description: string): Schema.Int =>
  Schema.Int.check(Schema.isGreaterThanOrEqualTo(minimum)).annotate({ description })
