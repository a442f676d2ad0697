/**
 * Builds the components of an exploration from the model and the options.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Trace } from "../../../src/model/trace.ts"
import { Checks, type Found } from "../check/checks.ts"
import { GraphProperties } from "../check/graph-properties.ts"
import { Accelerator } from "../kernel/accelerator.ts"
import { LivenessChecker } from "../liveness/liveness.ts"
import { Memory } from "../memory.ts"
import { equivarianceProver } from "../reduce/equivariance.ts"
import { FactPermutation } from "../reduce/fact-permutation.ts"
import { permutedTrace } from "../reduce/permuted-trace.ts"
import { byOrbit, symmetricNamesOf } from "../reduce/symmetry.ts"
import type { Frontier } from "../state/frontier.ts"
import type { SymmetricNames } from "../state/symmetric-names.ts"
import type { TraceStore } from "../state/trace-store.ts"
import type { VisitedSet } from "../state/visited-set.ts"
import { Recent } from "../step/recent.ts"
import { Successors } from "../step/successors.ts"
import { compile, type Transitions } from "../step/transitions.ts"
import { BATCH, KERNEL_AFTER } from "../thresholds.ts"
import { Counts } from "./counts.ts"
import { Coverage } from "./coverage.ts"
import { DepthSamples } from "./depth-samples.ts"
import { Depths } from "./depths.ts"
import { Findings } from "./findings.ts"
import { InitialStates } from "./initial-states.ts"
import { Observers } from "./observers.ts"
import { inMemory, type Parts, type Reduction } from "./parts.ts"
import { Paths } from "./paths.ts"
import { withoutLiveness } from "./safety-model.ts"
import type { SearchOptions } from "./search-options.ts"

/** The data structures that the phases of an exploration share. */
export interface Components {
  readonly counts: Counts
  readonly memory: Memory
  readonly transitions: Transitions
  readonly initial: InitialStates
  readonly visited: VisitedSet
  readonly frontier: Frontier
  readonly store: TraceStore
  readonly paths: Paths
  readonly successors: Successors
  /** How many successors are listed before they are looked up. */
  readonly batch: number
  readonly checks: Checks
  readonly findings: Findings
  readonly covered: Coverage
  readonly levels: DepthSamples
  readonly observers: Observers
  /** The names that symmetry reduction permutes. Absent without symmetry reduction. */
  readonly names: SymmetricNames | undefined
  /** Applies permutations of `names` to the fields of a state and their values. Absent without symmetry reduction. */
  readonly facts: FactPermutation | undefined
  /** The reduction of dead or obsolete messages, if the search uses one. */
  readonly reduction: Reduction | undefined
  /**
   * The cache of recent fingerprints, which drops most duplicate successors before they are looked up. Absent if every
   * successor must reach the visited set.
   */
  readonly recent: Recent | undefined
  /** The WebAssembly fast path. Absent if an observer other than the liveness checker needs every state. */
  readonly accelerator: Accelerator | undefined
  /** The checker of liveness properties. Absent if the search checks none. */
  readonly liveness: LivenessChecker | undefined
  /**
   * The minimum depth of each state. Present only in a depth-bounded depth-first search, which must expand a state
   * again if it finds a shorter path to it.
   */
  readonly depths: Depths | undefined
  /** Whether the search is a walk, which takes one step out of each state instead of all. */
  readonly isWalk: boolean
}

/** The traits of a search that determine which shortcuts it may take. */
interface Traits {
  readonly isWalk: boolean
  readonly isDepthFirst: boolean
  /** Whether the visited set stores whole states instead of fingerprints. */
  readonly exact: boolean
  /** Whether a state is expanded again when a shorter path to it is found. */
  readonly reopens: boolean
  /** Whether the search checks liveness properties. */
  readonly isLive: boolean
  /** Whether a graph property or the caller's observer must be notified of every state. */
  readonly isObserved: boolean
  readonly observesSteps: boolean
}

/** Symmetry reduction stores one state per orbit, so it rules out every feature that must identify concrete states. */
const needsConcreteStates = ({ exact, isLive, isObserved, reopens }: Traits): boolean =>
  exact || reopens || isLive || isObserved

/** Whether the visited set must return the number of a state that is reached again. */
const needsStateNumbers = ({ isLive, observesSteps, reopens }: Traits): boolean => reopens || observesSteps || isLive

/** Whether every successor must reach the visited set, even if its fingerprint was seen recently. */
const needsEverySuccessor = ({ exact, isDepthFirst, isLive, isWalk, observesSteps, reopens }: Traits): boolean =>
  exact || reopens || observesSteps || isWalk || (isLive && isDepthFirst)

/** The kernel lists all steps of a state, and notifies no observer except the liveness checker. */
const allowsKernel = ({ isObserved, isWalk, reopens }: Traits): boolean => !isObserved && !reopens && !isWalk

