/**
 * The implementation of `touchstone check`.
 *
 * @module
 */
import { Console, Effect, Option } from "effect"
import { channel } from "node:diagnostics_channel"
import { findPackageJSON } from "node:module"
import { join } from "node:path"
import { pathToFileURL } from "node:url"
import { check, type CheckOptions, emptyReport } from "../../check/check.ts"
import { optionsFor } from "../../check/configured-search.ts"
import { plan as planCheck } from "../../check/plan.ts"
import type { ClusterOptions } from "../../cluster/join.ts"
import { watchNondeterminism } from "../../engine/transfer/nondeterminism.ts"
import type { Outcome } from "../../report/outcome/judgement.ts"
import type { Renderer } from "../../report/outcome/rendered.ts"
import { asJson } from "../../report/reporters/json.ts"
import { textRenderer } from "../../report/reporters/outcome-text.ts"
import { type Expected, withoutCounts } from "../../suite-definition/expected.ts"
import type { Expressions } from "../../suite-definition/expressions.ts"
import { withoutProperties, witnessesOf } from "../../suite-definition/witness.ts"
import { filesIn, nothingIn, withFiles } from "../load/found-files.ts"
import { suitesFor } from "../load/loaded-suites.ts"
import { loadedFiles, loadedTexts } from "../load/module-loader.ts"
import { built, plan, type Selected } from "../load/selection.ts"
import { implementationNotes } from "../load/suite-names.ts"
import { write } from "../output-file.ts"
import { UsageError } from "../usage-error.ts"
import type { CheckFlags } from "./check-flags.ts"
import { commandIdentity, hasEarlierCounts, identityForCheckpoint, propertiesAddedSince } from "./command-identity.ts"
import { expressionsOf } from "./expressions.ts"
import { couldReduce, limitAdvice, REDUCE_ADVICE } from "./limit-advice.ts"
import { watchMemory } from "./memory-share.ts"
import { console, isFirst, nextPosition, publish, Publisher, shareOf, stopping } from "./publisher.ts"
import { quickSelection, quickTargets } from "./quick-selection.ts"
import { shardOf } from "./shard.ts"
import { threadsFor, workersFor } from "./thread-count.ts"
import type { Position } from "./thread-model.ts"

/** The entry module of search threads, and the module that loads their model. */
const [THREAD_ENTRY, THREAD_MODEL] = import.meta.url.endsWith(".ts")
  ? [new URL("./thread-entry.ts", import.meta.url), new URL("./thread-model.ts", import.meta.url)]
  : [new URL("./thread-entry.js", import.meta.url), new URL("./thread-model.js", import.meta.url)]

/** The flags that require `--search walk`, and the flags that it rejects. */
const WALK_FLAGS = { walks: "walks", depth: "depth", replay: "replay", scheduler: "scheduler" } as const
const NON_WALK_FLAGS = { maxDepth: "max-depth", maxStates: "max-states", exact: "exact" } as const

/** Depth-first search guarantees neither the depth nor, unless it is iterative, shortest counterexamples. */
const expectedForSearch = (expected: Expected, search: CheckOptions["search"]): Expected => {
  if (search === "bfs" || search === "symbolic") return expected
  if (expected.verdict === "violated") return search === "dfid" ? expected : withoutCounts(expected)
  const { depth: _, ...counts } = expected
  return counts
}

/** Whether the options turn off the reduction of obsolete messages, which the pinned counts of a model include. */
const losesReduction = (model: Selected["model"], options: CheckOptions): boolean => {
  // Options that cannot be planned fail the check itself.
  const isReduced = Option.liftThrowable((given: CheckOptions) => planCheck(model, given).full.on.has("obsolete"))
  return Option.contains(isReduced({}), true) && Option.contains(isReduced(options), false)
}

const drawings = Effect.promise(() => import("./drawings.ts"))

/** Selects the renderer of outcomes. The diagram code is loaded only for `--html`. */
const rendererFor = ({ html, json }: CheckFlags): Effect.Effect<Renderer<unknown, unknown>> =>
  Option.isSome(html)
    ? Effect.promise(async () => (await import("../../report/reporters/page.ts")).withDiagrams(textRenderer))
    : Effect.succeed(json ? asJson : textRenderer)

