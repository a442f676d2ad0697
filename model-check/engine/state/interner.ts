/**
 * The interner: assigns each value an ID, called `number` in the code, and keeps one copy of the value.
 *
 * Vectors, fingerprint keys, decision trees and tables refer to values only by ID. IDs never change, so several layouts
 * can share an interner. Each layout makes room only for the values that it needs.
 *
 * @module
 */
import { UnencodableValue } from "../../../src/model/errors.ts"
import { encoder } from "../../../src/model/values/encoding.ts"
import { HashConser } from "../../../src/model/values/hash-consing.ts"
import { show } from "../../../src/model/values/show.ts"
import type { Slot } from "../../../src/model/variables/slot.ts"
import type { Memory } from "../memory.ts"
import { snapshot } from "./snapshot.ts"

/** The fixed overhead of an interned value, in bytes. */
const VALUE_BYTES = 150
/**
 * Estimates the memory of an interned value, in bytes per character of its encoding. This covers the encoding, the map
 * key, and the object itself.
 */
const PER_CHARACTER = 3

/** A value is outside the domain of its slot. The caller, which knows the action, adds the context. */
export class OutsideDomain extends Error {
  readonly slot: Pick<Slot, "name" | "expected">
  readonly value: unknown
  constructor(slot: Pick<Slot, "name" | "expected">, value: unknown) {
    super(slot.expected(value))
    this.slot = slot
    this.value = value
  }
}

/**
 * Assigns IDs to the distinct values of each state slot, starting from 0 in every slot. For a set or a bag, the
 * elements get the IDs instead.
 */
export interface Interner {
  /**
   * Returns the ID of a value in a slot. A new value gets the next free ID.
   *
   * @param onlyKnown - whether to return -1 for a new value instead.
   * @throws {@link OutsideDomain} or {@link UnencodableValue}
   */
  number(slot: number, value: unknown, onlyKnown?: boolean): number
  /** Returns the immutable copy of the value whose ID is `number`. */
  value(slot: number, number: number): unknown
}

/**
 * Creates the encoder for the values and elements of all slots.
 *
 * @returns the encoder. If it throws {@link UnencodableValue}, the error names the slot.
 */
export const slotEncoder = (slots: ReadonlyArray<Slot>): (slot: number, value: unknown) => string => {
  const encoders = slots.map(({ instances }) => encoder(instances))
  return (slot, value) => {
    try {
      return encoders[slot](value)
    } catch (cause) {
      if (!(cause instanceof UnencodableValue)) throw cause
      const { reason, value } = cause
      const { name } = slots[slot]
      throw new UnencodableValue({ value, variable: name, ...(reason !== undefined && { reason }) })
    }
  }
}

/** The interned values of one slot. */
interface SlotValues {
  readonly values: Array<unknown>
  /** Maps an object's hash-consing ID to its index in `values`. Equal objects have the same ID. */
  readonly objects: Map<number, number>
  /** Maps each primitive value to its index in `values`. */
  readonly primitives: Map<unknown, number>
}

/** An interner in the memory of this thread. */
export class LocalInterner implements Interner {
  readonly #slots: ReadonlyArray<Slot>
  readonly #memory: Memory
  readonly #ids: HashConser
  readonly #encoders: ReadonlyArray<(value: unknown) => string>
  readonly #known: ReadonlyArray<SlotValues>

  constructor(slots: ReadonlyArray<Slot>, memory: Memory) {
    this.#slots = slots
    this.#memory = memory
    this.#ids = new HashConser(memory)
    const encode = slotEncoder(slots)
    this.#encoders = slots.map((_, slot) => (value) => encode(slot, value))
    this.#known = slots.map(() => ({ values: [], objects: new Map(), primitives: new Map() }))
  }

  number(slot: number, value: unknown, onlyKnown = false): number {
    const { objects, primitives, values } = this.#known[slot]
    const isObject = typeof value === "object" && value !== null
    // A primitive is its own map key, and needs no hash-consing. `Map` compares keys as the encoding does: 0 equals -0,
    // and NaN equals NaN.
    const name = isObject ? this.#idOf(slot, value) : 0
    const known = isObject ? objects.get(name) : primitives.get(value)
    if (known !== undefined) return known
    if (onlyKnown) return -1
    const copy = this.#snapshot(slot, value, name)
    if (isObject) objects.set(name, values.length)
    else primitives.set(value, values.length)
    return values.push(copy) - 1
  }

  #idOf(slot: number, value: unknown): number {
    return this.#ids.name(value, this.#encoders[slot])
  }

  value(slot: number, number: number): unknown {
    return this.#known[slot].values[number]
  }

  /**
   * Makes an immutable copy of a new value, and validates it. `name` is the value's hash-consing ID, or 0 for a
   * primitive. If the copy's ID differs, the value changed while it was being read, and is rejected.
   */
  #snapshot(index: number, value: unknown, name: number): unknown {
    const slot = this.#slots[index]
    const encode = this.#encoders[index]
    // A primitive has not been encoded yet. Encode it to validate it: if it is not data, this throws an error that
    // names the variable.
    if (name === 0) encode(value)
    const copy = snapshot(value, slot.instances)
    if (!slot.contains(copy)) throw new OutsideDomain(slot, copy)
    if (name > 0 && this.#idOf(index, copy) !== name) {
      throw new UnencodableValue({
        variable: slot.name,
        value: show(value),
        reason: "changes between reads",
      })
    }
    const { length } = encode(copy)
    const { objects, primitives } = this.#known[index]
    this.#memory.entry(name > 0 ? objects : primitives, VALUE_BYTES + PER_CHARACTER * length)
    return copy
  }
}
