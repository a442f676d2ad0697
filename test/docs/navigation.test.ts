import { expect, it } from "vitest"
import { guidePath, GUIDES } from "../../docs/generator/navigation.ts"

it("gives each guide a page of its own", () => {
  const paths = Object.values(GUIDES).flat().map(({ file }) => guidePath(file))
  expect(paths).toEqual([...new Set(paths)])
})
