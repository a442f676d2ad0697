/**
 * Explores the reachable states of a model, and checks its properties on the way.
 *
 * All search orders share one loop: take states from the frontier, list their successors in a batch, and hand the batch
 * to `discovery.ts`. Breadth-first and depth-first search differ only in the end of the frontier from which they take
 * states.
 *
 * After a violation, breadth-first search still finishes the current level. So the report does not depend on the order
 * of the states within a level.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { CHANGE, DEPTH, HEADER, NUMBER } from "../abi.ts"
import type { Checks } from "../check/checks.ts"
import type { LivenessChecker } from "../liveness/liveness.ts"
import type { CallCache } from "../memo/call-cache.ts"
import type { Memory } from "../memory.ts"
import type { ActionCoverage, Progress, Unaudited } from "../report.ts"
import type { Page } from "../state/frontier.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import { faulty } from "../step/step-kind.ts"
import type { Transitions } from "../step/transitions.ts"
import { EARLY_CHECK } from "../thresholds.ts"
import { assemble, type Components } from "./components.ts"
import type { Counts } from "./counts.ts"
import type { Coverage } from "./coverage.ts"
import { CrossCheck } from "./cross-check.ts"
import { CycleChecks } from "./cycle-checks.ts"
import type { DepthSamples } from "./depth-samples.ts"
import { Discovery } from "./discovery.ts"
import type { Findings } from "./findings.ts"
import type { InitialStates } from "./initial-states.ts"
import { KernelDriver } from "./kernel-driver.ts"
import type { Guide, Parts } from "./parts.ts"
import type { Paths } from "./paths.ts"
import type { SearchOptions } from "./search-options.ts"

/** Explores a model, page by page. */
export class Exploration {
  readonly counts: Counts
  readonly memory: Memory
  readonly calls: CallCache
  readonly transitions: Transitions
  /** The symmetric names; absent without symmetry reduction. */
  readonly names: SymmetricNames | undefined
  readonly checks: Checks
  readonly paths: Paths
  readonly covered: Coverage
  readonly levels: DepthSamples
  readonly findings: Findings
  readonly initial: InitialStates
  /** What the audit of a loaded checkpoint has left unchecked. */
  readonly unaudited: Array<Unaudited> = []
  /** Absent without liveness properties. */
  readonly liveness: LivenessChecker | undefined
  /** Schedules and runs the searches for fair cycles. Absent without liveness properties. */
  readonly cycles: CycleChecks | undefined

  readonly #components: Components
  readonly #maxDepth: number
  readonly #isDepthFirst: boolean
  readonly #discovery: Discovery
  readonly #kernel: KernelDriver | undefined
  readonly #crossCheck: CrossCheck
  readonly #guide: Guide | undefined
  /** The index of the next state on the frontier's current page, or -1 if the page is done. */
  #record = -1
  /**
   * The number of action instances that are enabled in the state at `#record`, or -1 if the steps of that state have
   * not been listed yet.
   */
  #enabled = -1
  /** Whether no state is left to expand. From then on, the liveness check borrows the frontier. */
  #isExplored = false
  /** Whether a state was left unexpanded at the depth bound. */
  #hitDepthBound = false

  /** @throws a ModelError. */
  constructor(model: AnyModel, options: SearchOptions, parts: Parts) {
    const components = this.#components = assemble(model, options, parts)
    this.counts = components.counts
    this.memory = components.memory
    this.transitions = components.transitions
    this.calls = components.transitions.calls
    this.names = components.names
    this.checks = components.checks
    this.paths = components.paths
    this.covered = components.covered
    this.levels = components.levels
    this.findings = components.findings
    this.initial = components.initial
    this.#maxDepth = options.maxDepth ?? Infinity
    this.#isDepthFirst = options.search === "dfs"
    const liveness = this.liveness = components.liveness
    const schedule = parts.cycles ?? { early: EARLY_CHECK }
    this.cycles = liveness && new CycleChecks(components, liveness, schedule, options.keepGoing === true)
    this.#kernel = components.accelerator && new KernelDriver(components, components.accelerator)
    this.#discovery = new Discovery(components, options, this.#kernel, model.initial.length)
    this.#crossCheck = new CrossCheck(components)
    this.#guide = parts.guide
  }

  /** Starts again at one of the initial states. It forgets the states found, and keeps the decision trees. */
  restart(index: number): void {
    const { counts, frontier, successors } = this.#components
    while (frontier.take());
    successors.count = 0
    this.#discovery.restart(index)
    counts.distinct = counts.depth = 0
    this.resume()
    this.#record = -1
  }

  /** Resets the counts, the coverage and the decided properties, before a restart with empty stores. */
  reset(): void {
    const { checks, counts, covered, recent, successors } = this.#components
    covered.reset(successors.coverage())
    counts.generated = counts.stuttering = counts.outside = 0
    successors.isPaused = false
    recent?.clear()
    checks.predicates.reopen()
    this.calls.slice.done(0)
  }

  /** Continues by expanding the current page again. It forgets which properties were decided. */
  resume(): void {
    this.checks.forget()
    this.#discovery.rewind()
    this.#record = 0
    this.#enabled = -1
    this.#isExplored = false
    this.counts.stopped = undefined
  }

