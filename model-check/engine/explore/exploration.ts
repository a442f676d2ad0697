/**
 * The exploration of the reachable states of a model, in which its properties are checked.
 *
 * One loop for all orders: take states from the frontier, list their successors in a batch, look the batch up in the
 * visited set, put what is new on the frontier. Breadth-first and depth-first differ in which end of the frontier is taken.
 * A violation ends it when the states of its level have been expanded, so what is reported does not depend on the
 * order within a level.
 *
 * @module
 */
import type { Model } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { CHANGE, DEPTH, FRESH, HEADER, HI, LO, NUMBER } from "../abi.ts"
import type { Questions } from "../ask/question.ts"
import { Checks, type Found } from "../check/checks.ts"
import { Followers } from "../check/followers.ts"
import { Accelerator } from "../kernel/accelerator.ts"
import { LivenessChecker } from "../liveness/liveness.ts"
import { Memory } from "../memory.ts"
import { Facts } from "../reduce/fact-permutation.ts"
import { renamedTrace } from "../reduce/permuted-trace.ts"
import { byOrbit, symmetricNamesOf } from "../reduce/symmetry.ts"
import type { ActionCoverage, Progress, Stopped } from "../report.ts"
import type { Frontier, Page } from "../state/frontier.ts"
import type { Layout } from "../state/layout.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import type { TraceStore } from "../state/trace-store.ts"
import { type Batch, FULL, type VisitedSet } from "../state/visited-set.ts"
import { Expander } from "../step/expander.ts"
import { Recent } from "../step/recent.ts"
import { faulty } from "../step/step-kind.ts"
import { Successors } from "../step/successors.ts"
import { compile, type Transitions } from "../step/transitions.ts"
import { BATCH, KERNEL_AFTER } from "../thresholds.ts"
import { Audience } from "./audience.ts"
import { Coverage } from "./coverage.ts"
import { Depths } from "./depths.ts"
import { Findings } from "./findings.ts"
import { InitialStates } from "./initial-states.ts"
import { Levels } from "./levels.ts"
import { PartialExpansion } from "./partial-expansion.ts"
import { inMemory, type Parts } from "./parts.ts"
import { Paths } from "./paths.ts"
import { representSuccessors } from "./representatives.ts"
import { represented } from "./represented-set.ts"
import type { SearchOptions } from "./search-options.ts"

/** A function is asked again about a state that it was asked about, at growing intervals. */
const CROSS_CHECK_FACTOR = 1.25

/** Explores a model, page by page. */
export class Exploration {
  readonly #options: SearchOptions
  readonly memory: Memory
  readonly #layout: Layout
  readonly questions: Questions
  readonly transitions: Transitions
  readonly #visited: VisitedSet
  /** The names up to which states are counted; absent where all are told apart. */
  readonly names: SymmetricNames | undefined
  /** What states say of these. */
  readonly #facts: Facts | undefined
  /** Absent where all steps are taken at once. */
  readonly #partial: PartialExpansion | undefined
  /** Whether one step is taken out of each state, and not all. */
  readonly #isWalk: boolean
  readonly #frontier: Frontier
  readonly #successors: Successors
  /** How many of them are listed before they are looked up. */
  readonly #batch: number
  /** Absent where every successor must reach the visited set. */
  readonly #recent: Recent | undefined
  readonly checks: Checks
  /** Absent where somebody must be told of each state. */
  readonly #accelerator: Accelerator | undefined
  readonly #store: TraceStore
  readonly paths: Paths
  readonly covered: Coverage
  readonly #audience: Audience
  /** Who judges what must happen in the end; absent where nothing must. */
  readonly #liveness: LivenessChecker | undefined
  readonly levels: Levels
  readonly findings: Findings
  readonly initial: InitialStates
  /** Kept where they decide what is explored. */
  readonly #depths: Depths | undefined

  /** The initial state that is looked at next, and the one at which this ends. */
  #begun = 0
  #end: number
  /** The record of the current page that is expanded next, or -1 if the page is done. */
  #record = -1
  /** Steps out of the record that is being expanded, if they have been listed: how many instances are enabled. */
  #enabled = -1
  /** The successor in the batch that is looked at next, or -1 if they have not been looked up. */
  #successor = -1
  /** The depth of the state that was found last, while its checks are not done; else 0. */
  #found = 0
  /** Whether no state is left to expand: from then on, the frontier is lent to those who judge. */
  #isExplored = false

