/**
 * Applies permutations of names to facts. A *fact* is a field of the layout together with its contents. It says that a
 * variable has a certain value, or that a set or bag contains a certain element.
 *
 * @module
 */
import type { Key } from "../state/fingerprint.ts"
import { type Layout, OutsideDomain } from "../state/layout.ts"
import { BIPARTITION, type Permutation, type SymmetricNames } from "../state/symmetric-names.ts"
import { Images } from "./images.ts"

/** The size of the entry for a field or value, in bytes. */
const ENTRY = 300

/**
 * Caches what one value of a field becomes under permutations. The result depends on the names in the value, and on the
 * names in the field's path.
 */
class ValueImages extends Images<number> {
  readonly inValue: ReadonlyArray<number>

  constructor(inField: ReadonlyArray<number>, inValue: ReadonlyArray<number>) {
    super(inField.length === 0 ? inValue : [...new Set([...inField, ...inValue])])
    this.inValue = inValue
  }
}

const NONE: ReadonlyArray<number> = []
const shared = new WeakMap<Layout, FactPermutation>()

/** Applies permutations of names to the *facts* of one layout. A fact is a field together with its value. */
export class FactPermutation {
  readonly names: SymmetricNames
  readonly layout: Layout
  readonly #slots: ReadonlyMap<string, number>
  /** The path of each slot, as strings. */
  readonly #paths: ReadonlyArray<ReadonlyArray<string>>
  /** For each slot, caches its image under each permutation. */
  readonly #slotImages: Array<Images<number> | undefined> = []
  /**
   * For each field, caches its image under each permutation. The image depends on the names in the field's path and,
   * for a set or bag, in its element.
   */
  readonly #fields: Array<Images<number> | undefined> = []
  /** Caches of permuted values, indexed by field and then by the ID of the original value. */
  readonly #values: Array<Array<ValueImages | undefined>> = []

  /** Returns the one `FactPermutation` of a layout, so that all callers share its caches. */
  static of(layout: Layout, names: SymmetricNames): FactPermutation {
    if (shared.get(layout)?.names !== names) shared.set(layout, new FactPermutation(layout, names))
    return shared.get(layout) as FactPermutation
  }

  constructor(layout: Layout, names: SymmetricNames) {
    this.layout = layout
    this.names = names
    this.#paths = layout.slots.map(({ path }) => path.map(String))
    this.#slots = new Map(this.#paths.map((path, slot) => [JSON.stringify(path), slot]))
  }

  /** Returns the permuted slot. For example, swapping `a` and `b` turns `votes.a` into `votes.b`. */
  slotOf(slot: number, permutation: Permutation): number {
    const images = this.#imagesOfSlot(slot)
    const known = images.names.length === 0 ? slot : images.get(permutation)
    if (known !== undefined) return known
    const path = this.#path(slot).map((part) => this.names.permuted(part, permutation, ""))
    const found = this.#slots.get(JSON.stringify(path))
    if (found === undefined) {
      throw new OutsideDomain({ name: path.join("."), expected: () => "there is no such variable" }, path.at(-1))
    }
    const { slots } = this.layout
    if ((slots[slot].kind === "value") !== (slots[found].kind === "value")) {
      const expected = () => `it is a ${slots[found].kind}, but ${slots[slot].name} is a ${slots[slot].kind}`
      throw new OutsideDomain({ name: path.join("."), expected }, path.at(-1))
    }
    return images.set(permutation, found, this.layout.memory)
  }

  /** The names that occur in a field's path or element. */
  namesInField(field: number): ReadonlyArray<number> {
    return this.#fieldEntry(field).names
  }

  /** The names that occur in the value with this ID. */
  namesInValue(field: number, number: number): ReadonlyArray<number> {
    return this.layout.isValue(field) ? this.#valueEntry(field, number).inValue : NONE
  }

  /**
   * Returns the symmetric names on which a field and its value depend. A `Bipartition` depends on every name: it stores
   * only one side of a split, and all other names form the other side.
   */
  namesInFact(field: number, number: number): ReadonlyArray<number> {
    const inField = this.namesInField(field)
    const inValue = this.namesInValue(field, number)
    if (inValue.length > 0 && this.#listKey(this.layout.slotOf[field]) === BIPARTITION) {
      return [...this.names.names.keys()]
    }
    return inValue.length === 0 ? inField : this.#valueEntry(field, number).names
  }

