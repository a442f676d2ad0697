/**
 * Lets Node's own `import` load TypeScript with an `enum` or a parameter property. It serves the threads and processes
 * that Touchstone starts, which the compiler of the user's test runner does not reach.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import module, { type LoadFnOutput, type LoadHookSync } from "node:module"
import { fileURLToPath } from "node:url"
import { isModule } from "./module-format.ts"
import { compiled, needsTransform } from "./type-stripping.ts"

/** Node compiles no TypeScript of a package either. */
const USER_TYPESCRIPT = /^file:(?!.*\/node_modules\/).*\.[cm]?ts(?:\?|$)/

const load: LoadHookSync = (url, context, next) => {
  if (!USER_TYPESCRIPT.test(url)) return next(url, context)
  let loaded: LoadFnOutput | undefined
  try {
    loaded = next(url, context)
    // Another hook, such as that of tsx, has compiled the file.
    if (loaded.format?.endsWith("typescript") !== true) return loaded
  } catch (error) {
    // If package.json has no type, Node compiles the file to find its format.
    if (!needsTransform(error)) throw error
  }
  const path = fileURLToPath(url)
  const source = compiled(path, readFileSync(path, "utf8"))
  const format = /^(\w+)-/.exec(loaded?.format ?? "")?.[1] ?? (isModule(source) ? "module" : "commonjs")
  return { format, source, shortCircuit: true }
}

/** Applies to all later imports of this thread. */
export const registerTransformHook = (): void => {
  // Bun and Deno compile all of TypeScript themselves.
  if ("bun" in process.versions || "deno" in process.versions) return
  module.registerHooks({ load })
  module.setSourceMapsSupport(true, { generatedCode: true, nodeModules: false })
}
