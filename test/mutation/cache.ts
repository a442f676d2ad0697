/**
 * A disk cache of results, keyed by a hash of their inputs.
 *
 * @module
 */
import { createHash } from "node:crypto"
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs"
import { dirname, join } from "node:path"
import ts from "typescript"
import { ROOT } from "./root.ts"

const FOLDER = join(ROOT, "node_modules/.cache/touchstone-mutation")

/** A hash of texts. */
export const hashOf = (texts: Iterable<string>): string => {
  const hash = createHash("sha256")
  // Length prefixes make the encoding injective.
  for (const text of texts) hash.update(`${text.length}:`).update(text)
  return hash.digest("hex").slice(0, 32)
}

/** The contents of a file. */
export const textOf = (file: string): string => readFileSync(ROOT + file, "utf8")

const codes = new Map<string, string>()

/** The code of a file without comments and types, which do not affect its behaviour. */
export const codeOf = (file: string): string => {
  const known = codes.get(file)
  if (known !== undefined) return known
  const { outputText } = ts.transpileModule(textOf(file), {
    compilerOptions: {
      module: ts.ModuleKind.ESNext,
      removeComments: true,
      target: ts.ScriptTarget.ESNext,
      verbatimModuleSyntax: true,
    },
  })
  codes.set(file, outputText)
  return outputText
}

const fileOf = (key: string): string => join(FOLDER, key.slice(0, 2), `${key.slice(2)}.json`)

/** The cached value for a key, boxed to distinguish an empty value from a miss. */
export const readCache = <A>(key: string): { readonly value: A } | undefined =>
  existsSync(fileOf(key)) ? JSON.parse(readFileSync(fileOf(key), "utf8")) as { readonly value: A } : undefined

/** Caches a value, and returns it. */
export const writeCache = <A>(key: string, value: A): A => {
  const file = fileOf(key)
  mkdirSync(dirname(file), { recursive: true })
  // Write atomically, so that readers never see a partial file.
  writeFileSync(`${file}.${process.pid}`, JSON.stringify({ value }))
  renameSync(`${file}.${process.pid}`, file)
  return value
}
