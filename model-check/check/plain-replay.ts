/**
 * Replays the trace of a counterexample or a witness on plain objects (`engine/check/plain-search.ts`), to test whether
 * the model really has that behaviour. The cost depends only on the trace, not on the size of the state space.
 *
 * @module
 */
import { Equal } from "effect"
import type { IdentityDependent } from "../../src/model/errors.ts"
import type { AnyModel } from "../../src/model/model.ts"
import { systemPartsOf } from "../../src/model/system-parts.ts"
import type { Trace } from "../../src/model/trace.ts"
import { Abandoned, type Node, PlainSearch } from "../engine/check/plain-search.ts"

/** The result of a replay. It is `inconclusive` if only a search can confirm the verdict. */
export interface Replay {
  readonly outcome: "confirmed" | "refuted" | "inconclusive"
  /** The call that made the replay depart from the trace, if it is known. */
  readonly divergence?: IdentityDependent | undefined
}

const INCONCLUSIVE: Replay = { outcome: "inconclusive" }

/** Replays a trace from one initial state. The model has only the property that the trace decides. */
function* replayFrom(
  search: PlainSearch,
  start: Node,
  model: AnyModel,
  { loop, steps }: Trace,
): Generator<void, Replay> {
  const [{ about }] = Object.values(model.properties)
  const refuted = (): Replay => ({ outcome: "refuted", divergence: search.divergence })
  // Under these reductions a trace shows representatives, so its states and arguments may differ from the replay's.
  const isReduced = model.numbers !== undefined || systemPartsOf(model).obsolete !== undefined
  const departed = () => isReduced && search.divergence === undefined ? INCONCLUSIVE : refuted()
  const isAt = (node: Node, index: number) => Equal.equals(search.plain(node), steps[index].state)
  /** The states in which a pass through the loop has started. */
  const passes = new Set<string>()
  /** Whether fairness may judge the loop differently, because a step that it does not take differs. */
  let mayBeUnfair = false
  let node = start
  for (let index = 0;; index++) {
    // A pass may change which objects are shared, so the loop is repeated until that recurs too.
    if (index === steps.length - 1 && loop !== undefined && isAt(node, index)) index = loop
    if (index === loop && passes.size === passes.add(search.keyOf(node)).size) break
    if (loop !== undefined && index >= loop) {
      search.expand(node)
      mayBeUnfair ||= search.divergence !== undefined
      search.divergence = undefined
    }
    search.checkLabels(node)
    const step = steps.at(index + 1)
    if (step !== undefined && !search.isInside(node)) return departed()
    if (search.divergence !== undefined) return refuted()
    if (step === undefined) break
    // A disabled step is no departure if the trace only stutters there.
    const next = search.take(node, step) ?? (Equal.equals(step.state, steps[index].state) ? node : undefined)
    if (next === undefined || search.divergence !== undefined || !isReduced && !isAt(next, index + 1)) return departed()
    if (about === "steps" && index + 2 === steps.length) search.checkStep(node, next)
    node = next
    yield
  }
  if (about === "states") search.checkState(node)
  if (about === "ends") search.expand(node)
  if (about === "states" || about === "steps" || about === "ends") {
    return search.decided.size > 0 ? { outcome: "confirmed" } : departed()
  }
  // A graph property also depends on the states that the trace does not visit.
  return about === "graph" || mayBeUnfair || !isAt(node, steps.length - 1) ? INCONCLUSIVE : { outcome: "confirmed" }
}

/**
 * Replays the trace that decides a property, and yields after each step.
 *
 * @throws IdentityDependent if a function fails only on plain objects.
 */
export function* replayOnPlainObjects(whole: AnyModel, property: string, trace: Trace): Generator<void, Replay> {
  const model = { ...whole, properties: { [property]: whole.properties[property] } }
  const search = new PlainSearch(model)
  let result: Replay | undefined
  // Equal initial states may differ in the objects that they share.
  for (const start of search.initial.filter((node) => Equal.equals(search.plain(node), trace.steps[0].state))) {
    search.divergence = undefined
    search.decided.clear()
    try {
      const replay = yield* replayFrom(search, start, model, trace)
      if (replay.outcome === "confirmed") return replay
      if (result?.outcome !== "inconclusive") result = replay
    } catch (error) {
      if (!(error instanceof Abandoned)) throw error
      result = INCONCLUSIVE
    }
  }
  return result ?? INCONCLUSIVE
}
