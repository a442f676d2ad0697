/**
 * The options of a check, their validation, and the choice of a search strategy.
 *
 * @module
 */
import { InvalidDefinition } from "../../src/model/errors.ts"
import type { Model } from "../../src/model/model.ts"
import { show } from "../../src/model/values/show.ts"
import { LIVENESS_FORMAT, openFolder, safetyFolderIn } from "../engine/checkpoint/checkpoint-folder.ts"
import { ResumableSearch } from "../engine/checkpoint/resumable-search.ts"
import { ClusterSearch } from "../engine/cluster/cluster-search.ts"
import type { Runners } from "../engine/cluster/runners.ts"
import { DeepeningSearch } from "../engine/explore/deepening-search.ts"
import { ExplicitSearch } from "../engine/explore/explicit-search.ts"
import { ObsoleteSearch } from "../engine/explore/obsolete-search.ts"
import { PhasedSearch } from "../engine/explore/phased-search.ts"
import { hasLiveness, safetyModel, withoutLiveness } from "../engine/explore/safety-model.ts"
import { needsStates, type SearchOptions } from "../engine/explore/search-options.ts"
import type { Search } from "../engine/explore/search.ts"
import { symmetricNamesOf } from "../engine/reduce/symmetry.ts"
import type { Progress, Report } from "../engine/report.ts"
import { SymbolicSearch } from "../engine/symbolic/symbolic-search.ts"
import { parallelismObstacle, ParallelSearch } from "../engine/threads/parallel-search.ts"
import { MAX_THREADS } from "../engine/threads/shared-memory.ts"
import { Threads } from "../engine/threads/threads.ts"
import { storedIdentityOf } from "../engine/transfer/identity.ts"
import { type WalkOptions, WalkSearch } from "../engine/walk/walk-search.ts"

/**
 * Options for a multi-threaded search.
 *
 * @category Checking
 */
export interface ThreadOptions {
  /** The number of threads, including the calling thread. */
  readonly count: number
  /**
   * The URL of the module from which worker threads load the model, because functions cannot be sent between threads.
   * It must export the model, or a function `load` that builds the model from `given`, and must have no other side
   * effects.
   */
  readonly module: string | URL
  /** The argument of `load`. It must be plain data. */
  readonly given?: unknown
  /**
   * How many of the threads may run now. A large search asks repeatedly, and starts more threads as the number grows.
   *
   * @internal
   */
  readonly available?: () => number
  /**
   * The first module of each worker thread, in place of the engine's own.
   *
   * @internal
   */
  readonly entry?: URL
}

/**
 * Options for checkpointing a search.
 *
 * @category Checking
 */
export interface CheckpointOptions {
  /** A folder used only for this search. It is created, with its parents, if necessary. */
  readonly folder: string
  /**
   * Further inputs on which the search depends, such as `{ "the region": "eu" }`. If one changes, the checkpoint is
   * rejected with its name.
   */
  readonly given?: { readonly [name: string]: string }
}

/**
 * The options of a check.
 *
 * @category Checking
 */
