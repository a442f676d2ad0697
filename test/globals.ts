/**
 * Files of tests share a process, in an order that differs from run to run. So a file fails that leaves a global name behind: a `window`, for example, makes libraries
 * believe that they are in a browser. vitest loads this before each file.
 *
 * @module
 */
import { afterAll } from "vitest"
import { lower } from "./thresholds.ts"

/** A name that begins with a sign, such as `$`, is read only by whoever has defined it. */
const names = (): Array<string> => Object.getOwnPropertyNames(globalThis).filter((name) => /^[a-z]/i.test(name))

const before = new Set(names())

afterAll(() => {
  lower({})
  const left = names().filter((name) => !before.has(name))
  if (left.length > 0) throw new Error(`this file leaves global names behind: ${left.join(", ")}`)
})
