/**
 * Troubles: what happens to the processes of a system, as a seed has it.
 *
 * @module
 */
import { statSync } from "node:fs"
import { setTimeout as pause } from "node:timers/promises"
import { draw } from "../../model-check/engine/walk/draw.ts"
import type { Cluster } from "./cluster.ts"

/** So much is recorded of an operation, about. */
const BYTES = 200

/** Something that happens to a process. */
export interface Trouble {
  /** Whoever has lost its disk was killed, and starts with an empty one. No protocol here allows that, so it only happens where it is asked for. */
  readonly what: "killed" | "paused" | "cut off" | "without its disk"
  readonly who: string
  readonly milliseconds: number
}

/** Waits until about so many operations more were answered; for two seconds at most, since all may be stuck. */
const progress = async ({ history }: Cluster, operations: number): Promise<void> => {
  const size = () => statSync(history, { throwIfNoEntry: false })?.size ?? 0
  const enough = size() + operations * BYTES
  for (let waited = 0; waited < 2_000 && size() < enough; waited += 50) await pause(50)
}

/**
 * Lets processes be killed, paused and cut off, one trouble after the other; some of them overlap. In the end all are well again.
 *
 * @param kinds - of these troubles; unless given, all that the protocols put up with.
 * @param isOver - whether there are to be no more.
 * @param told - is told of each when it begins.
 */
export const troubles = async (
  cluster: Cluster,
  { isOver, kinds = ["killed", "paused", "cut off"], seed, told = () => {} }: {
    readonly seed: number
    readonly kinds?: ReadonlyArray<Trouble["what"]> | undefined
    readonly isOver: () => boolean
    readonly told?: (trouble: Trouble) => void
  },
): Promise<void> => {
  const { clients, servers } = cluster.whole
  let drawn = 0
  const below = (most: number): number => draw(seed, drawn++, most)
  const open: Array<Promise<void>> = []
  while (true) {
    await progress(cluster, 5 + below(20))
    if (isOver()) break
    // Clients are as many as servers, and it matters more what happens to these.
    const among = below(4) === 0 ? clients : servers
    const trouble: Trouble = {
      what: kinds[below(kinds.length)] as Trouble["what"],
      who: among[below(among.length)] as string,
      milliseconds: 50 + below(1_500),
    }
    const { milliseconds, what, who } = trouble
    told(trouble)
    if (what === "paused") open.push(cluster.pause(who, milliseconds))
    else if (what === "cut off") open.push(cluster.cut(who, milliseconds))
    else {
      open.push(
        cluster.kill(who).then(() => pause(milliseconds)).then(() => {
          if (what === "without its disk") cluster.wipe(who)
          return cluster.begin(who, what === "without its disk")
        }),
      )
    }
  }
  await Promise.all(open)
}
