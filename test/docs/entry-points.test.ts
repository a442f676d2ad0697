import { readFileSync } from "node:fs"
import { posix } from "node:path"
import { expect, it } from "vitest"
import { ENTRY_POINTS, groupOfEntryPoint } from "../../docs/generator/entry-points.ts"

const all = Object.values(ENTRY_POINTS).flat()

it("puts each entry point of the package into one group", () => {
  const exported = Object.keys(JSON.parse(readFileSync("package.json", "utf8")).exports)
    .filter((path) => path !== "./package.json").map((path) => posix.join("touchstone", path))
  expect(all.toSorted()).toEqual(exported.toSorted())
  expect(() => groupOfEntryPoint("touchstone/new")).toThrow("add touchstone/new to a group in")
})

it("has the same groups as the guide", () => {
  const [, section] = readFileSync("docs/command-line.md", "utf8").split("## Entry points")
  let group = ""
  const listed = Array.from(section.matchAll(/^\|([^|]*)\| (`touchstone[^|]*)\|/gm)).flatMap(([, task, cell]) => {
    group = task.trim() || group
    // A row abbreviates the siblings of its first entry point.
    const [first, ...siblings] = cell.match(/[\w/-]+/g)!
    return [first, ...siblings.map((name) => posix.dirname(first) + name)].map((name) => [name, group])
  })
  expect(Object.fromEntries(listed)).toEqual(Object.fromEntries(all.map((name) => [name, groupOfEntryPoint(name)])))
})
