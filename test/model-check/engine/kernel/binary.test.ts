import { readFileSync } from "node:fs"
import { expect, it } from "vitest"
import { BINARY, kernelModule } from "../../../../model-check/engine/kernel/build.ts"
import { ROOT } from "../../../mutation/root.ts"

it("is what `npm run build:kernel` makes of the sources", () => {
  expect(readFileSync(ROOT + BINARY, "utf8")).toBe(kernelModule())
}, 120_000)
