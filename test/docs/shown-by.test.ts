import { globSync, readFileSync } from "node:fs"
import { basename, dirname } from "node:path"
import { describe, expect, it } from "vitest"
import { suites } from "../../model-check/suites/index.ts"

const configurations = new Set(
  suites.flatMap(({ configurations, name: suite }) => configurations.map(({ name }) => `${suite}/${name}`)),
)

/** The configurations in the `shown by` columns of a page's tables. */
const shownBy = (page: string): ReadonlyArray<string> =>
  Array.from(page.matchAll(/^ \* \|.*\| shown by \|\n \* \|[-|]+\n((?: \* \|.*\n)+)/gm)).flatMap(([, rows = ""]) =>
    rows.trimEnd().split("\n").flatMap((row) =>
      Array.from((row.split(" | ").at(-1) as string).matchAll(/`([^`]+)`/g), ([, name]) => name)
    )
  )

const pages = globSync("src/{balance,commit,consensus,lock,replication,service}/*.ts").toSorted().flatMap((path) => {
  const names = shownBy(readFileSync(path, "utf8"))
  return names.length === 0 ? [] : [{ path, names }]
})

describe("the configurations that pages cite as evidence", () => {
  it("appear on most pages", () => {
    expect(pages.length).toBeGreaterThan(20)
  })

  it.each(pages)("exist: $path", ({ names, path }) => {
    const family = basename(dirname(path))
    const unknown = names.filter((name) =>
      !configurations.has(`${family}/${basename(path, ".ts")}/${name}`) && !configurations.has(`${family}/${name}`)
    )
    expect(unknown).toEqual([])
  })
})
