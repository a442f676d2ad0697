/**
 * Detects reads of a clock or a random source while a model is loading. Each thread and runner loads the model
 * separately, so such a read could give them different models, and their combined search could miss a violation.
 *
 * @module
 */
import { isBuiltInScript } from "./built-in.ts"

/** How many frames of the stack are searched for the user's code. */
const FRAMES = 30

const EFFECT = /[/\\]node_modules[/\\]effect[/\\]/

/**
 * The file and line of the user code that is now reading a clock or a random source; `undefined` if the read is not the
 * user's. Effect's own reads, for spans and hash codes, are ignored.
 */
const userLocation = (): string | undefined => {
  const { getCallSites } = globalThis.process.getBuiltinModule("node:util")
  const frames = getCallSites(FRAMES).filter(({ scriptName }) => scriptName !== "" && scriptName !== import.meta.url)
  const isInternal = (script: string) => script.startsWith("node:") || isBuiltInScript(script)
  const caller = frames[0]?.scriptName ?? "node:"
  if (isInternal(caller) || (EFFECT.test(caller) && !/(random|datetime)\.js$/i.test(caller))) return undefined
  const user = frames.find(({ scriptName }) => !isInternal(scriptName) && !scriptName.includes("node_modules"))
  return user && `${user.scriptName.replace(/^.*[/\\]|\?.*/g, "")}:${user.lineNumber}`
}

/**
 * Watches the clocks and random sources of this thread. They keep working as usual.
 *
 * @returns a function that stops watching, and describes the first use: `calls Math.random() in model.ts:3`.
 */
export const watchNondeterminism = (): () => string | undefined => {
  const { crypto, performance, process } = globalThis
  const { syncBuiltinESMExports } = process.getBuiltinModule("node:module")
  let first: string | undefined
  let isWatching = true
  const notice = (source: string): void => {
    const location = isWatching && first === undefined ? userLocation() : undefined
    if (location !== undefined) first = `calls ${source}() in ${location}`
  }
  const sources: ReadonlyArray<readonly [prefix: string, owner: any, names: ReadonlyArray<string>]> = [
    ["Math.", Math, ["random"]],
    ["Date.", Date, ["now"]],
    ["", globalThis, ["Date"]],
    ["performance.", performance, ["now"]],
    ["process.hrtime.", process.hrtime, ["bigint"]],
    ["process.", process, ["hrtime", "uptime"]],
    ["crypto.", crypto, ["getRandomValues", "randomUUID"]],
    ["crypto.", process.getBuiltinModule("node:crypto"), ["randomBytes", "randomFillSync", "randomInt", "randomUUID"]],
  ]
  const restores = sources.flatMap(([prefix, owner, names]) =>
    names.map((name) => {
      const [original, isOwn] = [owner[name] as Function, Object.hasOwn(owner, name)]
      owner[name] = new Proxy(original, {
        apply: (target, self, args) => {
          notice(prefix + name)
          return Reflect.apply(target, self, args)
        },
        construct: (target, args, derived) => {
          if (args.length === 0) notice(`new ${name}`)
          return Reflect.construct(target, args, derived)
        },
      })
      return () => isOwn ? Reflect.set(owner, name, original) : Reflect.deleteProperty(owner, name)
    })
  )
  syncBuiltinESMExports()
  return () => {
    isWatching = false
    for (const restore of restores) restore()
    syncBuiltinESMExports()
    return first
  }
}