/** A diagnostics channel that publishes each outcome, with its traces, as a value rather than as text. */
const outcomes = channel("touchstone:outcome")

/** Checks a configuration and publishes the results. A failed check also yields an outcome. */
const outcomeOf = Effect.fnUntraced(function*(
  selected: Selected,
  given: CheckOptions,
  flags: CheckFlags,
  expressions: Expressions,
) {
  const countsDiffer = (flags.reduce && selected.model.processes !== undefined) ||
    (selected.expected.verdict === "holds" && losesReduction(selected.model, given))
  const expected = expectedForSearch(countsDiffer ? withoutCounts(selected.expected) : selected.expected, given.search)
  const about = { ...selected, expected }
  const publisher = new Publisher(about, yield* rendererFor(flags), expressions)
  if (given.expectedStates === undefined && couldReduce(selected.model, given)) publisher.adviseIfLarge(REDUCE_ADVICE)
  publisher.started(emptyReport(selected.model))
  const checkOptions = Option.isSome(flags.dot) || Option.isSome(flags.mermaid)
    ? yield* (yield* drawings).drawGraph(selected, flags, given)
    : given
  const lackedMemory = watchMemory(given.memory, () => shareOf("workers"))
  const found = yield* check(selected.model, { ...checkOptions, ...publisher.options }).pipe(
    Effect.map((report): Outcome => ({ ...about, report })),
    Effect.catch(({ reason, report }) => Effect.succeed<Outcome>({ ...about, report, error: reason })),
  )
  const outcome = hasEarlierCounts(found.report) ? { ...found, expected: withoutCounts(expected) } : found
  publisher.checked(outcome, lackedMemory(outcome), limitAdvice(selected, flags.set, given, outcome.report))
  outcomes.publish(outcome)
  return outcome
})

/** The threads that a large search may use now. If these are too few, it tells the supervisor once. */
const availableThreads = (wanted: number): () => number => {
  let hasNotified = false
  return () => {
    const threads = shareOf("threads")
    if (threads < wanted && !hasNotified) publish({ _tag: "Large" })
    hasNotified = true
    return threads
  }
}

/** The model files under the working directory. Empty in a checkout of Touchstone, or if there are too many files. */
const ownModels = Effect.try(() => {
  const project = findPackageJSON("./", pathToFileURL(join(process.cwd(), "any")))
  return project === findPackageJSON(import.meta.url) ? [] : filesIn(".", 10_000) ?? []
}).pipe(Effect.catch(() => Effect.succeed([])))

/** Prints a hint when the built-in suites are checked in a project that has its own models. */
const hintAtOwnModels = Effect.flatMap(ownModels, ([file, ...others]) => {
  if (file === undefined) return Effect.void
  const more = others.length === 0 ? "" : `, and ${others.length} more`
  return Console.error(
    `touchstone: checking the built-in suites; to check your own models (${file}${more}), run: touchstone check .`,
  )
})

/** Joins a cluster, importing the cluster code lazily. */
const joined = (options: ClusterOptions) =>
  Effect.promise(() => import("../../cluster/join.ts")).pipe(
    Effect.flatMap(({ joinCluster }) =>
      joinCluster({ ...options, onNotice: (sentence) => console.error(`touchstone: ${sentence}`) })
    ),
  )

/**
 * Loads models that other processes will load too. If loading reads a clock or a random source, it fails for a cluster
 * and warns for a checkpoint.
 */
const loadReproducibly = Effect.fnUntraced(
  function*<A, E>(load: Effect.Effect<A, E>, by: "runners" | "runs" | undefined) {
    if (by === undefined) return yield* load
    const stopWatching = watchNondeterminism()
    const loaded = yield* Effect.exit(load)
    const noticed = stopWatching()
    if (noticed === undefined || loaded._tag === "Failure") return yield* loaded
    if (by === "runners") {
      return yield* new UsageError(
        `loading the model ${noticed}, so runners could load different models; use a constant instead`,
      )
    }
    yield* Console.error(`touchstone: loading the model ${noticed}, so a resumed search could load a different model`)
    return yield* loaded
  },
)

/**
 * Checks what the command line selects: under a supervisor, the configurations that it assigns to this worker.
 *
 * @param cluster - the cluster to join, if any.
 */
