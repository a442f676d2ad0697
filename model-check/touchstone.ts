/**
 * The modelling languages and the model checker. Start with {@link variables} to write a model, or with {@link machine}
 * and {@link system} for message-passing processes, and then {@link check} it.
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
