import { Effect } from "effect"
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { describe, expect, it, vi } from "vitest"
import { createProject } from "../../../../model-check/cli/init/new-project.ts"

/** The error message of `init`. */
const errorOf = (folder: string): Promise<string> =>
  Effect.runPromise(createProject(folder).pipe(Effect.flip, Effect.map(({ message }) => message)))

describe("touchstone init", () => {
  it("overwrites nothing", async () => {
    const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
    writeFileSync(join(folder, "tsconfig.json"), "{}")
    expect(await errorOf(folder)).toMatch(/tsconfig\.json already exists, so nothing was written/)
    expect(readdirSync(folder)).toEqual(["tsconfig.json"])
  })

  it("removes its files if npm is missing, and keeps the folder's own .gitignore", async () => {
    const folder = mkdtempSync(join(tmpdir(), "touchstone-"))
    writeFileSync(join(folder, ".gitignore"), "mine")
    vi.stubEnv("PATH", "")
    expect(await errorOf(folder)).toBe("npm could not pack Touchstone for the new folder: spawn npm ENOENT")
    vi.unstubAllEnvs()
    expect(readdirSync(folder)).toEqual([".gitignore"])
    expect(readFileSync(join(folder, ".gitignore"), "utf8")).toBe("mine")
  })
})
