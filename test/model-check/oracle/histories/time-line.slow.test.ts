import * as fc from "fast-check"
import { Window } from "happy-dom-aliased"
import { describe, expect, it } from "vitest"
import {
  explain,
  judge,
  operationsOf,
  type RecordedOperation,
  timeLine,
  timeLinePage,
} from "../../../../model-check/oracle/index.ts"
import { register, type RegisterOperation, type RegisterResult } from "../../../../src/index.ts"
import { replay } from "../../../support/replay.ts"
import { randomHistory, subjects } from "./random-history.ts"

const parser = new (new Window().DOMParser)()

/** An operation's bar in the timeline. */
interface Bar {
  readonly kinds: { readonly contains: (kind: string) => boolean }
  readonly begin: number
  readonly end: number
  readonly lane: number
}

const drawn = (svg: string): ReadonlyArray<Bar> => {
  const document = parser.parseFromString(svg, "image/svg+xml")
  return [...document.querySelectorAll(".op")].map((group) => {
    const bar = group.querySelector(".bar")
    const number = (name: string): number => Number(bar?.getAttribute(name))
    const [x, width] = [number("x"), number("width")]
    return { kinds: group.classList, begin: x, end: x + width, lane: number("y") }
  })
}

describe("the timeline", () => {
  it.each(subjects)("of $name preserves real-time order and highlights the core", async (subject) => {
    await fc.assert(
      fc.property(randomHistory(subject), (history) => {
        const verdict = judge(subject.object, history)
        const bars = drawn(timeLine(history, verdict))
        const core = verdict.verdict === "inconsistent" ? verdict.core : []
        expect(bars.filter(({ kinds }) => kinds.contains("core"))).toHaveLength(core.length)
        // Only the offending partition is shown.
        const shown = verdict.verdict === "inconsistent" ? verdict.operations ?? [] : history
        const inOrder = shown.toSorted((one, other) => one.invoked - other.invoked)
        const over = ({ outcome }: RecordedOperation): number => outcome._tag === "Unknown" ? Infinity : outcome.at
        return bars.length === shown.length && inOrder.every((one, first) =>
          inOrder.every((other, second) => {
            const [before, after] = [bars[first], bars[second]]
            const isBefore = over(one) >= other.invoked || before.end < after.begin
            const overlap = one.invoked >= other.invoked || other.invoked >= over(one) ||
              (before.begin < after.begin && before.end > after.begin)
            return isBefore && overlap && (before.lane === after.lane) === (one.process === other.process)
          })
        )
      }),
      { numRuns: 20, ...replay },
    )
  })

  it("is well-formed XML, whatever was recorded", async () => {
    await fc.assert(
      fc.property(fc.string({ unit: "binary" }), fc.string({ unit: "binary" }), (process, value) => {
        const history = operationsOf<RegisterOperation, RegisterResult>([
          { process, _tag: "Invoked", operation: { _tag: "Read" } },
          { process, _tag: "Ok", result: { _tag: "ReadOk", value } },
        ])
        const svg = timeLine(history, judge(register(0), history))
        const parsed = parser.parseFromString(svg, "image/svg+xml")
        expect(parsed.querySelector("parsererror")).toBeNull()
        expect(parsed.querySelectorAll(".core")).toHaveLength(1)
      }),
      replay,
    )
  })

  it("of a long history shows a window around the violation", () => {
    const history = operationsOf(
      Array.from({ length: 5_000 }, (_, index) => [
        { process: "a", _tag: "Invoked", operation: { _tag: "Read" } } as const,
        { process: "a", _tag: "Ok", result: { _tag: "ReadOk", value: index === 3_000 ? 1 : 0 } } as const,
      ]).flat(),
    )
    const verdict = judge(register(0), history)
    const bars = drawn(timeLine(history, verdict))
    expect(bars).toHaveLength(250)
    expect(bars.findIndex(({ kinds }) => kinds.contains("core"))).toBeGreaterThan(100)
    const page = timeLinePage("<b>", history, verdict)
    expect(page).toContain("<title>&lt;b&gt;</title>")
    expect(page).toContain("4,750 other operations are not shown")
    // The page loads no external resources.
    expect(page.replaceAll("http://www.w3.org/2000/svg", "")).not.toMatch(/https?:|src=|@import/)
  })
})

describe("an explanation", () => {
  it("truncates a long order and a long list of stuck operations", () => {
    const reads = Array.from(
      { length: 20 },
      (_, n) => ({ process: `p${n}`, operation: { _tag: "Read" } as const, invoked: 100 }),
    )
    const wrong = reads.map((read) => ({
      ...read,
      outcome: { _tag: "Ok" as const, result: { _tag: "ReadOk" as const, value: 1 }, at: 101 },
    }))
    const right = Array.from({ length: 20 }, (_, at) => ({
      process: "a",
      operation: { _tag: "Read" } as const,
      invoked: at,
      outcome: { _tag: "Ok" as const, result: { _tag: "ReadOk" as const, value: 0 }, at },
    }))
    const explanation = explain(judge(register(0), [...right, ...wrong]))
    expect(explanation).toContain("order found, after 8 other operations:")
    expect(explanation).toContain("  and 8 others")
  })

  it("describes unknown and consistent verdicts", () => {
    expect(explain({ verdict: "unknown", reached: "time" })).toContain("the time limit was reached")
    expect(explain({ verdict: "consistent", witnesses: [] })).toBe("Some order of the operations explains all results.")
  })
})
