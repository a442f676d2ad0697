/**
 * `npm run mutate [-- PATH…]`: mutates the protocols one change at a time, and reports how the suites kill each mutant.
 *
 * @module
 */
import { relative, resolve } from "node:path"
import { parseArgs } from "node:util"
import { endWhenOutputCloses } from "../../model-check/cli/closed-output.ts"
import { hashOf } from "./cache.ts"
import { Checker } from "./checker.ts"
import type { Kill } from "./kill.ts"
import { writeMeasured } from "./measured.ts"
import type { Mutant } from "./mutant.ts"
import { Project } from "./project.ts"
import { type FileResult, merged, readReasons, readResults, type Results, unreasoned, writeResults } from "./results.ts"
import { ROOT } from "./root.ts"
import { rendered } from "./table.ts"
import { FailsUnchanged, Trials } from "./trial.ts"
import { viableMutants } from "./viable.ts"

/** The number of concurrent checker processes. */
const PROCESSES = 2

/** Configurations with more states take more than a second, which thousands of mutants would each have to wait for. */
export const MAX_STATES = 50_000

/** A usage error. */
export class CannotMutate extends Error {
  override readonly name = "CannotMutate"
}

/** The options of a mutation run. */
export interface MutationOptions {
  /** Files and folders, relative to the root. An empty list means all protocols. */
  readonly paths: ReadonlyArray<string>
  /** The size of a random sample of mutants. Defaults to all of them. */
  readonly sample?: number | undefined
  readonly seed?: number
  /** Earlier results, which are reused if their inputs are unchanged. */
  readonly known?: Results
  /** Configurations with more states are left out. */
  readonly maxStates?: number
  /** Called with the result of each mutant. */
  readonly onKill?: (mutant: Mutant, kill: Kill | undefined, done: number, of: number) => void
}

const filesOf = (project: Project, paths: ReadonlyArray<string>): ReadonlyArray<string> => {
  const { protocols } = project
  const isIn = (file: string, path: string) => file === path || file.startsWith(`${path.replace(/\/$/, "")}/`)
  const unknown = paths.find((path) => !protocols.some((file) => isIn(file, path)))
  if (unknown !== undefined) {
    const folders = new Set(protocols.map((file) => file.split("/").slice(0, 2).join("/")))
    throw new CannotMutate(
      `${unknown} is not a protocol's file or folder; expected a path in: ${[...folders].join(", ")}`,
    )
  }
  return paths.length === 0 ? protocols : protocols.filter((file) => paths.some((path) => isIn(file, path)))
}

/** A seeded sample: the mutants with the lowest hashes. */
const sampled = (mutants: ReadonlyArray<Mutant>, count: number, seed: number): ReadonlyArray<Mutant> => {
  const hashed = mutants.map((mutant) => [hashOf([String(seed), mutant.file, mutant.name]), mutant] as const)
  return hashed.toSorted(([one], [other]) => one < other ? -1 : 1).slice(0, count).map(([, mutant]) => mutant)
}

/** Tests mutants in several processes. */
const killsOf = async (
  trials: Trials,
  checkers: ReadonlyArray<Checker>,
  mutants: ReadonlyArray<Mutant>,
  before: FileResult | undefined,
  onKill: NonNullable<MutationOptions["onKill"]>,
): Promise<ReadonlyMap<Mutant, Kill | undefined>> => {
  const kills = new Map<Mutant, Kill | undefined>()
  const left = mutants.values()
  const killers = new Map(before?.results.map(({ kill, name }) => [name, kill]))
  const work = async (checker: Checker): Promise<void> => {
    try {
      // The workers share one iterator.
      for (const mutant of left) {
        const kill = await trials.kill(mutant, checker, killers.get(mutant.name))
        kills.set(mutant, kill)
        onKill(mutant, kill, kills.size, mutants.length)
      }
    } catch (error) {
      // Drain the iterator to stop the other workers.
      left.toArray()
      throw error
    }
  }
  await Promise.all(checkers.map(work))
  return kills
}

