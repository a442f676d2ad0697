/**
 * A distributed search on several machines. Each runner stores the states that it finds, and only fingerprints are
 * exchanged. Each level ends in a barrier, so counts, depths, verdicts and trace lengths do not depend on the number of
 * runners. Every runner returns the full report.
 *
 * If a runner crashes, the others wait. Once it is replaced, all runners roll back to their last checkpoint.
 *
 * @module
 */
import { isModelError } from "../../../src/model/errors.ts"
import type { AnyModel } from "../../../src/model/model.ts"
import { systemPartsOf } from "../../../src/model/system-parts.ts"
import { CheckpointDriver } from "../checkpoint/checkpoint-driver.ts"
import { createRunFolder, hadAnyCheckpoint, release, takeFolder } from "../checkpoint/checkpoint-folder.ts"
import type { Part } from "../checkpoint/checkpoint.ts"
import { isSuspension } from "../checkpoint/suspension.ts"
import type { Sample } from "../explore/depth-samples.ts"
import type { Faults } from "../explore/minimal-faults.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import type { Search } from "../explore/search.ts"
import type { Progress, Report, Stopped } from "../report.ts"
import { collisionProbability } from "../state/fingerprint.ts"
import { CLUSTER_SIZES } from "../thresholds.ts"
import { difference, identityOf, type SearchIdentity, type Wording } from "../transfer/identity.ts"
import {
  interimReport,
  mergeCounts,
  mergeFindings,
  type PartialReport,
  partialReportOf,
  withArguments,
} from "../transfer/partial-report.ts"
import { portableTraceTo, retrace } from "../transfer/portable-trace.ts"
import { portable, revived } from "../transfer/portable.ts"
import { probe } from "../transfer/probe.ts"
import { checkpointsIn, latestCommonCheckpoint } from "./common-checkpoint.ts"
import { type ClusterSizes, Runner } from "./runner.ts"
import { ClusterFailed, type Runners, ViewChanged } from "./runners.ts"
import { isLeaving, Session } from "./session.ts"

/** The runners of a search, and this runner's checkpoint folder. */
export interface Cluster {
  readonly runners: Runners
  readonly checkpoint?: { readonly folder: string; readonly identity: SearchIdentity } | undefined
  readonly sizes?: ClusterSizes
}

/** How many milliseconds a departing runner waits for the others to agree on a last checkpoint. */
const LAST_CHECKPOINT_TIMEOUT = 10_000

/** The key, in a checkpoint's search identity, that records which runner of the cluster wrote the checkpoint. */
export const RUNNER = "the runner"

const BETWEEN_RUNNERS: Wording = {
  added: "exists only on this runner",
  removed: "exists only on that runner",
  changed: "differs",
  both: (there, here) => `is ${there} there but ${here} here`,
}

/** Unwinds the session after the caller has ended the search. */
class SearchEnded extends Error {}

/** One runner's part of a distributed search. */
export class ClusterSearch implements Search {
  readonly #model: AnyModel
  readonly #options: SearchOptions
  readonly #cluster: Required<Pick<Cluster, "runners" | "sizes">> & Cluster
  #runner: Runner
  #session: Session
  #hasStarted = false
  /** The number of exchanges in this session so far. */
  #exchanges = 0
  #thrown: { readonly error: unknown } | undefined
  #isOver = false
  /** Wakes the pending call of `run` when the search ends. */
  #wake = (): void => {}
  /** The other runners' results, once they have been merged. */
  #others: ReadonlyArray<PartialReport> | undefined
  readonly #startedAt = performance.now()
  readonly #upgrade: (() => void) | undefined
  #phase: "greeting" | "loading" | "exploring" | "concluding" = "greeting"
  /** The total seconds spent loading checkpoints, not counting a load that is in progress. */
  #loaded = 0
  /** When the latest load of a checkpoint started, in seconds since the start of the search. */
  #loadingSince = 0
  /** The time at which a departing runner stops waiting for a last checkpoint. */
  #leavesAt = Infinity

