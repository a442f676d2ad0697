/**
 * The interner: assigns each value a number, and keeps one copy of it.
 *
 * Vectors, fingerprint keys, decision trees and tables refer to values only by number. Numbers never change, so several
 * layouts can share an interner, each placing only the values that it needs.
 *
 * @module
 */
import { encoder } from "../../../src/model/encoding.ts"
import { UnencodableValue } from "../../../src/model/errors.ts"
import { Names } from "../../../src/model/names.ts"
import { show } from "../../../src/model/show.ts"
import type { Slot } from "../../../src/model/slot.ts"
import type { Memory } from "../memory.ts"
import { snapshot } from "./snapshot.ts"

/** What is kept of a value besides its encoding and what grows with that. */
const VALUE = 150
/** The length of an encoding, of the key that it is, and of the object that it stands for. */
const PER_CHARACTER = 3

/** The domain of a slot does not contain a value. Whoever asked for it knows the action, and makes a full error of it. */
export class OutsideDomain extends Error {
  readonly slot: Pick<Slot, "name" | "expected">
  readonly value: unknown
  constructor(slot: Pick<Slot, "name" | "expected">, value: unknown) {
    super(slot.expected(value))
    this.slot = slot
    this.value = value
  }
}

/** Numbers the values of a model's slots, and the elements of those that are sets or bags. Each slot counts from 0. */
export interface Interner {
  /**
   * The number of a value of a slot, given out if it is new.
   *
   * @param onlyKnown - whether to return -1 for a new value instead.
   * @throws {@link OutsideDomain} or {@link UnencodableValue}
   */
  number(slot: number, value: unknown, onlyKnown?: boolean): number
  /** What a number stands for: a copy that nobody changes. */
  value(slot: number, number: number): unknown
}

/**
 * How the values and elements of each slot are encoded.
 *
 * @returns a function that throws an {@link UnencodableValue} which names the slot.
 */
export const slotEncoder = (slots: ReadonlyArray<Slot>): (slot: number, value: unknown) => string => {
  const encoders = slots.map(({ instances }) => encoder(instances))
  return (slot, value) => {
    try {
      return (encoders[slot] as (value: unknown) => string)(value)
    } catch (cause) {
      if (!(cause instanceof UnencodableValue)) throw cause
      const { reason, value } = cause
      const { name } = slots[slot] as Slot
      throw new UnencodableValue({ value, variable: name, ...(reason !== undefined && { reason }) })
    }
  }
}

/** What is known of one slot. */
interface Known {
  readonly values: Array<unknown>
  /** The numbers of objects by their names, and those of all else by itself. */
  readonly objects: Map<number, number>
  readonly primitives: Map<unknown, number>
}

/** An interner in the memory of this thread. */
export class LocalInterner implements Interner {
  readonly #slots: ReadonlyArray<Slot>
  readonly #memory: Memory
  readonly #names: Names
  /** Per slot, what encodes its values. */
  readonly #encoders: ReadonlyArray<(value: unknown) => string>
  readonly #known: ReadonlyArray<Known>

  constructor(slots: ReadonlyArray<Slot>, memory: Memory) {
    this.#slots = slots
    this.#memory = memory
    this.#names = new Names(memory)
    const encode = slotEncoder(slots)
    this.#encoders = slots.map((_, slot) => (value) => encode(slot, value))
    this.#known = slots.map(() => ({ values: [], objects: new Map(), primitives: new Map() }))
  }

  number(slot: number, value: unknown, onlyKnown = false): number {
    const { objects, primitives, values } = this.#known[slot] as Known
    const isObject = typeof value === "object" && value !== null
    // As encodings do, maps take 0 and -0 for one, and NaN for equal to itself.
    const name = isObject ? this.#name(slot, value) : 0
    const known = isObject ? objects.get(name) : primitives.get(value)
    if (known !== undefined) return known
    if (onlyKnown) return -1
    const kept = this.#keep(slot, value, name)
    if (isObject) objects.set(name, values.length)
    else primitives.set(value, values.length)
    return values.push(kept) - 1
  }

  #name(slot: number, value: unknown): number {
    return this.#names.name(value, this.#encoders[slot] as (value: unknown) => string)
  }

  value(slot: number, number: number): unknown {
    return (this.#known[slot] as Known).values[number]
  }

  /** What is kept of a new value: a copy, which has the same name unless the value differs from one look to the next. */
  #keep(index: number, value: unknown, name: number): unknown {
    const slot = this.#slots[index] as Slot
    const encode = this.#encoders[index] as (value: unknown) => string
    // What has no name yet may be no data: this says so, and for which variable.
    if (name === 0) encode(value)
    const kept = snapshot(value, slot.instances)
    if (!slot.contains(kept)) throw new OutsideDomain(slot, kept)
    if (name > 0 && this.#name(index, kept) !== name) {
      throw new UnencodableValue({
        variable: slot.name,
        value: show(value),
        reason: "changes between reads",
      })
    }
    const { length } = encode(kept)
    const { objects, primitives } = this.#known[index] as Known
    this.#memory.entry(name > 0 ? objects : primitives, VALUE + PER_CHARACTER * length)
    return kept
  }
}
