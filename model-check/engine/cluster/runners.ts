/**
 * Runners: the processes of a cluster, as the search of one of them sees them. They do one thing together, again and again: each tells each something.
 *
 * @module
 */
import type { Searched } from "../threads/identity.ts"

/** A runner has died, and another one is there in its place. All begin again, and their next exchange is the first. */
export class Regrouped extends Error {}

/** Something keeps the runners of a cluster from searching together. */
export class ClusterFailed extends Error {
  readonly _tag = "ClusterFailed"
  override readonly name = "ClusterFailed"
}

/** The processes that search a model together. Each of them has this list in the same order. */
export interface Runners {
  /** What messages call them. */
  readonly names: ReadonlyArray<string>
  /** The position of this process. */
  readonly self: number
  /** What the search depends on besides the model and the options, by names that a refusal can use. All must say the same. */
  readonly given?: Searched | undefined
  /**
   * Tells each runner something, this one too, and waits for what each of them tells this one, however long that takes.
   *
   * @param messages - one for each runner: what `structuredClone` can copy.
   * @returns a promise of one message from each, rejected where a runner was replaced, or with a {@link ClusterFailed}.
   */
  readonly exchange: <A>(messages: ReadonlyArray<A>) => Promise<ReadonlyArray<A>>
  /**
   * Called after the last exchange of a search. Waits while another runner still lacks the result, which happens when
   * a third one has died in that exchange.
   *
   * @returns a promise that is rejected, as that of an exchange, if all must go back because a runner was replaced.
   */
  readonly finish?: () => Promise<void>
}
