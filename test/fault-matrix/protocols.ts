/**
 * Finds the declarations of the fault matrices.
 *
 * @module
 */
import { globSync } from "node:fs"
import { sep } from "node:path"
import type { FaultMatrix } from "./declaration.ts"

/** The matrices of the suites whose names satisfy a predicate. A file without `matrices` is shared by declarations. */
export const declaredMatrices = async (
  isSelected: (suite: string) => boolean = () => true,
): Promise<ReadonlyArray<{ readonly suite: string; readonly matrices: ReadonlyArray<FaultMatrix> }>> => {
  const names = globSync("*/*.ts", { cwd: import.meta.dirname }).map((file) => file.replace(sep, "/").slice(0, -3))
  const modules = await Promise.all(
    names.filter(isSelected).toSorted().map(async (suite) => ({ suite, ...await import(`./${suite}.ts`) })),
  )
  return modules.filter((module) => "matrices" in module)
}
