/**
 * `npm run mutate:engine [-- WORD…]`: breaks the engine, one line at a time, and reports which test notices it.
 *
 * With words, only mutants are tried whose names have one of them, and nothing is written.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { endWhenOutputCloses } from "../../model-check/cli/closed-output.ts"
import { ASSEMBLY, BINARY, kernelModule } from "../../model-check/engine/kernel/build.ts"
import { Checker } from "./checker.ts"
import { type EngineMutant, engineMutants } from "./engine-mutants.ts"
import { writeMeasured } from "./measured.ts"
import type { Change } from "./question.ts"
import { ROOT } from "./root.ts"

/** The tests that are asked about what must happen in the end: those that try random models come first. */
const LIVENESS = ["random-promises", "liveness", "mistakes", "partial-graphs", "phases", "checkpoints.slow"]
  .map((name) => `liveness/${name}`)
/** The test that is asked about several threads. Of these, the one that begins has the mistake. */
const THREADS = ["threads/parallel-search"]
/** The test that is asked about searches that survive their process. */
const CHECKPOINTS = ["threads/checkpoint.slow"]
/** The test that is asked about several machines. */
const CLUSTER = ["cluster/cluster-search.slow"]
/** The test that is asked about the kernel. */
const KERNEL = ["kernel/kernel"]
/** The tests that are asked about names that are alike: random models come first. */
const SYMMETRY = [
  "reduce/orbits",
  "reduce/permuted-run",
  "reduce/random-symmetry",
  "reduce/symmetry",
  "small-thresholds",
]
/** The tests of symbolic search. */
const SYMBOLIC = ["symbolic/symbolic-search", "symbolic/small-thresholds.slow", "symbolic/random-models"]
/** The tests of the reduction of obsolete messages. */
const OBSOLETE = ["reduce/random-obsolete.slow", "reduce/obsolete"]
/** The tests that are asked about all else, most of which try random models: those that notice most come first. */
const TESTS = [
  "small-thresholds",
  "step/successors",
  "step/instance-groups",
  "step/outcome-tables",
  "check/step-table",
  "check/checks",
  "check/predicates",
  "check/refinement",
  "step/transition-table",
  "step/transitions",
  "state/interner",
  "random-models",
  "slices",
  "explore/parts",
  "walk/walk",
]
/** Milliseconds without a word after which a process never returns, where one test takes minutes. */
const PATIENCE = 20_000

/**
 * The change that a mutant makes.
 *
 * @throws where its place is not there any more, or not the only one.
 */
export const changeOf = ({ file, from, name, to }: EngineMutant): Change => {
  const path = `model-check/engine/${file}`
  const [before, after, ...others] = readFileSync(ROOT + path, "utf8").split(from)
  if (after === undefined || others.length > 0) {
    throw new Error(`${name}: ${path} must have this once: ${from}`)
  }
  return { file: path, text: `${before}${to}${after}` }
}

/** The test files that are run against a mutant, in order. */
export const testsOf = (mutant: EngineMutant): ReadonlyArray<string> => {
  const [subject] = mutant.name.split(":")
  const tests = {
    liveness: LIVENESS,
    threads: THREADS,
    checkpoints: CHECKPOINTS,
    cluster: CLUSTER,
    symmetry: SYMMETRY,
    kernel: KERNEL,
    symbolic: SYMBOLIC,
    obsolete: OBSOLETE,
  }[subject as string] ?? TESTS
  return tests.map((name) => `test/model-check/engine/${name}.test.ts`)
}

/** The first failure in a test file, if there is one. */
const failureIn = async (checker: Checker, test: string, change?: Change): Promise<string | undefined> => {
  const said = await checker.ask({ _tag: "Test", tests: [test], change })
  return said._tag === "Tested" ? said.failing : said._tag === "Silent" ? "it never returns" : said.reason
}

/** The test files that are known to pass on the unchanged engine. */
const passing = new Set<string>()

/**
 * The first test that notices a change; nothing if none does.
 *
 * @throws if that test also fails without the change, and so would notice every mutant.
 */
const noticedBy = async (checker: Checker, mutant: EngineMutant): Promise<string | undefined> => {
  const changed = changeOf(mutant)
  const change = changed.file.startsWith(ASSEMBLY) ? { file: BINARY, text: kernelModule(changed) } : changed
  for (const test of testsOf(mutant)) {
    const failure = await failureIn(checker, test, change)
    if (failure === undefined) continue
    const anyway = passing.has(test) ? undefined : await failureIn(checker, test)
    if (anyway !== undefined) throw new Error(`${test} fails on the unchanged engine: ${anyway}`)
    passing.add(test)
    return failure
  }
  return undefined
}

const page = (noticed: ReadonlyMap<EngineMutant, string | undefined>): string =>
  [
    "# Mutants of the engine",
    "",
    "What `npm run mutate:engine` found: mistakes in `model-check/engine`, and the first test that notices each. The random tests try as many models",
    "as ever.",
    "",
    "| mistake | noticed by |",
    "| --- | --- |",
    ...Array.from(noticed, ([{ name }, by]) => `| ${name} | ${by ?? "**nobody**"} |`),
    "",
  ].join("\n")

if (import.meta.main) {
  endWhenOutputCloses()
  const words = process.argv.slice(2)
  const chosen = engineMutants.filter(({ name }) => words.length === 0 || words.some((word) => name.includes(word)))
  // What fails need not be made smaller.
  process.env["TOUCHSTONE_SHRINK"] = "no"
  const checker = new Checker(PATIENCE)
  const noticed = new Map<EngineMutant, string | undefined>()
  for (const mutant of chosen) {
    const by = await noticedBy(checker, mutant)
    noticed.set(mutant, by)
    console.log(`${by === undefined ? "SURVIVED" : "noticed "}  ${mutant.name}${by === undefined ? "" : `: ${by}`}`)
  }
  checker.end()
  if (words.length === 0) writeMeasured("engine-mutants.md", page(noticed))
  process.exitCode = [...noticed.values()].includes(undefined) ? 1 : 0
}