export interface CheckOptions
  extends Omit<SearchOptions, "memory" | "search">, Pick<WalkOptions, "walks" | "depth" | "replay" | "scheduler">
{
  /**
   * The search strategy:
   * - `bfs` (default): breadth-first, which finds shortest counterexamples;
   * - `dfs`: depth-first;
   * - `dfid`: depth-first iterative deepening, which finds shortest counterexamples with a small frontier;
   * - `symbolic`: explores sets of states as decision diagrams, which reaches far larger state spaces if actions read
   *   few variables. Counterexamples are shortest, but liveness properties stay `incomplete`;
   * - `walk`: guided random walks, limited by `walks` and `depth`. The verdict is never `holds`. A counterexample is
   *   shrunk, but may not be the shortest.
   */
  readonly search?: "bfs" | "dfs" | "dfid" | "symbolic" | "walk"
  /**
   * Searches a large state space on several threads, with the same verdicts, counts and trace lengths as one thread.
   * The first 500,000 states are explored on one thread. A counterexample found later is the same in every run, but
   * may differ from that of a single thread; with symmetry reduction, a view, `keepGoing` or checkpoints, one thread
   * searches for it again, unless there are more than 50 million states. The search stays single-threaded if
   * `search` is not `bfs`, with `exact`, and for properties of the whole state graph. If the model has liveness
   * properties and a large state space, the threads check its safety properties first, and one thread checks liveness.
   */
  readonly threads?: ThreadOptions
  /**
   * Whether states count as one if they differ only in messages that their receivers declare `obsolete`. Default: true.
   * It applies to `bfs` and `dfs` without checkpoints or a cluster, and the search then uses one thread. The report says
   * why if it does not apply.
   */
  readonly obsolete?: boolean
  /**
   * Writes checkpoints at the end of a level, and when the search hits a limit or is cancelled. If the folder already
   * has a checkpoint, the search resumes from it, and ends with the same verdicts, counts and trace lengths as an
   * uninterrupted search. A checkpoint of a different model or different options is rejected with an error that names
   * the difference; limits, threads and the version of Touchstone may differ. `maxStates` may be exceeded, because no
   * state is dropped.
   *
   * The search must be breadth-first and not `exact`, the model may have no `GraphProperty`, and any class instances in
   * states must be described by the Schemas of the variables. An interrupted search for fair cycles starts again.
   */
  readonly checkpoint?: CheckpointOptions
  /**
   * Distributes the search over several processes, joined with `joinCluster` from `touchstone/cluster`. Each runs the
   * same check, stores a part of the states, and returns the full report. The check is then asynchronous, and has the
   * same restrictions as `checkpoint`; nor can it check liveness. With checkpoints, each runner needs its own folder.
   */
  readonly cluster?: Runners
  /**
   * The memory limit of the whole process, in bytes. Default: 90% of the memory that is free on the machine or in its
   * container.
   */
  readonly memory?: number
  /**
   * Cancels the check, which then returns a partial report: its verdict is `incomplete` unless a property is already
   * violated. Interrupting the fiber also ends the check, but returns no report.
   */
  readonly signal?: AbortSignal
  /**
   * Called after each time slice, about ten times a second.
   *
   * @param progress - the current counts.
   * @param report - returns the partial report.
   */
  readonly onProgress?: (progress: Progress, report: () => Report) => void
  /**
   * The length of a time slice in milliseconds. Between slices, the check reports progress, handles cancellation and
   * yields to other fibers. Use a lower value to keep a server responsive while it checks a model. Default: 100.
   */
  readonly slice?: number
  /**
   * Counts and times the calls of each model function, and samples what they read; see the report's `profile`. It works
   * with every search strategy. The search then uses one thread, and on a cluster each runner profiles its own calls.
   */
  readonly profile?: boolean
}

/** All option names. Unknown options are rejected, because a misspelt limit would silently have no effect. */
export const OPTIONS: ReadonlyArray<keyof CheckOptions> = [
  "search",
  "maxDepth",
  "maxStates",
  "maxSeconds",
  "memory",
  "expectedStates",
  "exact",
  "symmetry",
  "obsolete",
  "seed",
  "keepGoing",
  "walks",
  "depth",
  "replay",
  "scheduler",
  "signal",
  "slice",
  "profile",
  "onProgress",
  "onCall",
  "threads",
  "checkpoint",
  "cluster",
]

/** The options that only random walks accept, and those that random walks reject. */
const WALK_OPTIONS = ["walks", "depth", "replay", "scheduler"] as const
const NON_WALK_OPTIONS = ["maxDepth", "maxStates", "exact"] as const

