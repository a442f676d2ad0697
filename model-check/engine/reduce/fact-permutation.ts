/**
 * The action of permutations on facts. A *fact* is a field of the layout with its number: a variable has a value, or a
 * set or bag contains an element.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import type { Slot } from "../../../src/model/slot.ts"
import type { Key } from "../state/fingerprint.ts"
import { type Layout, OutsideDomain } from "../state/layout.ts"
import { BIPARTITION, type Permutation, type SymmetricNames } from "../state/symmetric-names.ts"

/** The size of an entry, in bytes. */
const ENTRY = 600

/** The names that occur in a field or value, and its memoised images, by the images of those names. */
interface Entry {
  readonly names: ReadonlyArray<number>
  readonly images: Map<string, number>
  readonly texts: Map<string, string>
}

const keyOf = (names: ReadonlyArray<number>, permutation: Permutation): string =>
  names.map((name) => permutation[name]).join()

/** Permutes the facts of one layout. */
export class FactPermutation {
  readonly names: SymmetricNames
  readonly layout: Layout
  readonly #slots: ReadonlyMap<string, number>
  /** Per field: the entry for its path and, in a set or bag, its element. */
  readonly #fields: Array<Entry | undefined> = []
  /** Per value field and number: the entry for that value. */
  readonly #values: Array<Array<Entry | undefined>> = []

  constructor(layout: Layout, names: SymmetricNames) {
    this.layout = layout
    this.names = names
    this.#slots = new Map(layout.slots.map(({ path }, slot) => [encode(path.map(String)), slot]))
  }

  /** The image of a slot. */
  slotOf(slot: number, permutation: Permutation): number {
    const path = this.#path(slot).map((part) => this.names.permuted(part, permutation, ""))
    const found = this.#slots.get(encode(path))
    if (found === undefined) {
      throw new OutsideDomain({ name: path.join("."), expected: () => "there is no such variable" }, path.at(-1))
    }
    return found
  }

  /** The names that occur in a field's path or element. */
  namesInField(field: number): ReadonlyArray<number> {
    return this.#fieldEntry(field).names
  }

  /** The names that occur in the value with this number. */
  namesInValue(field: number, number: number): ReadonlyArray<number> {
    return this.#isValue(field) ? this.#valueEntry(field, number).names : []
  }

  /** All names that a fact is about. A bipartition lists one side only, but is about the names on both. */
  namesInFact(field: number, number: number): ReadonlyArray<number> {
    const [inField, inValue] = [this.namesInField(field), this.namesInValue(field, number)]
    if (inValue.length > 0 && this.#listKey(this.layout.slotOf[field] as number) === BIPARTITION) {
      return [...this.names.names.keys()]
    }
    return inValue.length === 0 ? inField : inField.length === 0 ? inValue : [...new Set([...inField, ...inValue])]
  }

