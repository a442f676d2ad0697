/**
 * The inventory of a JSON value: the entries of each of its arrays and objects, with which a change in place can be
 * detected and undone. Taking and checking one is several times faster than a copy, since it builds no object.
 *
 * @module
 */
import { type Container, isContainer, put } from "./json-copy.ts"

/** Deeper values are not listed. This also ends the walk of a cycle. */
const MAX_LISTED_DEPTH = 100

/** A value with more parts is large, and its inventory is cached. */
export const FEW_VALUES = 500

const isJsonLeaf = (value: unknown): boolean =>
  value === null || typeof value === "string" || typeof value === "boolean" || Number.isFinite(value)

/** The contents of a value at one time. */
export class Inventory {
  /** Whether the value is JSON of at most 100 levels. Otherwise the inventory is incomplete, and shows nothing. */
  readonly isShallowJson: boolean
  readonly #containers: Array<Container> = []
  /** The entries of all containers, in two lists for speed. Those of container `i` begin at `#starts[i]`. */
  readonly #keys: Array<string | number> = []
  readonly #values: Array<unknown> = []
  readonly #starts: Array<number> = [0]

  constructor(value: unknown) {
    this.isShallowJson = this.#add(value, 0)
  }

  #add(value: unknown, depth: number): boolean {
    if (!isContainer(value)) return isJsonLeaf(value)
    if (depth === MAX_LISTED_DEPTH) return false
    const start = this.#values.length
    for (const key of Array.isArray(value) ? value.keys() : Object.keys(value)) {
      this.#keys.push(key)
      this.#values.push(value[key])
    }
    const end = this.#values.length
    this.#containers.push(value)
    this.#starts.push(end)
    for (let at = start; at < end; at++) if (!this.#add(this.#values[at], depth + 1)) return false
    return true
  }

  /** The order of the keys counts, since a program can observe it. */
  #isUnchanged(container: Container, index: number): boolean {
    let at = this.#starts[index]
    if (Array.isArray(container)) {
      for (const element of container) if (!Object.is(element, this.#values[at++])) return false
    } else {
      for (const key of Object.keys(container)) {
        if (key !== this.#keys[at] || !Object.is(container[key], this.#values[at++])) return false
      }
    }
    return at === this.#starts[index + 1]
  }

  get isLarge(): boolean {
    return this.isShallowJson && this.#values.length > FEW_VALUES
  }

  /** Whether the value is known to have the same contents now. */
  get isIntact(): boolean {
    return this.isShallowJson && this.#containers.every((container, index) => this.#isUnchanged(container, index))
  }

  /** Undoes every change in place. */
  restore(): void {
    for (const [index, container] of this.#containers.entries()) {
      if (this.#isUnchanged(container, index)) continue
      if (Array.isArray(container)) container.length = 0
      else for (const key of Object.keys(container)) delete container[key]
      for (let at = this.#starts[index]; at < this.#starts[index + 1]; at++) {
        put(container, this.#keys[at], this.#values[at])
      }
    }
  }
}

const cached = new WeakMap<object, Inventory>()

/** The inventory of a value that keeps its contents, such as a state. */
export const inventoryOf = (value: unknown): Inventory => {
  const inventory = cached.get(value as object) ?? new Inventory(value)
  if (inventory.isLarge) cached.set(value as object, inventory)
  return inventory
}

/** Whether a value is large, and its inventory has shown that it is JSON. */
export const isKnownJson = (value: unknown): boolean => cached.has(value as object)
