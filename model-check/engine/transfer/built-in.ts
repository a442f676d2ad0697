/**
 * Distinguishes Touchstone's own functions from the user's. A model has both: the actions of a system, shipped
 * protocols and wrappers such as `implies` are built in, and their source text changes between versions.
 *
 * @module
 */

/** The path of the engine's folder, relative to the root of the package. */
const FOLDER = "model-check/engine/"

const pathOf = (script: string): string =>
  script.startsWith("file:") ? globalThis.process.getBuiltinModule("node:url").fileURLToPath(script) : script

/**
 * Whether a script, given by its path or URL, belongs to this package. The result is always false if the package has
 * been bundled, because its root cannot be located then.
 */
export const isBuiltInScript = (script: string): boolean => {
  const end = import.meta.url.lastIndexOf(FOLDER)
  if (end < 0) return false
  const [root, path] = [pathOf(import.meta.url.slice(0, end)), pathOf(script)]
  return path.startsWith(root) && /^(src|spec|model-check)[/\\]/.test(path.slice(root.length))
}

/** The name of a global variable that passes a function to the inspector, which can only evaluate expressions. */
const HANDLE = "$touchstoneFunction"

/**
 * A cache of the URL of each script, keyed by the inspector's script id. Listing the scripts takes tens of
 * milliseconds.
 */
const scripts = new Map<string, string>()

/**
 * Filters a list of functions, keeping those that Touchstone itself defines. It asks V8's inspector, since nothing else
 * knows where a function comes from. The inspector session is synchronous, stays in this thread, and opens no port.
 * Without an inspector, all functions count as the user's.
 */
export const builtInAmong = (functions: Iterable<Function>): ReadonlySet<Function> => {
  let session: import("node:inspector").Session
  try {
    session = new (globalThis.process.getBuiltinModule("node:inspector").Session)()
    session.connect()
  } catch {
    return new Set()
  }
  const post = (method: string, parameters: object = {}): any => {
    let response: unknown
    session.post(method, parameters, (_, result) => response = result)
    return response
  }
  // Get the global object of the main context, where the inspector evaluates. Jest runs this module in another context.
  const main: object = globalThis.process.getBuiltinModule("node:vm").runInThisContext("this")
  const isBuiltIn = (candidate: Function): boolean => {
    Reflect.set(main, HANDLE, candidate)
    const { objectId } = post("Runtime.evaluate", { expression: HANDLE }).result
    const { internalProperties = [] } = post("Runtime.getProperties", { objectId, ownProperties: true })
    const location = internalProperties.find(({ name }: { name: string }) => name === "[[FunctionLocation]]")
    // A native or bound function has no source location.
    if (location === undefined) return false
    const { scriptId } = location.value.value as { readonly scriptId: string }
    if (!scripts.has(scriptId)) {
      post("Debugger.enable")
      post("Debugger.disable")
    }
    return isBuiltInScript(scripts.get(scriptId) ?? "")
  }
  try {
    // Give up if the inspector does not respond synchronously, as on Bun and Deno.
    if (post("Runtime.evaluate", { expression: "0" }) === undefined) return new Set()
    session.on("Debugger.scriptParsed", ({ params }) => scripts.set(params.scriptId, params.url))
    return new Set([...new Set(functions)].filter(isBuiltIn))
  } finally {
    Reflect.deleteProperty(main, HANDLE)
    session.disconnect()
  }
}
