/**
 * Labels for state graph diagrams in any output format. They are kept short, so that a graph of about fifty states is
 * readable.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { withAffectedMessage } from "../../../src/system/part.ts"
import type { StateGraph } from "../../engine/report.ts"
import { showAction } from "../text/value.ts"
import { stateLines } from "../trace/trace.ts"

/** A labelled state graph. States are identified by index. */
export interface LabelledGraph {
  /**
   * The label lines of each state: all variables of an initial state, otherwise those that differ from some initial
   * state.
   */
  readonly states: ReadonlyArray<ReadonlyArray<string>>
  /** One edge per pair of states, with one line per step between them. */
  readonly edges: ReadonlyArray<{ readonly from: number; readonly to: number; readonly steps: ReadonlyArray<string> }>
}

/** Labels the states and edges of a state graph. */
export const labelGraph = (model: AnyModel, { edges, initial, states }: StateGraph): LabelledGraph => {
  const whole = states.map((state) => stateLines(model, state))
  const isInitial = new Set(initial)
  const first = initial.map((index) => new Set(whole[index]))
  const between = new Map<string, { readonly from: number; readonly to: number; readonly steps: Array<string> }>()
  for (const { action, from, parameters, to } of edges) {
    const step = showAction(action, withAffectedMessage(states[from], { action, parameters }))
    const edge = between.get(`${from} ${to}`)
    if (edge === undefined) between.set(`${from} ${to}`, { from, to, steps: [step] })
    else edge.steps.push(step)
  }
  return {
    states: whole.map((lines, index) => {
      const different = lines.filter((line) => !first.every((known) => known.has(line)))
      // A queue that has become empty has no line.
      return isInitial.has(index) || different.length === 0 ? lines : different
    }),
    edges: [...between.values()],
  }
}
