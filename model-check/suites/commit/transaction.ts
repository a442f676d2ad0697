/**
 * The sizes of a transaction, and its outcomes as features for pairwise coverage.
 *
 * @module
 */
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { atLeast } from "../constants.ts"
import { becomes, somewhere } from "../progress.ts"

/** The constants of a commit protocol with one coordinator. */
export const constants = { participants: atLeast(1, "participants") }

/** The type of {@link constants}. */
export type Constants = ConstantsOf<typeof constants>

/** Transactions of one, two and three participants. */
export const [one, two, three] = [1, 2, 3].map((participants): Constants => ({ participants }))

/** The features `commit` and `abort`. */
export const outcomeFeatures = {
  commit: somewhere(({ decision }) => decision === "committed"),
  abort: somewhere(({ decision }) => decision === "aborted"),
}

/** Excludes the pair of {@link outcomeFeatures} from pairwise coverage. */
export const bothOutcomes = { "commit + abort": "Agreement rules out a run with both outcomes." }

/** Whether a participant that voted yes decides in a step. */
export const resolvesDoubt = becomes(({ decision, vote }) => vote === "yes" && decision !== "none")
