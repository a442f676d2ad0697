/**
 * Sibling folders import each other in one direction only, so they can be read in order. dependency-cruiser finds the
 * cycles between files; its folder rules do not count the imports of a subfolder as those of its parent.
 *
 * @module
 */
import { globSync, readFileSync } from "node:fs"
import { posix } from "node:path"
import { expect, it } from "vitest"

type Import = readonly [from: string, to: string]

const ROOT = new URL("../../", import.meta.url)

const importsIn = (file: string): ReadonlyArray<Import> =>
  Array.from(
    readFileSync(new URL(file, ROOT), "utf8").matchAll(/(?:^(?:import|export|\}) [^"\n]*|\bimport\()"(\.[^"]+)"/gm),
    ([, specifier]) => [file, posix.join(posix.dirname(file), specifier)],
  )

/** The sibling folders that an import leads from and to. There are none if a file lies directly in their parent. */
const siblingsOf = (files: Import): ReadonlyArray<string> | undefined => {
  const paths = files.map((file) => file.split("/"))
  const length = paths[0].findIndex((name, at) => name !== paths[1][at]) + 1
  return paths.every((path) => path.length > length) ? paths.map((path) => path.slice(0, length).join("/")) : undefined
}

/** For each edge on a cycle of sibling folders, one of its imports. */
const cyclic = (imports: ReadonlyArray<Import>): ReadonlyArray<string> => {
  const edges = new Map<string, Map<string, Import>>()
  for (const one of imports) {
    const [from, to] = siblingsOf(one) ?? []
    if (from !== undefined) edges.set(from, (edges.get(from) ?? new Map()).set(to, one))
  }
  const reachableFrom = (start: string): ReadonlySet<string> => {
    const reached = new Set([start])
    for (const folder of reached) for (const next of edges.get(folder)?.keys() ?? []) reached.add(next)
    return reached
  }
  return [...edges].flatMap(([from, targets]) =>
    [...targets].filter(([to]) => reachableFrom(to).has(from)).map(([, files]) => files.join(" imports "))
  )
}

const imports = globSync("{src,spec,model-check,docs/generator}/**/*.ts", { cwd: ROOT })
  .flatMap((file) => importsIn(file.replaceAll("\\", "/")))

it("finds no cycle of imports between sibling folders", () => {
  expect(cyclic(imports)).toEqual([])
})

it.each<Import>([
  ["src/model/values/show.ts", "src/model/variables/slot.ts"],
  // Through a third folder.
  ["src/model/values/show.ts", "src/model/properties/property.ts"],
  // From a subfolder.
  ["model-check/engine/state/layout.ts", "model-check/cli/check/checking.ts"],
])("finds the cycle if %s imports %s", (from, to) => {
  expect(cyclic([...imports, [from, to]])).toContain(`${from} imports ${to}`)
})
