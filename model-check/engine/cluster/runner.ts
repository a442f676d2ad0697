/**
 * A runner: the search in one process of a cluster. It pauses whenever it needs an exchange with the others.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import { ExplicitSearch } from "../explore/explicit-search.ts"
import { inMemory } from "../explore/parts.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { Memory } from "../memory.ts"
import { Paused } from "../slice.ts"
import type { CheckpointedSearch } from "../threads/checkpoint-writer.ts"
import { FarTraces } from "../threads/far-traces.ts"
import { LevelFrontier } from "../threads/level-frontier.ts"
import { type Counts, countsOf } from "../threads/partial-report.ts"
import { pack, type StateTransfer } from "../threads/state-transfer.ts"
import type { Suspension } from "../threads/suspension.ts"
import { PartitionedSet } from "./partitioned-set.ts"
import type { Runners } from "./runners.ts"

/** How much goes from runner to runner at once. Tests make all of this so small that models with few states are shared too. */
export interface ClusterSizes {
  /** The states that are expanded between two exchanges, and the successors that are listed, at most. */
  readonly page: number
  readonly batch: number
  /** The fewest and the most states that one runner gives to another at once. */
  readonly gift: readonly [fewest: number, most: number]
  /** How much more time there is between two checkpoints than the last one has taken; and so many seconds at least. */
  readonly rest: number
  /** The states that a runner expands before its kernel begins; as many as a search by itself, unless given. */
  readonly kernel?: number
  /** The states of a probe, and the first states of an audit; see there for the defaults. */
  readonly probe?: number
  readonly audit?: number
}

/** The states that a runner has found, or was given. */
class RunnerFrontier extends LevelFrontier {
  /** Whether the runner has nothing left to expand in this level; and whether no runner has, in any level. */
  isResting = false
  isClosed = false
  /** Why this runner wants the search to be suspended, and whether another one wants that. It takes no page then. */
  suspension: Suspension | undefined
  isHeld = false
  /** The depth at which it asks for that itself: the exploration would drop such states. */
  suspendsAt = Infinity

  /** @throws Paused at the end of a level. */
  take(): boolean {
    if (this.isAtBound(this.suspendsAt)) this.suspension ??= "max-depth"
    if (this.suspension === undefined && !this.isHeld && this.now.take()) return true
    if (this.isClosed) return false
    this.isResting = true
    throw new Paused()
  }

  override turn(): void {
    super.turn()
    this.isResting = false
  }

  /**
   * Takes so many states out of the next level, for another runner.
   *
   * @throws NotPortable
   */
  give(states: number, from: number): StateTransfer {
    return pack(this.layout, this.next.pop(states), from)
  }
}

/** One of the searches of a cluster. */
export class Runner implements CheckpointedSearch {
  readonly model: Model<any>
  readonly options: SearchOptions
  readonly search: ExplicitSearch
  readonly set: PartitionedSet
  readonly traces: FarTraces
  #frontier: RunnerFrontier | undefined

  /** @throws a ModelError. */
  constructor(
    model: Model<any>,
    options: SearchOptions,
    { names, self }: Runners,
    { batch, kernel, page }: ClusterSizes,
  ) {
    this.model = model
    this.options = options
    const memory = new Memory()
    const traces = this.traces = new FarTraces(memory)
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
          this.#frontier = new RunnerFrontier(layout, page, (...state) => this.exploration.checks.see(...state)),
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
   * Explores for a slice at most.
   *
   * @returns whether it can do no more without the others.
   * @throws a ModelError.
   */
  run(milliseconds: number): boolean {
    const isWaiting = (): boolean => this.set.asked !== undefined || this.frontier.isResting
    return this.search.stopped !== undefined || isWaiting() || this.search.run(milliseconds) || isWaiting()
  }
}
