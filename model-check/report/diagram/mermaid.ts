/**
 * State graphs as Mermaid state diagrams.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { StateGraph } from "../../engine/report.ts"
import { stateDiagramText } from "./mermaid-text.ts"
import { labelGraph } from "./state-graph.ts"

/**
 * Renders the state graph of a model as a Mermaid `stateDiagram-v2`. Initial states are shown in full; other states
 * show only the variables that differ from the initial states.
 *
 * @example
 * ```ts
 * import { mermaid } from "touchstone/model-check"
 * import { Consensus } from "touchstone/spec/tla"
 *
 * mermaid(Consensus({ values: 1 }), {
 *   states: [{ chosen: [] }, { chosen: ["v1"] }],
 *   initial: [0],
 *   edges: [{ from: 0, to: 1, action: "choose", parameters: { v: "v1" } }],
 * })
 * // => `stateDiagram-v2
 * //   state "chosen = #123;#125;" as s0
 * //   state "chosen = #123;v1#125;" as s1
 * //   [*] --> s0
 * //   s0 --> s1 : choose(v#58; v1)
 * // `
 * ```
 *
 * @category Diagrams
 */
export const mermaid = (model: AnyModel, graph: StateGraph): string => {
  const { edges, states } = labelGraph(model, graph)
  return [
    "stateDiagram-v2",
    ...states.map((lines, index) => `  state "${stateDiagramText(lines)}" as s${index}`),
    ...graph.initial.map((index) => `  [*] --> s${index}`),
    ...edges.map(({ from, steps, to }) => `  s${from} --> s${to} : ${stateDiagramText(steps)}`),
    "",
  ].join("\n")
}
