/**
 * The entry point of the library's search threads.
 *
 * @module
 */
import { registerTransformHook } from "../project/transform-hook.ts"

// The worker imports the model only when its first message arrives.
await import("../engine/threads/worker.ts")
registerTransformHook()
