/**
 * The entry point of the command's search threads. A thread inherits neither the compile cache nor the module hooks,
 * which make it load faster, and so join the search sooner.
 *
 * @module
 */
import { enableCompileCache, registerHooks } from "node:module"
import { hooks } from "../load/known-modules.ts"

enableCompileCache()
registerHooks(hooks)
await import("../../engine/threads/worker.ts")
