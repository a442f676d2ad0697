/**
 * Formats the name and the constants of a configuration.
 *
 * @module
 */
import type { ConstantsOf } from "../../suite-definition/constant.ts"
import { showString } from "./string.ts"

/** `suite/configuration`, or the name of the model if it is not in a suite. */
export const nameOf = ({ configuration, suite }: { readonly suite: string; readonly configuration: string }): string =>
  suite === "" ? configuration : `${suite}/${configuration}`

const showConstant = (value: ConstantsOf[string]): string => {
  if (typeof value === "string") return showString(value)
  return typeof value === "object" ? JSON.stringify(value) : String(value)
}

/**
 * Formats the constants of a configuration on one line.
 *
 * @example
 * ```ts
 * import { showConstants } from "touchstone/model-check"
 *
 * showConstants({ rms: 3, tmMayFail: true }) // => "rms=3, tmMayFail=true"
 * showConstants({ rounds: [1, 1, 0] }) // => "rounds=[1,1,0]"
 * ```
 *
 * @category Reports
 */
export const showConstants = (constants: ConstantsOf): string =>
  Object.entries(constants).map(([name, value]) => `${name}=${showConstant(value)}`).join(", ")
