/**
 * What `touchstone check` can be asked for.
 *
 * @module
 */
import { Option } from "effect"
import { Argument, type Command, Flag } from "effect/cli"
import { MOST_THREADS } from "../../engine/threads/shared-memory.ts"
import { parseByteSize } from "../../report/byte-size.ts"

/** A flag whose value is an integer from 1. */
export const natural = (name: string): Flag.Flag<number> =>
  Flag.Int(name).pipe(
    Flag.filter((value) => value >= 1, (value) => `a positive integer, not ${value}`),
  )

/** A flag that is given or not. */
export const toggle = (name: string, description: string): Flag.Flag<boolean> =>
  Flag.Boolean(name).pipe(Flag.withDescription(description), Flag.withDefault(false))

/** A flag that names a file to write. */
export const writtenFile = (name: string, description: string): Flag.Flag<Option.Option<string>> =>
  Flag.String(name).pipe(Flag.withMetavar("file"), Flag.withDescription(description), Flag.optional)

/** The flags by which a command is given limits, described as what they are to it. */
export const limitFlags = (described: { readonly seconds: string; readonly memory: string }) => ({
  maxSeconds: Flag.Finite("max-seconds").pipe(
    Flag.filter((value) => value > 0, (value) => `a positive number, not ${value}`),
    Flag.withDescription(described.seconds),
    Flag.optional,
  ),
  memory: Flag.String("memory").pipe(
    Flag.filterMap(
      (text) => Option.fromUndefinedOr(parseByteSize(text)),
      (text) => `a size like 512M or 2G, not ${text}`,
    ),
    Flag.withMetavar("size"),
    Flag.withDescription(described.memory),
    Flag.optional,
  ),
})

/** @param target - the argument that names what to check. */
export const checkFlags = (target: Argument.Argument<string>) => ({
  targets: target.pipe(
    Argument.withDescription("what to check; without any, the whole standard suite"),
    Argument.variadic(),
  ),
  set: Flag.KeyValuePair("set").pipe(
    Flag.withDescription("sets a constant, like rms=6; may be repeated"),
    Flag.withDefault({}),
  ),
  all: toggle("all", "also checks the configurations that take long; without it, only those of them that you name"),
  search: Flag.Literals("search", ["bfs", "dfs", "dfid", "walk"]).pipe(
    Flag.withDescription(
      "breadth-first (shortest counterexamples), depth-first, depth-first iterative deepening, or guided walks, which prove nothing",
    ),
    Flag.withDefault("bfs" as const),
  ),
  walks: natural("walks").pipe(
    Flag.withDescription("with --search walk: how many walks to make; 10,000 if not given"),
    Flag.optional,
  ),
  depth: natural("depth").pipe(
    Flag.withDescription("with --search walk: how many steps a walk may have; 100 if not given"),
    Flag.optional,
  ),
  replay: Flag.String("replay").pipe(
    Flag.filterMap(
      (text) => /^\d+(,\d+)*$/.test(text) ? Option.some(text.split(",").map(Number)) : Option.none(),
      (text) => `the numbers of a walk, like 0,3,1, not ${text}`,
    ),
    Flag.withMetavar("numbers"),
    Flag.withDescription("with --search walk: repeats one walk, by the numbers that its report gives"),
    Flag.optional,
  ),
  maxDepth: natural("max-depth").pipe(
    Flag.withDescription("how many levels to explore; the initial states are level 1"),
    Flag.optional,
  ),
  maxStates: natural("max-states").pipe(Flag.withDescription("how many distinct states to explore"), Flag.optional),
  ...limitFlags({
    seconds: "how many seconds the exploration of each configuration may take",
    memory: "how much memory the process may use, like 512M or 2G; nine tenths of what is free if not given",
  }),
  threads: natural("threads").pipe(
    Flag.filter((value) => value <= MOST_THREADS, (value) => `at most ${MOST_THREADS}, not ${value}`),
    Flag.withDescription(
      "how many threads search a large state space together; unless given, one for each core up to 8; one with --search other than bfs, with --exact, and for what must happen in the end",
    ),
    Flag.optional,
  ),
  checkpoint: Flag.String("checkpoint").pipe(
    Flag.withMetavar("folder"),
    Flag.withDescription(
      "keeps the search of one configuration in a folder, from which `touchstone resume` goes on when it was ended",
    ),
    Flag.optional,
  ),
  exact: toggle("exact", "stores whole states instead of fingerprints: no collisions, but more memory"),
  symmetry: Flag.Boolean("symmetry").pipe(
    Flag.withDescription(
      "takes states for one that differ only in which process is which, of those that are alike: fewer states; --no-symmetry tells all apart",
    ),
    Flag.optional,
  ),
  seed: Flag.Int("seed").pipe(
    Flag.withDescription("the seed of the fingerprints, or of the walks"),
    Flag.withDefault(0),
  ),
  keepGoing: toggle("keep-going", "goes on after a violation, until every property is decided"),
  typecheck: toggle("typecheck", "first checks the types of your files, with the TypeScript of your project"),
  watch: toggle("watch", "checks again whenever your files change, or what they import, and says what is different"),
  verbose: toggle("verbose", "shows each configuration in full, with its traces, even if there are several"),
  full: toggle("full", "shows the lines of traces in full, however long they are"),
  reporter: Flag.Literals("reporter", ["junit", "github"]).pipe(
    Flag.withDescription("junit: JUnit XML instead of text; github: text, and annotations for GitHub below it"),
    Flag.optional,
  ),
  json: toggle("json", "prints one JSON object per configuration, and nothing else"),
  html: writtenFile("html", "writes a page with the verdicts, the coverage, and each trace to step through"),
  show: Flag.String("show").pipe(
    Flag.withMetavar("names"),
    Flag.withDescription(
      "shows values beside each step of a trace: variables, parts of them, or what the suite defines, like 'votes,rmState.rm1'",
    ),
    Flag.withDefault(""),
  ),
  dot: writtenFile("dot", "writes the state graph of a small model as DOT"),
  mermaid: writtenFile("mermaid", "writes the state graph of a small model as Mermaid"),
  sequence: writtenFile(
    "sequence",
    "writes the counterexample, or the path to a reachable state, as a picture where the file ends in .svg, else as a Mermaid sequence diagram",
  ),
})

/** What was asked for. */
export type CheckFlags = Command.Command.Config.Infer<ReturnType<typeof checkFlags>>
