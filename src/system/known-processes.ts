/**
 * Validates the process names in the options of a system.
 *
 * @module
 */
import { UnknownProcess } from "../model/errors.ts"

/**
 * Rejects a name that is not among the `known` ones.
 *
 * @param owner - the option that has the names, for the error message.
 * @throws {@link UnknownProcess}
 */
export const requireProcesses = (owner: string, names: ReadonlyArray<string>, known: ReadonlyArray<string>): void => {
  const to = names.find((name) => !known.includes(name))
  if (to !== undefined) throw new UnknownProcess({ from: owner, to, sent: undefined, known })
}
