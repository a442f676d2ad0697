/**
 * Gives a program the files of its project that a package loads, as an ORM does with a glob of entities, or a framework
 * with a folder of routes. Node would evaluate them once, apart from the program's own copies.
 *
 * @module
 */
import type NodeModule from "node:module"
import { isAbsolute } from "node:path"
import { fileURLToPath, pathToFileURL } from "node:url"
import { currentActor, outside } from "../actor.ts"
import { isExternal, resolve } from "../loader/resolution.ts"
import { type Program, programOf } from "../program.ts"
import { type Interception, realProcess } from "./interception.ts"

/** Under Jest, an import of this module would give a copy. */
const nodeModule: typeof NodeModule = realProcess.getBuiltinModule("node:module")

const IMPORT = Symbol.for("touchstone.importIntoProgram")

const runningModules = (): Program["modules"] => {
  const actor = currentActor()
  return actor && programOf(actor)?.modules
}

/**
 * A module that exports `then` decides the result of `import()` anew for each call. So one such module stands for a
 * file in all executions, and keeps none of their programs in memory.
 */
const standInFor = (path: string): string => {
  const call = `process[Symbol.for("${IMPORT.description}")](${JSON.stringify(path)})`
  return `data:text/javascript,${encodeURIComponent(`export const then = (...args) => ${call}.then(...args)`)}`
}

const resolveImport: NodeModule.ResolveHookSync = (specifier, context, next) => {
  const { conditions, parentURL = "" } = context
  const path = specifier.startsWith("file:") ? fileURLToPath(specifier) : specifier
  const isByPackage = conditions.includes?.("import") && parentURL.includes("/node_modules/")
  const isOwn = isByPackage && isAbsolute(path) && !isExternal(path) && /\.[cm]?[jt]sx?$/.test(path)
  return isOwn && runningModules() ? { url: standInFor(path), shortCircuit: true } : next(specifier, context)
}

/** Intercepts `import()` in packages until the returned function is called. A hook slows all imports of the process. */
export const interceptImports = (): () => void => {
  const load = (path: string): Promise<unknown> =>
    runningModules()!.import(resolve(path, pathToFileURL(path).href, "require"), "node")
  Reflect.defineProperty(realProcess, IMPORT, { value: load })
  const hooks = nodeModule.registerHooks({ resolve: resolveImport })
  return () => hooks.deregister()
}

/** Intercepts `require` in packages. As always, another package is evaluated outside the simulation. */
export const interceptRequire = (interception: Interception): void =>
  interception.substitute(nodeModule.prototype, "require", (actor, [path], original) => {
    const modules = programOf(actor)?.modules
    if (modules === undefined) return original(path)
    if (typeof path !== "string" || !isAbsolute(path) || isExternal(path)) return outside(() => original(path))
    return modules.require(resolve(path, pathToFileURL(path).href, "require"))
  })
