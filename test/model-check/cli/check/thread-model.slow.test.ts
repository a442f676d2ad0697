import { execFileSync } from "node:child_process"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, expect, it } from "vitest"
import { env, root } from "../../touchstone.ts"

const folder = mkdtempSync(join(tmpdir(), "touchstone-thread-model-"))
afterAll(() => rmSync(folder, { recursive: true }))

const file = join(folder, "model.ts")
const write = (bound: number) =>
  writeFileSync(
    file,
    `import { Schema } from "${root}node_modules/effect/dist/index.js"
    import { variables } from "${root}src/index.ts"
    const bound = ${bound}
    const { action, model } = variables({ n: Schema.Int })
    export const counter = model({ name: "counter", initial: { n: 0 }, actions: { up: action((s) => s.n < bound && { n: s.n + 1 }) }, properties: {} })`,
  )

/**
 * Loads the file in a child process, as a search thread would with these digests. Returns the model's name or the
 * error.
 */
const loaded = (texts: unknown): { readonly name?: string; readonly texts?: unknown; readonly reason?: string } => {
  const program = `
    import { loadedTexts } from "./model-check/cli/load/module-loader.ts"
    import { load } from "./model-check/cli/check/thread-model.ts"
    const position = { targets: [${JSON.stringify(file)}], set: {}, all: false, position: 0 }
    await load({ ...position, texts: new Map(${JSON.stringify(texts)}) })
      .then(({ name }) => ({ name, texts: [...loadedTexts] }), ({ message }) => ({ reason: message }))
      .then((said) => console.log(JSON.stringify(said)))`
  return JSON.parse(
    execFileSync(process.execPath, ["--input-type=module", "--eval", program], { cwd: root, env, encoding: "utf8" }),
  )
}

it("rejects a file that has changed since the check started", () => {
  write(3)
  const { name, texts } = loaded([])
  expect(name).toBe("counter")
  expect(loaded(texts).name).toBe("counter")
  write(4)
  expect(loaded(texts)).toEqual({ reason: `${file} has changed since the check started` })
})
