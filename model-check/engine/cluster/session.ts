/**
 * A session: the period in which one set of runners works together. It lasts from their first exchange until the search
 * ends or a runner is replaced.
 *
 * The runners proceed in lockstep. In each *round*, a runner expands some states, sends the successors' fingerprints to
 * their owners, and learns which are new.
 *
 * There is no coordinator. Each runner sends its status to all others in every round, so all reach the same decision
 * about the next round.
 *
 * A runner that hits an error keeps taking part in exchanges until all runners know of the error.
 *
 * These estimates limit a cluster to some tens of runners:
 *
 * | limit | cause | at 100 runners |
 * |---|---|---|
 * | bandwidth | 8 bytes per uncached transition, or 15 million per second at 1 Gbit/s | unchanged per runner |
 * | messages | two per pair of runners and round | 198 at 2 ms each, against 20 to 200 ms of work |
 * | stragglers | a round waits for all | every pause stalls the cluster |
 * | failures | one failure rolls all back | daily, if each machine fails once in 100 days |
 * | states | 2³⁰ per runner | a fingerprint collision is over 90 % likely at 10¹⁰ states |
 *
 * @module
 */
import { Sampler } from "../checkpoint/audit-sample.ts"
import { audit } from "../checkpoint/audit.ts"
import type { CheckpointDriver } from "../checkpoint/checkpoint-driver.ts"
import type { CheckpointWriter } from "../checkpoint/checkpoint-writer.ts"
import type { Part } from "../checkpoint/checkpoint.ts"
import { resume, samplesOf, verifyPath } from "../checkpoint/resume.ts"
import type { Suspension } from "../checkpoint/suspension.ts"
import { LimitReached } from "../memory.ts"
import type { Progress, Stopped } from "../report.ts"
import { allocateBatch, type Batch } from "../state/visited-set.ts"
import { AUDITED } from "../thresholds.ts"
import { REMOTE_BASE } from "../transfer/partitioned-trace-store.ts"
import { NoSuchStep, type PortableTrace, portableTraceTo, retrace } from "../transfer/portable-trace.ts"
import { NotPortable } from "../transfer/portable.ts"
import type { StateTransfer } from "../transfer/state-transfer.ts"
import { movesFor } from "./balance.ts"
import type { Fresh } from "./partitioned-set.ts"
import type { ClusterSizes, Runner } from "./runner.ts"
import { ClusterFailed, type Runners } from "./runners.ts"

/** The status that each runner broadcasts in each round. */
interface RunnerStatus extends Progress {
  readonly stopped: Stopped | undefined
  /** Set if the runner asks all runners to write a checkpoint and suspend the search now. The value is its reason. */
  readonly suspension: Suspension | undefined
  readonly isViolated: boolean
  /** Whether the runner has a batch to look up. A runner without one has finished the level. */
  readonly hasBatch: boolean
  /** Whether the runner's next periodic checkpoint is due. */
  readonly isDue: boolean
  /**
   * Under symmetry reduction: which lists of symmetric names represent sets, and so are sorted after a permutation.
   * Fingerprints depend on this, so the runners must agree.
   */
  readonly areSets: ReadonlyMap<string, boolean> | undefined
}

const NO_BATCH = allocateBatch(0)

/** The maximum number of states that one runner may find. Higher IDs are reserved for states from other runners. */
const MAX_STATES = REMOTE_BASE - 2 ** 24

/** Milliseconds for which a runner explores before it yields to the event loop. */
const SLICE = 50

/** Whether this stop reason ends only the local runner. The other runners then wait for it to rejoin the cluster. */
export const isLeaving = (why: Stopped | undefined): boolean => why === "max-seconds" || why === "interrupted"

