/**
 * Projects on disk, for `world.load`.
 *
 * @module
 */
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { dirname, join } from "node:path"
import { pathToFileURL } from "node:url"
import { onTestFinished } from "vitest"
import { simulate } from "../../../model-check/simulation/index.ts"

/** The contents of each file. An object is written as JSON. */
export type Files = { readonly [path: string]: string | object }

/** Writes files for the running test, and returns the URL of the first. */
export const project = (files: Files): URL => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "touchstone project ")))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  for (const [path, contents] of Object.entries({ "package.json": { type: "module" }, ...files })) {
    mkdirSync(dirname(join(folder, path)), { recursive: true })
    writeFileSync(join(folder, path), typeof contents === "string" ? contents : JSON.stringify(contents))
  }
  return pathToFileURL(join(folder, Object.keys(files)[0]))
}

/** The export `result` of a module, in each of two programs. */
export const resultsOf = async (url: URL): Promise<Array<unknown>> => {
  const results: Array<unknown> = []
  await simulate(async (world) => {
    for (const _ of [1, 2]) results.push(await (await world.load(url)).result)
    world.process("a", () => {})
  })
  return results.slice(0, 2)
}
