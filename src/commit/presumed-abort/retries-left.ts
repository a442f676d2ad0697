/**
 * The retry counter for decision requests and commit announcements. Unbounded retries are not counted, which keeps the
 * state space finite.
 *
 * @module
 */
import { Schema } from "effect"
import type { Budget } from "../../system/faults/budget.ts"

/** The number of remaining retries. */
export const RetriesLeft = Schema.Union([Schema.Int, Schema.Literal("unbounded")])

/** The counter after one retry. */
export const decrement = (left: Budget): Budget => left === "unbounded" ? left : left - 1
