/**
 * The state that a program keeps outside its modules, which must not reach the next execution.
 *
 * @module
 */
import { currentActor, type Environment } from "../base/actor.ts"

const held = new WeakMap<Environment, ReadonlyArray<object>>()

/**
 * A reference that lasts as long as an execution. A package may keep a module forever, as an ORM does with a decorated
 * class, and that module must not keep the rest of its program through `require` or `globalThis`.
 */
export const heldBy = <A extends object>(environment: Environment, value: A): WeakRef<A> => {
  held.set(environment, [...held.get(environment) ?? [], value])
  return new WeakRef(value)
}

/** The global variables that running programs have added. */
const added = new Set<PropertyKey>()

/** A program's `globalThis`. A variable that it adds, as in `globalThis.db ??= connect()`, is hidden from other programs. */
export const globalObjectOf = (environment: Environment, ownProcess: NodeJS.Process): object => {
  const variables = heldBy(environment, new Map<PropertyKey, unknown>())
  const own = (): Map<PropertyKey, unknown> => variables.deref() ?? new Map()
  environment.teardown(() => {
    for (const key of own().keys()) if (added.delete(key)) Reflect.deleteProperty(globalThis, key)
  })
  return new Proxy(globalThis, {
    has: (target, key) => own().has(key) || (!added.has(key) && key in target),
    get: (target, key) => {
      if (key === "process") return ownProcess
      return own().has(key) || added.has(key) ? own().get(key) : Reflect.get(target, key)
    },
    set: (target, key, value) => {
      if (added.has(key) || !(key in target)) {
        own().set(key, value)
        added.add(key)
      }
      // Packages must see a polyfill.
      return Reflect.set(target, key, value)
    },
    deleteProperty: (target, key) => (own().delete(key), Reflect.deleteProperty(target, key)),
  })
}

const watched = new WeakSet<Environment>()

/** Removes an execution's listeners on `process` when it ends. A handler of SIGTERM would keep its whole program. */
export const releaseListeners = (environment: Environment): void => {
  if (watched.has(environment)) return
  watched.add(environment)
  const listeners: Array<readonly [string, (...args: Array<any>) => void]> = []
  const watch = (event: string, listener: () => void): void => {
    if (currentActor()?.environment === environment) listeners.push([event, listener])
  }
  process.on("newListener", watch)
  environment.teardown(() => {
    process.off("newListener", watch)
    for (const [event, listener] of listeners) process.off(event, listener)
  })
}