  /** @throws a ModelError; CheckpointFailed. */
  constructor(model: AnyModel, options: SearchOptions, { checkpoint, runners, sizes = CLUSTER_SIZES }: Cluster) {
    this.#model = model
    this.#options = options
    const exchange: Runners["exchange"] = async (messages) => {
      const number = this.#exchanges++
      const all = this.#throwIfEnded(await runners.exchange(messages.map((message) => ({ number, message }))))
      const other = all.findIndex((one) => one.number !== number)
      if (other < 0) return all.map(({ message }) => message)
      throw new ClusterFailed(
        `${runners.names[other]} is running a different check; after an aborted check, join the cluster again`,
      )
    }
    this.#cluster = { checkpoint, runners: { ...runners, exchange }, sizes }
    ;[this.#runner, this.#session] = this.#newSession()
    if (checkpoint === undefined) return
    const owner = { [RUNNER]: `number ${runners.self + 1} of ${runners.names.length}` }
    this.#upgrade = takeFolder(checkpoint.folder, { ...checkpoint.identity, ...owner })
  }

  #throwIfEnded<A>(result: A): A {
    if (this.#isOver) throw new SearchEnded()
    return result
  }

  #newSession(): readonly [Runner, Session] {
    const { runners, sizes } = this.#cluster
    const { maxStates: _, ...options } = this.#options
    this.#exchanges = 0
    const runner = new Runner(this.#model, options, runners, sizes)
    const yieldNow = async () => this.#throwIfEnded(await new Promise<void>((resolve) => setTimeout(resolve)))
    return [runner, new Session(runner, runners, sizes, yieldNow)]
  }

  /**
   * Waits until the search is over, or `milliseconds` have passed. The search continues in the background between
   * calls, until it finishes or is {@link end | ended}.
   *
   * @returns a promise of whether it is over, rejected with a ModelError, CheckpointFailed or {@link ClusterFailed}.
   */
  async run(milliseconds: number): Promise<boolean> {
    if (performance.now() >= this.#leavesAt) this.#stopNow(this.#runner.frontier.suspension ?? "interrupted")
    if (!this.#isOver) {
      const { promise, resolve } = Promise.withResolvers<void>()
      const timer = setTimeout(resolve, Math.min(milliseconds, 1_000))
      this.#wake = resolve
      if (!this.#hasStarted) void this.#search().finally(() => this.#wake())
      this.#hasStarted = true
      await promise
      clearTimeout(timer)
    }
    if (this.#thrown !== undefined) throw this.#thrown.error
    return this.#isOver
  }

  async #search(): Promise<void> {
    while (!this.#isOver) {
      try {
        await this.#runSession()
        this.#isOver = true
      } catch (error) {
        if (this.#isOver) return
        if (error instanceof ViewChanged) [this.#runner, this.#session] = this.#newSession()
        else {
          this.#runner.search.stop("error")
          this.#thrown = { error }
          this.#isOver = true
        }
      }
    }
  }

  /** Runs one session: handshake, recovery from a checkpoint, exploration, and merging of results. */
  async #runSession(): Promise<void> {
    const [session, runner] = [this.#session, this.#runner]
    const { exploration, model, options, set } = runner
    const { checkpoint, sizes } = this.#cluster
    const parts = checkpoint === undefined ? [] : checkpointsIn(checkpoint.folder)
    try {
      this.#phase = "greeting"
      const { name, part } = await this.#handshake(parts)
      const driven = { model, options, sizes, search: () => runner }
      session.checkpoints = checkpoint &&
        session.locally(() => new CheckpointDriver(createRunFolder(checkpoint.folder, part), 0, driven))
      set.writer = session.checkpoints?.writer
      for (const [key, areSets] of part?.header.areSets ?? []) exploration.names?.areSets.set(key, areSets)
      await session.start()
      if (part !== undefined) {
        this.#loadingSince = this.#seconds
        this.#phase = "loading"
        await session.resume(part)
      }
      if (checkpoint !== undefined && await session.isSound()) session.locally(() => this.#upgrade?.())
      this.#loaded = this.loading
      this.#phase = "exploring"
      const ending = await session.explore(name, this.#options.maxStates ?? Infinity)
      this.#phase = "concluding"
      if (!isLeaving(ending)) await this.#conclude(ending)
      else if (session.failure !== undefined) throw session.failure.error
      else this.#stopNow(ending as Stopped)
    } finally {
      for (const part of parts) part.close()
      set.writer?.close()
    }
  }

  /** Checks that all runners have the same search. Returns the session's name, and the checkpoint to resume from. */
  async #handshake(parts: ReadonlyArray<Part>): Promise<{ readonly name: string; readonly part: Part | undefined }> {
    const { checkpoint, runners: { exchange, given, names, self } } = this.#cluster
    const { maxDepth = Infinity, maxStates = Infinity } = this.#options
    const identity = identityOf(this.#model, this.#options, {
      ...given,
      "the depth limit": String(maxDepth),
      "the state limit": String(maxStates),
      "the checkpoint folder": checkpoint === undefined ? "not given" : "given",
      // Compare the settings of the built-in protocols explicitly. Each runner reads them from its own checkpoint
      // folder, so they may differ. The short trial search (`probe`, below) might not reveal the difference.
      "the release of the checkpoint's settings": systemPartsOf(this.#model).shipped?.release ?? "current",
    })
    const searched = { ...identity, ...probe(this.#model, this.#options, this.#cluster.sizes.probe) }
    const isDamaged = checkpoint !== undefined && parts.length === 0 && hadAnyCheckpoint(checkpoint.folder)
    const checkpoints = parts.map(({ header: { number, session } }) => ({ number, session }))
    const own = { searched, checkpoints, isDamaged, name: crypto.randomUUID() }
    const all = await exchange(names.map(() => own))
    for (const [runner, other] of all.entries()) {
      const different = difference(other.searched, searched, BETWEEN_RUNNERS)
      if (different !== undefined) {
        throw new ClusterFailed(`${names[runner]} is running a different search: ${different}`)
      }
    }
    const damaged = names.filter((_, runner) => all[runner]?.isDamaged)
    if (damaged.length > 0) {
      throw new ClusterFailed(
        `the checkpoints of ${damaged.join(", ")} are damaged; delete all checkpoint folders to start over`,
      )
    }
    const positions = latestCommonCheckpoint(all.map(({ checkpoints }) => checkpoints), names)
    return { name: all[0]?.name, part: parts[positions?.[self] ?? -1] }
  }

  /** Merges the other runners' results into this runner's search, once all have stopped exploring. */
  async #conclude(ending: Stopped | undefined): Promise<void> {
    const { exploration, frontier, search, traces } = this.#runner
    const { exchange, names, self } = this.#cluster.runners
    const session = this.#session
    frontier.isClosed = true
    if (ending !== undefined) search.stop(ending)
    session.locally(() => search.run(Infinity))
    exploration.memory.lift()
    const partial = session.locally(() =>
      withArguments(exploration, partialReportOf(exploration, traces, search.progress()), portable)
    )
    const { failure } = session
    const reason = failure && (failure.error instanceof Error ? failure.error.message : String(failure.error))
    const all = await exchange(names.map(() => ({ partial, reason })))
    const found = all.flatMap(({ partial }) =>
      partial === undefined ? [] : withArguments(exploration, partial, revived).found
    )
    const [state = -1, instance = -1] = isModelError(failure?.error) ? failure?.subject ?? [] : []
    const paths = await session.completePaths([
      ...found.map(({ path }) => path),
      ...state < 0 ? [] : [portableTraceTo(exploration, traces, state)],
    ])
    this.#throwIfEnded(await this.#cluster.runners.finish?.())
    mergeFindings(exploration, traces, found.map((one, at) => ({ ...one, path: paths[at] ?? one.path })))
    this.#others = all.flatMap(({ partial }, runner) => runner === self ? [] : partial ?? [])
    for (const other of this.#others) {
      mergeCounts(exploration, other)
      if (other.stopped !== undefined) search.stop(other.stopped)
    }
    const errorPath = paths[found.length]
    if (errorPath !== undefined && "initial" in errorPath.start) {
      // The error's trace was built from this runner's segment of the path. Replace it with the complete path.
      const { initial } = errorPath.start
      const lastState = traces.addPath(initial, retrace(exploration, initial, errorPath.steps))
      Object.assign(failure?.error as object, { trace: exploration.paths.to(lastState, instance) })
    }
    if (failure !== undefined) throw failure.error
    const failed = all.findIndex(({ reason }) => reason !== undefined)
    if (failed >= 0) throw new ClusterFailed(`${names[failed]} cannot continue: ${all[failed]?.reason}`)
  }

  /**
   * Ends the search, after writing a last checkpoint if there is a checkpoint folder. A memory limit stops all runners.
   * After a time limit or an interrupt, only this runner leaves, and the others wait for it to return.
   */
  stop(why: Stopped): void {
    const canSuspend = this.#cluster.checkpoint !== undefined && this.#phase === "exploring"
    if (!canSuspend || !isSuspension(why)) return this.#stopNow(why)
    this.#runner.frontier.suspension ??= why
    if (isLeaving(why)) this.#leavesAt = Math.min(this.#leavesAt, performance.now() + LAST_CHECKPOINT_TIMEOUT)
  }

  #stopNow(why: Stopped): void {
    if (this.#isOver) return
    this.#runner.search.stop(why)
    this.#isOver = why !== "memory"
  }

  /** Stops exploring and writing, and unlocks the checkpoint folder. */
  end(): void {
    this.#stopNow("interrupted")
    if (this.#cluster.checkpoint !== undefined) release(this.#cluster.checkpoint.folder)
  }

  /** Why the search ended before everything was explored, if it did. */
  get stopped(): Stopped | undefined {
    return this.#runner.search.stopped
  }

  get loading(): number {
    return this.#loaded + (this.#phase === "loading" ? this.#seconds - this.#loadingSince : 0)
  }

  get #seconds(): number {
    return (performance.now() - this.#startedAt) / 1000
  }

  /** The combined progress of all runners. */
  progress(): Progress {
    const own = this.#runner.search.progress()
    const all = [own, ...this.#session.statuses.filter((_, runner) => runner !== this.#cluster.runners.self)]
    const sum = (figure: Exclude<keyof Progress, "walks" | "extraWalks" | "distinctExact" | "phase">) =>
      all.reduce((sum, status) => sum + status[figure], 0)
    const counts = this.#others !== undefined
      ? own
      : { distinct: sum("distinct"), generated: sum("generated"), depth: Math.max(...all.map(({ depth }) => depth)) }
    return {
      ...counts,
      queue: sum("queue"),
      userCalls: sum("userCalls"),
      memoryBytes: sum("memoryBytes"),
      seconds: this.#seconds,
    }
  }

  /** The results so far. Until the runners' results are merged, a finding is omitted if its trace crosses runners. */
  report(): Report {
    const { search, traces } = this.#runner
    const report = this.#others === undefined ? interimReport(search, traces) : search.report()
    const progress = this.progress()
    return {
      ...report,
      ...progress,
      collisionProbability: collisionProbability(progress.distinct),
      peakMemoryBytes: (this.#others ?? []).reduce((sum, other) => sum + other.peakMemoryBytes, report.peakMemoryBytes),
    }
  }

  samples(): ReadonlyArray<Sample> {
    return this.#runner.search.samples()
  }

  faults(property: string): Faults {
    return this.#runner.search.faults(property)
  }
}
