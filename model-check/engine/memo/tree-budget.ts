/**
 * Decides when a decision tree costs more than it saves, so that its function is better evaluated directly.
 *
 * @module
 */
import {
  ALL_TREES_BYTES,
  ALL_TREES_SHARE,
  FEW_BYTES,
  FEW_FULL_PATHS,
  LONG_PATH,
  LONG_PATHS,
  MAX_MISS_RATE,
  MAX_TREE_BYTES,
  TREE_ALLOWANCE,
  YOUNG_PATHS,
} from "../thresholds.ts"
import type { DecisionTrees } from "./decision-tree.ts"
import type { MemoizedCall } from "./memoized-call.ts"

/** Statistics about the search, taken when a tree has just learned a path. */
interface Usage {
  /** The number of states evaluated so far. */
  readonly states: number
  /** The number of reads on the new path. */
  readonly pathLength: number
  readonly memoryLimit: number
}

/** Whether a call should stop using its decision tree. This is decided whenever the tree has learned a path. */
export const shouldAbandon = (
  { fullPaths, tree }: MemoizedCall,
  trees: DecisionTrees,
  { memoryLimit, pathLength, states }: Usage,
): boolean => {
  // Most states have added a path that reads the whole state, and such a path is never reused.
  if (fullPaths > FEW_FULL_PATHS && fullPaths > MAX_MISS_RATE * states) return true
  const bytes = trees.bytesOf(tree)
  if (bytes > MAX_TREE_BYTES) return true
  const paths = trees.paths(tree)
  // Each path stands for one miss. If the miss rate is low, the tree is worth its memory.
  if (paths <= MAX_MISS_RATE * states) return false
  // The tree misses in most states. Tolerate that only while it is small, because every new tree starts with misses.
  if (bytes > FEW_BYTES || (paths > LONG_PATHS && pathLength > LONG_PATH)) return true
  if (paths <= YOUNG_PATHS && bytes <= TREE_ALLOWANCE) return false
  const allowed = Math.max(ALL_TREES_BYTES, TREE_ALLOWANCE * trees.count)
  const maxBytes = Math.min(allowed, ALL_TREES_SHARE * memoryLimit)
  // All trees together exceed their budget, and this one takes more than an equal share of it.
  return trees.bytes > maxBytes && bytes * trees.count > maxBytes
}
