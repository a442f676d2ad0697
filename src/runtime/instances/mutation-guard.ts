/**
 * Rejects a step whose handler changes its state in place. The log stores the difference between two states, so it would
 * miss that change, and all instances share the initial state.
 *
 * Freezing the state would protect no `Map` or `Set`, and code outside strict mode would lose its writes without an
 * error. So the contents of the state are listed before the call, and compared afterwards. That takes time in proportion
 * to the state, except for the objects and arrays that the program itself has frozen, which are listed only once.
 *
 * @module
 */
import { Cause, Option, Result, Schema } from "effect"
import { invalid } from "../../model/validation/definition.ts"
import { contentsOf as hiddenContentsOf } from "../../model/values/contents.ts"
import { isObject, isPlain } from "../../model/values/plain.ts"
import { handlerName } from "../../system/process/discarded-commands.ts"
import type { AnyProcess, Event, LocalState } from "../../system/process/process.ts"

/** The contents of a container at one time, with its keys, and a function that puts them back. */
interface Contents {
  readonly values: ReadonlyArray<unknown>
  readonly restore: () => void
}

/** The keys of the fields that hold an object's data. An instance of another class may fill a cache when it is read. */
const dataKeysOf = (value: object): ReadonlyArray<string> | undefined => {
  if (isPlain(value) || Option.isOption(value) || Result.isResult(value) || Cause.isReason(value)) {
    return Object.keys(value)
  }
  const { constructor } = value
  if (!Schema.isSchema(constructor) || !("fields" in constructor)) return undefined
  return Object.keys(constructor.fields as object).filter((key) => Object.hasOwn(value, key))
}

const contentsOf = (value: object): Contents | undefined => {
  if (Array.isArray(value)) {
    const values = value.slice()
    const restore = (): void => {
      value.length = values.length
      Object.assign(value, values)
    }
    return { values, restore }
  }
  if (value instanceof Set) {
    const values = [...value]
    const restore = (): void => {
      value.clear()
      for (const member of values) value.add(member)
    }
    return { values, restore }
  }
  if (value instanceof Map) {
    const entries = [...value]
    const restore = (): void => {
      value.clear()
      for (const [key, entry] of entries) value.set(key, entry)
    }
    return { values: entries.flat(), restore }
  }
  if (value instanceof Date) {
    const time = value.getTime()
    return { values: [time], restore: () => value.setTime(time) }
  }
  if (value instanceof Uint8Array) {
    const values = Array.from(value)
    return { values, restore: () => value.set(values) }
  }
  const keys = dataKeysOf(value)
  if (keys === undefined) return undefined
  // A derived field may be expensive, so no getter is called.
  const properties = keys.map((key) => Object.getOwnPropertyDescriptor(value, key)!)
  const values = properties.map((property) => property.value).concat(keys)
  const restore = (): void => {
    for (const key of dataKeysOf(value)!) Reflect.deleteProperty(value, key)
    keys.forEach((key, at) => Object.defineProperty(value, key, properties[at]))
  }
  return { values, restore }
}

/** The objects that are frozen at every depth. */
const constants = new WeakSet<object>()

const isConstant = (value: unknown): boolean => !isObject(value) || constants.has(value)

/** Freezing protects only properties, and not the contents of a `Map`, a `Set`, a `Date` or bytes. */
const isProtected = (container: object): boolean =>
  Object.isFrozen(container) && (Array.isArray(container) || isPlain(container))

/** The containers of a state that a handler could change. */
const containersOf = (state: LocalState): ReadonlyArray<readonly [container: object, contents: Contents]> => {
  const containers: Array<readonly [object, Contents]> = []
  const frozen: Array<readonly [object, Contents]> = []
  const reached = new Set<object>([state])
  for (const container of reached) {
    const contents = contentsOf(container)
    // A `Chunk`, a `HashMap` and the like cannot change, but their elements can.
    const parts = contents?.values ?? [hiddenContentsOf(container)?.data]
    for (const part of parts) if (!isConstant(part)) reached.add(part as object)
    if (contents !== undefined) (isProtected(container) ? frozen : containers).push([container, contents])
  }
  // In reverse, the parts come before their container. One with a shared part may have to wait for a later call.
  for (const [container, { values }] of frozen.toReversed()) if (values.every(isConstant)) constants.add(container)
  return containers
}

/** Undoes every change in place, and returns whether there was one. */
const undoChanges = (containers: ReturnType<typeof containersOf>): boolean => {
  let hasChanged = false
  for (const [container, { restore, values }] of containers) {
    const current = contentsOf(container)?.values
    if (current?.length === values.length && values.every((value, at) => Object.is(value, current[at]))) continue
    hasChanged = true
    restore()
  }
  return hasChanged
}

const isShipped = (process: AnyProcess): boolean =>
  (["receive", "timers", "inputs"] as const).every((kind) => {
    const names = process.shipped?.[kind]
    return names !== undefined && Object.keys(process[kind]).every((name) => names.includes(name))
  })

/** Calls the handler of an event. If that changes the state in place, the change is undone, and the call throws. */
export type MutationGuard = <A>(state: LocalState, event: Event, call: () => A) => A

/** The guard of a process. A shipped process needs none, since its suite has checked it. */
export const mutationGuard = (name: string, process: AnyProcess): MutationGuard => {
  if (isShipped(process)) return (_state, _event, call) => call()
  return (state, event, call) => {
    const containers = containersOf(state)
    let reaction: ReturnType<typeof call>
    try {
      reaction = call()
    } catch (error) {
      undoChanges(containers)
      throw error
    }
    if (undoChanges(containers)) {
      throw invalid(
        `the handler ${handlerName(event)} of ${name} changes its state in place, which the log would miss; ` +
          "pass a changed copy to next, such as { ...state, items: [...state.items, item] }",
      )
    }
    return reaction
  }
}
