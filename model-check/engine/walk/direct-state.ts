/**
 * The state of a direct walk (`direct-walker.ts`): one immutable value per slot, neither interned nor packed.
 *
 * Each slot has the time of its last change, and reads are logged. So a result stays valid until a slot of its read set
 * changes, as in an incremental build.
 *
 * @module
 */
import { isSequence, SEQUENCE } from "../../../src/model/actions/sequence.ts"
import type { PlainState } from "../../../src/model/trace.ts"
import { encode } from "../../../src/model/values/encoding.ts"
import { isPlain } from "../../../src/model/values/plain.ts"
import { VIEW } from "../../../src/model/variables/collection-view.ts"
import type { Slot } from "../../../src/model/variables/slot.ts"
import { declared, type Path } from "../memo/views.ts"
import { snapshot } from "../state/snapshot.ts"

type Elements = ReadonlyArray<unknown>
/** The index of a slot, or the parts of a record. */
type Shape = number | ReadonlyMap<string, Shape>

/** Structural equality. Successive states share most of their parts, so this is much faster than their encodings. */
export const isEqual = (one: any, other: any): boolean => {
  if (one === other) return true
  if (typeof one !== "object" || typeof other !== "object" || one === null || other === null) {
    return Object.is(one, other)
  }
  if (Array.isArray(one)) {
    if (!Array.isArray(other) || one.length !== other.length) return false
    for (let at = 0; at < one.length; at++) if (!isEqual(one[at], other[at])) return false
    return true
  }
  if (one.constructor !== Object || other.constructor !== Object) return encode(one) === encode(other)
  let keys = 0
  for (const key in one) {
    if (!isEqual(one[key], other[key]) || (one[key] === undefined && !(key in other))) return false
    keys++
  }
  return keys === Object.keys(other).length
}

/** Whether an element has all fields of a pattern, or equals a pattern that has no fields. */
export const matches = (pattern: any, element: any): boolean => {
  if (pattern?.constructor !== Object && !Array.isArray(pattern)) return isEqual(pattern, element)
  for (const key in pattern) if (!isEqual(pattern[key], element?.[key])) return false
  return true
}

/** The order in which every search shows the elements of a set. */
const sorted = (elements: Elements): Elements =>
  elements.length < 2 ? elements : elements.toSorted((one, other) => encode(one) < encode(other) ? -1 : 1)

const collectionView = (elements: () => Elements): object => ({
  has: (sought: unknown) => elements().some((element) => isEqual(element, sought)),
  count: (sought: unknown) => elements().filter((element) => isEqual(element, sought)).length,
  some: (pattern: unknown) => elements().some((element) => matches(pattern, element)),
  where: (pattern: unknown) => sorted(elements().filter((element) => matches(pattern, element))),
  get size() {
    return elements().length
  },
  [Symbol.iterator]: () => sorted(elements())[Symbol.iterator](),
  toJSON: () => sorted(elements()),
  [VIEW]: true,
})

/** Removes one copy of an element, and returns it in a list, which is empty if there was none. */
const remove = (elements: Array<unknown>, sought: unknown): Elements => {
  let at = elements.indexOf(sought)
  if (at < 0) at = elements.findIndex((element) => isEqual(element, sought))
  return at < 0 ? [] : elements.splice(at, 1)
}

const isPermutation = (one: Elements, other: Elements): boolean => {
  if (one.length !== other.length) return false
  const rest = [...other]
  return one.every((element) => remove(rest, element).length > 0)
}

/** The read set of a call, and the time at which it was made. */
export interface ReadSet {
  reads: Array<number>
  time: number
}

/** A mutable state, with views of it before and after the last step. */
export class DirectState {
  /** The state as the model's functions see it. */
  readonly view: object
  /** The state before the last update, until `commit` is called. */
  readonly before: object
  readonly #slots: ReadonlyArray<Slot>
  readonly #shape: Shape
  /** A set or a bag is the list of its elements, in the order in which they were last added. */
  readonly #values: Array<unknown> = []
  readonly #previous: Array<unknown> = []
  readonly #changedAt: Array<number>
  #written: Array<number> = []
  #reads: Array<number> = []
  #time = 0

  constructor(slots: ReadonlyArray<Slot>) {
    this.#slots = slots
    this.#changedAt = slots.map(() => 0)
    this.#shape = this.#shapeOf([...slots.keys()], 0)
    this.view = this.#viewOf(this.#shape, [], this.#values)() as object
    this.before = this.#viewOf(this.#shape, [], this.#previous)() as object
  }

