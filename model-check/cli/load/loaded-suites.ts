/**
 * Loads only the suites that a command line may refer to, because loading all of them takes longer than checking one.
 *
 * @module
 */
import { Effect } from "effect"
import { readdirSync } from "node:fs"
import { isSuite, type Suite } from "../../suite-definition/suite.ts"
import { withoutAudits } from "../../suites/audit-exemption.ts"
import { companionsOf } from "../../suites/core-selection.ts"
import { isPathLike } from "./argument.ts"
import { spelledOut } from "./suite-names.ts"

const FOLDER = new URL("../../suites/", import.meta.url)

/** Whether a target may refer to a suite file, by its full name (`lock/redlock`) or its last part. */
const mayMean = (argument: string, file: string): boolean => {
  const name = file.replace(/\.[jt]s$/, "")
  return [name, name.slice(name.indexOf("/") + 1)].some((one) => argument === one || argument.startsWith(`${one}/`))
}

/** All suites, in the order in which they are checked. */
export const allSuites: Effect.Effect<ReadonlyArray<Suite>> = Effect.promise(async () =>
  (await import("../../suites/index.ts")).suites
)

/**
 * Loads the suites that the targets may refer to. Loads all suites if there is no target, or if one matches no suite,
 * so that similar names can be suggested.
 */
export const suitesFor = (targets: ReadonlyArray<string>): Effect.Effect<ReadonlyArray<Suite>> => {
  if (targets.length === 0) return allSuites
  const named = targets.filter((target) => !isPathLike(target)).map(spelledOut)
  if (named.length === 0) return Effect.succeed([])
  if (named.some((target) => target.endsWith("/"))) return allSuites
  const files = readdirSync(FOLDER, { encoding: "utf8", recursive: true })
    .filter((file) => /^\w+\/[\w-]+\.[jt]s$/.test(file))
  const meant = named.map((target) => files.filter((file) => mayMean(target, file)))
  if (meant.some(({ length }) => length === 0)) return allSuites
  return Effect.promise(async () => {
    const modules = await Promise.all(
      Array.from(new Set(meant.flat()), (file) => import(new URL(file, FOLDER).href) as Promise<object>),
    )
    return modules.flatMap((module) => Object.values(module).filter(isSuite)).map(withoutAudits)
  })
}

/** Loads the companions of a core protocol's suite. Any other suite has none. */
export const companionSuites = (suite: string): Effect.Effect<ReadonlyArray<Suite>> => {
  const names = companionsOf(suite)
  return names.length === 0 ? Effect.succeed([]) : suitesFor(names)
}
