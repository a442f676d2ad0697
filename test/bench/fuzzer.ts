/**
 * `npm run bench -- fuzzer [--seeds N] [--limit SECONDS] [--release FOLDER] [NAME…]`: the CPU time that
 * `touchstone check --search walk` takes to report a counterexample, as the median over the seeds. It measures the
 * designs whose names contain a `NAME`, or all. A run that reaches the limit of CPU time counts with that time.
 *
 * Quint takes turns with it, if `QUINT` names the command of `@informalsystems/quint`, and `QUINT_SOURCES` a clone of
 * `quint-co/quint`. It uses its TypeScript back end, since the faster one in Rust is a separate download.
 *
 * With `FOLDER`, a built checkout of another version, it instead compares the two versions on passing runs.
 *
 * @module
 */
import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join, resolve } from "node:path"
import { parseArgs } from "node:util"
import { columns } from "../../model-check/report/text/table.ts"
import { checkouts, commandOf } from "./builds.ts"
import { projectOf } from "./command.ts"
import { timed } from "./timed.ts"

interface Design {
  readonly name: string
  /** The module in this folder, which exports a function of its own name. */
  readonly module: string
  /** The arguments of that function for the faulty model. */
  readonly faulty: string
  /** Its arguments for a correct model, and the number of walks of a passing run. */
  readonly passing?: { readonly correct: string; readonly walks: number }
  /** The source, if it has the same size. */
  readonly quint?: { readonly file: string; readonly main: string; readonly invariant: string }
}

const DESIGNS: ReadonlyArray<Design> = [
  { name: "lottery, 2 tickets", module: "lottery", faulty: "2", passing: { correct: "2, true", walks: 2_000 } },
  {
    name: "lottery, 3 tickets",
    module: "lottery",
    faulty: "3",
    quint: { file: "solidity/icse23-fig7/lottery.qnt", main: "lotteryMempool", invariant: "noBuyInDrawingInv" },
  },
  {
    name: "ERC-20, 6 amounts",
    module: "erc20",
    faulty: `"boundaries"`,
    passing: { correct: `"boundaries", true`, walks: 10_000 },
    quint: { file: "solidity/ERC20/erc20.qnt", main: "mempool", invariant: "noTransferFromWhileApproveInFlight" },
  },
  { name: "ERC-20, 101 amounts", module: "erc20", faulty: `"hundred"` },
  {
    name: "flooding",
    module: "flooding",
    faulty: "2",
    passing: { correct: "1", walks: 10_000 },
    quint: {
      file: "classic/distributed/ConsensusAlgorithm/ConsensusAlg.qnt",
      main: "badValues",
      invariant: "agreement",
    },
  },
]

/** The maximum number of steps of a walk, which is Quint's default. */
const DEPTH = 20
/** More walks than either fuzzer makes within the limit. */
const ENDLESS = 1_000_000

const { positionals, values: { limit, release, seeds } } = parseArgs({
  allowPositionals: true,
  options: {
    seeds: { type: "string", default: "10" },
    limit: { type: "string", default: "60" },
    release: { type: "string" },
  },
})
const { QUINT, QUINT_SOURCES = "../quint" } = process.env
const folder = mkdtempSync(join(tmpdir(), "touchstone-fuzzer-"))

type Fuzz = (seed: number) => { readonly seconds: number; readonly isFound: boolean }

/** Runs a command within the limit, whatever its exit code. */
const limited = (cwd: string, violation: RegExp, ...command: ReadonlyArray<string>): ReturnType<Fuzz> => {
  const { output, seconds } = timed(cwd, "sh", "-c", `ulimit -t "$0"; "$@" 2>&1; true`, limit, ...command)
  return { seconds, isFound: violation.test(output) }
}

const touchstone = async (checkout: string, { module }: Design, args: string, walks: number): Promise<Fuzz> => {
  const source = `import { ${module} } from "./${module}.ts"; export const model = ${module}(${args})`
  const project = await projectOf(folder, checkout, source)
  const command = [process.execPath, commandOf(checkout), "check", "./model.mjs", "--search=walk"]
  return (seed) => limited(project, /--replay/, ...command, `--walks=${walks}`, `--depth=${DEPTH}`, `--seed=${seed}`)
}

const quint = ({ quint: source }: Design, samples: number): Fuzz | undefined => {
  if (!QUINT || source === undefined) return undefined
  const { file, invariant, main } = source
  const command = [resolve(QUINT), "run", resolve(QUINT_SOURCES, "examples", file), "--backend=typescript"]
  const flags = [`--main=${main}`, `--invariant=${invariant}`, `--max-steps=${DEPTH}`, `--max-samples=${samples}`]
  // Quint's seed is the position in one sequence of random numbers, so runs with adjacent seeds would overlap.
  return (seed) => limited(folder, /\[violation]/, ...command, ...flags, "--verbosity=1", `--seed=${seed * 2 ** 40}`)
}

/** Lets some fuzzers take turns, and describes the runs of each. */
const compare = (...fuzzers: ReadonlyArray<Fuzz | undefined>): ReadonlyArray<string> => {
  const rounds = Array.from({ length: Number(seeds) }, (_, index) => fuzzers.map((fuzz) => fuzz?.(index + 1)))
  return fuzzers.map((_, at) => {
    const runs = rounds.flatMap((round) => round[at] ?? [])
    if (runs.length === 0) return ""
    const times = runs.map(({ seconds }) => seconds).toSorted((one, other) => one - other)
    const median = (times[(times.length - 1) >> 1] + times[times.length >> 1]) / 2
    const found = runs.filter(({ isFound }) => isFound).length
    return `${median.toFixed(2)} (${times[0].toFixed(2)} to ${times.at(-1)!.toFixed(2)}), ${found} found`
  })
}

try {
  const [here] = checkouts(release)
  const rows: Array<ReadonlyArray<string>> = []
  for (const design of DESIGNS) {
    const { faulty, name, passing } = design
    if (positionals.length > 0 && !positionals.some((part) => name.includes(part))) continue
    if (release === undefined) {
      const cells = compare(await touchstone(here, design, faulty, ENDLESS), quint(design, ENDLESS))
      rows.push([name, ...cells, quint(design, 1)?.(1).seconds.toFixed(2) ?? ""])
    } else if (passing !== undefined) {
      const versions = checkouts(release).map((checkout) =>
        touchstone(checkout, design, passing.correct, passing.walks)
      )
      rows.push([name, ...compare(...await Promise.all(versions))])
    }
  }
  const others = release === undefined ? ["Quint", "Quint's startup"] : [release]
  console.log(columns(["CPU s", "Touchstone", ...others], rows))
} finally {
  rmSync(folder, { recursive: true })
}
