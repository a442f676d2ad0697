/**
 * The flags of `touchstone check`.
 *
 * @module
 */
import { Option } from "effect"
import { Argument, type Command, Flag } from "effect/cli"
import { MAX_THREADS } from "../../engine/threads/shared-memory.ts"
import { parseByteSize } from "../../report/text/byte-size.ts"
import { parseShard } from "./shard.ts"

/** Each worker takes about 100 MiB, so a mistyped number could exhaust the memory. */
const MAX_WORKERS = 256

/** A flag whose value is a positive integer. */
export const natural = (name: string): Flag.Flag<number> =>
  Flag.Int(name).pipe(
    Flag.filter((value) => value >= 1, (value) => `a positive integer, not ${value}`),
  )

/** A boolean flag that defaults to false. */
export const toggle = (name: string, description: string): Flag.Flag<boolean> =>
  Flag.Boolean(name).pipe(Flag.withDescription(description), Flag.withDefault(false))

/** A flag that names a file to write. */
export const outputFile = (name: string, description: string): Flag.Flag<Option.Option<string>> =>
  Flag.String(name).pipe(Flag.withMetavar("file"), Flag.withDescription(description), Flag.optional)

/** The `--max-seconds` and `--memory` flags, with descriptions that suit the command. */
export const limitFlags = (described: { readonly seconds: string; readonly memory: string }) => ({
  maxSeconds: Flag.Finite("max-seconds").pipe(
    Flag.filter((value) => value > 0, (value) => `a positive number, not ${value}`),
    Flag.withDescription(described.seconds),
    Flag.optional,
  ),
  memory: Flag.String("memory").pipe(
    Flag.filterMap(
      (text) => Option.fromUndefinedOr(parseByteSize(text)),
      (text) => `a size such as 512M or 2G, not ${text}`,
    ),
    Flag.withMetavar("size"),
    Flag.withDescription(described.memory),
    Flag.optional,
  ),
})