  /** How many states were found, and steps taken to find them. */
  distinct = 0
  generated = 0
  /** States in which actions are enabled, and none of them changes anything. */
  stuttering = 0
  /** States outside of the constraint. */
  outside = 0
  /** The depth of the deepest state. */
  depth = 0
  #cut = false
  /** Why it ends before everything is explored, if it does. */
  stopped: Stopped | undefined
  #crossCheckAt = 1
  #crossCheckNext = 0

  /** @throws a ModelError. */
  constructor(model: Model<any>, options: SearchOptions, parts: Parts) {
    const { exact = false, maxDepth, search = "bfs", seed = 0 } = options
    const { choice, memory = new Memory(), observe, representative, selection, stores = inMemory } = parts
    const { names, remarks } = symmetricNamesOf(model, {
      symmetry: choice === undefined ? options.symmetry : false,
      isByState: exact || (search === "dfs" && maxDepth !== undefined) ||
        [observe, representative, selection].some((part) => part !== undefined),
    })
    this.names = names
    this.#options = options
    this.memory = memory
    this.#store = stores.traces(memory)
    this.transitions = compile(model, {
      symmetric: names,
      interner: stores.interner,
      memory,
      onCall: options.onCall,
      seed,
      trace: (state, instance) => this.paths.to(state, instance),
    })
    this.#layout = this.transitions.layout
    this.questions = this.transitions.questions
    this.initial = new InitialStates(model, this.transitions)
    this.paths = new Paths(this.transitions, this.initial, this.#store)
    const reopens = search === "dfs" && maxDepth !== undefined
    this.#depths = reopens ? new Depths(memory) : undefined
    this.covered = new Coverage(this.transitions)
    const followers = new Followers(model, this.transitions)
    const steps = () => this.generated
    const liveness = new LivenessChecker(model, this.transitions, search, {
      get steps() {
        return steps()
      },
      expander: () => this.#expander(),
    })
    this.#liveness = liveness.isEmpty ? undefined : liveness
    const judges = [followers, liveness].filter(({ isEmpty }) => !isEmpty)
    this.#audience = new Audience(
      observe === undefined ? judges : [...judges, observe(this.transitions)],
      this.transitions,
    )
    const { hearsSteps } = this.#audience
    const numbered = reopens || hearsSteps || this.#liveness !== undefined
    const visited = stores.visited(this.#layout, exact, numbered, options.expectedStates)
    this.#frontier = stores.frontier(this.#layout, search)
    this.levels = new Levels(this.#layout)
    this.#facts = names && new Facts(this.#layout, names)
    this.#visited = this.#facts !== undefined
      ? byOrbit(visited, this.#facts)
      : representative === undefined
      ? visited
      : represented(visited, this.#layout, representative(this.#layout))
    this.#batch = parts.batch ?? BATCH
    this.#successors = new Successors(this.transitions, this.#frontier, {
      batch: this.#batch,
      choice: choice?.(this.transitions),
      stutters: hearsSteps,
    })
    const needsAll = exact || reopens || hearsSteps || selection !== undefined || choice !== undefined ||
      (this.#liveness !== undefined && search === "dfs")
    this.#recent = needsAll ? undefined : new Recent(memory, this.#liveness && ((state) => liveness.classOf(state)))
    this.#isWalk = choice !== undefined
    this.#partial = selection && new PartialExpansion(selection(this.transitions), this.#frontier, this.#successors)
    this.checks = new Checks(model, this.transitions, this.#frontier, this.#successors, judges, {
      ...options,
      repeats: choice !== undefined,
    })
    const searching = {
      transitions: this.transitions,
      frontier: this.#frontier,
      successors: this.#successors,
      checks: this.checks,
    }
    const isFollowed = this.#audience.isThere || reopens || selection !== undefined || choice !== undefined
    this.#accelerator = isFollowed ? undefined : new Accelerator(searching, parts.kernel ?? KERNEL_AFTER)
    this.findings = new Findings(
      model,
      this.checks,
      followers,
      liveness,
      (found) => this.#trace(model, found),
      { names, remarks },
    )
    this.#end = model.initial.length
  }

  /** Begins anew, at one of the initial states. What was found is forgotten, and what was learned is not. */
  restart(index: number): void {
    while (this.#frontier.take());
    this.#successors.count = 0
    this.#begun = index
    this.#end = index + 1
    this.#found = this.distinct = this.depth = 0
    this.resume()
    this.#record = -1
  }

  /** Expands the states again that were expanded last, and goes on from there. What was decided is forgotten. */
  resume(): void {
    this.checks.forget()
    this.#record = 0
    this.#enabled = this.#successor = -1
    this.#isExplored = false
    this.stopped = undefined
  }

  /**
   * Looks at the initial states, and then expands a page.
   *
   * @returns false if there is none left.
   * @throws a ModelError; `Paused`, and then the next call goes on; LimitReached.
   */
  next(): boolean {
    this.#begin()
    this.#isExplored ||= this.#record < 0 && !this.#takePage()
    if (this.#isExplored) return false
    this.#expandPage()
    return true
  }

  /** Where it stands. */
  progress(): Omit<Progress, "seconds"> {
    return {
      distinct: this.distinct,
      generated: this.generated,
      depth: this.#depths?.greatest ?? this.depth,
      queue: this.#frontier.size + (this.#record < 0 ? 0 : this.#frontier.current.count - this.#record),
      userCalls: this.questions.userCalls + this.checks.userCalls,
      memoryBytes: this.memory.held,
    }
  }

  /** How often each action was enabled, and how many states it was the first to reach. */
  coverage(): ReadonlyArray<ActionCoverage> {
    return this.covered.report(this.#successors.coverage())
  }

  /** The behaviour that decides a property. */
  #trace(model: Model<any>, { instance, lasso, renaming, state }: Found): Trace {
    if (lasso !== undefined) return this.paths.endless(lasso)
    const trace = this.paths.to(state, instance)
    return renaming === undefined || this.names === undefined
      ? trace
      : renamedTrace(model, this.names, Int32Array.from(renaming), this.#store.path(state).initial, trace)
  }

  /** Looks at initial states. */
  #begin(): void {
    this.initial.pack(this.checks)
    if (this.distinct === 0 && this.#facts !== undefined) this.initial.refuseSpecial(this.#facts)
    while (this.#begun < this.#end) {
      const index = this.#begun
      const words = this.initial.vector(index)
      this.questions.about(-1, index)
      if (this.#found === 0) this.#discoverInitial(index, words)
      if (this.#found > 0) this.checks.initial(words, this.distinct - 1)
      this.#found = 0
      this.#begun++
      if (this.#begun === this.#end) this.#limitMemory()
      this.questions.slice.done(this.checks.work)
    }
  }

  #limitMemory(): void {
    this.memory.limit = this.#options.memory ?? Infinity
    if (!this.memory.fits(0)) this.stopped ??= "memory"
  }

  #discoverInitial(index: number, words: Int32Array): void {
    const fingerprint = new Int32Array(2)
    this.#layout.fingerprint(words, 0, fingerprint)
    const lo = fingerprint[0] as number
    const hi = fingerprint[1] as number
    const batch: Batch = { count: 1, lo: Int32Array.of(lo), hi: Int32Array.of(hi), found: new Int32Array(1) }
    this.generated++
    this.#visited.insert(batch, () => words)
    if (batch.found[0] === FULL) this.stopped = "memory"
    if (batch.found[0] !== FRESH) return
    const number = this.distinct++
    this.#store.push(-1, index)
    this.#audience.found(number, -1, index, words, 0)
    this.depth = 1
    this.#depths?.found(number, 1)
    const page = this.#frontier.push()
    const base = (page.count - 1) * this.#frontier.stride
    page.words[base + LO] = lo
    page.words[base + HI] = hi
    page.words[base + NUMBER] = number
    page.words[base + DEPTH] = 1
    page.words.set(words, base + HEADER)
    this.#found = 1
  }

  /** Gives the steps out of states again, once everything is explored. */
  #expander(): Expander {
    return new Expander({
      transitions: this.transitions,
      frontier: this.#frontier,
      successors: this.#successors,
      vector: (state) => this.paths.vector(state),
      lookUp: (batch) => {
        representSuccessors(this.transitions, batch)
        this.#visited.insert(batch, (index) => batch.vector(index))
      },
    })
  }

  /** Takes the next page; false if there is none, or no reason to. */
  #takePage(): boolean {
    if (this.stopped !== undefined) return false
    if (this.#frontier.take()) {
      this.levels.see(this.#frontier.current, this.#frontier.stride)
      this.#accelerator?.turn()
      this.#record = 0
      return true
    }
    const { maxDepth = Infinity } = this.#options
    // A state cut off on a long path may have been reached on a shorter one later.
    const cut = this.#depths?.reach(maxDepth) ?? this.#cut
    if (cut) this.stopped = "max-depth"
    return false
  }

  /** Expands the records of the current page that have not been. */
  #expandPage(): void {
    const { current } = this.#frontier
    const { maxDepth = Infinity } = this.#options
    for (;;) {
      // The safe point: what was seen since the last one gets its place, and vectors move. Nobody holds a place here.
      if (!this.#successors.isPaused) this.#layout.settle()
      const isDone = this.stopped !== undefined || this.#record === current.count
      if (this.#successor >= 0 || this.#successors.count >= (isDone ? 1 : this.#batch)) {
        this.#flush()
        continue
      }
      if (isDone) break
      if (this.#expandKnown()) continue
      const record = this.#record
      const at = record * this.#frontier.stride
      const depth = current.words[at + DEPTH] as number
      // What is found wrong with a record does not keep it from being expanded to its end.
      if (depth >= this.checks.stopDepth && this.#enabled < 0) {
        this.stopped = "violation"
        continue
      }
      if (depth >= maxDepth) this.#cut = true
      else {
        const number = current.words[at + NUMBER] as number
        const weight = this.#depths?.weight(number, depth) ?? (this.#partial?.isAgain(number) === true ? 0 : 1)
        if (weight >= 0) {
          if (this.#enabled < 0 && !this.checks.isWithin(record)) this.outside += weight
          else this.#expand(record, weight as 0 | 1)
          this.#depths?.expanded(number, depth)
        }
      }
      this.#record++
      this.questions.slice.done(this.transitions.instances.length)
    }
    this.#record = -1
  }

  /** Lets the kernel expand records; says whether it has. */
  #expandKnown(): boolean {
    if (this.#accelerator?.isOn !== true || this.#enabled >= 0) return false
    const { questions } = this
    const from = this.#record
    const most = Math.min(this.#successors.steady, this.#crossCheckAt - questions.states - 1)
    if (most <= 0) return false
    const to = Math.min(this.#frontier.current.count, from + most)
    const tooDeep = Math.min(this.checks.stopDepth, this.#options.maxDepth ?? Infinity)
    const listed = this.#accelerator.run((kernel) => kernel.list(from, to, this.#batch, tooDeep))
    if (listed === undefined || listed.end === from) return false
    this.#record = listed.end
    this.generated += listed.generated
    this.stuttering += listed.stuttering
    this.outside += listed.outside
    questions.states += listed.end - from - listed.outside
    questions.slice.done((listed.end - from) * this.transitions.instances.length)
    return true
  }

  /** Lists the successors of a record. `weight` is 0 when it was expanded before, and so is not counted again. */
  #expand(record: number, weight: 0 | 1): void {
    if (this.#enabled < 0) {
      const before = this.#successors.count
      const enabled = this.#successors.list(record, weight)
      this.#partial?.select(record, before)
      this.generated += enabled * weight
      if (enabled > 0 && (this.#successors.kinds & (CHANGE | faulty(CHANGE))) === 0) this.stuttering += weight
      const state = this.#frontier.current.words[record * this.#frontier.stride + NUMBER] as number
      if (this.#audience.hearsSteps) this.#audience.expanded(this.#successors, state)
      this.#liveness?.hasSteps(state, this.#successors.kinds)
      if (this.questions.states >= this.#crossCheckAt) this.#crossCheck(record)
      this.#enabled = enabled
    }
    const { kinds } = this.#successors
    if ((kinds & CHANGE) === 0 && this.checks.end(record, kinds) && this.#isWalk) {
      // It ends where something is wrong, and takes no fault from there.
      this.#successors.count = 0
    }
    this.#enabled = -1
  }

  /** Looks the batch up, and puts what is new on the frontier. */
  #flush(): void {
    const batch = this.#successors
    const accelerator = this.#accelerator?.isOn === true ? this.#accelerator : undefined
    if (this.#successor < 0) {
      this.checks.steps(accelerator)
      const recent = this.#recent
      if (recent !== undefined) {
        batch.count = accelerator?.run((kernel) => kernel.drop(recent)) ?? recent.drop(batch, this.#frontier)
      }
      representSuccessors(this.transitions, batch)
      // Where the set pauses, the batch has its answers when this goes on.
      this.#successor = 0
      this.#visited.insert(batch, (index) => batch.vector(index))
    }
    const { count, found } = batch
    const { maxStates = Infinity } = this.#options
    for (let index = this.#successor; index < count; index++) {
      if (accelerator !== undefined && this.#found === 0) index = this.#discoverKnown(accelerator, index, maxStates)
      if (index === count) break
      const known = found[index] as number
      if (known === FRESH) {
        if (this.distinct < maxStates || this.#found > 0) this.#discover(index)
        else this.stopped ??= "max-states"
      } else if (known === FULL) this.stopped ??= "memory"
      else if (this.#audience.isThere || this.#depths !== undefined) this.#meet(index, known)
    }
    this.#partial?.putBack()
    batch.count = 0
    this.#successor = -1
  }

  /** The number of the state whose successor is in the batch. */
  #parent(index: number): number {
    return this.#frontier.current
      .words[(this.#successors.parents[index] as number) * this.#frontier.stride + NUMBER] as number
  }

  /** Lets the kernel build new states, from a place of the batch on; says where it has ended. */
  #discoverKnown(accelerator: Accelerator, from: number, maxStates: number): number {
    const built = accelerator.run((kernel) => kernel.build(from, this.distinct, Math.max(0, maxStates - this.distinct)))
    if (built === undefined) return from
    const { count, end, records, steps } = built
    const { stride } = this.#frontier
    for (let at = 0; at < count; at++) {
      const parent = steps[2 * at] as number
      const instance = steps[2 * at + 1] as number
      this.#store.push(parent, instance)
      this.covered.found(this.distinct++, parent, instance)
      this.depth = Math.max(this.depth, records[at * stride + DEPTH] as number)
    }
    this.#frontier.pushAll(records, count)
    this.#successor = end
    if (count > 0) this.questions.slice.done(count * this.checks.work)
    return end
  }

  #discover(index: number): void {
    this.#successor = index
    const outcome = this.#successors.outcomes[index] as number
    if (this.#found === 0) {
      const instance = this.#successors.instances[index] as number
      const parent = this.#parent(index)
      const number = this.distinct++
      this.#store.push(parent, instance)
      const { count, words } = this.#push(index, number)
      const at = (count - 1) * this.#frontier.stride
      this.#found = words[at + DEPTH] as number
      this.#depths?.found(number, this.#found)
      this.#partial?.hasLed(this.#successors.parents[index] as number)
      this.covered.found(number, parent, instance)
      if (this.#audience.isThere) this.#audience.found(number, parent, instance, words, at + HEADER)
      this.checks.state(outcome, words, at + HEADER, number, this.#found)
    } else this.checks.state(outcome, this.#successors.vector(index), 0, this.distinct - 1, this.#found)
    if (this.#audience.hearsSteps) {
      this.#audience.step(this.#successors, index, this.#parent(index), this.distinct - 1)
    }
    this.#found = 0
    this.#successor = index + 1
    this.questions.slice.done(this.checks.work)
  }

  /** A successor in the batch is a state that is known. */
  #meet(index: number, known: number): void {
    if (this.#audience.hearsSteps) this.#audience.step(this.#successors, index, this.#parent(index), known)
    this.#liveness?.leads(this.#parent(index), known)
    this.#reopen(index, known)
  }

  /** A state was reached in fewer steps than before: its successors may now be within the bound. */
  #reopen(index: number, number: number): void {
    const { current, stride } = this.#frontier
    const at = (this.#successors.parents[index] as number) * stride
    if (this.#depths?.isLess(number, (current.words[at + DEPTH] as number) + 1) !== true) return
    this.findings.forgetTraces()
    this.#store.set(number, current.words[at + NUMBER] as number, this.#successors.instances[index] as number)
    this.#push(index, number)
  }

  /** Puts a successor on the frontier, and returns the page of which it is the last record. */
  #push(index: number, number: number): Page {
    const page = this.#frontier.push()
    const { stride } = this.#frontier
    const from = this.#frontier.current.words
    const parentAt = (this.#successors.parents[index] as number) * stride
    const depth = (from[parentAt + DEPTH] as number) + 1
    if (depth > this.depth) this.depth = depth
    const { words } = page
    const at = (page.count - 1) * stride
    words[at + LO] = this.#successors.lo[index] as number
    words[at + HI] = this.#successors.hi[index] as number
    words[at + NUMBER] = number
    words[at + DEPTH] = depth
    for (let word = HEADER; word < stride; word++) words[at + word] = from[parentAt + word] as number
    this.transitions.apply(this.#successors.outcomes[index] as number, words, at + HEADER)
    return page
  }

  #crossCheck(record: number): void {
    this.#crossCheckAt = Math.ceil(this.#crossCheckAt * CROSS_CHECK_FACTOR) + 1
    const { current, stride } = this.#frontier
    const at = record * stride
    const questions = [...this.transitions.instances, ...this.checks.asked]
    const { question } = questions[this.#crossCheckNext++ % questions.length] ?? {}
    if (question === undefined) return
    this.questions.about(current.words[at + NUMBER] as number, -1)
    this.questions.crossCheck(question, current.words, at + HEADER)
  }
}
