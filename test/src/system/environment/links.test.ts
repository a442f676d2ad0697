/** Cuts of individual one-way links. */
import { Schema } from "effect"
import { describe, expect, it } from "vitest"
import {
  type AnyModel,
  fifo,
  InvalidBudget,
  InvalidDefinition,
  machine,
  named,
  type Network,
  system,
  unordered,
} from "../../../../src/index.ts"
import { distinct, enabledWhere, seen, steps } from "../../explored.ts"

const Note = Schema.TaggedStruct("Note", {})
const { next, process, send } = machine({ volatile: { got: Schema.Int }, messages: Note })
/** Sends a note to these processes on start, and counts the notes that it receives. */
const member = (...to: ReadonlyArray<string>) =>
  process({
    initial: { got: 0 },
    start: (state) => next(state, to.map((name) => send(name, Note.make({})))),
    receive: { Note: ({ got }) => next({ got: got + 1 }) },
  })

const three = (network: Network, a: ReadonlyArray<string> = [], b: ReadonlyArray<string> = []): AnyModel =>
  system({
    name: "three",
    processes: [named("a", member(...a)), named("b", member(...b)), named("c", member())],
    network,
  }).model() as AnyModel

const links = ["a → b", "a → c", "b → a", "b → c", "c → a", "c → b"]

describe("a link", () => {
  it("can be cut in one direction between any two processes, and heals", () => {
    const model = three(unordered({ links: 1 }))
    expect(steps(model)).toEqual([
      ...links.map((link) => `cutLink(${link})`),
      ...links.map((link) => `healLink(${link})`),
    ])
    // The initial state, six single cuts, and the healed state.
    expect(distinct(model)).toBe(8)
    expect(seen(model, ({ cutLinks, left }) => `${cutLinks} ${left.links}`)).toEqual(
      [" 0", " 1", ...links.map((link) => `${link} 0`)].toSorted(),
    )
  })

  it("can be cut together with others within the budget, and the order of cuts is not stored", () => {
    // No cut, with a budget of 2, 1 or 0 left; one of 6 cuts, with 1 or 0 left; one of 15 pairs.
    expect(distinct(three(unordered({ links: 2 })))).toBe(3 + 6 * 2 + 15)
    expect(distinct(three(unordered({ links: "unbounded" })))).toBe(2 ** 6)
  })

  it.each([unordered({ links: 1 }), fifo({ links: 1 })])(
    "blocks only its own messages while it is cut: %j",
    (network) => {
      const model = three(network, ["b", "c"], ["a"])
      const got = seen(
        model,
        ({ cutLinks, left, state }) =>
          `${cutLinks}|${
            left.links === 0 && cutLinks.length === 0 ? "healed" : ""
          }|${state.a.got}${state.b.got}${state.c.got}`,
      )
      expect(got).toContain("a → b||101")
      expect(got).toContain("|healed|111")
      const arrived = enabledWhere(model, (s) => s.cutLinks.includes("a → b") && s.state.a.got + s.state.c.got === 2)
      expect(arrived).toContain("healLink")
      expect(
        enabledWhere(
          model,
          (s) => s.cutLinks.includes("a → b") && s.state.a.got + s.state.c.got === 2 && s.state.b.got === 0,
        ),
      ).toEqual(["healLink"])
    },
  )

  it("is never cut from a process to itself, and can lose messages while cut", () => {
    const model = three(unordered({ links: 1, loss: 1 }), ["a", "b"])
    expect(steps(model)).not.toContain("cutLink(a → a)")
    expect(enabledWhere(model, (s) => s.cutLinks.includes("a → b") && s.network.length === 1)).toContain("lose")
  })

  it("can be cut to form a bridge topology, which a partition cannot", () => {
    /** The pairs of processes that can communicate in both directions. */
    const sees = ({ cut, cutLinks }: any) =>
      [["a", "b"], ["b", "c"], ["a", "c"]].filter(([one, other]) =>
        ![`${one} → ${other}`, `${other} → ${one}`].some((link) => cutLinks.includes(link)) &&
        (cut === null || cut.includes(one) === cut.includes(other))
      ).map((pair) => pair.join("")).join(" ")
    expect(seen(three(unordered({ links: 2 })), sees)).toContain("ab bc")
    expect(seen(three(unordered({ partitions: "unbounded" })), sees)).toEqual(["ab", "ab bc ac", "ac", "bc"])
  })

  it("can be cut during a partition", () => {
    const model = three(unordered({ links: 1, partitions: 1 }), ["b"])
    expect(enabledWhere(model, (s) => s.cut !== null && s.cutLinks.length > 0)).toContain("healLink")
    // Either fault blocks delivery.
    const apart = (s: any) => s.cut?.includes("b") || s.cutLinks.includes("a → b")
    expect(enabledWhere(model, (s) => apart(s) && s.network.length === 1)).not.toContain("deliver")
    expect(enabledWhere(model, (s) => !apart(s) && s.network.length === 1)).toContain("deliver")
  })
})

describe("validation rejects", () => {
  it.each([-1, 1.5, Number.NaN, "one"])("a budget of %s links", (budget: any) => {
    expect(() => unordered({ links: budget })).toThrow(InvalidBudget)
    expect(() => fifo({ links: budget })).toThrow(/budget for links is/)
  })

  it("process names that give two links the same name", () => {
    const named3 = ["a", "b → a", "a → b"].map((name) => named(name, member()))
    expect(() => system({ name: "odd", processes: named3, network: unordered({ links: 1 }) })).toThrow(
      InvalidDefinition,
    )
  })
})
