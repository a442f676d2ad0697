import { Schema } from "effect"
import { Window } from "happy-dom-aliased"
import { describe, expect, it } from "vitest"
import { narrationOf } from "../../../../model-check/report/diagram/narration.ts"
import {
  ARROWS,
  playerMarkup,
  TRACE_SCRIPT,
  traceMarkup,
  traceSvg,
} from "../../../../model-check/report/diagram/space-time-drawing.ts"
import { spaceTimeOf } from "../../../../model-check/report/diagram/space-time.ts"
import { type AnyModel, machine, named, system, unordered } from "../../../../src/index.ts"
import { naiveTrace } from "../../../support/naive-twin.ts"
import { counter } from "../../fixtures/models.ts"

const Call = Schema.TaggedStruct("Call", {})

/** The first process broadcasts a call, and each receiver calls back. */
const calling = (names: ReadonlyArray<string>, idle: ReadonlyArray<string> = []): AnyModel => {
  const [caller = "", ...others] = names
  const { next, process, send } = machine({ messages: Call })
  const call = (to: string) => send(to, Call.make({}))
  const callBack = (to: string) => ({ Call: () => next({}, call(to)) })
  return system({
    name: "calling",
    processes: [
      named(
        caller,
        process({ initial: {}, start: () => next({}, ...others.map(call)), receive: { Call: () => next({}) } }),
      ),
      ...[...others, ...idle].map((name) => named(name, process({ initial: {}, receive: callBack(caller) }))),
    ],
    network: unordered({ loss: 1 }),
    faults: { crashStop: 1 },
  }).model({})
}

const envelope = (from: string, to: string) => ({
  envelope: { _tag: "Envelope", from, to, message: { _tag: "Call" } },
})
const step = (action: string, parameters: {}) => ({ action, parameters })

/** `a` calls `b` and `c`; the reply of `b` is lost, and `c` crashes before receiving anything. */
const three = calling(["a", "b", "c"])
const drawn = spaceTimeOf(
  three,
  naiveTrace(three, [
    step("deliver", envelope("a", "b")),
    step("lose", envelope("b", "a")),
    step("stop", { process: "c" }),
  ]),
)

const documentOf = (html: string) => {
  const window = new Window({
    settings: { enableJavaScriptEvaluation: true, suppressInsecureJavaScriptEnvironmentWarning: true },
  })
  window.document.write(`<!doctype html><html><body>${ARROWS}${html}</body></html>`)
  return window.document
}

describe("a space-time diagram", () => {
  it("draws each message from its sending row to the row of its delivery or loss", () => {
    // The caller is in the middle, so no message crosses a lane.
    expect(drawn.lanes).toEqual(["b", "a", "c"])
    expect(drawn.messages).toEqual([
      { from: 1, to: 0, sentAt: 0, endsAt: 1, how: "arrives", label: "Call" },
      { from: 1, to: 2, sentAt: 0, endsAt: 3, how: "lost", label: "Call" },
      { from: 0, to: 1, sentAt: 1, endsAt: 2, how: "lost", label: "Call" },
    ])
    expect(drawn.rows.map(({ isFault, lanes, says }) => [says, lanes, isFault])).toEqual([
      ["The initial state", [1], false],
      ["b receives Call from a", [0], false],
      ["Call from b to a is lost", [], false],
      ["c crashes permanently", [2], true],
    ])
    expect(drawn.rows.map(({ looks }) => looks[2])).toEqual(["free", "free", "free", "down"])
  })

  it("splits an arrow across the rows that it spans, with its head in the last", () => {
    const slow = spaceTimeOf(
      three,
      naiveTrace(three, [
        step("deliver", envelope("a", "b")),
        step("deliver", envelope("b", "a")),
        step("deliver", envelope("a", "c")),
      ]),
    )
    const rows = [...documentOf(traceMarkup(slow)).querySelectorAll("li")]
    const toC = rows.map((row) =>
      [...row.querySelectorAll("line.arrives")].filter((line) => parseFloat(line.getAttribute("x2") ?? "") > 50.1)
    )
    expect(toC.map(({ length }) => length)).toEqual([1, 1, 1, 1])
    expect(toC.map(([line]) => line?.classList.contains("ends"))).toEqual([false, false, false, true])
    // Each part begins where the one before has ended.
    const ends = (end: "x1" | "x2") => toC.map(([line]) => line?.getAttribute(end))
    expect(ends("x1").slice(1)).toEqual(ends("x2").slice(0, -1))
    expect(toC[3]?.[0]?.getAttribute("x2")).toBe("83.33%")
  })

  it("omits the lanes of idle processes only if there are many processes", () => {
    const names = ["a", "b", "c", "d", "e", "f", "g", "h"]
    const few = calling(["a", "b"], ["idle"])
    expect(spaceTimeOf(few, naiveTrace(few, [])).lanes).toHaveLength(3)
    const many = calling(names, ["idle"])
    expect(spaceTimeOf(many, naiveTrace(many, [])).lanes).toEqual(names)
  })

  it("shows only the steps and the state for a model without processes", () => {
    const up = spaceTimeOf(counter, naiveTrace(counter, [step("increment", {})]))
    expect([up.lanes, up.messages]).toEqual([[], []])
    const document = documentOf(playerMarkup(up))
    expect(document.querySelector("svg line")).toBeNull()
    expect(document.querySelectorAll(".trace li")).toHaveLength(2)
    expect(document.querySelector(".state td span:not([hidden])")?.textContent).toBe("1")
  })

  it("gives lanes to the declared parties of a model without processes", () => {
    const { parties } = narrationOf({
      parties: { names: () => ["odd", "even"], concerned: ({ after }) => [after.n % 2 === 0 ? "even" : "odd"] },
      words: {},
    })
    const up = spaceTimeOf(counter, naiveTrace(counter, [step("increment", {})]), { ...parties && { parties } })
    expect([up.lanes, up.rows.map(({ lanes }) => lanes)]).toEqual([["odd", "even"], [[1], [0]]])
  })

  it("escapes user-defined names", () => {
    const hostile = ["<img src=x onerror=alert(1)>", "</svg><script>alert(2)</script>", "\"'&amp;%s"]
    const odd = calling(hostile)
    const diagram = spaceTimeOf(odd, naiveTrace(odd, [step("deliver", envelope(hostile[0], hostile[1]))]))
    const { DOMParser } = new Window()
    for (
      const document of [
        documentOf(playerMarkup(diagram, hostile[1])),
        new DOMParser().parseFromString(traceSvg(diagram), "image/svg+xml"),
      ]
    ) {
      expect(document.querySelectorAll("img, script")).toHaveLength(0)
      expect(document.documentElement.textContent).toContain(`${hostile[1]} receives Call from ${hostile[0]}`)
      expect([...document.querySelectorAll("title")].map(({ textContent }) => textContent)).toEqual(
        expect.arrayContaining(hostile),
      )
    }
  })
})

