import { readFileSync } from "node:fs"
import { expect, it } from "vitest"

const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8")

it("docs/case-studies.md names the versions that are tested", () => {
  const page = read("../../../docs/case-studies.md")
  const tested = Object.entries<string>({
    ...JSON.parse(read("package.json")).dependencies,
    effect: JSON.parse(read("../../../package.json")).devDependencies.effect,
  }).map(([name, version]) => version.startsWith("npm:") ? version.slice("npm:".length) : `${name}@${version}`)
  const named = Array.from(
    page.matchAll(/npmjs\.com\/package\/(\S+)\/v\/([\w.-]+)\)/g),
    ([, name, version]) => [name, version],
  )
  expect(named).toHaveLength(7)
  for (const [name, version] of named) {
    expect(tested).toContain(`${name}@${version}`)
    expect(page).toContain(` ${version}](https://www.npmjs.com/package/${name}/v/${version})`)
  }
})

it("docs/case-studies.md names the affected and fixed versions that are simulated", () => {
  const rows = read("../../../docs/case-studies.md").matchAll(
    /^\| `([\w-]+)` \| [^|]* \| ([\d.]+) \| ([\d.]+) \|/gm,
  )
  const named = Array.from(rows).flatMap(([, name, affected, fixed]) => [
    [`${name}-affected`, `npm:${name}@${affected}`],
    [`${name}-fixed`, `npm:${name}@${fixed}`],
  ])
  const tested = Object.entries(JSON.parse(read("package.json")).dependencies)
  expect(Object.fromEntries(tested.filter(([name]) => /-(affected|fixed)$/.test(name)))).toEqual(
    Object.fromEntries(named),
  )
})
