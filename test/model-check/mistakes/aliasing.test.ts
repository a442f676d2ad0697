/** Equal states that plain JavaScript tells apart. A check of a history does too, whereas a model's states are values. */
import { describe, expect, it } from "vitest"
import { judge, OnlineJudge, operationsOf } from "../../../model-check/oracle/index.ts"
import { ENTRY_POINTS } from "./entry-points.ts"
import type { Mistake } from "./mistakes.ts"

const alarmIf = (isRaised: boolean): string => isRaised ? "alarm" : "ok"

/** Two equal counters, and a reference to one of them, which `left` and `right` move in place. */
const cursor: Mistake["create"] = () => {
  const [left, right] = [{ count: 0 }, { count: 0 }]
  return {
    initial: { left, right, at: left },
    apply: (state, operation) => {
      if (operation === "mark") state.at.count = 1
      else if (operation !== "look") state.at = state[operation]
      return [state, alarmIf(operation === "look" && state.right.count > 0)]
    },
  }
}

const ROWS: { readonly [name: string]: Mistake } = {
  "moves a reference in place": { create: cursor, run: ["right", "left", "right", "mark", "look"] },
  "compares its parts by identity": {
    create: () => ({
      initial: { draft: [], saved: [] },
      apply: (state, operation) =>
        operation === "save" ? [{ ...state, saved: state.draft }, "ok"] : [state, alarmIf(state.saved === state.draft)],
    }),
    run: ["look", "save", "look"],
  },
  "reads the sign of a zero": {
    create: () => ({
      initial: 0,
      apply: (state, operation) => operation === "negate" ? [-state, "ok"] : [state, alarmIf(1 / state < 0)],
    }),
    run: ["look", "negate", "look"],
  },
  "negates a zero in a Map": {
    create: () => ({
      initial: new Map([["x", 0]]),
      apply: (state, operation) =>
        operation === "negate" ? [state.set("x", -0), "ok"] : [state, alarmIf(1 / state.get("x") < 0)],
    }),
    run: ["look", "negate", "look"],
  },
}

const COLUMNS = [
  "judge",
  "judge, sequential",
  "judge, causal",
  "judge with stale reads",
  "judge of independentObjects",
  "OnlineJudge",
  "isLinearizable",
]

describe.each(Object.entries(ROWS))("an object that %s", (name, row) => {
  it.each(COLUMNS)("gets its verdict from %s", (column) => {
    expect(ENTRY_POINTS[column](row, name)).toBe("violated")
  })
})

const call = (operation: unknown, result: unknown = "ok", process = "p") =>
  [{ process, _tag: "Invoked", operation }, { process, _tag: "Ok", result }] as const

const verdictsOf = (object: any, events: ReadonlyArray<ReturnType<typeof call>[number]>) => {
  const online = new OnlineJudge(object)
  return [judge(object, operationsOf(events)).verdict, events.map((event) => online.record(event)).at(-1)?.verdict]
}

it.each(["ok", "alarm"])("accepts %s after two concurrent moves of a reference", (result) => {
  const [invoked, returned] = call("left", "ok", "q")
  const events = [invoked, ...call("right"), returned, ...call("mark"), ...call("look", result)]
  expect(verdictsOf(cursor(), events)).toEqual(["consistent", "consistent"])
})

describe("the arguments of equal operations", () => {
  const repeats = { initial: null, apply: (last: unknown, { draft }: any) => [draft, draft === last] }
  const draft = { text: "" }

  it.each([["distinct", { ...draft }], ["identical", draft]])("stay %s", (_, second) => {
    const verdicts = (result: boolean) =>
      verdictsOf(repeats, [...call({ draft }, false), ...call({ draft: second }, result)])
    expect(verdicts(second === draft)).toEqual(["consistent", "consistent"])
    expect(verdicts(second !== draft)).toEqual(["inconsistent", "inconsistent"])
  })
})

it("accepts a query that returns a copy without the aliases of its state", () => {
  const none: ReadonlyArray<string> = []
  const apply = (state: unknown) => [JSON.parse(JSON.stringify(state)), "ok"]
  expect(verdictsOf({ initial: [none, none], apply, isQuery: () => true }, call("look")))
    .toEqual(["consistent", "consistent"])
})