it("a standalone SVG uses literal colours instead of CSS variables", () => {
  const [, style = ""] = /<style>([^]*)<\/style>/.exec(traceSvg(drawn)) ?? []
  expect(style.match(/(fill|stroke): #\w+/g)?.length).toBeGreaterThan(10)
  expect(style).not.toMatch(/var\(|\[object|(fill|stroke): *[;}]/)
})

describe("a player", () => {
  it("is complete without its script, and steps by keys and clicks with it", () => {
    const document = documentOf(`${playerMarkup(drawn, "Nobody answers.")}`)
    const state = () => {
      const row = [...document.querySelectorAll(".state tr")].find((row) => row.textContent.startsWith("status.c"))
      return [...row?.querySelectorAll("span") ?? []].filter((span) => !span.hidden).map((span) => span.textContent)
    }
    expect(state()).toEqual(["stopped"])
    expect(document.querySelector(".end")?.textContent).toBe("Nobody answers.")

    const script = document.createElement("script")
    script.textContent = TRACE_SCRIPT
    document.body.append(script)
    const caption = () => document.querySelector(".end")?.textContent
    const press = (key: string) => {
      const view = document.defaultView!
      document.querySelector(".player")?.dispatchEvent(new view.KeyboardEvent("keydown", { key, bubbles: true }))
      return caption()
    }
    expect(press("ArrowLeft")).toBe("Call from b to a is lost")
    expect(state()).toEqual(["up"])
    expect(press("ArrowLeft")).toBe("b receives Call from a")
    expect([...document.querySelectorAll(".trace li")].map(({ className }) => className)).toEqual([
      "",
      "now",
      "later",
      "later",
    ])
    document.querySelectorAll<any>(".trace li")[3]?.click()
    expect(caption()).toBe("Nobody answers.")
  })

  it.each([
    ["has a cycle", 1, "Repeat the loop", "2 of 3"],
    ["repeats one step", 2, "Repeat the loop", "2 of 3"],
    ["only stutters", 3, "Restart", "0 of 3"],
  ])("leaves the last step of a lasso that %s", (_, loop, label, position) => {
    const document = documentOf(playerMarkup({ ...drawn, loop }))
    const script = document.createElement("script")
    script.textContent = TRACE_SCRIPT
    document.body.append(script)
    const [, next] = document.querySelectorAll<any>(".steps button")
    expect(next.textContent).toBe(label)
    next.click()
    expect(document.querySelector(".steps span")?.textContent).toBe(position)
  })
})

describe("a crowded diagram", () => {
  const row = { says: "", changes: [], lanes: [], isFault: false, looks: ["free", "free", "free"] as const }
  const sent = { from: 1, to: 2, sentAt: 0, endsAt: 1, how: "arrives" } as const
  const lanes = ["customer", "inventory.server", "payment.server"]
  const crowded = {
    lanes,
    rows: [row, row],
    messages: [{ ...sent, label: "RequestVote" }, { ...sent, label: "AppendEntries" }],
    state: { columns: lanes, rows: [{ name: "stock", cells: lanes.map(() => [{ row: 0, value: "1" }]) }] },
  }

  it("keeps its labels a line apart", () => {
    const heights = traceMarkup(crowded).split("<li").slice(1).flatMap((item, row) =>
      Array.from(item.matchAll(/class="what" x="[\d.]+%" y="([\d.]+)%"/g), ([, y]) => (row + Number(y) / 100) * 44)
    )
    expect(heights).toHaveLength(2)
    expect(Math.abs(heights[0] - heights[1])).toBeGreaterThanOrEqual(14)
  })

  it("gives each process a row of the state table if the names are long", () => {
    const names = Array.from(playerMarkup(crowded).matchAll(/scope="row">([^<]*)/g), ([, name]) => name)
    expect(names).toEqual(lanes)
  })
})