/** A search that uses several threads, checkpoints, or both. */
const parallelSearch = (
  model: Model<any>,
  options: SearchOptions,
  { available, count, entry, given, module }: ThreadOptions,
  checkpoint: CheckpointOptions | undefined,
): ParallelSearch =>
  new ParallelSearch(model, options, {
    threads: new Threads(count - 1, undefined, entry),
    available,
    source: { module: String(module), model: model.name, given },
    ...(checkpoint && { folder: openFolder(checkpoint.folder, storedIdentityOf(model, options, checkpoint.given)) }),
  })

const SINGLE_THREAD: ThreadOptions = { count: 1, module: "" }

/** A breadth-first or depth-first search of a model without liveness properties. */
const explicitSearch = (
  model: Model<any>,
  options: SearchOptions,
  threads: ThreadOptions | undefined,
  checkpoint: CheckpointOptions | undefined,
): ExplicitSearch | ParallelSearch => {
  const usedThreads = isParallel(model, options, threads) ? threads : SINGLE_THREAD
  return usedThreads === SINGLE_THREAD && checkpoint === undefined
    ? new ExplicitSearch(model, options)
    : parallelSearch(model, options, usedThreads, checkpoint)
}

const isParallel = (
  model: Model<any>,
  options: SearchOptions,
  threads: ThreadOptions | undefined,
): threads is ThreadOptions =>
  threads !== undefined && threads.count > 1 && parallelismObstacle(model, options) === undefined

/**
 * A search of a model with liveness properties. Safety properties get a separate search only if a reduction applies.
 */
const livenessSearch = (
  model: Model<any>,
  options: SearchOptions,
  threads: ThreadOptions | undefined,
  checkpoint: CheckpointOptions | undefined,
): Search => {
  const identity = checkpoint && storedIdentityOf(model, options, checkpoint.given)
  const liveness = checkpoint && identity
    ? new ResumableSearch(model, options, openFolder(checkpoint.folder, identity, LIVENESS_FORMAT))
    : new ExplicitSearch(model, options)
  const safety = safetyModel(model)
  const { maxSeconds, ...untimed } = options
  const isSymmetric = symmetricNamesOf(safety, { ...options, isByState: needsStates(options) }).names !== undefined
  const isReduced = Object.keys(safety.properties).length > 0 && (isSymmetric || isParallel(safety, options, threads))
  // A checkpoint may hold the results of a safety search, even if this process has only one thread.
  if (!isReduced && checkpoint === undefined) return liveness
  const nested = checkpoint && { ...checkpoint, folder: safetyFolderIn(checkpoint.folder) }
  return new PhasedSearch(model, {
    liveness,
    safety: isReduced ? () => explicitSearch(safety, untimed, threads, nested) : undefined,
    isSymmetric,
    maxSeconds,
  })
}

/** Validates the `threads` option: its type, for JavaScript callers, and the range of `count`. */
const validateThreads = (threads: unknown): void => {
  if (typeof threads !== "object" || threads === null) {
    const count = Number.isInteger(threads) ? threads : 2
    const reason = `the threads option is ${show(threads)}, but worker threads must load the model from a module; ` +
      `pass { count: ${count}, module: new URL("./model.ts", import.meta.url) }`
    throw new InvalidDefinition({ reason })
  }
  const { count, module } = threads as { readonly count?: unknown; readonly module?: unknown }
  if (!Number.isInteger(count) || Number(count) < 1 || Number(count) > MAX_THREADS) {
    const reason = `threads.count must be an integer from 1 to ${MAX_THREADS}, but is ${show(count)}`
    throw new InvalidDefinition({ reason })
  }
  if (typeof module !== "string" && !(module instanceof URL)) {
    const reason =
      "threads.module must be the URL of a module that exports the model, such as new URL(\"./model.ts\", import.meta.url)"
    throw new InvalidDefinition({ reason })
  }
}

/** Rejects an invalid checkpoint folder, and a search that cannot be resumed from its visited states. */
const validateCheckpoint = (
  model: Model<any>,
  options: Omit<SearchOptions, "search"> & { readonly search: string },
  { folder }: { readonly folder?: unknown },
): void => {
  if (typeof folder !== "string" || folder === "") {
    throw new InvalidDefinition({ reason: `checkpoint.folder must be a path, but is ${show(folder)}` })
  }
  const reason = parallelismObstacle(withoutLiveness(model), options)
  if (reason !== undefined) {
    throw new InvalidDefinition({ reason: `this search does not support checkpoints: ${reason}` })
  }
}

