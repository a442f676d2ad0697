import { Effect } from "effect"
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { check, graph } from "../../../model-check/check/check.ts"
import { isReplaceable, type OutputKind } from "../../../model-check/cli/output-file.ts"
import { timeLinePage } from "../../../model-check/oracle/histories/time-line.ts"
import { dot } from "../../../model-check/report/diagram/dot.ts"
import { mermaid } from "../../../model-check/report/diagram/mermaid.ts"
import { sequenceDiagram } from "../../../model-check/report/diagram/sequence-diagram.ts"
import { traceSvg } from "../../../model-check/report/diagram/space-time-drawing.ts"
import { spaceTimeOf } from "../../../model-check/report/diagram/space-time.ts"
import { page } from "../../../model-check/report/reporters/page.ts"
import { TCommit } from "../../../spec/tla/index.ts"
import { jobs } from "../check/jobs.ts"
import { run } from "./in-process.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
const file = join(folder, "file")
afterAll(() => rmSync(folder, { recursive: true }))

const KINDS: ReadonlyArray<OutputKind> = ["html", "dot", "mermaid", "sequence"]

const flagsThatReplace = (text: string): ReadonlyArray<OutputKind> => {
  writeFileSync(file, text)
  return KINDS.filter((kind) => isReplaceable(file, kind))
}

it("each flag replaces its own output, and no other flag does", () => {
  const [small, { model, reachable }] = [TCommit({ rms: 1 }), jobs()]
  const states = Effect.runSync(graph(small, 10))
  const system = model({ isDone: reachable((s) => s.state.leader.done > 0) })
  const trace = Effect.runSync(check(system, { maxDepth: 5 })).properties[0].trace!
  const outputs: ReadonlyArray<readonly [OutputKind, string]> = [
    ["html", [...page([], [])].join("")],
    ["html", timeLinePage("A <history>", [], { verdict: "unknown", reached: "time" })],
    ["dot", dot(small, states)],
    ["mermaid", mermaid(small, states)],
    ["sequence", sequenceDiagram(system, trace)],
    ["sequence", traceSvg(spaceTimeOf(system, trace))],
  ]
  expect(outputs.map(([, text]) => flagsThatReplace(text))).toEqual(outputs.map(([kind]) => [kind]))
  expect(flagsThatReplace("")).toEqual(KINDS)
})

it.each([
  `<!doctype html>\n<html lang="en">\n<meta charset="utf-8">\n<title>Home</title>\n<style>p { margin: 0 }</style>`,
  `digraph "services" {\n  api -> store\n}`,
  "stateDiagram-v2\n  [*] --> Idle",
  "sequenceDiagram\n  participant A as Alice",
  `<svg xmlns="http://www.w3.org/2000/svg" class="logo"></svg>`,
])("no flag replaces a user's own page or diagram: %j", (text) => {
  expect(flagsThatReplace(text)).toEqual([])
})

it.each([
  ...KINDS.map((kind) => `check consensus/3-values --${kind}`),
  "resume folder --html",
  "resume folder --sequence",
  "judge history.jsonl --as register --html",
])("%s leaves an input that follows it alone", async (command) => {
  const source = "export const lease = 1\n"
  writeFileSync(file, source)
  const { status, stderr } = await run(...command.split(" "), file)
  expect([status, stderr, readFileSync(file, "utf8")]).toEqual([2, expect.stringContaining("would be lost"), source])
})
