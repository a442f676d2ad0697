/**
 * The language, and the checker.
 *
 * @module touchstone
 */
export * from "../src/index.ts"
export { checkStream } from "./check/check-stream.ts"
export {
  check,
  CheckFailed,
  type CheckOptions,
  type CheckpointOptions,
  graph,
  GraphTooLarge,
  MemoryTooSmall,
  ProgressThrew,
  type ThreadOptions,
} from "./check/check.ts"
export type { SearchOptions } from "./engine/explore/search-options.ts"
export * from "./engine/report.ts"
export { CheckpointFailed } from "./engine/threads/checkpoint.ts"
