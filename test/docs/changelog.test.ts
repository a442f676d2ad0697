import { readFileSync } from "node:fs"
import { describe, expect, it } from "vitest"
import { isBefore } from "../../src/model/shipped-rules.ts"

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8")

const TOOLS = [
  "Several tools",
  "Protocols and runtime",
  "Model checker",
  "Prover",
  "Simulation",
  "Kits",
  "Oracle",
  "Real clusters",
  "Package and documentation",
]

const sections = read("CHANGELOG.md").split(/^## \[/m).slice(1).map((text) => ({
  name: text.slice(0, text.indexOf("]")),
  body: text.slice(text.indexOf("\n")),
}))

describe("the changelog", () => {
  // npm treats two tarballs with one version as the same package, and keeps the code that it has cached.
  it("has unreleased changes only if the package's version is later than the last release", () => {
    const { version } = JSON.parse(read("package.json")) as { readonly version: string }
    const latest = sections.find(({ name }) => name !== "Unreleased")!
    const hasUnreleased = sections.some(({ body, name }) => name === "Unreleased" && /^- /m.test(body))
    expect(
      isBefore(latest.name, version) || (version === latest.name && !hasUnreleased),
      `${latest.name} is released, so raise the version in package.json`,
    ).toBe(true)
  })

  it.each(sections)("opens $name with a summary of at most ten lines, and groups its entries by tool", ({ body }) => {
    const [summary, ...groups] = body.split(/^### /m)
    expect(summary.trim()).not.toBe("")
    expect(summary.trim().split("\n").length).toBeLessThanOrEqual(10)
    const tools = groups.map((group) => group.split(/\r?\n/, 1)[0])
    expect(tools).toEqual(TOOLS.filter((tool) => tools.includes(tool)))
  })
})
