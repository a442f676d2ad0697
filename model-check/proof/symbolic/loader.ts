/**
 * Loads a second, rewritten copy of a module and of the modules that it imports. The copies have `?symbolic` in their
 * URLs, and leave the originals alone.
 *
 * @module
 */
import { type LoadHookSync, registerHooks, type ResolveHookSync, stripTypeScriptTypes } from "node:module"
import { extname } from "node:path"
import { fileURLToPath } from "node:url"
import { inlineSourceMap, withoutSourceMap } from "../../project/inline-source-map.ts"
import { replaceLibrary } from "./library.ts"
import { sourceLines, SYMBOLIC } from "./refusal.ts"
import { rewrite } from "./rewriter.ts"

/** The library runs from its sources or from `dist`. */
const EXTENSION = extname(fileURLToPath(import.meta.url))
const ROOT = new URL("../../../", import.meta.url).href
const own = (path: string): string => `${ROOT}${path}${EXTENSION}`

const MACHINES = [own("src/system/process/machine"), own("src/system/process/shipped-machine")]
const STAND_IN = own("model-check/proof/symbolic/machine")

/** The languages and the checker. Calling a function of theirs is an error, unless it is in one of `FOLLOWED`. */
const LIBRARY = /^(?:model-check\/(?!suites\/)|src\/(?:model|history|system|runtime)\/)/
const FOLLOWED: ReadonlySet<string> = new Set([
  STAND_IN,
  own("model-check/touchstone"),
  ...MACHINES,
  ...["process/process", "process/ticks", "process/back-off", "faults/budget", "composition/role"].map((name) =>
    own(`src/system/${name}`)
  ),
])

const withoutQuery = (url: string): string => url.replace(/[?#].*/, "")

const isRewritten = (url: string): boolean => {
  if (!/^file:.*\.m?[jt]s$/.test(url)) return false
  const path = url.startsWith(ROOT) ? url.slice(ROOT.length) : url
  return FOLLOWED.has(url) || !(LIBRARY.test(path) || /(?:^|\/)node_modules\//.test(path))
}

/** The numeric literals and the rewritten imports of each rewritten module. */
const modules = new Map<string, { readonly literals: ReadonlyArray<number>; readonly imports: Array<string> }>()

const resolve: ResolveHookSync = (specifier, context, next) => {
  if (context.parentURL?.endsWith(SYMBOLIC) !== true) return next(specifier, context)
  const parentURL = withoutQuery(context.parentURL)
  const resolved = next(specifier, { ...context, parentURL })
  const url = withoutQuery(resolved.url)
  if (!isRewritten(url)) return resolved
  modules.get(parentURL)?.imports.push(url)
  return { ...resolved, url: `${MACHINES.includes(url) && parentURL !== STAND_IN ? STAND_IN : url}${SYMBOLIC}` }
}

/** The line of the source for each line of generated code, by its first token. Empty if the code has no source map. */
const linesInSource = (code: string): ReadonlyArray<number> => {
  const map = inlineSourceMap(code)
  return map === undefined ? [] : code.split("\n").map((text, line) => {
    const entry = map.findEntry(line, text.length - text.trimStart().length)
    return 1 + ("originalLine" in entry ? entry.originalLine : line)
  })
}

const load: LoadHookSync = (url, context, next) => {
  if (!url.endsWith(SYMBOLIC)) return next(url, context)
  const loaded = next(withoutQuery(url), context)
  // CommonJS stays as it is, so its functions cannot be called.
  if (loaded.format?.startsWith("module") !== true) return loaded
  const text = typeof loaded.source === "string" ? loaded.source : new TextDecoder().decode(loaded.source)
  const source = loaded.format === "module" ? text : stripTypeScriptTypes(text)
  // The source map of a JavaScript file describes another file.
  if (withoutQuery(url).endsWith("ts")) sourceLines.set(withoutQuery(url), linesInSource(source))
  const rewritten = rewrite(withoutSourceMap(source), withoutQuery(url), own("model-check/proof/symbolic/runtime"))
  modules.set(withoutQuery(url), { literals: rewritten.literals, imports: [] })
  return { format: "module", source: rewritten.source, shortCircuit: true }
}

const install = async (): Promise<void> => {
  registerHooks({ resolve, load })
  const paths = [
    "src/consensus/quorum-system",
    "src/service/returned-json",
    "src/service/saga/step",
    "src/system/process/process",
    "model-check/proof/symbolic/machine",
  ]
  replaceLibrary(Object.assign({}, ...await Promise.all(paths.map((path) => import(`${own(path)}${SYMBOLIC}`)))))
}

let installed: Promise<void> | undefined

/** Imports the rewritten copy of a module. */
export const importSymbolic = async (url: string): Promise<object> => {
  await (installed ??= install())
  return import(`${withoutQuery(url)}${SYMBOLIC}`)
}

/** The distinct numeric literals of a module that was imported so, and then of its imports, the nearest first. */
export const literalsOf = (url: string): ReadonlyArray<number> => {
  const reached = new Set([withoutQuery(url)])
  // Iteration includes the elements that it adds.
  for (const current of reached) for (const imported of modules.get(current)?.imports ?? []) reached.add(imported)
  return [...new Set([...reached].flatMap((current) => modules.get(current)?.literals ?? []))]
}
