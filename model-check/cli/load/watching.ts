/**
 * `--watch`: waits for file changes, and compares consecutive runs.
 *
 * @module
 */
import { statSync, watch } from "node:fs"
import { dirname, join } from "node:path"
import type { Judged, Outcome } from "../../report/outcome/judgement.ts"
import { nameOf } from "../../report/text/configuration.ts"
import { count } from "../../report/text/count.ts"

/** Milliseconds that an editor may take to write a file in several steps. */
const DEBOUNCE_MILLISECONDS = 100

const isNewer = (file: string, than: number): boolean => {
  try {
    return statSync(file).mtimeMs > than
  } catch {
    // The file was deleted, or is being replaced.
    return true
  }
}

/**
 * Waits until one of the files has been modified after the time `since`.
 *
 * @returns false if a signal arrived first.
 */
export const changed = (files: ReadonlyArray<string>, since: number): Promise<boolean> =>
  new Promise((resolve) => {
    const end = (isChanged: boolean): void => {
      for (const watcher of watchers) watcher.close()
      process.off("SIGINT", stop).off("SIGTERM", stop)
      setTimeout(() => resolve(isChanged), isChanged ? DEBOUNCE_MILLISECONDS : 0)
    }
    const stop = (): void => end(false)
    process.on("SIGINT", stop).on("SIGTERM", stop)
    // Watch folders, since many editors save by replacing the file.
    const watchers = [...new Set(files.map((file) => dirname(file)))].map((folder) =>
      watch(folder, (_, name) => {
        if (name === null || files.includes(join(folder, name))) end(true)
      })
    )
    if (files.some((file) => isNewer(file, since))) end(true)
  })

/** The parts of an outcome that are compared between runs. */
type Compared = Pick<Outcome, "suite" | "configuration"> & { readonly report: Judged }

const verdictOf = ({ properties, verdict }: Judged): string => {
  const violations = properties.filter((property) => property.verdict === "violated")
    .map(({ name, trace }) => trace === undefined ? name : `${name}, ${trace.steps.length - 1} steps`)
  return violations.length === 0 ? verdict : `${verdict} (${violations.join("; ")})`
}

/** Lists the configurations whose results differ between two runs, one line each. */
export const changedResults = (
  before: ReadonlyArray<Compared>,
  after: ReadonlyArray<Compared>,
): ReadonlyArray<string> => {
  const known = new Map(before.map((outcome) => [nameOf(outcome), outcome.report]))
  const names = new Set(after.map(nameOf))
  return [
    ...after.flatMap((outcome) => {
      const [name, { report }] = [nameOf(outcome), outcome]
      const former = known.get(name)
      if (former === undefined) return [`${name}: new, ${verdictOf(report)}`]
      const [was, is] = [verdictOf(former), verdictOf(report)]
      if (was !== is) return [`${name}: ${was} → ${is}`]
      return former.distinct === report.distinct
        ? []
        : [`${name}: ${count(former.distinct)} → ${count(report.distinct)} distinct states`]
    }),
    ...[...known.keys()].filter((name) => !names.has(name)).map((name) => `${name}: removed`),
  ]
}