/** @param target - the argument that names what to check. */
export const checkFlags = (target: Argument.Argument<string>) => ({
  targets: target.pipe(
    Argument.withDescription("what to check (default: all built-in suites)"),
    Argument.variadic(),
  ),
  set: Flag.KeyValuePair("set").pipe(
    Flag.withDescription("sets a constant, such as rms=6; repeatable"),
    Flag.withDefault({}),
  ),
  all: toggle("all", "includes long-running configurations, which otherwise run only if named"),
  quick: toggle(
    "quick",
    "skips large and fuzzed configurations; by default checks two-phase commit, Paxos, locks and balancers",
  ),
  shard: Flag.String("shard").pipe(
    Flag.filterMap(
      (text) => Option.fromUndefinedOr(parseShard(text)),
      (text) => `i/n with i from 1 to n, such as 1/4, not ${text}`,
    ),
    Flag.withMetavar("i/n"),
    Flag.withDescription("checks one of n parts of the selection, such as 1/4, to spread it over several machines"),
    Flag.optional,
  ),
  search: Flag.Literals("search", ["bfs", "dfs", "dfid", "symbolic", "walk"]).pipe(
    Flag.withDescription(
      "search strategy: breadth-first (default; shortest counterexamples), depth-first, depth-first iterative deepening, symbolic (decision diagrams, for very large state spaces; no liveness), or guided random walks (fuzzing, which never proves a property)",
    ),
    Flag.withDefault("bfs" as const),
  ),
  walks: natural("walks").pipe(
    Flag.withDescription("with --search walk: number of walks (default: 10,000)"),
    Flag.optional,
  ),
  depth: natural("depth").pipe(
    Flag.withDescription("with --search walk: maximum steps per walk (default: 100)"),
    Flag.optional,
  ),
  scheduler: Flag.Literals("scheduler", ["swarm", "uniform", "profiles"]).pipe(
    Flag.withDescription(
      "with --search walk: swarm, profiles (large systems) or uniform (default: swarm, mixed with profiles if faster)",
    ),
    Flag.optional,
  ),
  replay: Flag.String("replay").pipe(
    Flag.filterMap(
      (text) => /^\d+(,\d+)*$/.test(text) ? Option.some(text.split(",").map(Number)) : Option.none(),
      (text) => `a comma-separated list of numbers such as 0,3,1, not ${text}`,
    ),
    Flag.withMetavar("numbers"),
    Flag.withDescription("with --search walk: replays one walk from the numbers in its report"),
    Flag.optional,
  ),
  maxDepth: natural("max-depth").pipe(
    Flag.withDescription("maximum search depth; the initial states are level 1"),
    Flag.optional,
  ),
  maxStates: natural("max-states").pipe(Flag.withDescription("maximum number of distinct states"), Flag.optional),
  ...limitFlags({
    seconds: "time limit per configuration, in seconds",
    memory: "memory limit of the process, such as 512M or 2G (default: 90% of free memory)",
  }),
  workers: natural("workers").pipe(
    Flag.filter((value) => value <= MAX_WORKERS, (value) => `at most ${MAX_WORKERS}, not ${value}`),
    Flag.withDescription(
      "number of configurations to check concurrently (default: in a long run, the number of cores divided by --threads, up to 8)",
    ),
    Flag.optional,
  ),
  threads: natural("threads").pipe(
    Flag.filter((value) => value <= MAX_THREADS, (value) => `at most ${MAX_THREADS}, not ${value}`),
    Flag.withDescription(
      "number of threads for large state spaces (default: one per core, up to 8); liveness properties, --exact and searches other than bfs use one thread",
    ),
    Flag.optional,
  ),
  checkpoint: Flag.String("checkpoint").pipe(
    Flag.withMetavar("folder"),
    Flag.withDescription(
      "writes checkpoints of one configuration to a folder, for `touchstone resume`",
    ),
    Flag.optional,
  ),
  exact: toggle("exact", "stores whole states instead of fingerprints: no collisions, but more memory"),
  symmetry: Flag.Boolean("symmetry").pipe(
    Flag.withDescription(
      "also applies symmetry reduction to interchangeable processes, which gives fewer states; --no-symmetry turns all symmetry reduction off",
    ),
    Flag.optional,
  ),
  reduce: Flag.Boolean("reduce").pipe(
    Flag.withDescription(
      "removes the messages of a system that can no longer have an effect, which gives fewer states and the same verdicts",
    ),
    Flag.withDefault(false),
  ),
  obsolete: Flag.Boolean("obsolete").pipe(
    Flag.withDescription(
      "merges states that differ only in messages that a process declares obsolete (default); --no-obsolete keeps them apart",
    ),
    Flag.withDefault(true),
  ),
  seed: Flag.Int("seed").pipe(
    Flag.withDescription("seed for fingerprints and random walks (default: 0)"),
    Flag.withDefault(0),
  ),
  keepGoing: toggle("keep-going", "continues after a violation until every property is decided"),
  strict: toggle("strict", "fails if a check passes vacuously, as with a premise that is never true"),
  profile: toggle("profile", "lists the costliest functions of the model, and what they read; uses one thread"),
  typecheck: toggle("typecheck", "type-checks your files first, with your project's TypeScript"),
  watch: toggle("watch", "reruns when your files or their imports change, and reports the differences"),
  verbose: toggle("verbose", "prints the full report of every configuration, including traces"),
  full: toggle("full", "does not truncate long lines in traces"),
  reporter: Flag.Literals("reporter", ["junit", "github"]).pipe(
    Flag.withDescription("junit: JUnit XML instead of text; github: text followed by GitHub Actions annotations"),
    Flag.optional,
  ),
  json: toggle("json", "prints only JSON, one object per configuration"),
  html: outputFile("html", "writes an HTML report with verdicts, coverage and interactive traces"),
  show: Flag.String("show").pipe(
    Flag.withMetavar("names"),
    Flag.withDescription(
      "prints variables, fields or suite-defined expressions at each step of a trace, such as 'votes,rmState.rm1'",
    ),
    Flag.withDefault(""),
  ),
  dot: outputFile("dot", "writes the state graph of a small model as DOT"),
  mermaid: outputFile("mermaid", "writes the state graph of a small model as Mermaid"),
  sequence: outputFile(
    "sequence",
    "writes the counterexample or witness as a sequence diagram: SVG if the file ends in .svg, otherwise Mermaid",
  ),
})

/** The parsed flags of `touchstone check`. */
export type CheckFlags = Command.Command.Config.Infer<ReturnType<typeof checkFlags>>
