import { mkdtempSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { expect, it } from "vitest"
import { start, touchstone } from "../../touchstone.ts"

it("reruns when an imported file changes, and reports the differences", async () => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
  const [limit, file] = [join(folder, "limit.ts"), join(folder, "counter.ts")]
  writeFileSync(limit, "export const limit: number = 5\n")
  writeFileSync(
    file,
    [
      `import { Schema } from "effect"`,
      `import { range, variables } from "touchstone"`,
      `import { limit } from "./limit.ts"`,
      `const { action, always, model } = variables({ n: Schema.Literals(range(0, 5)) })`,
      `const actions = { increment: action((s) => s.n < 4 && { n: s.n + 1 }) }`,
      `export const counter = model({ name: "counter", initial: { n: 0 }, actions, properties: {`,
      `  low: always((s) => s.n < limit),`,
      `} })`,
    ].join("\n"),
  )
  const { child, run } = start("check", file, "--watch")
  let output = ""
  const waitFor = (what: string): Promise<void> =>
    new Promise((resolve) => {
      const listen = (): void => {
        if (output.includes(what)) resolve()
        else setTimeout(listen, 50)
      }
      listen()
    })
  child.stderr?.on("data", (text) => output += String(text))
  await waitFor("waiting for changes")
  output = ""
  writeFileSync(limit, "export const limit: number = 2\n")
  await waitFor("waiting for changes")
  expect(output).toContain("counter.ts/counter: holds → violated (low, 2 steps)\n")
  output = ""
  writeFileSync(limit, "export const limit: number =\n")
  await waitFor("waiting for changes")
  expect(output).toMatch(/limit.ts:1: Expression expected\n/)
  expect(output).not.toContain("gone")
  output = ""
  writeFileSync(limit, "export const limit: number = 3\n")
  await waitFor("waiting for changes")
  expect(output).toContain("counter.ts/counter: violated (low, 2 steps) → violated (low, 3 steps)\n")
  child.kill("SIGINT")
  expect(await run).toMatchObject({ status: 1 })
}, 300_000)

it("rejects --watch without a user file", async () => {
  const { status, stderr } = await touchstone("check", "consensus", "--watch")
  expect(status).toBe(2)
  expect(stderr).toBe("touchstone: --watch requires a model file to watch; name one\n")
})
