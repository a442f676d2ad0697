import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it, onTestFinished } from "vitest"
import { touchstone } from "../../touchstone.ts"
import { run } from "../in-process.ts"

const file = "test/model-check/fixtures/constants.ts"

it("skips, warns about or checks each row of a user's suite, and reports only the constants that it used", async () => {
  const { status, stderr, stdout } = await touchstone("check", file, "--set", "step=2", "--json", "--workers", "1")
  expect(status).toBe(0)
  expect(stderr.split("\n").filter((line) => line.startsWith("touchstone:"))).toEqual([
    "touchstone: skipped 1 configuration of steps whose model does not use step: unused",
    "touchstone: skipped 1 configuration of steps whose model cannot be built (step must be odd): odd",
    ...["late", "unused-large", "replaced"]
      .map((name) => `touchstone: steps/${name} may ignore step: it has no effect on a short search`),
  ])
  const results = stdout.trim().split("\n").map((line) => JSON.parse(line))
  expect(results.map(({ configuration, constants, distinct }) => [configuration, constants.step, distinct])).toEqual([
    ["eager", 2, 6],
    ["lazy", 2, 9],
    ["late", 2, 5_751],
    ["unused-large", undefined, 6_001],
    ["replaced", 2, 11],
  ])
})

it.each([
  ["check", `${file}/unused`],
  ["explore", `${file}/unused`, "--no-open"],
  ["judge", "package.json", "--as", `${file}/unused`],
])("%s rejects a setting that the named row does not use", async (...words) => {
  const { status, stderr } = await run(...words, "--set", "step=2")
  expect(stderr).toContain("steps/unused does not use step")
  expect(status).toBe(2)
})

it("resumes a checkpoint that was written with an unused setting", async () => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  await touchstone("check", `${file}/unused`, "--set", "limit=20", "--checkpoint", folder, "--max-states", "5")
  const search = join(folder, "search.json")
  writeFileSync(search, readFileSync(search, "utf8").replace(`"--set limit"`, `"--set step": "2", $&`))
  const { status, stderr, stdout } = await touchstone("resume", folder)
  expect(stderr).toContain("steps/unused does not use step")
  expect(stdout).toContain("steps/unused with limit=20\n")
  expect(status).toBe(0)
})

it.each([["explore", file, "--no-open"], ["judge", "package.json", "--as", file]])(
  "%s offers names that it accepts",
  async (...words) => expect((await run(...words)).stderr).toContain(`: ${file}/steps/eager, `),
)