  /**
   * Discovers any remaining initial states, and then expands one page. It stops early if a cycle check is due.
   *
   * @returns false if no page is left.
   * @throws a ModelError; LimitReached; `Paused`, after which the next call continues.
   */
  next(): boolean {
    this.#discovery.seed()
    this.#isExplored ||= this.#record < 0 && !this.#takePage()
    if (this.#isExplored) return false
    this.#expandPage()
    return true
  }

  /** Whether no state is left to expand, or the search has stopped. */
  get isExplored(): boolean {
    return this.#isExplored
  }

  /** The page that {@link next} has just expanded. Absent while a page is half done. */
  get expandedPage(): Page | undefined {
    return this.#record < 0 ? this.#components.frontier.current : undefined
  }

  /**
   * How many states the periodic cycle check must cover, or `undefined` if no check is due. Read it after {@link next}.
   */
  get dueCheck(): number | undefined {
    const { cycles, liveness } = this
    if (cycles === undefined) return undefined
    if (this.#record >= 0) return liveness?.firstAt(cycles.depth)
    const { counts: { distinct }, frontier } = this.#components
    return this.#isDepthFirst && distinct > cycles.next && frontier.size > 0 ? distinct : undefined
  }

  progress(): Omit<Progress, "seconds"> {
    const { counts, depths, frontier } = this.#components
    return {
      distinct: counts.distinct,
      generated: counts.generated,
      depth: depths?.greatest ?? counts.depth,
      queue: frontier.size + (this.#record < 0 ? 0 : frontier.current.count - this.#record),
      userCalls: this.calls.userCalls + this.checks.userCalls,
      memoryBytes: this.memory.held,
    }
  }

  /** How often each action was enabled, and how many states it was the first to reach. */
  coverage(): ReadonlyArray<ActionCoverage> {
    return this.covered.report(this.#components.successors.coverage())
  }

  /** Takes the next page; false if there is none, or the exploration has stopped. */
  #takePage(): boolean {
    const { accelerator, counts, depths, frontier } = this.#components
    if (counts.stopped !== undefined) return false
    if (frontier.take()) {
      this.levels.see(frontier.current, frontier.stride)
      accelerator?.onNextPage()
      this.#record = 0
      return true
    }
    // A state that hit the depth bound on a long path may have been reached later on a shorter one. So use the minimum
    // depths, if they are recorded.
    if (depths?.reaches(this.#maxDepth) ?? this.#hitDepthBound) counts.stopped = "max-depth"
    return false
  }

  /** Expands the remaining states of the frontier's current page. */
  #expandPage(): void {
    const { batch, checks, counts, depths, frontier, successors, transitions } = this.#components
    const { current } = frontier
    const checkDepth = this.cycles?.depth ?? Infinity
    for (;;) {
      // No field offsets are in use here, so the layout may safely place new fields and relocate vectors.
      if (!successors.isPaused) transitions.layout.settle()
      const isDone = counts.stopped !== undefined || this.#record === current.count
      if (this.#discovery.isPaused || successors.count >= (isDone ? 1 : batch)) {
        this.#discovery.flush()
        continue
      }
      if (isDone) break
      if (this.#expandKnown(Math.min(this.#maxDepth, checkDepth))) continue
      const record = this.#record
      const at = record * frontier.stride
      const depth = current.words[at + DEPTH]
      // After a violation, stop at depth `stopDepth`, where no shorter counterexample can be found. But first finish a
      // state that was paused after its steps were listed.
      if (depth >= checks.stopDepth && this.#enabled < 0) {
        counts.stopped = "violation"
        continue
      }
      if (depth >= checkDepth) {
        if (successors.count === 0) return
        this.#discovery.flush()
        continue
      }
      if (depth >= this.#maxDepth) this.#hitDepthBound = true
      else {
        const number = current.words[at + NUMBER]
        const weight = depths?.weight(number, depth) ?? 1
        if (weight >= 0) {
          if (this.#enabled < 0 && !this.#isWithin(record)) counts.outside += weight
          else this.#expand(record, weight as 0 | 1)
          depths?.expanded(number, depth)
        }
      }
      this.#record++
      this.calls.slice.done(transitions.instances.length)
    }
    this.#record = -1
  }

  #isWithin(record: number): boolean {
    const { checks, frontier: { current, stride }, transitions } = this.#components
    return this.#guide?.(transitions.layout, current.words, record * stride + HEADER) !== false &&
      checks.isWithin(record)
  }

  /**
   * Lets the kernel expand states, and returns whether it expanded any. The kernel stops before the state at which the
   * next sampled purity check (`cross-check.ts`) is due.
   */
  #expandKnown(depthLimit: number): boolean {
    if (this.#kernel?.isOn !== true || this.#enabled >= 0) return false
    const from = this.#record
    this.#record = this.#kernel.expand(from, this.#crossCheck.remaining - 1, depthLimit)
    if (this.#record === from) return false
    this.calls.slice.done((this.#record - from) * this.transitions.instances.length)
    return true
  }

  /**
   * Lists the successors of the state at index `record` of the current page. `weight` is 0 if that state was expanded
   * before, so that it is not counted again.
   */
  #expand(record: number, weight: 0 | 1): void {
    const { observers, checks, counts, frontier, isWalk, liveness, successors } = this.#components
    if (this.#enabled < 0) {
      // Allocate bits for new fields, because evaluating the constraint may have discovered a new set element. A
      // look-up table cannot be indexed by that element's field until the field has its bits.
      if (!successors.isPaused) this.transitions.layout.settle()
      const enabled = successors.list(record, weight)
      counts.generated += enabled * weight
      if (enabled > 0 && (successors.kinds & (CHANGE | faulty(CHANGE))) === 0) counts.stuttering += weight
      const state = frontier.current.words[record * frontier.stride + NUMBER]
      if (observers.observesSteps) observers.expanded(successors, state)
      liveness?.hasSteps(state, successors.kinds)
      if (this.#crossCheck.remaining <= 0) this.#crossCheck.run(record)
      this.#enabled = enabled
    }
    const { kinds } = successors
    // A walk ends at a deadlock, even if a fault could still be taken.
    if ((kinds & CHANGE) === 0 && checks.end(record, kinds) && isWalk) successors.count = 0
    this.#enabled = -1
  }
}
