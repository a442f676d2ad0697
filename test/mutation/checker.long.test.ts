import { readFileSync } from "node:fs"
import { afterAll, describe, expect, it } from "vitest"
import { Checker } from "./checker.ts"

const file = "src/commit/two-phase-commit.ts"
const original = readFileSync(file, "utf8")

describe("a process that checks mutants", () => {
  const checker = new Checker(4_000)
  afterAll(() => checker.end())

  const check = (text?: string) =>
    checker.request({
      _tag: "Check",
      changes: text === undefined ? [] : [{ file, text }],
      suite: "model-check/suites/commit/two-phase-commit.ts",
      configuration: "commit/two-phase-commit/nothing-fails-2",
      effort: { maxStates: 1_000 },
    })
  const baseline = {
    _tag: "Checked",
    observed: { _tag: "Reported", verdict: "holds", distinct: 76, violated: [], differences: [] },
  }

  it("checks the original file, then a change, then the original again", async () => {
    expect(await check()).toMatchObject(baseline)
    expect(await check(original.replace(`"Commit" : "Abort"`, `"Abort" : "Commit"`))).toMatchObject(baseline)
    expect(await check(original.replace("Commit: {}", "Commit: { never: 1 }"))).toMatchObject({
      observed: { _tag: "Failed" },
    })
    expect(await check()).toMatchObject(baseline)
  })

  it("reports the error of a file that fails to load", async () => {
    expect(await check(`${original}\nthrow new Error("not today")`)).toEqual({
      _tag: "Checked",
      differing: [],
      observed: { _tag: "Failed", reason: "not today" },
    })
  })

  it("is killed and replaced if it hangs", async () => {
    expect(await check(`${original}\nAtomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`)).toEqual({
      _tag: "Silent",
    })
    expect(await check()).toMatchObject(baseline)
  })

  it("is replaced if it exits", async () => {
    expect(await check(`${original}\nprocess.exit(3)`)).toEqual({ _tag: "Died", reason: "the process ended (3)" })
    expect(await check()).toMatchObject(baseline)
  })
})
