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
import { Cause, Option, Result, Schema, Struct } from "effect"
import { invalid } from "../../model/validation/definition.ts"
import { contentsOf as hiddenContentsOf } from "../../model/values/contents.ts"
import { isObject, isPlain } from "../../model/values/plain.ts"
import { handlerName } from "../../system/process/discarded-commands.ts"
import { isUnchanged } from "../../system/process/earlier-process.ts"
import { type AnyProcess, type Event, fieldsOf, type LocalState } from "../../system/process/process.ts"

/** The keys of the fields that hold an object's data. An instance of another class may fill a cache when it is read. */
const dataKeysOf = (value: object): ReadonlyArray<string> | undefined => {
  if (isPlain(value) || Option.isOption(value) || Result.isResult(value) || Cause.isReason(value)) {
    return Object.keys(value)
  }
  const { constructor } = value
  if (!Schema.isSchema(constructor) || !("fields" in constructor)) return undefined
  return Object.keys(constructor.fields as object).filter((key) => Object.hasOwn(value, key))
}

/** Stands for a derived field. That may be expensive, so no getter is called. */
const DERIVED = Symbol("derived")

/**
 * Appends the contents of a container to a list, with each key before its value.
 *
 * @returns false if the object is no container that can be compared.
 */
const listContents = (container: object, list: Array<unknown>): boolean => {
  if (Array.isArray(container) || container instanceof Set || container instanceof Uint8Array) {
    for (const element of container) list.push(element)
  } else if (container instanceof Map) {
    container.forEach((value, key) => list.push(key, value))
  } else if (container instanceof Date) {
    list.push(container.getTime())
  } else {
    const keys = dataKeysOf(container)
    if (keys === undefined) return false
    for (const key of keys) {
      const property = Object.getOwnPropertyDescriptor(container, key)!
      list.push(key, property.get === undefined ? property.value : DERIVED)
    }
  }
  return true
}

/** Gives a container the contents that {@link listContents} has listed. */
const restore = (container: object, contents: ReadonlyArray<any>): void => {
  if (Array.isArray(container)) {
    container.length = contents.length
    Object.assign(container, contents)
  } else if (container instanceof Set) {
    container.clear()
    for (const member of contents) container.add(member)
  } else if (container instanceof Uint8Array) {
    container.set(contents)
  } else if (container instanceof Map) {
    container.clear()
    for (let at = 0; at < contents.length; at += 2) container.set(contents[at], contents[at + 1])
  } else if (container instanceof Date) {
    container.setTime(contents[0])
  } else {
    const properties = Object.getOwnPropertyDescriptors(container)
    for (const key of dataKeysOf(container)!) Reflect.deleteProperty(container, key)
    for (let at = 0; at < contents.length; at += 2) {
      const [key, value] = contents.slice(at, at + 2)
      const property = value === DERIVED ? properties[key] : { value, writable: true, enumerable: true }
      // A sealed object has kept its keys.
      Reflect.defineProperty(container, key, { ...property, configurable: !Object.hasOwn(container, key) })
    }
  }
}

/** The objects that are frozen at every depth. */
const constants = new WeakSet<object>()

const isConstant = (value: unknown): boolean => !isObject(value) || constants.has(value)

/** Freezing protects only properties, and not the contents of a `Map`, a `Set`, a `Date` or bytes. */
const isProtected = (container: object): boolean =>
  Object.isFrozen(container) && (Array.isArray(container) || isPlain(container))

/**
 * The containers that a handler could change, and their contents at one time. Those of container `i` run from
 * `starts[i]` to `starts[i + 1]`. One list for all is several times faster than one for each.
 */
interface Listing {
  readonly containers: ReadonlyArray<object>
  readonly starts: ReadonlyArray<number>
  readonly contents: ReadonlyArray<unknown>
}

const listingOf = (state: object): Listing => {
  const containers: Array<object> = []
  const starts = [0]
  const contents: Array<unknown> = []
  const frozen: Array<readonly [container: object, parts: ReadonlyArray<unknown>]> = []
  const reached = new Set([state])
  const reach = (part: unknown): unknown => isConstant(part) || reached.add(part as object)
  for (const container of reached) {
    const start = contents.length
    if (!listContents(container, contents)) {
      // A `Chunk`, a `HashMap` and the like cannot change, but their elements can.
      reach(hiddenContentsOf(container)?.data)
      continue
    }
    for (let at = start; at < contents.length; at++) reach(contents[at])
    if (isProtected(container)) {
      frozen.push([container, contents.splice(start)])
    } else {
      containers.push(container)
      starts.push(contents.length)
    }
  }
  // In reverse, the parts come before their container. One with a shared part may have to wait for a later call.
  for (const [container, parts] of frozen.toReversed()) if (parts.every(isConstant)) constants.add(container)
  return { containers, starts, contents }
}

/** Undoes every change in place, and returns whether there was one. */
const undoChanges = ({ containers, contents, starts }: Listing): boolean => {
  let hasChanged = false
  containers.forEach((container, index) => {
    const start = starts[index]
    const end = starts[index + 1]
    const current: Array<unknown> = []
    listContents(container, current)
    if (current.length === end - start && current.every((value, at) => Object.is(value, contents[start + at]))) return
    hasChanged = true
    restore(container, contents.slice(start, end))
  })
  return hasChanged
}

/** Whether all handlers are those of a shipped protocol, which its suite has checked. */
const isShipped = (process: AnyProcess): boolean =>
  isUnchanged(process) && (["receive", "timers", "inputs"] as const).every((kind) => {
    const names = process.shipped?.[kind]
    return names !== undefined && Object.keys(process[kind]).every((name) => names.includes(name))
  })

/** The fields of the shipped roles of a composed process, such as Raft's log. The other roles do not receive them. */
const shippedFieldsOf = (process: AnyProcess): ReadonlyArray<string> => {
  if (isShipped(process)) return Object.keys(fieldsOf(process))
  if (!isUnchanged(process)) return []
  return Object.entries(process.wrapped?.roles ?? {})
    .flatMap(([role, played]) => shippedFieldsOf(played).map((field) => `${role}.${field}`))
}

/** Calls the handler of an event. If that changes the state in place, the change is undone, and the call throws. */
export type MutationGuard = <A>(state: LocalState, event: Event, call: () => A) => A

/** The guard of a process. A shipped process needs none. */
export const mutationGuard = (name: string, process: AnyProcess): MutationGuard => {
  if (isShipped(process)) return (_state, _event, call) => call()
  const shippedFields = shippedFieldsOf(process)
  return (state, event, call) => {
    const listing = listingOf(shippedFields.length === 0 ? state : Struct.omit(state, shippedFields))
    let reaction: ReturnType<typeof call>
    try {
      reaction = call()
    } catch (error) {
      undoChanges(listing)
      throw error
    }
    if (undoChanges(listing)) {
      throw invalid(
        `the handler ${handlerName(event)} of ${name} changes its state in place, which the log would miss; ` +
          "pass a changed copy to next, such as { ...state, items: [...state.items, item] }",
      )
    }
    return reaction
  }
}