  /** The image of a field. Allocates a field if the permuted element is new. */
  field(field: number, permutation: Permutation): number {
    const { images, names } = this.#fieldEntry(field)
    if (names.length === 0) return field
    const key = keyOf(names, permutation)
    const known = images.get(key)
    if (known !== undefined) return known
    const { layout } = this
    const slot = this.slotOf(layout.slotOf[field] as number, permutation)
    const found = this.#isValue(field)
      ? layout.valueField[slot] as number
      : layout.element(slot, this.#permuted(field, layout.elementOf(field), permutation))
    images.set(key, found)
    return found
  }

  /** The number that the image of a fact has in the image of its field. */
  number(field: number, number: number, permutation: Permutation): number {
    if (!this.#isValue(field)) return this.#copies(this.field(field, permutation), number)
    const { images, names } = this.#valueEntry(field, number)
    const other = this.field(field, permutation)
    if (names.length === 0 && other === field) return number
    const key = `${other} ${keyOf(names, permutation)}`
    const known = images.get(key)
    if (known !== undefined) return known
    const found = this.layout.number(other, this.#permuted(field, this.layout.value(field, number), permutation))
    images.set(key, found)
    return found
  }

  /** The fingerprint key of a fact's image. Interns nothing. */
  key(field: number, number: number, permutation: Permutation): Key {
    const { layout } = this
    const value = this.#isValue(field) ? layout.value(field, number) : layout.elementOf(field)
    return layout.keyOf(
      this.slotOf(layout.slotOf[field] as number, permutation),
      this.#permuted(field, value, permutation),
      number,
    )
  }

  /** The canonical encoding of a fact's image. */
  text(field: number, number: number, permutation: Permutation): string {
    const entry = this.#isValue(field) ? this.#valueEntry(field, number) : this.#fieldEntry(field)
    const names = [...this.namesInField(field), ...this.namesInValue(field, number)]
    const key = `${number} ${keyOf(names, permutation)}`
    const known = entry.texts.get(key)
    if (known !== undefined) return known
    const { layout } = this
    const slot = layout.slotOf[field] as number
    const value = this.#isValue(field) ? layout.value(field, number) : layout.elementOf(field)
    const path = encode(this.#path(slot).map((part) => this.names.permuted(part, permutation, "")))
    const text = path + layout.encode(slot, this.#permuted(field, value, permutation)) +
      (this.#isValue(field) ? "" : number)
    entry.texts.set(key, text)
    return text
  }

  /** The role of a name in a fact, as a text that is invariant under permutation. */
  signature(name: number, field: number, number: number): string {
    const { layout, names } = this
    const slot = layout.slotOf[field] as number
    const { instances } = layout.slots[slot] as Slot
    const value = this.#isValue(field) ? layout.value(field, number) : layout.elementOf(field)
    const ofValue = names.signature(name, value, this.#listKey(slot), instances)
    return `${names.signature(name, this.#path(slot), "")} ${ofValue} ${this.#isValue(field) ? "" : number}`
  }

  /**
   * Records the order of the names in the lists of a value or element.
   *
   * @throws OrderMatters
   */
  noteOrder(field: number, number: number): void {
    if (this.#isValue(field)) this.#valueEntry(field, number)
    else this.#fieldEntry(field)
  }

  /** Makes room for a multiplicity in a bag. Increments, which are negative, pass through. */
  #copies(field: number, number: number): number {
    const isBag = this.layout.slots[this.layout.slotOf[field] as number]?.kind === "bag"
    return isBag && number > 0 ? this.layout.count(field, number) : number
  }

  #isValue(field: number): boolean {
    return (this.layout.valueField[this.layout.slotOf[field] as number] as number) >= 0
  }

  #path(slot: number): ReadonlyArray<string> {
    return (this.layout.slots[slot] as Slot).path.map(String)
  }

  #listKey(slot: number): string {
    return this.names.keyOfVariable(this.#path(slot))
  }

  #permuted(field: number, value: unknown, permutation: Permutation): unknown {
    const slot = this.layout.slotOf[field] as number
    return this.names.permuted(value, permutation, this.#listKey(slot), this.layout.slots[slot]?.instances)
  }

  #scan(slot: number, value: unknown): ReadonlyArray<number> {
    const { instances } = this.layout.slots[slot] as Slot
    this.layout.memory.take(ENTRY)
    this.names.noteOrder(value, this.#listKey(slot), instances)
    return this.names.occurringIn(value, instances)
  }

  #fieldEntry(field: number): Entry {
    const slot = this.layout.slotOf[field] as number
    return this.#fields[field] ??= {
      names: [
        ...new Set([
          ...this.names.occurringIn(this.#path(slot)),
          ...this.#isValue(field) ? [] : this.#scan(slot, this.layout.elementOf(field)),
        ]),
      ],
      images: new Map(),
      texts: new Map(),
    }
  }

  #valueEntry(field: number, number: number): Entry {
    const values = this.#values[field] ??= []
    return values[number] ??= {
      names: this.#scan(this.layout.slotOf[field] as number, this.layout.value(field, number)),
      images: new Map(),
      texts: new Map(),
    }
  }
}
