/** Every output format shows the cycle of a lasso. */
import { Effect } from "effect"
import { Window } from "happy-dom-aliased"
import { expect, it } from "vitest"
import "../../../../model-check/testing/vitest.ts"
import { check } from "../../../../model-check/check/check.ts"
import type { PropertyResult } from "../../../../model-check/engine/report.ts"
import { sequenceDiagram } from "../../../../model-check/report/diagram/sequence-diagram.ts"
import { renderOutcome } from "../../../../model-check/report/outcome/rendered.ts"
import { textRenderer } from "../../../../model-check/report/reporters/outcome-text.ts"
import { page, withDiagrams } from "../../../../model-check/report/reporters/page.ts"
import { traceLines } from "../../../../model-check/report/trace/trace.ts"
import { replay } from "../../../../model-check/testing/replay.ts"
import type { AnyModel, Trace } from "../../../../src/index.ts"
import { retrying } from "../../fixtures/retrying.ts"
import { touchstone } from "../../touchstone.ts"

const found = (model: AnyModel) => {
  const report = Effect.runSync(check(model))
  const [result] = report.properties as readonly [PropertyResult & { readonly trace: Trace }]
  return { report, result }
}
const { report, result } = found(retrying)

const FOREVER = [
  "then steps 1 to 3 repeat forever, which satisfies the fairness assumptions",
  "  deliver(client → server: Ask) is taken in step 1",
  "  deliver(server → client: Busy) is taken in step 2",
  "  timeout(client.retry) is taken in step 3",
  "the goal of served stays false, since done.client = false",
]

it("text describes the cycle, why it is fair, and why the goal is false", async () => {
  expect(traceLines(retrying, result.trace).at(-1)).toBe("then steps 1 to 3 repeat forever")
  await expect(expect(retrying).toHold()).rejects.toThrow(FOREVER.map((line) => `    ${line}`).join("\n"))
  await expect(retrying).toViolate("served", { steps: 3 })
})

it("JSON includes the loop and fairness witnesses, and its trace replays with the cycle", async () => {
  const { stdout } = await touchstone("check", "test/model-check/fixtures/retrying.ts", "--json")
  const [{ fairness, trace }] = JSON.parse(stdout).properties
  expect([trace.loop, trace.steps.length]).toEqual([0, 4])
  expect(fairness).toMatchObject([{ kept: "taken", step: 1 }, { kept: "taken", step: 2 }, { kept: "taken", step: 3 }])
  expect(replay(retrying, trace).violation?.property).toBe("served")
})

it("a sequence diagram draws a loop frame around the cycle", () => {
  expect(sequenceDiagram(retrying, result.trace).split("\n").slice(4).map((line) => line.trim())).toEqual([
    "p0-)network: (1) to server: Ask",
    "loop forever",
    "network->>p1: (1) from client: Ask",
    "p1->>p0: Busy",
    "Note over p0: timeout retry",
    "p0-)network: (1) to server: Ask",
    "end",
    "",
  ])
  const stopped = { steps: result.trace.steps.slice(0, 1), loop: 0 }
  expect(sequenceDiagram(retrying, stopped)).toContain("Note over p0,p1: stutters forever")
})

it("an HTML page marks the cycle, and wraps around when stepping through it", () => {
  const outcome = renderOutcome(
    { suite: "", configuration: "retrying", constants: {}, model: retrying, expected: { verdict: "holds" }, report },
    withDiagrams(textRenderer),
  )
  const window = new Window({
    settings: { enableJavaScriptEvaluation: true, suppressInsecureJavaScriptEnvironmentWarning: true },
  })
  window.document.write([...page([{ outcome }], [])].join(""))
  const trace = window.document.querySelector(".trace")
  const [cycle, ...fairness] = FOREVER.slice(0, -1).map((line) => line.trim())
  expect([...window.document.querySelectorAll(".said")].map(({ textContent }) => textContent.split("\n")))
    .toEqual([[FOREVER.at(-1), cycle], fairness])
  expect([...trace?.querySelectorAll("li") ?? []].map(({ className }) => className.includes("again")))
    .toEqual([false, true, true, true])
  const steps = [...trace?.querySelectorAll("li") ?? []]
  const now = () => steps.findIndex((step) => step.classList.contains("now"))
  const down = () => {
    trace?.dispatchEvent(new window.KeyboardEvent("keydown", { key: "ArrowDown", bubbles: true }))
    return now()
  }
  steps[2]?.click()
  expect([now(), down(), down(), down()]).toEqual([2, 3, 1, 2])
})