export const checkAll = Effect.fnUntraced(function*(flags: CheckFlags, cluster?: ClusterOptions) {
  const { exact, full, json, keepGoing, search, seed, verbose, watch } = flags
  if (json && Option.isSome(flags.reporter)) {
    const { value } = flags.reporter
    return yield* new UsageError(`--json and --reporter ${value} both write to standard output; choose one`)
  }
  if (json && Option.isSome(flags.html)) {
    return yield* new UsageError("--html and --json cannot be used together; choose one")
  }
  if (flags.quick && flags.all) return yield* new UsageError("--quick and --all cannot be used together; choose one")
  // Fail before the checks if the file is not writable.
  if (isFirst && Option.isSome(flags.html)) yield* write(flags.html.value, "")
  publish({
    _tag: "Configured",
    reporter: json ? "json" : Option.getOrElse(flags.reporter, () => "text"),
    verbose: verbose || flags.profile,
    full,
    watch,
    ...(Option.isSome(flags.html) && { html: flags.html.value }),
    maxSeconds: Option.getOrElse(flags.maxSeconds, () => Infinity),
    hasCheckpoints: Option.isSome(flags.checkpoint),
    hasMemoryLimit: Option.isSome(flags.memory),
    workers: workersFor(flags),
  })
  const other = Object.entries(search === "walk" ? NON_WALK_FLAGS : WALK_FLAGS)
    .find(([name]) => {
      const given = flags[name as keyof typeof WALK_FLAGS | keyof typeof NON_WALK_FLAGS]
      return typeof given === "boolean" ? given : Option.isSome<unknown>(given)
    })
  if (other !== undefined) {
    return yield* new UsageError(
      search === "walk"
        ? `--${other[1]} does not apply to --search walk, whose limits are --walks, --depth and --max-seconds`
        : `--${other[1]} works only with --search walk, not with --search ${search}`,
    )
  }
  const suites = yield* suitesFor(flags.targets)
  const requested = flags.quick && flags.targets.length === 0 ? quickTargets(suites) : flags.targets
  const { targets, unnamed } = yield* withFiles(suites, requested)
  for (const note of isFirst ? implementationNotes(requested) : []) yield* Console.error(note)
  if (isFirst && flags.typecheck) {
    const { typeCheck } = yield* Effect.promise(() => import("../load/type-check.ts"))
    yield* typeCheck(targets, stopping)
  }
  if (isFirst && flags.targets.length === 0) yield* hintAtOwnModels
  const names = flags.show.split(",").map((name) => name.trim()).filter((name) => name !== "")
  const { involved, leftOut, planned, selected, whole } = yield* loadReproducibly(
    Effect.gen(function*() {
      const found = yield* plan(suites, targets, flags.set, flags.all, unnamed)
      // The first worker builds all models if that can reveal a mistake in the input, so that it is reported before
      // anything is checked. Otherwise each model is built by the worker that checks it.
      const hasInput = loadedFiles.size > 0 || Object.keys(flags.set).length > 0 || names.length > 0
      const isEager = isFirst && (hasInput || found.planned.length === 1)
      return { ...found, selected: isEager ? yield* Effect.forEach(found.planned, built) : [] }
    }),
    (cluster?.runners.length ?? 1) > 1 ? "runners" : Option.isSome(flags.checkpoint) ? "runs" : undefined,
  )
  if (planned.length === 0) return yield* nothingIn(flags.targets.join(", "))
  const shownOf = yield* expressionsOf(selected, names)
  if ([flags.dot, flags.mermaid, flags.sequence].some(Option.isSome)) {
    yield* (yield* drawings).validateDiagramFlags(planned.length, selected[0], flags)
  }
  if ((cluster !== undefined || Option.isSome(flags.checkpoint)) && planned.length > 1) {
    const one = cluster === undefined ? "--checkpoint" : "a cluster"
    return yield* new UsageError(
      `${one} requires a single configuration, but ${planned.length} are selected; name one as suite/configuration`,
    )
  }
  if (watch && Option.isSome(flags.checkpoint)) {
    return yield* new UsageError(
      "--checkpoint and --watch cannot be used together: a checkpoint is valid only for unchanged files",
    )
  }
  if (watch && loadedFiles.size === 0) {
    return yield* new UsageError("--watch requires a model file to watch; name one")
  }
  const shard = Option.getOrElse(flags.shard, () => ({ index: 1, count: 1 }))
  const chosen = flags.quick ? quickSelection(planned, whole) : { planned, whole }
  const own = shardOf(chosen, shard)
  if (isFirst && own.planned.length === 0) {
    yield* Console.error(
      `touchstone: shard ${shard.index}/${shard.count} has none of the ${planned.length} selected configurations`,
    )
  }
  for (const name of isFirst ? own.split : []) {
    yield* Console.error(
      `touchstone: ${name} is split over several shards, so it is not checked for parts that no configuration exercises`,
    )
  }
  publish({
    _tag: "Chosen",
    names: own.planned.map(({ configuration, suite }) => `${suite}/${configuration}`),
    leftOut,
    ...(flags.quick && { leftOutByQuick: planned.length - chosen.planned.length }),
    whole: own.whole,
    ...(flags.strict && { strict: involved.map(({ name, unreachable }) => ({ name, unreachable })) }),
    files: loadedTexts,
  })
  const checkOptions: CheckOptions = {
    search,
    exact,
    seed,
    keepGoing,
    profile: flags.profile,
    signal: stopping,
    ...(flags.reduce && { reduce: true }),
    ...(!flags.obsolete && { obsolete: false }),
    ...(Option.isSome(flags.symmetry) && { symmetry: flags.symmetry.value }),
    ...(Option.isSome(flags.scheduler) && { scheduler: flags.scheduler.value }),
    ...(Option.isSome(flags.walks) && { walks: flags.walks.value }),
    ...(Option.isSome(flags.depth) && { depth: flags.depth.value }),
    ...(Option.isSome(flags.replay) && { replay: flags.replay.value }),
    ...(Option.isSome(flags.maxDepth) && { maxDepth: flags.maxDepth.value }),
    ...(Option.isSome(flags.maxStates) && { maxStates: flags.maxStates.value }),
    ...(Option.isSome(flags.maxSeconds) && { maxSeconds: flags.maxSeconds.value }),
    ...(Option.isSome(flags.memory) && { memory: flags.memory.value }),
  }
  for (let at = yield* nextPosition(0); at !== undefined; at = yield* nextPosition(at + 1)) {
    const next = own.planned[at]
    if (next === undefined) break
    // Search threads look the configuration up in the whole selection.
    const position = planned.indexOf(next)
    const current = selected[position] ?? (yield* built(next))
    const omitted = Option.isSome(flags.checkpoint) ? propertiesAddedSince(flags.checkpoint.value, current) : []
    for (const name of omitted) {
      const kind = witnessesOf(current.model).includes(name) ? "witness" : "property"
      yield* Console.error(`touchstone: the ${kind} "${name}" is newer than the checkpoint, and is not checked`)
    }
    const configuration = { ...current, model: withoutProperties(current.model, omitted) }
    const given: Position = {
      targets: requested,
      set: flags.set,
      all: flags.all,
      position,
      omitted,
      texts: loadedTexts,
    }
    const { expected } = configuration
    const count = threadsFor(flags, expected)
    const searched = () => commandIdentity(configuration, flags.set)
    const outcome = yield* outcomeOf(
      configuration,
      {
        ...optionsFor(expected, checkOptions),
        ...(expected.verdict === "holds" && expected.distinct !== undefined && { expectedStates: expected.distinct }),
        threads: {
          count,
          isDefault: Option.isNone(flags.threads),
          entry: THREAD_ENTRY,
          module: THREAD_MODEL,
          given,
          ...(Option.isNone(flags.threads) && planned.length > 1 && { available: availableThreads(count) }),
        },
        ...(Option.isSome(flags.checkpoint) && {
          checkpoint: {
            folder: flags.checkpoint.value,
            given: identityForCheckpoint(flags.checkpoint.value, searched()),
          },
        }),
        ...(cluster && { cluster: yield* joined({ ...cluster, given: searched() }) }),
      },
      flags,
      shownOf(current),
    )
    if (Option.isSome(flags.sequence)) yield* (yield* drawings).drawSequence(outcome, flags.sequence.value)
  }
}, Effect.scoped)