  /** Returns the field to which a permutation maps this field. Allocates a field if the permuted element is new. */
  field(field: number, permutation: Permutation): number {
    const images = this.#fieldEntry(field)
    const known = images.names.length === 0 ? field : images.get(permutation)
    if (known !== undefined) return known
    const { layout } = this
    const slot = this.slotOf(layout.slotOf[field], permutation)
    const found = this.layout.isValue(field)
      ? layout.valueField[slot]
      : layout.element(slot, this.#permuted(field, layout.elementOf(field), permutation))
    return images.set(permutation, found, layout.memory)
  }

  /**
   * Permutes the contents of a field. For a variable, returns the ID of the permuted value. For an element of a set or
   * bag, returns the count unchanged.
   */
  number(field: number, number: number, permutation: Permutation): number {
    if (!this.layout.isValue(field)) return this.#copies(this.field(field, permutation), number)
    const images = this.#valueEntry(field, number)
    const known = images.names.length === 0 ? number : images.get(permutation)
    if (known !== undefined) return known
    const { layout } = this
    const value = layout.value(field, number)
    const image = images.inValue.length === 0 ? value : this.#permuted(field, value, permutation)
    return images.set(permutation, layout.number(this.field(field, permutation), image), layout.memory)
  }

  /** The fingerprint key of a field and its value after a permutation. The permuted value is not interned. */
  key(field: number, number: number, permutation: Permutation): Key {
    const { layout } = this
    const isValue = this.layout.isValue(field)
    // Avoid hashing if the permuted field and value already have IDs, because the layout then stores their key. The
    // symmetry check has usually assigned those IDs.
    const other = this.#fieldEntry(field).names.length === 0 ? field : this.#fieldEntry(field).get(permutation)
    const image = isValue ? this.#valueEntry(field, number).get(permutation) : number
    if (other !== undefined && image !== undefined && image < layout.capacity(other)) {
      const at = layout.keyBase[other] + image
      // A bag count that has never occurred has no stored key yet, so its key is computed below.
      if (layout.keyLo[at] !== 0) return [layout.keyLo[at], layout.keyHi[at]]
    }
    const value = isValue ? layout.value(field, number) : layout.elementOf(field)
    return layout.keyOf(
      this.slotOf(layout.slotOf[field], permutation),
      this.#permuted(field, value, permutation),
      number,
    )
  }

  /**
   * Describes where a name occurs in a field's path and value. The description stays the same if the name, the field
   * and the value are all permuted together.
   */
  signature(name: number, field: number, number: number): string {
    const { layout, names } = this
    const slot = layout.slotOf[field]
    const { instances } = layout.slots[slot]
    const value = this.layout.isValue(field) ? layout.value(field, number) : layout.elementOf(field)
    const ofValue = names.signature(name, value, this.#listKey(slot), instances)
    return `${names.signature(name, this.#path(slot), "")} ${ofValue} ${this.layout.isValue(field) ? "" : number}`
  }

  /**
   * Records whether the lists of names in a value or element are sorted. That determines whether such lists are treated
   * as sets (see `symmetric-names.ts`).
   *
   * @throws OrderMatters
   */
  noteOrder(field: number, number: number): void {
    if (this.layout.isValue(field)) this.#valueEntry(field, number)
    else this.#fieldEntry(field)
  }

  /**
   * Widens the field of a bag element to fit a count, and returns that count. A negative `number` is an increment, not
   * a count, so it needs no room. For example, -2 adds two copies.
   */
  #copies(field: number, number: number): number {
    const isBag = this.layout.slots[this.layout.slotOf[field]]?.kind === "bag"
    return isBag && number > 0 ? this.layout.count(field, number) : number
  }

  #path(slot: number): ReadonlyArray<string> {
    return this.#paths[slot]
  }

  #listKey(slot: number): string {
    return this.names.keyOfVariable(this.#path(slot))
  }

  #permuted(field: number, value: unknown, permutation: Permutation): unknown {
    const slot = this.layout.slotOf[field]
    return this.names.permuted(value, permutation, this.#listKey(slot), this.layout.slots[slot]?.instances)
  }

  #scan(slot: number, value: unknown): ReadonlyArray<number> {
    const { instances } = this.layout.slots[slot]
    this.layout.memory.take(ENTRY)
    this.names.noteOrder(value, this.#listKey(slot), instances)
    return this.names.occurringIn(value, instances)
  }

  #imagesOfSlot(slot: number): Images<number> {
    return this.#slotImages[slot] ??= new Images(this.names.occurringIn(this.#path(slot)))
  }

  #fieldEntry(field: number): Images<number> {
    return this.#fields[field] ?? this.#addField(field)
  }

  #addField(field: number): Images<number> {
    const slot = this.layout.slotOf[field]
    const inElement = this.layout.isValue(field) ? NONE : this.#scan(slot, this.layout.elementOf(field))
    return this.#fields[field] = new Images([...new Set([...this.#imagesOfSlot(slot).names, ...inElement])])
  }

  #valueEntry(field: number, number: number): ValueImages {
    const values = this.#values[field] ??= []
    return values[number] ??= new ValueImages(
      this.namesInField(field),
      this.#scan(this.layout.slotOf[field], this.layout.value(field, number)),
    )
  }
}