/**
 * Tries mutants.
 *
 * @returns the results of each file as soon as it is finished.
 * @throws CannotMutate, FailsUnchanged
 */
export async function* mutate(
  project: Project,
  { known = {}, maxStates = MAX_STATES, onKill = () => {}, paths, sample, seed = 1 }: MutationOptions,
): AsyncGenerator<Results> {
  const trials = new Trials(project, maxStates)
  const checkers = Array.from({ length: PROCESSES }, () => new Checker())
  const files = filesOf(project, paths)
  const chosen = sample === undefined
    ? undefined
    : new Set(sampled(files.flatMap((file) => viableMutants(project, file)), sample, seed))
  try {
    for (const file of files) {
      const inputs = trials.inputs(file)
      const before = known[file]
      if (chosen === undefined && before?.inputs === inputs) {
        yield { [file]: before }
        continue
      }
      const mutants = viableMutants(project, file).filter((mutant) => chosen?.has(mutant) ?? true)
      if (mutants.length === 0) continue
      const kills = await killsOf(trials, checkers, mutants, before, onKill)
      const results = mutants.map((mutant) => {
        const kill = kills.get(mutant)
        return { name: mutant.name, kind: mutant.kind, ...(kill !== undefined && { kill }) }
      })
      yield {
        [file]: { inputs, mutants: project.mutants(file).length, leftOut: await trials.leftOut(file), results },
      }
    }
  } finally {
    for (const checker of checkers) checker.end()
  }
}

const natural = (name: string, text: string | undefined): number | undefined => {
  if (text === undefined) return undefined
  if (!/^[1-9]\d*$/.test(text)) throw new CannotMutate(`--${name} is ${text}; give a positive integer`)
  return Number(text)
}

/** Writes the table, and says which reasons are missing. @returns the exit status. */
const report = (results: Results): number => {
  const reasons = readReasons()
  writeMeasured("mutation.md", rendered(results, reasons))
  const { missing, superfluous } = unreasoned(results, reasons)
  for (const name of missing) console.log(`no verdict kills it, and reasons.json does not say why: ${name}`)
  for (const name of superfluous) console.log(`reasons.json gives a reason for which there is no need: ${name}`)
  return missing.length + superfluous.length === 0 ? 0 : 1
}

const main = async (): Promise<number> => {
  const { positionals, values } = parseArgs({
    allowPositionals: true,
    options: {
      sample: { type: "string" },
      seed: { type: "string" },
      "max-states": { type: "string" },
      "only-table": { type: "boolean" },
    },
  })
  if (values["only-table"]) return report(readResults())
  const sample = natural("sample", values.sample)
  const before = readResults()
  const found = mutate(new Project(), {
    known: before,
    paths: positionals.map((path) => relative(ROOT, resolve(path))),
    sample,
    seed: natural("seed", values.seed) ?? 1,
    maxStates: natural("max-states", values["max-states"]) ?? MAX_STATES,
    onKill: ({ file, line, name }, kill, done, of) => {
      const how = kill === undefined ? "SURVIVED" : kill.how
      console.error(
        `${done}/${of} ${how.padEnd(9)} ${file}:${line} ${name}${
          kill === undefined ? "" : `  [${kill.by}: ${kill.detail}]`
        }`,
      )
    },
  })
  const results: { [file: string]: FileResult } = {}
  for await (const some of found) {
    Object.assign(results, some)
    // Save after each file, in case the run is interrupted. A sample never replaces stored results.
    if (sample === undefined) writeResults(merged(before, results))
  }
  if (sample === undefined) return report(merged(before, results))
  console.log(rendered(results, readReasons()))
  return 0
}

if (import.meta.main) {
  endWhenOutputCloses()
  for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => process.exit(2))
  process.exitCode = await main().catch((error: unknown) => {
    const isExpected = error instanceof CannotMutate || error instanceof FailsUnchanged ||
      error instanceof TypeError && "code" in error
    if (!isExpected) throw error
    console.error(`mutate: ${error.message}`)
    return 2
  })
}
