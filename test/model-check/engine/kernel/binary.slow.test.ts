import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { ABI, abiModule, BINARY, kernelModule } from "../../../../model-check/engine/kernel/build.ts"
import { ROOT } from "../../../mutation/root.ts"

it("has the constants and structs that the engine has", () => {
  expect(readFileSync(ROOT + ABI, "utf8")).toBe(abiModule())
})

it("matches the output of `npm run build:kernel`", () => {
  expect(readFileSync(ROOT + BINARY, "utf8")).toBe(kernelModule())
})
