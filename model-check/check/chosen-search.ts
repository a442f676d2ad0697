/**
 * What a check can be asked for, and the search that does it.
 *
 * @module
 */
import { InvalidDefinition } from "../../src/model/errors.ts"
import type { Model } from "../../src/model/model.ts"
import { show } from "../../src/model/show.ts"
import { ClusterSearch } from "../engine/cluster/cluster-search.ts"
import type { Runners } from "../engine/cluster/runners.ts"
import { DeepeningSearch } from "../engine/explore/deepening-search.ts"
import { ExplicitSearch } from "../engine/explore/explicit-search.ts"
import type { SearchOptions } from "../engine/explore/search-options.ts"
import type { Search } from "../engine/explore/search.ts"
import type { Progress, Report } from "../engine/report.ts"
import { openFolder } from "../engine/threads/checkpoint-folder.ts"
import { storedIdentityOf } from "../engine/threads/identity.ts"
import { onlyAlone, ParallelSearch } from "../engine/threads/parallel-search.ts"
import { MOST_THREADS } from "../engine/threads/shared-memory.ts"
import { Threads } from "../engine/threads/threads.ts"
import { type WalkOptions, WalkSearch } from "../engine/walk/walk-search.ts"

/** Threads that search together. */
export interface ThreadOptions {
  /** How many, this one included. */
  readonly count: number
  /**
   * The address of a module from which the others load the model, since functions cannot be sent to them. It exports the model, or a function `load` that makes the
   * model of what is `given`; and it does nothing else when it is loaded.
   */
  readonly module: string | URL
  /** Plain data. */
  readonly given?: unknown
}

/** Where a search is kept. */
export interface CheckpointOptions {
  /** A folder of its own; it is created if necessary, with its parents. */
  readonly folder: string
  /** What the search depends on besides the model and the options, by names that a refusal can use: `{ "the region": "eu" }`. */
  readonly given?: { readonly [name: string]: string }
}

/** How to check a model. */
export interface CheckOptions
  extends Omit<SearchOptions, "memory" | "search">, Pick<WalkOptions, "walks" | "depth" | "replay">
{
  /**
   * - `bfs`, unless given: breadth-first, with shortest counterexamples;
   * - `dfs`: depth-first;
   * - `dfid`: depth-first iterative deepening, with shortest counterexamples, and few states that wait to be expanded;
   * - `walk`: guided walks, as many as `walks`, of at most `depth` steps each. Never `holds`; a counterexample is shortened, and
   *   need not be a shortest one.
   */
  readonly search?: "bfs" | "dfs" | "dfid" | "walk"
  /**
   * Lets several threads search a large state space together: in less time, and with the same verdicts, counts and lengths of traces. The first 500,000 states are found by
   * one thread. One thread also looks again for a counterexample that lies further, so that it is always the same one, unless there are more than 50 million states. One thread
   * searches alone where `search` is not `bfs`, with `exact`, and where something must happen in the end or a property is about the whole state graph.
   */
  readonly threads?: ThreadOptions
  /**
   * Writes checkpoints, so that a search survives its process: at the end of a level, and when it stops at a limit or is
   * cancelled. If the folder has one already, the search resumes from it, and ends with the verdicts, counts and trace
   * lengths of an uninterrupted one. A checkpoint of another model or other options is rejected, by the name of what
   * differs; limits, threads and the version of Touchstone may differ. `maxStates` may be exceeded, since no state is
   * dropped. The search must be breadth-first and not `exact`, no property may be about the whole state graph, and
   * states may hold only instances of classes that the Schemas of the variables describe.
   */
  readonly checkpoint?: CheckpointOptions
  /**
   * Searches together with other processes, each of which makes the same check: `joinCluster` of `touchstone/cluster` finds them. Each holds a part of the states, and reports all.
   * The check is asynchronous then. It must be one that can be kept in a `checkpoint`; where it is, each runner has a folder of its own.
   */
  readonly cluster?: Runners
  /** The bytes that the whole process may use. Default: nine tenths of what the machine, or its container, has left. */
  readonly memory?: number
  /**
   * Cancels the check: what was found so far is reported, with the verdict `incomplete` unless a property is violated. (A fiber that is
   * interrupted ends its check too, but reports to no caller.)
   */
  readonly signal?: AbortSignal
  /**
   * Called after each slice, and so about ten times a second.
   *
   * @param progress - where the check stands.
   * @param report - gives what was found until now.
   */
  readonly onProgress?: (progress: Progress, report: () => Report) => void
  /**
   * Milliseconds between two looks at the world: progress, cancellation, other fibers. Less makes a server that checks models beside
   * its work answer sooner. Default: 100.
   */
  readonly slice?: number
}

