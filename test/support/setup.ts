/**
 * Vitest loads each setup file anew before each test file, but its imports only once. So there is one, and it is short.
 *
 * @module
 */
import { afterAll } from "vitest"
import { guardGlobals } from "./globals.ts"
import { isSlice } from "./replay.ts"

// A check may force a collection between two searches. In a worker that has loaded everything, that takes a second, and
// discards the compiled code.
if (isSlice) Object.assign(globalThis, { gc: () => {} })

afterAll(guardGlobals())
