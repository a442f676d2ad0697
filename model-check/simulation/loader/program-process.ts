/**
 * The `process` of a started program, which has an environment and arguments of its own.
 *
 * @module
 */
import { readFileSync } from "node:fs"
import { parseEnv } from "node:util"
import type { Invocation } from "../remote/program.ts"

/**
 * A copy of some variables that behaves like `process.env`.
 *
 * @param shared - receives the changes of `TZ`, since all programs have the same `Date`.
 */
export const copyOfEnvironment = (variables: NodeJS.ProcessEnv, shared: NodeJS.ProcessEnv): NodeJS.ProcessEnv => {
  const own = { ...variables }
  const nameOf = (key: string | symbol): string | symbol =>
    process.platform === "win32" && typeof key === "string"
      ? Object.keys(own).find((name) => name.toUpperCase() === key.toUpperCase()) ?? key
      : key
  const holdersOf = (key: string | symbol): Array<object> => key === "TZ" ? [own, shared] : [own]
  return new Proxy(own, {
    has: (_, key) => nameOf(key) in own,
    get: (_, key) => Reflect.get(own, nameOf(key)),
    set: (_, key, value) => holdersOf(key).every((holder) => Reflect.set(holder, nameOf(key), String(value))),
    deleteProperty: (_, key) => holdersOf(key).every((holder) => Reflect.deleteProperty(holder, nameOf(key))),
  })
}

/** The real `process`, except for what an invocation replaces. */
export const processOf = (invocation: Invocation): NodeJS.Process => {
  const loadEnvFile: NodeJS.Process["loadEnvFile"] = (path = ".env") => {
    for (const [name, value] of Object.entries(parseEnv(readFileSync(path, "utf8")))) invocation.env[name] ??= value
  }
  const holderOf = (key: PropertyKey): object => Object.hasOwn(invocation, key) ? invocation : process
  return new Proxy(process, {
    get: (_, key) => key === "loadEnvFile" ? loadEnvFile : Reflect.get(holderOf(key), key),
    set: (_, key, value) => Reflect.set(holderOf(key), key, value),
  })
}
