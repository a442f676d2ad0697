import { Effect } from "effect"
import { afterEach, expect, it, vi } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { Publisher } from "../../../../model-check/cli/check/publisher.ts"
import { console } from "../../../../model-check/cli/check/worker-port.ts"
import { textRenderer } from "../../../../model-check/report/reporters/outcome-text.ts"
import { range, variables } from "../../../../src/index.ts"

afterEach(() => void vi.restoreAllMocks())

const { action, always, eventually, model } = variables({ n: range(0, 9) })
const counter = model({
  name: "counter",
  initial: { n: 0 },
  actions: { count: action((s) => s.n < 9 && { n: s.n + 1 }) },
  properties: { ends: eventually((s) => s.n === 9), isSmall: always((s) => s.n < 10) },
})

it.each([
  ["once in a long check", 60, false, ["touchstone: test/counter: ends is violated; still checking isSmall"]],
  ["not in a short check", 0, false, []],
  ["not in brief output", 60, true, []],
])("announces a lasso beside an open property %s", (_, seconds, isBrief, lines) => {
  const error = vi.spyOn(console, "error").mockImplementation(() => {})
  const { stopped: _limit, ...partial } = Effect.runSync(check(counter, { maxStates: 5 }))
  const report = { ...partial, seconds }
  const expected = { verdict: "holds" } as const
  const about = { suite: "test", configuration: "counter", constants: {}, model: counter, expected }
  const { onProgress } = new Publisher(about, textRenderer, {}, isBrief).callbacks(() => [])
  onProgress?.(report, () => report)
  onProgress?.(report, () => report)
  expect(error.mock.calls.flat()).toEqual(lines)
})

it("announces each phase once, but not the turns of the unreduced search", () => {
  const error = vi.spyOn(console, "error").mockImplementation(() => {})
  const report = Effect.runSync(check(counter, { maxDepth: 1 }))
  const about = {
    suite: "a",
    configuration: "b",
    constants: {},
    model: counter,
    expected: { verdict: "holds" },
  } as const
  const { onProgress } = new Publisher(about, textRenderer, {}, false).callbacks(() => [], true)
  const phases = ["liveness graph", "safety", "reduced liveness", "liveness graph", "reduced liveness"] as const
  for (const phase of phases) onProgress?.(report, () => ({ ...report, phase }))
  onProgress?.(report, () => ({ ...report, phase: "liveness graph", isLastPhase: true }))
  expect(error.mock.calls.flat().map((line) => /now checking (the )?(\w+)/.exec(String(line))?.[2]))
    .toEqual(["safety", "liveness", "remaining"])
})