/** One runner's side of a session: it runs the rounds of exploration and exchange, in lockstep with the others. */
export class Session {
  /** The status of each runner in the last round. */
  statuses: ReadonlyArray<RunnerStatus> = []
  /**
   * The first error on this runner. `subject` is the state and the action instance that were being evaluated when the
   * error was thrown.
   */
  failure: { readonly error: unknown; readonly subject: readonly [state: number, instance: number] } | undefined
  /** Writes this runner's checkpoints. Absent without a checkpoint folder. */
  checkpoints: CheckpointDriver | undefined
  readonly #runner: Runner
  readonly #runners: Runners
  readonly #sizes: ClusterSizes
  readonly #yieldNow: () => Promise<void>
  #rounds = 0

  /** @param yieldNow - yields to the event loop; rejects once the caller has ended the search. */
  constructor(runner: Runner, runners: Runners, sizes: ClusterSizes, yieldNow: () => Promise<void>) {
    this.#yieldNow = yieldNow
    this.#runner = runner
    this.#runners = runners
    this.#sizes = sizes
  }

  /**
   * Runs work that may fail on this runner while it succeeds on the others. An error is recorded instead of thrown, and
   * stops this runner's search. The other runners learn of the failure in the next round.
   */
  locally<A>(work: () => A): A | undefined {
    const { exploration, search } = this.#runner
    try {
      return work()
    } catch (cause) {
      search.stop(cause instanceof LimitReached ? "memory" : "error")
      if (cause instanceof LimitReached) return undefined
      const error = cause instanceof NotPortable
        ? new ClusterFailed(
          "runners cannot send class instances that are not described by a Schema of the model's variables",
        )
        : cause
      this.failure ??= { error, subject: exploration.calls.subject }
      return undefined
    }
  }

