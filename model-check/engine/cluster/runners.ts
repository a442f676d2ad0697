/**
 * The interface between a distributed search and its transport. Its main operation is an all-to-all exchange of
 * messages.
 *
 * @module
 */
import type { SearchIdentity } from "../transfer/identity.ts"

/** A runner crashed and was replaced. All runners start a new session, and number their exchanges from 0 again. */
export class ViewChanged extends Error {}

/**
 * The runners of a cluster cannot search together, for example because of an invalid address or different models.
 *
 * @category Errors
 */
export class ClusterFailed extends Error {
  readonly _tag = "ClusterFailed"
  override readonly name = "ClusterFailed"
}

/**
 * The processes of a distributed search, as returned by `joinCluster`. All of them list the runners in the same order.
 *
 * @category Clusters
 */
export interface Runners {
  /** The names of the runners, as used in error messages. */
  readonly names: ReadonlyArray<string>
  /** The index of this process in `names`. */
  readonly self: number
  /**
   * Additional inputs of the search, as named strings. They must be equal on all runners. If one differs, the search
   * fails with an error that names it.
   */
  readonly given?: SearchIdentity | undefined
  /**
   * Sends one message to each runner, including this one, and waits without a timeout for one message from each.
   *
   * @param messages - one value per runner, which `structuredClone` must be able to copy.
   * @returns a promise of the received messages. It rejects if a runner was replaced, or with {@link ClusterFailed}.
   */
  readonly exchange: <A>(messages: ReadonlyArray<A>) => Promise<ReadonlyArray<A>>
  /**
   * Called after the last exchange of a search, to wait until all runners have received its result. If a runner crashed
   * during that exchange, some may not have.
   *
   * @returns a promise that rejects, as {@link exchange} does, if a runner was replaced and all must roll back.
   */
  readonly finish?: () => Promise<void>
}
