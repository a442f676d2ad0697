/**
 * A runner: the search in one process of a cluster. It pauses whenever it needs an exchange with the other runners.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { CheckpointedSearch } from "../checkpoint/checkpoint-writer.ts"
import type { Suspension } from "../checkpoint/suspension.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import { inMemory } from "../explore/parts.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { Memory } from "../memory.ts"
import { Paused } from "../slice.ts"
import { LevelFrontier } from "../transfer/level-frontier.ts"
import { type Counts, countsOf } from "../transfer/partial-report.ts"
import { PartitionedTraceStore } from "../transfer/partitioned-trace-store.ts"
import { pack, type StateTransfer } from "../transfer/state-transfer.ts"
import { PartitionedSet } from "./partitioned-set.ts"
import type { Runners } from "./runners.ts"

/** Batch sizes and intervals of a cluster. Tests shrink them, so that small models are distributed too. */
export interface ClusterSizes {
  /** The maximum number of states that a runner expands between two exchanges. */
  readonly page: number
  /** The number of successors that a runner collects before it looks them up in an exchange. */
  readonly batch: number
  /** The minimum and maximum number of states in one transfer between runners. */
  readonly transferSize: readonly [min: number, max: number]
  /** The minimum seconds between periodic checkpoints. Each second spent writing one adds `rest` more. */
  readonly rest: number
  /** The number of states that a runner expands before it starts its kernel. Default: as in a single-process search. */
  readonly kernel?: number
  /**
   * The number of states that are explored to check that all runners have loaded the same model: see `probe.ts`.
   * Default: `PROBE_STATES`.
   */
  readonly probe?: number
  /**
   * The audit of a checkpoint samples this many of the earliest states, divided among the runners, and some later ones.
   * Default: `AUDITED`.
   */
  readonly audit?: number
}

/** The unexpanded states that a runner has found or received. */
class RunnerFrontier extends LevelFrontier {
  /** Whether this runner has nothing left to expand in the current level. */
  isIdle = false
  /** Whether all runners have stopped exploring. */
  isClosed = false
  /** This runner's own reason to suspend the search, if it has one. The frontier then hands out no more pages. */
  suspension: Suspension | undefined
  /**
   * Whether the whole cluster is being suspended, because some runner has asked for that or the state limit is
   * exceeded. The frontier then hands out no more pages.
   */
  isHeld = false
  /** The depth at which to suspend the search. Suspending keeps the deeper states; a plain limit drops them. */
  suspendsAt = Infinity

  /** @throws Paused at the end of a level. */
  take(): boolean {
    if (this.isAtBound(this.suspendsAt)) this.suspension ??= "max-depth"
    if (this.suspension === undefined && !this.isHeld && this.now.take()) return true
    if (this.isClosed) return false
    this.isIdle = true
    throw new Paused()
  }

  override nextLevel(): void {
    super.nextLevel()
    this.isIdle = false
  }

  /**
   * Removes the given number of states from the next level, and packs them for another runner.
   *
   * @throws NotPortable
   */
  donate(states: number, from: number): StateTransfer {
    return pack(this.layout, this.next.pop(states), from)
  }
}

/** The local search of one process in a cluster. */
export class Runner implements CheckpointedSearch {
  readonly model: AnyModel
  readonly options: SearchOptions
  readonly search: ExplicitSearch
  readonly set: PartitionedSet
  readonly traces: PartitionedTraceStore
  #frontier: RunnerFrontier | undefined

  /** @throws a ModelError. */
  constructor(
    model: AnyModel,
    options: SearchOptions,
    { names, self }: Runners,
    { batch, kernel, page }: ClusterSizes,
  ) {
    this.model = model
    this.options = options
    const memory = new Memory()
    const traces = this.traces = new PartitionedTraceStore(memory)
    const set = this.set = new PartitionedSet(memory, names.length, self)
    this.search = new ExplicitSearch(model, options, {
      memory,
      batch,
      kernel,
      stores: {
        ...inMemory,
        traces: () => traces,
        visited: () => set,
        frontier: (layout) =>
          this.#frontier = new RunnerFrontier(layout, page, (...state) => this.exploration.checks.learnReads(...state)),
      },
    })
  }

  get exploration(): ExplicitSearch["exploration"] {
    return this.search.exploration
  }

  get frontier(): RunnerFrontier {
    return this.#frontier as RunnerFrontier
  }

  readonly counts = (): Counts => countsOf(this.exploration, this.search.progress())

  /**
   * Explores for at most one time slice.
   *
   * @returns whether the runner must exchange messages with the others before it can continue.
   * @throws a ModelError.
   */
  run(milliseconds: number): boolean {
    const isWaiting = (): boolean => this.set.pending !== undefined || this.frontier.isIdle
    return this.search.stopped !== undefined || isWaiting() || this.search.run(milliseconds) || isWaiting()
  }
}