/** The options that select and limit a search. */
type StrategyOptions = Omit<CheckOptions, "signal" | "onProgress" | "slice" | "profile"> & { readonly memory: number }

/** Why these options rule out the reduction of obsolete messages, if they do. */
export const obsoleteReductionObstacle = (
  { checkpoint, cluster, obsolete, search = "bfs" }: CheckOptions,
): string | undefined => {
  if (obsolete === false) return "the reduction was turned off"
  if (search !== "bfs" && search !== "dfs") return `search is "${search}"`
  if (cluster !== undefined) return "no runner of a cluster sees all steps of a receiver"
  return checkpoint === undefined ? undefined : "a checkpoint does not store which messages were dropped"
}

/** Validates the options and creates the search that they select. */
export const searchOf = (model: Model<any>, chosen: StrategyOptions): Search => {
  const { obsolete = true, ...options } = chosen
  if (typeof obsolete !== "boolean") {
    throw new InvalidDefinition({ reason: `obsolete must be true or false, but is ${show(obsolete)}` })
  }
  validateSearchOptions(options)
  if (model.obsolete === undefined || options.search === "walk") return unreducedSearch(model, options)
  const { search, threads, ...others } = options
  return new ObsoleteSearch(model, model.obsolete, {
    options: { ...others, search: search === "dfs" ? search : "bfs" },
    unreduced: (limits) => unreducedSearch(model, { ...options, ...limits }),
    obstacle: obsoleteReductionObstacle(chosen),
    wantsThreads: (threads?.count ?? 1) > 1,
  })
}

/** Rejects the options that do not belong to the chosen search, and invalid threads. */
const validateSearchOptions = (options: Omit<StrategyOptions, "obsolete">): void => {
  const { search, threads } = options
  const given: { readonly [option: string]: unknown } = options
  const rejected = (search === "walk" ? NON_WALK_OPTIONS : WALK_OPTIONS).find((option) =>
    ![undefined, false].includes(given[option] as undefined)
  )
  if (rejected !== undefined) {
    const reason = search === "walk"
      ? `${rejected} does not apply to search: "walk"; ${rejected === "maxDepth" ? "use depth instead" : "remove it"}`
      : `${rejected} requires search: "walk"`
    throw new InvalidDefinition({ reason })
  }
  if (threads !== undefined) validateThreads(threads)
}

const unreducedSearch = (model: Model<any>, chosen: Omit<StrategyOptions, "obsolete">): Search => {
  const { checkpoint, cluster, depth, replay, scheduler, search = "bfs", threads, walks, ...options } = chosen
  if (checkpoint !== undefined) validateCheckpoint(model, { ...options, search }, checkpoint)
  if (cluster !== undefined) {
    const reason = (threads?.count ?? 1) > 1
      ? "a runner is single-threaded; start one runner per core"
      : parallelismObstacle(model, { ...options, search })
    if (reason === undefined) return new ClusterSearch(model, options, { runners: cluster, checkpoint })
    throw new InvalidDefinition({ reason: `this search cannot run on a cluster: ${reason}` })
  }
  switch (search) {
    case "walk":
      return new WalkSearch(model, {
        ...options,
        ...(walks !== undefined && { walks }),
        ...(depth !== undefined && { depth }),
        ...(scheduler !== undefined && { scheduler }),
        ...(replay !== undefined && { replay }),
      })
    case "symbolic":
      return new SymbolicSearch(model, options)
    case "dfid":
      return new DeepeningSearch(model, options)
    default:
      return (hasLiveness(model) ? livenessSearch : explicitSearch)(model, { ...options, search }, threads, checkpoint)
  }
}
