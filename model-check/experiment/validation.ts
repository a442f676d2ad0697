/**
 * Checks that the options of experiments and clusters share. Each throws InvalidDefinition.
 *
 * @module
 */
import { invalid } from "../../src/model/validation/definition.ts"
import { show } from "../../src/model/values/show.ts"

/** Rejects an option that should be a function. */
export const validateFunctions = (required: object, optional: object = {}): void => {
  const given = Object.entries(optional).filter(([, value]) => value !== undefined)
  for (const [name, value] of [...Object.entries(required), ...given]) {
    if (typeof value !== "function") throw invalid(`${name} is ${show(value)}; expected a function`)
  }
}

/** Windows has neither `ps`, by which we find the processes that we may touch, nor SIGSTOP. */
export const validatePlatform = (what: string): void => {
  if (process.platform !== "win32") return
  throw invalid(`${what} needs ps and SIGSTOP, which Windows lacks; run it on Linux, macOS or WSL`)
}
