/**
 * Decides which optional actions could lead from the cycle of a lasso to the goal of its liveness property.
 *
 * Making any enabled action fair rules out that one lasso. But if the action leads to a dead end, or has nothing to do
 * with the goal, the next check only reports a longer lasso. So an action counts as helpful only if it starts a shortest
 * path to the goal without faults: either among all such paths, or among those that need no other optional action.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { Liveness } from "../../../src/model/properties/liveness.ts"
import type { TraceStep } from "../../../src/model/trace.ts"
import type { PropertyResult } from "../../engine/report.ts"
import { CompiledModel, type CompiledState } from "../../engine/step/compiled-model.ts"
import { evaluator } from "../../engine/step/evaluator.ts"

/** The search for the goal expands at most this many states beyond those of the cycle. */
const MAX_STATES = 2_000

/** A state near the cycle. */
interface Node {
  readonly state: CompiledState
  readonly isGoal: boolean
  /** The steps into this state that are not faults. */
  readonly incoming: Array<{ readonly action: string; readonly from: Node }>
}

/** The states that are reachable from a cycle without faults, or the nearest of them. */
interface Surroundings {
  readonly cycle: ReadonlySet<Node>
  readonly nodes: ReadonlyArray<Node>
  readonly isComplete: boolean
}

/** The optional actions that a cycle never takes. */
export interface Optional {
  readonly untaken: ReadonlyArray<string>
  /** Those of them that are enabled somewhere in the cycle. */
  readonly enabled: ReadonlyArray<string>
}

const mustLast = ({ kind }: Liveness): boolean => kind === "eventuallyAlways" || kind === "leadsToAlways"

/** @throws a ModelError. */
const surroundingsOf = (
  model: AnyModel,
  { name, parameters = {} }: PropertyResult,
  steps: ReadonlyArray<TraceStep>,
): Surroundings => {
  const property = model.properties[name] as Liveness
  const compiled = new CompiledModel(model)
  const evaluate = evaluator(model)
  const nodes = new Map<string, Node>()
  const nodeOf = (state: CompiledState): Node => {
    const key = compiled.fingerprint(state)
    const node = nodes.get(key) ??
      { state, isGoal: evaluate(compiled.plain(state), name, (s) => property.holds(s, parameters)), incoming: [] }
    nodes.set(key, node)
    return node
  }
  const cycle = new Set(steps.map(({ state }) => nodeOf(compiled.state(state))))
  // The iterator also visits the nodes that the loop adds, so this is a breadth-first search.
  for (const from of nodes.values()) {
    if (nodes.size > cycle.size + MAX_STATES) return { cycle, nodes: [...nodes.values()], isComplete: false }
    if (from.isGoal && !mustLast(property)) continue
    for (const { action, isFault, state } of compiled.enabled(from.state)) {
      if (isFault !== true) nodeOf(state).incoming.push({ action, from })
    }
  }
  return { cycle, nodes: [...nodes.values()], isComplete: true }
}

/** The least number of allowed steps from each state to one of the targets, if it can reach one. */
const distancesTo = (
  targets: ReadonlyArray<Node>,
  isAllowed: (action: string) => boolean,
): ReadonlyMap<Node, number> => {
  const distances = new Map(targets.map((node) => [node, 0]))
  for (const [{ incoming }, distance] of distances) {
    for (const { action, from } of incoming) {
      if (isAllowed(action) && !distances.has(from)) distances.set(from, distance + 1)
    }
  }
  return distances
}

/**
 * Selects the enabled optional actions that could lead from a cycle to the goal. If a short search cannot tell, it
 * selects them all.
 */
export const helpfulActions = (
  model: AnyModel,
  result: PropertyResult,
  steps: ReadonlyArray<TraceStep>,
  { enabled, untaken }: Optional,
): ReadonlyArray<string> => {
  const property = model.properties[result.name]
  if (property?.about !== "cycles") return enabled
  let surroundings: Surroundings
  try {
    surroundings = surroundingsOf(model, result, steps)
  } catch {
    // The check need not have reached these states, so the model may fail in one.
    return enabled
  }
  const { cycle, isComplete, nodes } = surroundings
  const happens = (action: string): boolean => !untaken.includes(action)
  // A goal that must last is reached only where the actions that happen anyway cannot make it false again.
  const unstable = distancesTo(mustLast(property) ? nodes.filter(({ isGoal }) => !isGoal) : [], happens)
  const targets = nodes.filter((node) => node.isGoal && !unstable.has(node))
  if (targets.length === 0) return isComplete ? [] : enabled
  const startsShortest = (candidate: string, distances: ReadonlyMap<Node, number>): boolean =>
    distances.entries().some(([{ incoming }, distance]) =>
      incoming.some(({ action, from }) =>
        action === candidate && cycle.has(from) && distances.get(from) === distance + 1
      )
    )
  const overall = distancesTo(targets, () => true)
  return enabled.filter((candidate) =>
    startsShortest(candidate, overall) ||
    startsShortest(candidate, distancesTo(targets, (action) => action === candidate || happens(action)))
  )
}
