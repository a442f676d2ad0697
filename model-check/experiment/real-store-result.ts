/**
 * The result of {@link checkRealStore}, and its text.
 *
 * @module
 */
import type { Annotation } from "../oracle/histories/annotation.ts"
import type { ClusterWarning } from "./cluster-network.ts"
import type { StoreOperation } from "./store-history.ts"
import type { StoreFault, StoreFaultKind } from "./store-nemesis.ts"

/**
 * The result of {@link checkRealStore}.
 *
 * @category Clusters
 */
export interface RealStoreResult {
  /**
   * - `passed`: the store recovered from every fault, and its history is linearizable;
   * - `violated`: the history is not linearizable;
   * - `incomplete`: no violation was found, but the check did not finish, or its partitions may have had no effect.
   */
  readonly verdict: "passed" | "violated" | "incomplete"
  /**
   * Why the verdict is `incomplete`:
   *
   * - `timeout`: the cluster did not start or recover in time, which a slow machine can also cause;
   * - `exit`: a node exited without a fault;
   * - `escaped`: a process outside a node, such as a daemon, listens on one of its ports;
   * - `read`: `read` returned a value that no client wrote;
   * - `leak`: nodes communicate past the proxies, and no change of leader shows that a partition had an effect;
   * - `search`: the history checker reached its memory limit.
   */
  readonly reason?: "timeout" | "exit" | "escaped" | "read" | "leak" | "search"
  /** A readable report: the faults of a pass, or the timeline of a violation. */
  readonly report: string
  /** The faults from which the store recovered, with the changes of leader. */
  readonly faults: ReadonlyArray<StoreFault>
  /** The history, for `keyValueStore()`. Times are in milliseconds. Failed calls without an effect are omitted. */
  readonly operations: ReadonlyArray<StoreOperation>
  /** The faults and changes of leader, on the clock of the `operations`. */
  readonly annotations: ReadonlyArray<Annotation>
  readonly warnings: ReadonlyArray<ClusterWarning>
  /** The kinds of fault that the option `without` excluded. */
  readonly without: ReadonlyArray<StoreFaultKind>
  readonly seed: number
  /** The folder with the output of each node. Absent after a pass. */
  readonly logs?: string
}

const faultLine = ({ awaited, kind, leader, nodes }: StoreFault): string => {
  const fault = `  ${kind} of ${nodes.join(", ")}`
  if (awaited !== undefined) {
    return `${fault}: no prompt failover; the store recovered once ${awaited} had restarted` +
      " (to wait for one, allow crash)"
  }
  if (leader === undefined) return fault
  const { after, before } = leader
  return `${fault}: ${after === before ? `${before} stays leader` : `the leader changes from ${before} to ${after}`}`
}

/** The lines that say what a pass covered. */
export const coverageLines = (
  { faults, without }: Pick<RealStoreResult, "faults" | "without">,
): ReadonlyArray<string> => [
  ...faults.map(faultLine),
  ...faults.some(({ leader }) => leader !== undefined) ? [] : ["Without `isLeader`, the faults hit each node in turn."],
  ...without.length === 0 ? [] : [`Not injected: ${without.join(", ")}.`],
  ...without.includes("outage") ? [] : ["A killed process keeps its page cache, so a missing fsync is not detected."],
]
