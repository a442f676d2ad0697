/**
 * Concrete values as rows of cells, and back.
 *
 * @module
 */
import { encode } from "../../../src/model/values/encoding.ts"
import { product, type Structure, type Tuple, type Value } from "../logic/structure.ts"
import { isNameSort, isPairSort, isTextSort, mayBeMember } from "../logic/vocabulary.ts"
import { normalKey } from "../symbolic/object.ts"
import { addressesIn, fill, type Heap, HIDDEN, type Template } from "../symbolic/template.ts"
import { pairIn, textOf } from "../symbolic/text.ts"
import { isPlainObject } from "../symbolic/value.ts"
import { CollectionHeap, type HeapEntry } from "../translation/heap.ts"
import type { Load } from "../translation/transition.ts"
import { asSet } from "./snapshot.ts"

/** A value without what the formulas abstract from: the order and the repetitions in its lists. */
export const abstracted = (value: unknown): unknown => {
  if (Array.isArray(value)) return asSet(value.map(abstracted))
  if (value instanceof Set) return { Set: abstracted([...value]) }
  // The integers of the formulas have no -0.
  if (!isPlainObject(value)) return value === 0 ? 0 : value
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, abstracted(field)]))
}

/** The entries of a collection; nothing if the heap holds another kind. */
const entriesOf = ({ kind }: CollectionHeap, collection: unknown): ReadonlyArray<HeapEntry> | undefined => {
  const member = (key: unknown): HeapEntry => ({ key, value: null })
  if (collection instanceof Set) return kind === "set" ? Array.from(collection, member) : undefined
  if (Array.isArray(collection) && kind === "list") return collection.map(member)
  if (Array.isArray(collection) && kind === "sequence") return collection.map((value, key) => ({ key, value }))
  if (!isPlainObject(collection) || kind !== "record") return undefined
  return Object.entries(collection).map(([key, value]) => ({ key: normalKey(key), value }))
}

/** The cells of a snapshot. A relation lists the tuples that it holds. */
export class Tables {
  readonly #rows = new Map<string, Map<string, readonly [Tuple, Value]>>()
  /** The addresses in each heap, by contents. */
  readonly #addresses = new Map<Heap, Map<string, number>>()

  put(symbol: string, args: Tuple, value: Value): void {
    this.#rows.set(symbol, (this.#rows.get(symbol) ?? new Map()).set(args.join(), [args, value]))
  }

  get(symbol: string, args: Tuple): Value | undefined {
    return this.#rows.get(symbol)?.get(args.join())?.[1]
  }

  tuples(symbol: string): ReadonlyArray<Tuple> {
    return [...this.#rows.get(symbol)?.values() ?? []].filter(([, value]) => value === true).map(([args]) => args)
  }

  /** The contents of the holes, if a value has this template. Its collections are added to their heaps. */
  match(template: Template, value: unknown): Tuple | undefined {
    if (template.kind === "constant") return value === template.value || template.value === HIDDEN ? [] : undefined
    if (template.kind === "hole") {
      const { heap, sort } = template
      if (heap instanceof CollectionHeap) return this.#allocate(heap, value)
      if (isTextSort(sort) && isPairSort(sort.base)) {
        const pair = typeof value === "string" ? pairIn(sort, value) : undefined
        return pair === undefined ? undefined : [pair]
      }
      if (isTextSort(sort)) {
        const { after, base, before } = sort
        const inner = typeof value === "string" ? value.slice(before.length, value.length - after.length) : ""
        return value === before + inner + after ? this.match({ kind: "hole", sort: base }, normalKey(inner)) : undefined
      }
      if (isNameSort(sort)) return typeof value === "string" && mayBeMember(sort, value) ? [value] : undefined
      return typeof value === "number" ? [value] : undefined
    }
    if (!isPlainObject(value) || Object.keys(value).length !== template.fields.length) return undefined
    const holes: Array<Value> = []
    for (const [name, field] of template.fields) {
      const own = Object.hasOwn(value, name) ? this.match(field, value[name]) : undefined
      if (own === undefined) return undefined
      holes.push(...own)
    }
    return holes
  }

  /** The relation or the column that holds a value. As in the translation, an object is a record wherever it can be. */
  select<R extends { readonly template: Template }>(
    options: ReadonlyArray<R>,
    value: unknown,
  ): readonly [R, Tuple] | undefined {
    for (const option of options.toSorted((one, other) => addressesIn(other.template) - addressesIn(one.template))) {
      const holes = this.match(option.template, value)
      if (holes !== undefined) return [option, holes]
    }
    return undefined
  }

  #addressOf(heap: Heap, contents: unknown): number {
    const [addresses, text] = [this.#addresses.get(heap) ?? new Map<string, number>(), encode(contents)]
    const address = addresses.get(text) ?? addresses.size + 1
    this.#addresses.set(heap, addresses.set(text, address))
    return address
  }

  #allocate(heap: CollectionHeap, collection: unknown): Tuple | undefined {
    const rows = entriesOf(heap, collection)?.map((entry) => this.select(heap.columns.flat(), entry))
    if (!rows?.every((row) => row !== undefined)) return undefined
    // Every unused address is empty, and the search for a witness tries 0 first.
    const address = rows.length === 0
      ? 0
      : this.#addressOf(heap, asSet(rows.map(([{ has }, holes]) => [has.name, holes])))
    if (heap.length !== undefined) this.put(heap.length.name, [address], rows.length)
    for (const [{ has, values }, holes] of rows) {
      const key = holes.slice(0, holes.length - values.length)
      this.put(has.name, [address, ...key], true)
      values.forEach(({ name }, index) => this.put(name, [address, ...key], holes[key.length + index]))
    }
    return [address]
  }

  /** The integers that occur. */
  numbers(): ReadonlyArray<number> {
    return [...this.#rows.values()].flatMap((rows) => [...rows.values()].flat(2)).filter((value) =>
      typeof value === "number"
    )
  }
}

/** Reads the values of templates from a structure. Arrays come out as sorted sets. */
export const loaderOf = ({ elements, tuples, value }: Structure): Load => {
  const load: Load = (template, holes) =>
    fill(template, ({ heap, sort }, index) => {
      if (isTextSort(sort)) return textOf(sort, holes[index])
      return heap instanceof CollectionHeap ? contents(heap, holes[index]) : holes[index]
    })
  const contents = ({ columns, kind, length }: CollectionHeap, address: Value): unknown => {
    if (length !== undefined) {
      return columns.flatMap((group) =>
        Array.from({ length: value(length.name, [address]) as number }, (_, index) => {
          const { template, values } = group.find(({ has }) => value(has.name, [address, index])) ?? group.at(-1)!
          return (load(template, [index, ...values.map(({ name }) => value(name, [address, index]))]) as HeapEntry)
            .value
        })
      )
    }
    const entries = columns.flat().flatMap(({ has, template, values }) =>
      (tuples(has.name) ?? product([[address], ...has.parameters.slice(1).map(({ name }) => elements(name))]))
        .filter((row) => row[0] === address && value(has.name, row))
        .map((row) => load(template, [...row.slice(1), ...values.map(({ name }) => value(name, row))]) as HeapEntry)
    )
    if (kind === "list") return asSet(entries.map(({ key }) => key))
    if (kind === "set") return new Set(entries.map(({ key }) => key))
    // A solver's model may put one key into several columns. As in `CollectionHeap.at`, the first counts.
    const first = entries.filter((entry) => entry === entries.find(({ key }) => key === entry.key))
    return Object.fromEntries(first.map((entry) => [entry.key, entry.value]))
  }
  return load
}
