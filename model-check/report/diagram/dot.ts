/**
 * State graphs in Graphviz's DOT language.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import type { StateGraph } from "../../engine/report.ts"
import { legible } from "../text/string.ts"
import { labelGraph } from "./state-graph.ts"

/** Escapes a quoted string, including `&`, since Graphviz decodes XML entities in it. */
const escaped = (text: string): string =>
  legible(text, true).replaceAll("&", "&amp;").replaceAll("\\", "\\\\").replaceAll("\"", "\\\"")

/** Graphviz has built-in metrics for these fonts, so the layout does not depend on the installed fonts. */
const STYLE = [
  "  graph [nodesep=0.2, ranksep=0.4]",
  "  node [shape=box, fontname=Courier, fontsize=12]",
  "  edge [fontname=Helvetica, fontsize=10, color=gray40]",
]

/**
 * Renders the state graph of a model as DOT. Initial states have a double border and are shown in full; other states
 * show only the variables that differ from the initial states.
 *
 * @example
 * ```ts
 * import { dot } from "touchstone/model-check"
 * import { Consensus } from "touchstone/spec/tla"
 *
 * dot(Consensus({ values: 1 }), {
 *   states: [{ chosen: [] }, { chosen: ["v1"] }],
 *   initial: [0],
 *   edges: [{ from: 0, to: 1, action: "choose", parameters: { v: "v1" } }],
 * })
 * // => `digraph "Consensus" {
 * //   graph [nodesep=0.2, ranksep=0.4]
 * //   node [shape=box, fontname=Courier, fontsize=12]
 * //   edge [fontname=Helvetica, fontsize=10, color=gray40]
 * //   s0 [label="chosen = {}\\l", peripheries=2]
 * //   s1 [label="chosen = {v1}\\l"]
 * //   s0 -> s1 [label="choose(v: v1)"]
 * // }
 * // `
 * ```
 *
 * @category Diagrams
 */
export const dot = (model: AnyModel, graph: StateGraph): string => {
  const isInitial = new Set(graph.initial)
  const { edges, states } = labelGraph(model, graph)
  return [
    `digraph "${escaped(model.name)}" {`,
    ...STYLE,
    ...states.map((lines, index) => {
      // `\l` left-aligns the preceding line.
      const label = lines.map((line) => `${escaped(line)}\\l`).join("")
      return `  s${index} [label="${label}"${isInitial.has(index) ? ", peripheries=2" : ""}]`
    }),
    ...edges.map(({ from, steps, to }) => `  s${from} -> s${to} [label="${steps.map(escaped).join("\\n")}"]`),
    "}",
    "",
  ].join("\n")
}
