import { Effect } from "effect"
import { describe, expect, it } from "vitest"
import { graph } from "../../../../model-check/check/check.ts"
import { dot } from "../../../../model-check/report/diagram/dot.ts"
import { mermaid } from "../../../../model-check/report/diagram/mermaid.ts"
import { labelGraph } from "../../../../model-check/report/diagram/state-graph.ts"
import { Consensus } from "../../../../spec/tla/index.ts"
import { variables } from "../../../../src/index.ts"
import { everything, initial } from "../fixture.ts"

const two = Consensus({ values: 2 })
const drawn = Effect.runSync(graph(two, 10))

/** Labels full of DOT and Mermaid syntax. */
const awkward = {
  states: [{ ...initial, phase: "a\"b\\c\nd", sent: ["<b>;#:{}%%"] }],
  initial: [0],
  edges: [{ from: 0, to: 0, action: "say", parameters: { what: "\"; end --> [*] : \\" } }],
}

describe("state graph labelling", () => {
  const { model } = variables({ on: [false, true], n: [0, 1, 2] })
  const counter = model({ name: "counter", initial: { on: false, n: 0 }, actions: {} })
  const step = (from: number, to: number, action: string) => ({ from, to, action, parameters: {} })

  it("shows differences from the initial state, and merges parallel edges", () => {
    const graph = {
      states: [{ on: false, n: 0 }, { on: false, n: 1 }, { on: true, n: 2 }],
      initial: [0],
      edges: [step(0, 1, "one"), step(1, 2, "go"), step(0, 1, "other"), step(1, 0, "back")],
    }
    expect(labelGraph(counter, graph)).toEqual({
      states: [["on = false", "n = 0"], ["n = 1"], ["on = true", "n = 2"]],
      edges: [
        { from: 0, to: 1, steps: ["one", "other"] },
        { from: 1, to: 2, steps: ["go"] },
        { from: 1, to: 0, steps: ["back"] },
      ],
    })
  })

  it("omits only values shared with every initial state", () => {
    const states = [{ on: false, n: 0 }, { on: false, n: 1 }, { on: false, n: 2 }]
    expect(labelGraph(counter, { states, initial: [0, 1], edges: [] }).states).toEqual([
      ["on = false", "n = 0"],
      ["on = false", "n = 1"],
      ["n = 2"],
    ])
  })
})

describe("DOT", () => {
  it("draws a state graph", () => {
    expect(dot(two, drawn)).toBe(`digraph "Consensus" {
  graph [nodesep=0.2, ranksep=0.4]
  node [shape=box, fontname=Courier, fontsize=12]
  edge [fontname=Helvetica, fontsize=10, color=gray40]
  s0 [label="chosen = {}\\l", peripheries=2]
  s1 [label="chosen = {v1}\\l"]
  s2 [label="chosen = {v2}\\l"]
  s0 -> s1 [label="choose(v: v1)"]
  s0 -> s2 [label="choose(v: v2)"]
}
`)
  })

  it("escapes quotes and backslashes", () => {
    const lines = dot(everything, awkward).split("\n")
    expect(lines[0]).toBe("digraph \"every \\\"kind\\\"\" {")
    expect(lines[4]).toContain("phase = \\\"a\\\\\\\"b\\\\\\\\c\\\\nd\\\"\\l")
    // Once escapes are removed, only the label's enclosing quotes remain.
    expect(lines[5]?.replaceAll(/\\./g, "").match(/"/g)).toHaveLength(2)
  })
})

describe("Mermaid", () => {
  it("draws a state graph", () => {
    expect(mermaid(two, drawn)).toBe(`stateDiagram-v2
  state "chosen = #123;#125;" as s0
  state "chosen = #123;v1#125;" as s1
  state "chosen = #123;v2#125;" as s2
  [*] --> s0
  s0 --> s1 : choose(v#58; v1)
  s0 --> s2 : choose(v#58; v2)
`)
  })

  it("escapes syntax characters as entities", () => {
    const [, state, , edge] = mermaid(everything, awkward).split("\n")
    const label = state?.slice("  state \"".length, -"\" as s0".length).replaceAll(/#\d+;|<br\/>/g, "")
    expect(label).not.toMatch(/["#;:<>{}%\\]/)
    expect(edge?.replace("  s0 --> s0 : ", "").replaceAll(/#\d+;/g, "")).not.toMatch(/["#;:<>{}%\\]|-->/)
  })
})
