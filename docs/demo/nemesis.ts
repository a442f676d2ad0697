/**
 * The demo's nemesis: injects process faults, chosen by a seed.
 *
 * @module
 */
import { statSync } from "node:fs"
import { setTimeout as pause } from "node:timers/promises"
import { draw } from "../../model-check/engine/walk/random.ts"
import type { Cluster } from "./cluster.ts"

/** The approximate size of one operation in the history file. */
const BYTES_PER_OPERATION = 200

/** A fault of one process. */
export interface Fault {
  /**
   * `without its disk` is a kill followed by a restart with an empty disk. None of these protocols tolerates that, so
   * it is injected only on request.
   */
  readonly kind: "killed" | "paused" | "cut off" | "without its disk"
  readonly process: string
  readonly milliseconds: number
}

/** Waits for roughly this many more operations, or for at most two seconds in case the cluster is stuck. */
const progress = async ({ history }: Cluster, operations: number): Promise<void> => {
  const size = () => statSync(history, { throwIfNoEntry: false })?.size ?? 0
  const enough = size() + operations * BYTES_PER_OPERATION
  for (let waited = 0; waited < 2_000 && size() < enough; waited += 50) await pause(50)
}

/**
 * Kills, pauses and partitions processes repeatedly; the faults may overlap. All have ended when it returns.
 *
 * @param kinds - the faults to choose from; by default, all that the protocols tolerate.
 * @param isOver - whether to stop.
 * @param onFault - called when a fault starts.
 */
export const injectFaults = async (
  cluster: Cluster,
  { isOver, kinds = ["killed", "paused", "cut off"], seed, onFault = () => {} }: {
    readonly seed: number
    readonly kinds?: ReadonlyArray<Fault["kind"]> | undefined
    readonly isOver: () => boolean
    readonly onFault?: (fault: Fault) => void
  },
): Promise<void> => {
  const { clients, servers } = cluster.deployment
  let drawn = 0
  const below = (bound: number): number => draw(seed, drawn++, bound)
  const open: Array<Promise<void>> = []
  while (true) {
    await progress(cluster, 5 + below(20))
    if (isOver()) break
    // Favour servers, whose faults matter more.
    const among = below(4) === 0 ? clients : servers
    const fault: Fault = {
      kind: kinds[below(kinds.length)],
      process: among[below(among.length)],
      milliseconds: 50 + below(1_500),
    }
    const { milliseconds, kind, process } = fault
    onFault(fault)
    if (kind === "paused") open.push(cluster.pause(process, milliseconds))
    else if (kind === "cut off") open.push(cluster.partition(process, milliseconds))
    else {
      open.push(
        cluster.kill(process).then(() => pause(milliseconds)).then(() => {
          if (kind === "without its disk") cluster.wipe(process)
          return cluster.launch(process, kind === "without its disk")
        }),
      )
    }
  }
  await Promise.all(open)
}
