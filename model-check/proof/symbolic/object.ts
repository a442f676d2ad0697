/**
 * Objects in symbolic runs: those whose fields are read on demand, and those with unknown keys.
 *
 * @module
 */
import { FALSE, truth } from "../logic/formula.ts"
import { isNameSort } from "../logic/vocabulary.ts"
import { isEqual } from "./comparison.ts"
import { someIn } from "./list.ts"
import { refuse } from "./refusal.ts"
import { ABSENT, type Dictionary, opaque, type Part, symbolicOf, term, termOf } from "./value.ts"

/** The place in the state that each lazy getter reads. */
const origins = new WeakMap<Function, string>()

/**
 * An object whose fields are computed on each access. A field that is never read forks no path. The getters cache
 * nothing, because their results depend on the path.
 */
export const lazyObject = (
  fields: ReadonlyArray<readonly [name: string, origin: string, get: () => unknown]>,
): object => {
  const object = {}
  for (const [name, origin, get] of fields) {
    origins.set(get, origin)
    Object.defineProperty(object, name, { get, enumerable: true, configurable: true })
  }
  return object
}

/** The origin of a field that is still unread, as it is after `{ ...state, other: … }`. */
export const originOf = (object: object, field: string): string | undefined => {
  const get = Object.getOwnPropertyDescriptor(object, field)?.get
  return get && origins.get(get)
}

/** Copies one field as a spread does, without reading it if it is lazy. */
export const copyField = (target: object, source: object, key: string | symbol): void => {
  const descriptor = Object.getOwnPropertyDescriptor(source, key)
  if (descriptor?.enumerable !== true) return
  const isLazy = descriptor.get !== undefined && origins.has(descriptor.get)
  const copy = isLazy ? descriptor : { value: Reflect.get(source, key), writable: true }
  Object.defineProperty(target, key, { ...copy, enumerable: true, configurable: true })
}

/** An object literal with spreads. The sources alternate: written properties, a spread value, written properties, …. */
export const objectLiteral = (sources: ReadonlyArray<unknown>): object => {
  const layers: Array<Dictionary["layers"][number]> = []
  let object = {}
  for (const [index, source] of sources.entries()) {
    const symbolic = symbolicOf(source)
    if (symbolic?.kind === "dictionary") {
      layers.push({ object }, ...symbolic.layers)
      object = {}
    } else if (index % 2 === 0) {
      Object.defineProperties(object, Object.getOwnPropertyDescriptors(source))
    } else {
      for (const key of Reflect.ownKeys(Object(source))) copyField(object, Object(source), key)
    }
  }
  return layers.length === 0 ? object : opaque({ kind: "dictionary", layers: [...layers, { object }] })
}

const entryOf = (element: unknown): ReadonlyArray<unknown> =>
  Array.isArray(element) ? element : refuse("an entry that is not a pair")

/** `Object.fromEntries` of a list. Each key must be a string, or the name that selects its entry. */
export const dictionary = (parts: ReadonlyArray<Part>): object => {
  for (const part of parts) {
    const isOther = someIn(part, (element, variables) => {
      const [key] = entryOf(element)
      if (variables.length === 0) return truth(typeof key !== "string")
      const name = termOf(key)
      return truth(variables.length > 1 || name?.formula.text !== variables[0]!.text || !isNameSort(name.sort))
    })
    if (isOther.text !== FALSE.text) refuse("Object.fromEntries with keys other than the names of a list")
  }
  return opaque({ kind: "dictionary", layers: parts.map((entries) => ({ entries })) })
}

/** The own property of an object or a dictionary, by a string or an unknown name; `ABSENT` if there is none. */
export const lookUp = (container: object, key: unknown): unknown => {
  const symbolic = symbolicOf(container)
  const name = termOf(key)
  if (name === undefined ? typeof key !== "string" : !isNameSort(name.sort)) refuse("a key that is not a string")
  for (const layer of symbolic?.kind === "dictionary" ? symbolic.layers.toReversed() : [{ object: container }]) {
    if ("object" in layer) {
      const found = Object.keys(layer.object).find((own) => isEqual(key, own))
      if (found !== undefined) return Reflect.get(layer.object, found)
      continue
    }
    const { pick, sorts: [sort] } = layer.entries
    if (sort !== undefined && sort !== name?.sort) {
      // This refuses a string that could be one of the unknown names.
      isEqual(term(sort, FALSE), key)
      continue
    }
    const element = pick(sort === undefined ? [] : [name!.formula])
    if (element !== ABSENT && isEqual(entryOf(element)[0], key)) return entryOf(element)[1]
  }
  return ABSENT
}
