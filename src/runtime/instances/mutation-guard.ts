/**
 * Rejects a step whose handler changes its state in place. The log stores the difference between two states, so it would
 * miss that change, and all instances share the initial state.
 *
 * Freezing the state would protect no `Map` or `Set`, and code outside strict mode would lose its writes without an
 * error. So the contents of the state are listed before the call, and compared afterwards. That takes time in proportion
 * to the state, so a large one is compared only on some calls of each handler, and only near its root.
 *
 * @module
 */
import { Cause, Option, Result, Schema } from "effect"
import { invalid } from "../../model/validation/definition.ts"
import { contentsOf as hiddenContentsOf } from "../../model/values/contents.ts"
import { isObject, isPlain } from "../../model/values/plain.ts"
import { handlerName } from "../../system/process/discarded-commands.ts"
import type { AnyProcess, Event, LocalState } from "../../system/process/process.ts"

/** The number of values that a call may cost on average. A smaller state is compared on every call. */
const VALUES_PER_CALL = 1_000
/** The walk ends after this many values, so that it does not pause the node for long. */
const MAX_VALUES = 20_000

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
  const properties = keys.map((key) => [key, Object.getOwnPropertyDescriptor(value, key)!] as const)
  const values: Array<unknown> = []
  for (const [key, property] of properties) values.push(key, property.value)
  const restore = (): void => {
    for (const key of dataKeysOf(value)!) Reflect.deleteProperty(value, key)
    for (const [key, property] of properties) Object.defineProperty(value, key, property)
  }
  return { values, restore }
}

/** The containers of a state, breadth first, and the number of their values. */
const containersOf = (state: LocalState): readonly [containers: ReadonlyMap<object, Contents>, size: number] => {
  const containers = new Map<object, Contents>()
  const reached = new Set<object>([state])
  let size = 0
  for (const container of reached) {
    const contents = contentsOf(container)
    if (contents === undefined) {
      // A `Chunk`, a `HashMap` and the like cannot change, but their elements can.
      const data = hiddenContentsOf(container)?.data
      if (isObject(data)) reached.add(data)
      continue
    }
    containers.set(container, contents)
    size += contents.values.length
    if (size > MAX_VALUES) break
    for (const value of contents.values) if (isObject(value)) reached.add(value)
  }
  return [containers, size]
}

/** Undoes every change in place, and returns whether there was one. */
const undoChanges = (containers: ReadonlyMap<object, Contents>): boolean => {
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
  /** Per handler, the number of calls that pass unchecked, to make up for the cost of the last comparison. */
  const unchecked = new Map<string, number>()
  return (state, event, call) => {
    const handler = handlerName(event)
    const left = unchecked.get(handler) ?? 0
    if (left > 0) {
      unchecked.set(handler, left - 1)
      return call()
    }
    const [containers, size] = containersOf(state)
    let reaction: ReturnType<typeof call>
    try {
      reaction = call()
    } catch (error) {
      undoChanges(containers)
      throw error
    }
    if (undoChanges(containers)) {
      throw invalid(
        `the handler ${handler} of ${name} changes its state in place, which the log would miss; ` +
          "pass a changed copy to next, such as { ...state, items: [...state.items, item] }",
      )
    }
    unchecked.set(handler, Math.floor(size / VALUES_PER_CALL))
    return reaction
  }
}
