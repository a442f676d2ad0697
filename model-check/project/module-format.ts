/**
 * Tells an ES module from CommonJS.
 *
 * @module
 */
import { compileFunction } from "node:vm"

/** Whether a source is an ES module, detected by its failure to compile as a CommonJS function body. */
export const isModule = (source: string): boolean => {
  try {
    compileFunction(source, ["exports", "require", "module", "__filename", "__dirname"])
    return false
  } catch {
    return true
  }
}
