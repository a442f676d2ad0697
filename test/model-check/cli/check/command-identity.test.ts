import { Effect } from "effect"
import { mkdtempSync, rmSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"
import { afterAll, beforeEach, describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { commandIdentity, propertiesAddedSince } from "../../../../model-check/cli/check/command-identity.ts"
import { loadedFiles } from "../../../../model-check/cli/load/module-loader.ts"
import type { Selected } from "../../../../model-check/cli/load/selection.ts"
import { withoutProperties } from "../../../../model-check/suite-definition/witness.ts"
import { variables } from "../../../../src/index.ts"

const { action, always, deadlockFree, model } = variables({ at: [0, 1] })
const toggle = model({
  name: "toggle",
  initial: { at: 0 },
  actions: { flip: action((s) => ({ at: s.at === 0 ? 1 : 0 })) },
  properties: { stored: always((s) => s.at < 2), builtIn: deadlockFree(), own: always((s) => s.at >= 0) },
})
const selected = { suite: "mine.ts", configuration: "toggle", model: toggle } as unknown as Selected

describe("a checkpoint of a user's file whose model has gained properties", () => {
  const project = mkdtempSync(join(tmpdir(), "touchstone-identity-"))
  const [file, folder] = [join(project, "mine.ts"), join(project, "checkpoint")]
  afterAll(() => rmSync(project, { recursive: true }))

  beforeEach(async () => {
    writeFileSync(file, "// unchanged\n")
    // Other test files in this process have loaded files, and deleted them since.
    loadedFiles.clear()
    loadedFiles.add(file)
    const checkpoint = { folder, given: commandIdentity(selected, {}) }
    await Effect.runPromise(check(withoutProperties(toggle, ["builtIn", "own"]), { checkpoint, maxDepth: 1 }))
    return () => loadedFiles.delete(file)
  })

  it("resumes without Touchstone's new properties, but never without the user's", () => {
    expect(propertiesAddedSince(folder, selected)).toEqual(["builtIn"])
  })

  it("omits no property if the file was edited", () => {
    writeFileSync(file, "// edited\n")
    expect(propertiesAddedSince(folder, selected)).toEqual([])
  })
})
