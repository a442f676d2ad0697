/** User-defined names are drawn verbatim, even if they look like Mermaid or Graphviz syntax. */
import { Graphviz } from "@hpcc-js/wasm-graphviz"
import { Schema } from "effect"
import { Window } from "happy-dom-aliased"
import { initialize, render } from "mermaid"
import { expect, it } from "vitest"
import { dot } from "../../../../model-check/report/diagram/dot.ts"
import { mermaid } from "../../../../model-check/report/diagram/mermaid.ts"
import { sequenceDiagram } from "../../../../model-check/report/diagram/sequence-diagram.ts"
import { type AnyModel, machine, named, system, unordered, variables } from "../../../../src/index.ts"

const ODD = [
  ...[
    "[[join]]",
    "[[fork]] x",
    "[*]",
    "<<choice>>",
    "direction LR",
    "a direction b",
    "state x",
    "note left of s0",
    "--",
    "end",
  ],
  ...[
    "_x_",
    "__x__",
    "a_b_c",
    "*x*",
    "**b**",
    "`x`",
    "- item",
    "* item",
    "1. one",
    "# h",
    "~~x~~",
    "x --> y : z",
    ":::cls",
  ],
  ...[
    "%%{init: {}}%%",
    "%% comment",
    "a %% b",
    "$$x^2$$",
    "wrap: hi",
    "nowrap:hi",
    "style a:b#c;d",
    "style",
    "classDef x:#y;",
  ],
  ...[
    "#35;",
    "&amp;",
    "&",
    "&#38;",
    "<b>x</b>",
    "<br/>",
    "\"q\"",
    "a\\nb",
    "\\N",
    "{a: b}",
    "(x)",
    "a;b",
    "accTitle: x",
    "http://a.b",
  ],
  ...["loop", "alt", "activate p0", "title: x", "participant", "as", "x = y", "👍🏽 é"],
]
const fields = Object.fromEntries(ODD.map((name) => [name, Schema.Int]))
const { model } = variables(fields)
const zeros = Object.fromEntries(ODD.map((name) => [name, 0]))
const odd: AnyModel = model({ name: "odd & <b>", initial: zeros as any, actions: {} })
/** Each name is that of a variable that changes, and of the action that changes it. */
const graph = {
  states: [zeros, ...ODD.map((name) => ({ ...zeros, [name]: 1 }))],
  initial: [0],
  edges: [
    ...ODD.map((action, at) => ({ from: 0, to: at + 1, action, parameters: {} })),
    // All of them on one arrow.
    ...ODD.map((action) => ({ from: 1, to: 2, action, parameters: {} })),
  ],
}
/** The expected labels that were not drawn. */
const missing = (drawn: ReadonlyArray<string>): ReadonlyArray<string> => [
  ...ODD.flatMap((name) => [`${name} = 0`, `${name} = 1`]).filter((text) => !drawn.includes(text)),
  ...ODD.filter((name) => drawn.filter((text) => text === name).length < 2),
]

/** Each name is that of a process, of an input of it, and of the message that it then sends to the next one. */
const sequence = (() => {
  const { next, process } = machine({ messages: Schema.TaggedStruct("Any", {}) })
  const quiet = process({ initial: {}, receive: { Any: (state) => next(state) } })
  const { model } = system({
    name: "odd",
    processes: ODD.map((name) => named(name, quiet)),
    network: unordered(),
  })
  const state = (network: ReadonlyArray<unknown>) => ({ network, replies: [], timers: [], status: {} })
  const steps = ODD.flatMap((name, at) => {
    const envelope = { _tag: "Envelope", from: name, to: ODD[(at + 1) % ODD.length], message: { _tag: name } }
    return [
      { action: `${name}.${name}`, parameters: {}, state: state([envelope]) },
      { action: "deliver", parameters: { envelope }, state: state([]) },
    ]
  })
  return sequenceDiagram(model({}), { steps: [{ action: null, parameters: {}, state: state([]) }, ...steps] })
})()

/** Collapses whitespace and removes zero-width characters. */
const plain = (text: string): string => text.replaceAll(/[\u200b\u2060]/g, "").replaceAll(/\s+/g, " ").trim()

/** The lines of text in a picture. */
const linesOf = (svg: string): ReadonlyArray<string> =>
  [...new (new Window().DOMParser)().parseFromString(svg, "image/svg+xml").querySelectorAll("text")]
    .flatMap((text) => text.children.length === 0 ? [text] : [...text.children])
    .map(({ textContent }) => plain(textContent))

it("Mermaid renders every label verbatim", async () => {
  initialize({ maxTextSize: 1e6, maxEdges: 1e4, markdownAutoWrap: false })
  const states = linesOf((await render("states", mermaid(odd, graph))).svg)
  const messages = linesOf((await render("messages", sequence)).svg)
  expect(missing(states)).toEqual([])
  // The participant above and below, its input, and the message.
  expect(ODD.filter((text) => messages.filter((one) => one === text).length < 4)).toEqual([])
})

it("Graphviz renders every label verbatim", async () => {
  expect(missing(linesOf((await Graphviz.load()).dot(dot(odd, graph))))).toEqual([])
})
