/**
 * Makes V8 wait ten times as long before it optimises a function, in the quick tier. Most of its tests end before the
 * optimised code has repaid its compilation. Vitest loads this before each file.
 *
 * @module
 */
import { setFlagsFromString } from "node:v8"
import { isSlice } from "./replay.ts"

if (isSlice) setFlagsFromString("--invocation-count-for-turbofan=30000")
