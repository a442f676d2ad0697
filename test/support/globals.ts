/**
 * Fails a test file that leaks a global. Test files share a process and run in varying order, so a leaked `window`, for
 * example, would make libraries assume a browser.
 *
 * @module
 */
import { lower } from "./thresholds.ts"

/** Names that start with a symbol such as `$` are ignored, since only the code that defines them reads them. */
const names = (): Array<string> => Object.getOwnPropertyNames(globalThis).filter((name) => /^[a-z]/i.test(name))

/** Notes the globals before a file, and returns the check to run after it, which also restores the thresholds. */
export const guardGlobals = (): () => void => {
  const before = new Set(names())
  return () => {
    lower({})
    const left = names().filter((name) => !before.has(name))
    if (left.length > 0) throw new Error(`this file leaves global names behind: ${left.join(", ")}`)
  }
}
