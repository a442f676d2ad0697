import { mkdtempSync, rmSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { Journal } from "./journal.ts"

it("continues an interrupted run with its seed, and with the parts whose latest result is no pass", () => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone journal "))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const first = new Journal(join(folder, "run.jsonl"), 7)
  const results = [["fixed", false], ["broken", true], ["fixed", true], ["broken", false], ["passed", true]] as const
  for (const [part, passed] of results) first.record({ part, passed, seconds: 1 })

  const second = new Journal(join(folder, "run.jsonl"), 8)
  expect(second.seed).toBe(7)
  expect(second.remaining(["passed", "fixed", "broken", "interrupted"])).toEqual(["broken", "interrupted"])
})
