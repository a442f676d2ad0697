/**
 * The entry point of the command's search threads. A thread inherits neither the compile cache nor the module hooks, and
 * the search runs without it until it has loaded.
 *
 * @module
 */
import { enableCompileCache, registerHooks } from "node:module"
import { hooks } from "../load/known-modules.ts"

enableCompileCache()
registerHooks(hooks)
await import("../../engine/threads/helper.ts")