/** All options: one that is misspelt would limit nothing, in silence. */
export const OPTIONS: ReadonlyArray<keyof CheckOptions> = [
  "search",
  "maxDepth",
  "maxStates",
  "maxSeconds",
  "memory",
  "expectedStates",
  "exact",
  "symmetry",
  "seed",
  "keepGoing",
  "walks",
  "depth",
  "replay",
  "signal",
  "slice",
  "onProgress",
  "onCall",
  "threads",
  "checkpoint",
  "cluster",
]

/** What is only for walks, and what is for none. */
const OF_WALKS = ["walks", "depth", "replay"] as const
const NOT_OF_WALKS = ["maxDepth", "maxStates", "exact"] as const

/** A search by several threads, or by several processes one after the other. */
const parallelSearch = (
  model: Model<any>,
  options: SearchOptions,
  { count, given, module }: ThreadOptions,
  checkpoint: CheckpointOptions | undefined,
): ParallelSearch =>
  new ParallelSearch(model, options, {
    threads: new Threads(count - 1),
    source: { module: String(module), model: model.name, given },
    ...(checkpoint && { folder: openFolder(checkpoint.folder, storedIdentityOf(model, options, checkpoint.given)) }),
  })

/** One thread searches alone. */
const ALONE: ThreadOptions = { count: 1, module: "" }

/** What the compiler would say, for those who have none; and what it cannot say of numbers. */
const refuseWrong = (threads: unknown): void => {
  if (typeof threads !== "object" || threads === null) {
    const count = Number.isInteger(threads) ? threads : 2
    const reason = `the threads option is ${show(threads)}, but worker threads must load the model from a module; ` +
      `pass { count: ${count}, module: new URL("./model.ts", import.meta.url) }`
    throw new InvalidDefinition({ reason })
  }
  const { count, module } = threads as { readonly count?: unknown; readonly module?: unknown }
  if (!Number.isInteger(count) || Number(count) < 1 || Number(count) > MOST_THREADS) {
    const reason = `threads.count must be an integer from 1 to ${MOST_THREADS}, got ${show(count)}`
    throw new InvalidDefinition({ reason })
  }
  if (typeof module !== "string" && !(module instanceof URL)) {
    const reason =
      "threads.module must be the URL of a module that exports the model, such as new URL(\"./model.ts\", import.meta.url)"
    throw new InvalidDefinition({ reason })
  }
}

/** Refuses to keep a search of which it is not enough to know the states that were found. */
const refuseUnkept = (
  model: Model<any>,
  options: Omit<SearchOptions, "search"> & { readonly search: string },
  { folder }: { readonly folder?: unknown },
): void => {
  if (typeof folder !== "string" || folder === "") {
    throw new InvalidDefinition({ reason: `checkpoint.folder must be a path, got ${show(folder)}` })
  }
  const reason = onlyAlone(model, options)
  if (reason !== undefined) {
    throw new InvalidDefinition({ reason: `this search does not support checkpoints: ${reason}` })
  }
}

/** The search that the options ask for. */
export const searchOf = (
  model: Model<any>,
  { checkpoint, cluster, depth, replay, search = "bfs", threads, walks, ...options }:
    & Omit<CheckOptions, "signal" | "onProgress" | "slice">
    & {
      readonly memory: number
    },
): Search => {
  const given: { readonly [option: string]: unknown } = { ...options, depth, replay, walks }
  const refused = (search === "walk" ? NOT_OF_WALKS : OF_WALKS).find((option) =>
    ![undefined, false].includes(given[option] as undefined)
  )
  if (refused !== undefined) {
    const reason = search === "walk"
      ? `${refused} does not apply to search: "walk"; ${refused === "maxDepth" ? "use depth instead" : "remove it"}`
      : `${refused} requires search: "walk"`
    throw new InvalidDefinition({ reason })
  }
  if (threads !== undefined) refuseWrong(threads)
  if (checkpoint !== undefined) refuseUnkept(model, { ...options, search }, checkpoint)
  if (cluster !== undefined) {
    const reason = (threads?.count ?? 1) > 1
      ? "a runner is single-threaded; start one runner per core"
      : onlyAlone(model, { ...options, search })
    if (reason === undefined) return new ClusterSearch(model, options, { runners: cluster, checkpoint })
    throw new InvalidDefinition({ reason: `this search cannot run on a cluster: ${reason}` })
  }
  switch (search) {
    case "walk":
      return new WalkSearch(model, {
        ...options,
        ...(walks !== undefined && { walks }),
        ...(depth !== undefined && { depth }),
        ...(replay !== undefined && { replay }),
      })
    case "dfid":
      return new DeepeningSearch(model, options)
    default: {
      const how = { ...options, search }
      const together = threads !== undefined && threads.count > 1 && onlyAlone(model, how) === undefined
        ? threads
        : ALONE
      return together === ALONE && checkpoint === undefined
        ? new ExplicitSearch(model, how)
        : parallelSearch(model, how, together, checkpoint)
    }
  }
}