  /** Explores until an exchange is needed. */
  async #explore(): Promise<void> {
    while (this.locally(() => this.#runner.run(SLICE)) === false) await this.#yieldNow()
  }

  /** Visits the initial states. Only runner 0 counts them as generated. */
  async start(): Promise<void> {
    await this.#explore()
    this.#runner.set.isInitializing = false
    if (this.#runners.self > 0) this.#runner.exploration.counts.generated = 0
  }

  /** Loads a checkpoint in place of the initial states, and resends all its fingerprints to their owners. */
  async resume(part: Part): Promise<void> {
    const { exploration, frontier, set, traces } = this.#runner
    const writer = set.writer as CheckpointWriter
    for (const origin of part.header.far) traces.origins.push(origin)
    const firstUses = await this.#lookUp(resume([part], this.#runner, writer, (_, state) => state))
    // Resume work on the current level, because the checkpoint may contain unexpanded states of that level.
    frontier.isIdle = false
    if (this.#stopped === undefined) await this.#audit(writer, firstUses ?? [])
    const samples = this.#stopped === undefined ? samplesOf(frontier) : []
    const paths = await this.completePaths(samples.map(({ state }) => portableTraceTo(exploration, traces, state)))
    this.locally(() => samples.forEach((one, at) => verifyPath(exploration, writer, one, this.#retraced(paths[at]))))
  }

  /** Exchanges statuses with the other runners, and returns whether none has failed so far. */
  async isSound(): Promise<boolean> {
    await this.#round(undefined)
    return this.#stopped === undefined
  }

  /**
   * Looks up the generator's batches in the distributed visited set, one per round, until no runner has a batch left.
   * Returns the generator's return value.
   */
  async #lookUp<A>(batches: Generator<Batch, A>): Promise<A | undefined> {
    let result: A | undefined
    const next = (): Batch | undefined => {
      const step = this.#runner.search.stopped === undefined ? this.locally(() => batches.next()) : undefined
      if (step?.done !== true) return step?.value
      result ??= step.value
      return undefined
    }
    while (await this.#round(next()));
    return result
  }

  /**
   * Audits the loaded checkpoint. Paths cross runners, so the runners build the sample together. Each then audits its
   * own model against the whole sample.
   */
  async #audit(writer: CheckpointWriter, firstUses: ReadonlyArray<number>): Promise<void> {
    const { model, options } = this.#runner
    const { exchange, names, self } = this.#runners
    const size = Math.ceil((this.#sizes.audit ?? AUDITED) / names.length)
    const sampler = this.locally(() => new Sampler(this.#runner, writer, { firstUses, runner: self, size }))
    for (let isOpen = true; isOpen;) {
      const ids = sampler?.takeForeign() ?? []
      const requests = await exchange(
        names.map((_, runner) => ({
          isOpen: ids.length > 0,
          ids: ids.filter((id) => Math.floor(id / REMOTE_BASE) === runner),
        })),
      )
      this.locally(() => requests.flatMap(({ ids }) => ids).forEach((id) => sampler?.add(id)))
      isOpen = requests.some(({ isOpen }) => isOpen)
    }
    const own = this.#runner.search.stopped === undefined ? sampler?.sample : undefined
    const samples = await exchange(names.map(() => own))
    // A runner without a sample has hit an error. Skip the audit, and run one more round to learn of that error.
    if (!samples.every((sample) => sample !== undefined)) return void await this.#round(undefined)
    const waiting = sampler!.unexpanded(samples)
    const unexpanded = await exchange(names.map(() => waiting))
    await this.#lookUp(audit(model, options, sampler!, samples, unexpanded.flat()))
  }

  #retraced(path: PortableTrace | undefined): Parameters<typeof verifyPath>[3] {
    if (path === undefined || !("initial" in path.start)) return undefined
    try {
      return { ...path.start, instances: retrace(this.#runner.exploration, path.start.initial, path.steps) }
    } catch (error) {
      if (error instanceof NoSuchStep) return undefined
      throw error
    }
  }

  /**
   * Explores level by level.
   *
   * @param name - the session's name, which all runners share.
   * @returns the stop reason, if the exploration is incomplete.
   */
  async explore(name: string, maxStates: number): Promise<Stopped | undefined> {
    const { exploration, frontier, search, set } = this.#runner
    const { checkpoints } = this
    if (checkpoints !== undefined) frontier.suspendsAt = this.#runner.options.maxDepth ?? Infinity
    for (;;) {
      await this.#explore()
      if (exploration.counts.distinct > MAX_STATES) search.stop("memory")
      if (search.stopped === undefined) {
        // Pass 0 as the number of states, so that `poll` ignores the state limit. That limit is checked after the
        // round, when the total of all runners is known.
        const limit = this.locally(() => checkpoints?.poll(0))
        frontier.suspension ??= limit
      }
      const hadLookUps = await this.#round(set.pending)
      if (this.#stopped !== undefined) return this.#stopped
      set.completePending()
      const isBeyondLimit = this.statuses.reduce((sum, { distinct }) => sum + distinct, 0) > maxStates
      if (isBeyondLimit && checkpoints === undefined) return "max-states"
      const suspensions = this.statuses.flatMap(({ suspension }) => suspension ?? [])
      frontier.isHeld = isBeyondLimit || suspensions.length > 0
      if (hadLookUps) continue
      if (frontier.isHeld) {
        // Write no checkpoint after a counterexample that ends the search. A resumed search will find it again and
        // stop.
        if (!this.statuses.some((status) => status.isViolated)) this.#writeCheckpoint(name, true)
        const why = isBeyondLimit
          ? "max-states"
          : suspensions.find((why) => !isLeaving(why)) ?? this.statuses[this.#runners.self]?.suspension
        if (why !== undefined) return why
        frontier.isHeld = frontier.isIdle = false
        continue
      }
      if (this.statuses.every(({ queue }) => queue === 0)) return undefined
      if (this.statuses.some(({ isViolated }) => isViolated)) return "violation"
      await this.#balance()
      frontier.nextLevel()
      if (this.statuses.every(({ isDue }) => isDue)) this.#writeCheckpoint(name)
    }
  }

  /** The first stop reason that any runner reported in the last round. */
  get #stopped(): Stopped | undefined {
    return this.statuses.find(({ stopped }) => stopped !== undefined)?.stopped
  }

  /**
   * Runs one round: exchanges statuses with all runners, and looks up `batch` if it is given. Returns true if some
   * runner had a batch to look up and no runner has stopped.
   */
  async #round(batch: Batch | undefined): Promise<boolean> {
    const { exploration: { checks, names }, frontier, search, set } = this.#runner
    const own: RunnerStatus = {
      ...search.progress(),
      stopped: search.stopped,
      suspension: frontier.suspension,
      isViolated: checks.stopDepth < Infinity,
      hasBatch: batch !== undefined,
      isDue: this.checkpoints?.isDue === true,
      areSets: names?.areSets,
    }
    const requests = await this.#runners.exchange(
      set.split(batch ?? NO_BATCH).map((halves) => ({ halves, status: own })),
    )
    this.statuses = requests.map(({ status }) => status)
    if (this.#stopped !== undefined) return false
    this.locally(() => this.#learnSets())
    if (!this.statuses.some(({ hasBatch }) => hasBatch)) return false
    // If two runners find a state in the same round, the state is new only to the runner whose request is processed
    // first, which then has to expand it. Rotate the order of the requests to spread that load.
    const first = this.#rounds++ % requests.length
    const responses = requests.map((): Fresh => undefined)
    for (const turn of requests.keys()) {
      const runner = (first + turn) % requests.length
      responses[runner] = this.locally(() => set.lookUp(requests[runner]?.halves))
    }
    set.join(batch ?? NO_BATCH, await this.#runners.exchange(responses))
    return true
  }

  #learnSets(): void {
    const known = this.#runner.exploration.names?.areSets
    for (const [key, areSets] of this.statuses.flatMap(({ areSets = [] }) => [...areSets])) {
      if (known?.get(key) === !areSets) {
        throw new ClusterFailed(
          `runners disagree on whether the lists of names in ${key} are sets; turn symmetry reduction off`,
        )
      }
      known?.set(key, areSets)
    }
  }

  /** Moves states of the next level to underloaded runners. */
  async #balance(): Promise<void> {
    const { frontier, search, traces } = this.#runner
    const { names, self } = this.#runners
    const sizes = this.statuses.map(({ queue }) => queue)
    for (
      let moves = movesFor(sizes, this.#sizes.transferSize);
      moves.length > 0;
      moves = movesFor(sizes, this.#sizes.transferSize)
    ) {
      const transfers = names.map((): StateTransfer | undefined => undefined)
      for (const { from, states, to } of moves) {
        if (from === self && search.stopped === undefined) {
          transfers[to] = this.locally(() => frontier.donate(states, self))
        }
        sizes[from] -= states
        sizes[to] += states
      }
      for (const transfer of await this.#runners.exchange(transfers)) {
        if (transfer !== undefined) {
          this.locally(() => frontier.refill(transfer, (from, state) => traces.addRemote(from, state)))
        }
      }
    }
  }

  #writeCheckpoint(session: string, isMidLevel = false): void {
    // A failed runner may have lost states, so it writes no part. The checkpoint then stays incomplete, and is never
    // used.
    if (this.#runner.search.stopped !== undefined) return
    this.locally(() => this.checkpoints?.write({ isMidLevel, session }))
  }

  /** Extends each path back to an initial state, by requesting the missing segments from the runners that hold them. */
  async completePaths(paths: ReadonlyArray<PortableTrace>): Promise<ReadonlyArray<PortableTrace>> {
    const { exploration, traces } = this.#runner
    const { exchange, names } = this.#runners
    for (let known = paths;;) {
      const remote = known.flatMap(({ start }) => "initial" in start ? [] : [start])
      const requests = await exchange(names.map((_, runner) => remote.filter(({ thread }) => thread === runner)))
      const isOpen = requests.some(({ length }) => length > 0)
      const parts = await exchange(
        requests.map((starts) => ({
          isOpen,
          paths: starts.map(({ state }) => portableTraceTo(exploration, traces, state)),
        })),
      )
      if (!parts.some(({ isOpen }) => isOpen)) return known
      known = known.map(({ start, steps }) => {
        const before = "initial" in start ? undefined : parts[start.thread]?.paths.shift()
        return before === undefined ? { start, steps } : { start: before.start, steps: [...before.steps, ...steps] }
      })
    }
  }
}
