/**
 * The checkpoints of a cluster. Each runner writes to its own folder, and all resume from the latest checkpoint that
 * every runner has.
 *
 * The runners always have a checkpoint in common, even after a crash, because each keeps its last two. Before a runner
 * overwrites the older one, it exchanges messages with all runners. By then, all have written the newer one.
 *
 * @module
 */
import { mainParts, type Part, runsIn, withFileErrors } from "../checkpoint/checkpoint.ts"
import { ClusterFailed } from "./runners.ts"

/** Identifies a checkpoint across runners. */
export interface CheckpointRef {
  readonly session: string | undefined
  readonly number: number
}

/** Opens the checkpoints in a runner's folder, newest first. The caller must close them. */
export const checkpointsIn = (folder: string): ReadonlyArray<Part> =>
  withFileErrors({ folder }, () => runsIn(folder).flatMap((run) => mainParts({ folder, run })))

/**
 * For each runner, the index of the checkpoint from which it resumes; `undefined` if all start from scratch.
 *
 * @param all - the checkpoints of each runner, newest first.
 * @throws ClusterFailed if a runner has lost its folder, because starting over would discard the others' work.
 */
export const latestCommonCheckpoint = (
  all: ReadonlyArray<ReadonlyArray<CheckpointRef>>,
  names: ReadonlyArray<string>,
): ReadonlyArray<number> | undefined => {
  const positionsOf = ({ number, session }: CheckpointRef) =>
    all.map((own) => own.findIndex((one) => one.session === session && one.number === number))
  const common = all[0]?.map(positionsOf).find((positions) => !positions.includes(-1))
  const second = all.flat().find(({ number }) => number > 1)
  if (common !== undefined || second === undefined) return common
  const lacking = names.filter((_, runner) => all[runner]?.every(({ session }) => session !== second.session))
  throw new ClusterFailed(
    `${
      lacking.join(", ") || "a runner"
    } lacks the checkpoints that the others have; give each runner its previous folder, or delete all checkpoint folders to start over`,
  )
}