/** The components that do not depend on the traits of a search: the compiled model, and the paths to its states. */
type Core = Pick<Components, "counts" | "covered" | "initial" | "memory" | "names" | "paths" | "store" | "transitions">

const coreOf = (model: AnyModel, { onCall, seed = 0, symmetry, varying }: SearchOptions, parts: Parts): Core => {
  const { choice, memory = new Memory(), stores = inMemory } = parts
  const names = choice === undefined ? symmetricNamesOf(model, symmetry) : undefined
  const store = stores.traces(memory)
  const transitions: Transitions = compile(model, {
    prover: names && equivarianceProver(names),
    interner: stores.interner,
    memory,
    onCall,
    varying,
    seed,
    trace: (state, instance) => paths.to(state, instance),
  })
  const initial = new InitialStates(model, transitions)
  const paths: Paths = new Paths(transitions, initial, store)
  return { counts: new Counts(), covered: new Coverage(transitions), initial, memory, names, paths, store, transitions }
}

/** Builds the checkers of the properties that need the whole state graph, and derives the traits of the search. */
const observersOf = (
  model: AnyModel,
  options: SearchOptions,
  { choice, observe }: Parts,
  { counts, transitions }: Core,
) => {
  const { exact = false, maxDepth, search = "bfs" } = options
  const isWalk = choice !== undefined
  const graphProperties = new GraphProperties(model, transitions)
  // A walk takes only one step per state, and does not know which other steps are enabled. The liveness checker would
  // conclude that a fair behaviour may end in any state, so it gets the model without its liveness properties.
  const liveness = new LivenessChecker(isWalk ? withoutLiveness(model) : model, transitions, search, counts)
  const labellers = [graphProperties, liveness].filter(({ isEmpty }) => !isEmpty)
  const observers = new Observers(observe === undefined ? labellers : [...labellers, observe(transitions)], transitions)
  const traits: Traits = {
    isWalk,
    isDepthFirst: search === "dfs",
    exact,
    reopens: search === "dfs" && maxDepth !== undefined,
    isLive: !liveness.isEmpty,
    isObserved: !graphProperties.isEmpty || observe !== undefined,
    observesSteps: observers.observesSteps,
  }
  return { graphProperties, labellers, liveness, observers, traits }
}

/**
 * Compiles a model and builds the components to explore it.
 *
 * @throws a ModelError.
 */
export const assemble = (model: AnyModel, options: SearchOptions, parts: Parts): Components => {
  const { batch = BATCH, choice, kernel = KERNEL_AFTER, stores = inMemory } = parts
  const core = coreOf(model, options, parts)
  const { counts, memory, names, paths, transitions, transitions: { layout } } = core
  const { graphProperties, labellers, liveness, observers, traits } = observersOf(model, options, parts, core)
  if (names !== undefined && (needsConcreteStates(traits) || transitions.hasView)) {
    throw new Error("this search needs concrete states, so its caller must turn symmetry reduction off")
  }
  const labeller = traits.isLive ? liveness : undefined
  const states = stores.visited(layout, traits.exact, needsStateNumbers(traits), options.expectedStates)
  const frontier = stores.frontier(layout, options.search ?? "bfs")
  const levels = new DepthSamples(layout)
  const facts = names && FactPermutation.of(layout, names)
  const visited = facts === undefined ? states : byOrbit(states, facts)
  const successors = new Successors(transitions, frontier, {
    batch,
    choice: choice?.(transitions),
    stutters: traits.observesSteps || liveness.countsStutters,
  })
  const recent = needsEverySuccessor(traits) || parts.inspect !== undefined
    ? undefined
    : new Recent(memory, labeller && ((state) => labeller.classOf(state)))
  const checks = new Checks(model, transitions, frontier, successors, labellers, { ...options, repeats: traits.isWalk })
  const reducible = { transitions, frontier, successors, checks, counts }
  const accelerator = allowsKernel(traits) ? new Accelerator({ ...reducible, labeller }, kernel) : undefined
  const findings = new Findings(model, checks, graphProperties, liveness, {
    trace: parts.trace ?? ((found) => traceOf(model, core, found)),
    prepare: (state) => void paths.vector(state),
  }, names)
  const reduction = parts.reduction?.(reducible)
  parts.inspect?.(reducible)
  return {
    ...core,
    ...reducible,
    visited: reduction?.visited(visited) ?? visited,
    reduction,
    batch,
    findings,
    levels,
    observers,
    facts,
    recent,
    accelerator,
    liveness: labeller,
    depths: traits.reopens ? new Depths(memory) : undefined,
    isWalk: traits.isWalk,
  }
}

/** The behaviour that decides a property. */
const traceOf = (model: AnyModel, { names, paths, store }: Core, found: Found): Trace => {
  const { instance, lasso, renaming, state } = found
  if (lasso !== undefined) return paths.lasso(lasso)
  const trace = paths.to(state, instance)
  return renaming === undefined || names === undefined
    ? trace
    : permutedTrace(model, names, Int32Array.from(renaming), store.path(state).initial, trace)
}
