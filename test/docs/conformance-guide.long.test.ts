import { execFile } from "node:child_process"
import { globSync, readFileSync, writeFileSync } from "node:fs"
import { join } from "node:path"
import { promisify } from "node:util"
import { beforeAll, describe, expect, it } from "vitest"
import { install, pack } from "../package/packed-package.ts"

const guides = globSync("docs/conformance*.md")
  .map((path) => readFileSync(path, "utf8")).join("\n")
const examples = Array.from(
  guides.matchAll(/^```ts (\S+\.test\.ts)\n([^]*?)^```/gm),
  ([, file, code]) => [file, code] as const,
)

describe("the examples of the conformance kits, in an installed project", { timeout: 900_000 }, () => {
  let cwd: string
  beforeAll(async () => {
    cwd = await install((await pack()).tarball, "effect@4.2.0", "fast-check@5.0.1", "vitest@5.1.2")
  }, 900_000)

  it.each([
    ["node:test", ["--test", "--test-concurrency=1", "--test-reporter=tap"], `# pass ${examples.length}`],
    ["vitest", ["node_modules/vitest/vitest.mjs", "run", "--maxWorkers=1"], `${examples.length} passed`],
  ])("pass under %s", async (runner, args, summary) => {
    expect(examples.length).toBeGreaterThanOrEqual(7)
    for (const [file, code] of examples) writeFileSync(join(cwd, file), code.replace("node:test", runner))
    const { stdout } = await promisify(execFile)(process.execPath, args, { cwd })
    expect(stdout).toContain(summary)
  })
})
