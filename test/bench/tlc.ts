/**
 * Runs TLC with one worker on a public specification. `TLC_CLASSPATH` names `tla2tools.jar`, and `TLA_SOURCES` a folder
 * with clones of `tlaplus/Examples`, `Vanlightly/raft-tlaplus`, `Vanlightly/vsr-tlaplus`, `quickwit-oss/quickwit` and
 * `elastic/elasticsearch-formal-models`, and of `tlaplus/tlapm`, whose library the modules with proofs import. The class
 * path also needs the CommunityModules. TLC of December 2026 parses `ZenWithTerms` only with parentheses around the
 * `SUBSET` in `ValidConfigs`.
 *
 * @module
 */
import { existsSync, mkdirSync, writeFileSync } from "node:fs"
import { basename, delimiter, dirname, join, resolve } from "node:path"
import { LIVENESS_MINUTES, type Run, timed } from "./timed.ts"

/** A model for TLC. */
export interface TlaModel {
  /** The path of the module below `TLA_SOURCES`, without `.tla`. */
  readonly module: string
  /** Definitions that the configuration needs. */
  readonly definitions?: string
  /** The text of the `.cfg` file. */
  readonly configuration: string
  /** Whether it checks liveness. TLC then searches for cycles only once, which is fastest, and has a time limit. */
  readonly hasLiveness?: boolean
}

/**
 * Prepares TLC's files in `folder`, and returns a function that runs it, or nothing if `TLC_CLASSPATH` is not set.
 *
 * @throws if the module is not in `TLA_SOURCES`.
 */
export const tlc = (folder: string, model: TlaModel): (() => Run) | undefined => {
  const { configuration, definitions = "", hasLiveness = false, module } = model
  const { TLA_SOURCES = "..", TLC_CLASSPATH } = process.env
  if (!TLC_CLASSPATH) return undefined
  const source = resolve(TLA_SOURCES, `${module}.tla`)
  if (!existsSync(source)) {
    throw new Error(`${source} does not exist; set TLA_SOURCES to a folder with a clone of ${module.split("/")[0]}`)
  }
  const text = `---- MODULE Bench ----\nEXTENDS ${basename(module)}, TLC\n${definitions}\n====\n`
  writeFileSync(join(folder, "Bench.tla"), text)
  writeFileSync(join(folder, "Bench.cfg"), configuration)
  // Opts out of TLC's usage statistics.
  mkdirSync(join(folder, ".tlaplus"), { recursive: true })
  writeFileSync(join(folder, ".tlaplus", "esc.txt"), "NO_STATISTICS\n")
  const classPath = TLC_CLASSPATH.split(delimiter).map((path) => resolve(path)).join(delimiter)
  const library = [dirname(source), resolve(TLA_SOURCES, "tlapm/library")].join(delimiter)
  const java = [
    "java",
    "-XX:+UseParallelGC",
    `-Duser.home=${folder}`,
    `-DTLA-Library=${library}`,
    ...hasLiveness ? [`-Dtlc2.TLC.stopAfter=${60 * LIVENESS_MINUTES}`] : [],
    "-cp",
    classPath,
  ]
  const flags = ["-workers", "1", "-deadlock", "-cleanup", ...hasLiveness ? ["-lncheck", "final"] : []]
  return () => {
    const { output, seconds } = timed(folder, ...java, "tlc2.TLC", ...flags, "Bench")
    const [, distinct, queued] = /^\d+ states generated, (\d+) distinct states found, (\d+)/m.exec(output) ?? []
    return { distinct: Number(distinct), seconds, isUnfinished: queued !== "0" }
  }
}
