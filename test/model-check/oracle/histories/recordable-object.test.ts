import { readFileSync } from "node:fs"
import { join } from "node:path"
import { expect, it } from "vitest"
import * as oracle from "../../../../model-check/oracle/index.ts"
import { operationSchemasOf } from "../../../../src/history/operation-schemas.ts"
import { register } from "../../../../src/index.ts"
import { root } from "../../touchstone.ts"

const guide = readFileSync(join(root, "docs/file-formats.md"), "utf8")
const exported: { readonly [name: string]: any } = { ...oracle, register }
const required: { readonly [as: string]: unknown } = { bank: {}, semaphore: 1, "atomic-commit": ["db"] }

it.each(Object.entries(oracle.recordableObjects))("the guide names the function for --as %s", (as, { operations }) => {
  const row = new RegExp(`^\\| \`${as}\`(?: \\(\`(.+?)\`\\))? \\|`, "m").exec(guide)
  expect(row).not.toBeNull()
  const [name, inner] = row?.[1]?.match(/\w+/g) ?? [as.replaceAll(/-(.)/g, (_, first: string) => first.toUpperCase())]
  const object = inner === undefined
    ? exported[name](required[as])
    : exported[name](exported[inner](), { milliseconds: 1 })
  expect(Object.keys(operationSchemasOf(object)?.operations ?? {})).toEqual(Object.keys(operations))
})