  /** Replaces the whole state. */
  load(state: PlainState): void {
    this.#time += 2
    this.#written = []
    this.#slots.forEach(({ instances, kind, path }, slot) => {
      const value = snapshot(path.reduce((part: any, key) => part[key], state), instances)
      this.#previous[slot] = this.#values[slot] = kind === "value" ? value : [...value]
      this.#changedAt[slot] = this.#time
    })
  }

  /** Whether the state equals this one. */
  equals(state: PlainState): boolean {
    return this.#slots.every(({ kind, path }, slot) => {
      const value = path.reduce((part: any, key) => part[key], state)
      return kind === "value" ? isEqual(value, this.#values[slot]) : isPermutation([...value], this.elements(slot))
    })
  }

  /** The elements of a set or a bag, oldest first. This is not logged as a read. */
  elements(slot: number): Elements {
    return this.#values[slot] as Elements
  }

  /** Logs the following reads in a read set. */
  track(call: ReadSet): void {
    call.time = this.#time
    this.#reads = call.reads = []
  }

  /**
   * Whether a call would read the same values again.
   *
   * @param lag - 1 if it also reads `before`, which changes one step later.
   */
  isCurrent({ reads, time }: ReadSet, lag = 0): boolean {
    for (let at = 0; at < reads.length; at++) if (this.#changedAt[reads[at]!]! + lag > time) return false
    return time >= 0
  }

  /** Applies the result of an action, and returns whether the state has changed. */
  apply(update: unknown): boolean {
    this.#write(this.#shape, update)
    let hasChanged = false
    for (const slot of this.#written) {
      const [before, after] = [this.#previous[slot], this.#values[slot]]
      if (
        this.#slots[slot]!.kind === "value"
          ? before === after
          : isPermutation(before as Elements, after as Elements)
      ) {
        continue
      }
      this.#changedAt[slot] = this.#time + 1
      hasChanged = true
    }
    if (hasChanged) this.#time++
    return hasChanged
  }

  /** Ends a step: `before` now shows the current state. */
  commit(): void {
    for (const slot of this.#written) this.#previous[slot] = this.#values[slot]
    this.#written = []
  }

  #write(shape: Shape | undefined, update: any): void {
    if (typeof shape === "number") return this.#writeSlot(shape, update)
    if (shape === undefined || !isPlain(update)) throw new TypeError("the update does not match the variables")
    if (isSequence(update)) { for (const part of update[SEQUENCE]) this.#write(shape, part) }
    else for (const key in update) this.#write(shape.get(key), update[key])
  }

  #writeSlot(slot: number, given: any): void {
    const update = typeof given === "function" ? given(this.#viewOf(slot, [], this.#values)()) : given
    const { kind } = this.#slots[slot]!
    this.#written.push(slot)
    if (kind === "value") {
      const before = this.#previous[slot]
      this.#values[slot] = isEqual(before, update) ? before : this.#stored(slot, update)
      return
    }
    const isWhole = Symbol.iterator in update
    const elements = isWhole ? [] : this.elements(slot).slice()
    if (!isWhole) { for (const element of update.remove ?? []) remove(elements, element) }
    for (const element of isWhole ? update : update.add ?? []) {
      const known = kind === "set" ? remove(elements, element) : []
      elements.push(known.length > 0 ? known[0] : this.#stored(slot, element))
    }
    this.#values[slot] = elements
  }

  #stored(slot: number, value: unknown): unknown {
    const { contains, instances, name } = this.#slots[slot]!
    const copy = snapshot(value, instances)
    if (!contains(copy)) throw new TypeError(`a value is outside the domain of ${name}`)
    return copy
  }

  #shapeOf(slots: ReadonlyArray<number>, depth: number): Shape {
    if (this.#slots[slots[0]!]!.path.length === depth) return slots[0]!
    const parts = Map.groupBy(slots, (slot) => String(this.#slots[slot]!.path[depth]))
    return new Map(Array.from(parts, ([key, part]) => [key, this.#shapeOf(part, depth + 1)]))
  }

  /** The getter of a part of the state. */
  #viewOf(shape: Shape, path: Path, values: Elements): () => unknown {
    if (typeof shape === "number") {
      const read = (): unknown => {
        this.#reads.push(shape)
        return values[shape]
      }
      if (this.#slots[shape]!.kind === "value") return read
      const collection = collectionView(read as () => Elements)
      return () => collection
    }
    // Only reads of undeclared keys reach the prototype, so others do not pay for a proxy.
    const record: object = Object.create(new Proxy({}, { get: (target, key) => declared(target, path, key) }))
    for (const [key, part] of shape) {
      Object.defineProperty(record, key, { enumerable: true, get: this.#viewOf(part, [...path, key], values) })
    }
    Object.freeze(record)
    return () => record
  }
}
