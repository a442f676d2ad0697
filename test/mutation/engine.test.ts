import { existsSync } from "node:fs"
import { stripTypeScriptTypes } from "node:module"
import { expect, it } from "vitest"
import { slow } from "../support/slow.ts"
import { engineMutants } from "./engine-mutants.ts"
import { changeOf, testsOf } from "./engine.ts"
import { ROOT } from "./root.ts"

slow("applies every engine mutant, and the result parses", () => {
  for (const mutant of engineMutants) {
    const { file, text } = changeOf(mutant)
    expect(() => stripTypeScriptTypes(text), `${mutant.name}: ${file}`).not.toThrow()
  }
  expect(new Set(engineMutants.map(({ name }) => name)).size).toBe(engineMutants.length)
})

it("runs only existing test files, since a missing one would kill every mutant", () => {
  expect([...new Set(engineMutants.flatMap(testsOf))].filter((test) => !existsSync(ROOT + test))).toEqual([])
})

it("rejects a mutant whose target text no longer exists", () => {
  const gone = { name: "gone", file: "slice.ts", from: "absent text", to: "" }
  expect(() => changeOf(gone)).toThrow("gone: model-check/engine/slice.ts must have this once: absent text")
})
