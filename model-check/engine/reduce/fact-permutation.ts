/**
 * Facts: what a state says by the number of a field, and by which number of which field it is said once names are given out anew.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import type { Slot } from "../../../src/model/slot.ts"
import type { Key } from "../state/fingerprint.ts"
import { type Layout, OutsideDomain } from "../state/layout.ts"
import type { Permutation, SymmetricNames } from "../state/symmetric-names.ts"

/** What is kept of that, in bytes. */
const SAID = 600

/** Something that mentions names, and what becomes of it, by the names that these become. */
interface Said {
  readonly names: ReadonlyArray<number>
  readonly becomes: Map<string, number>
  readonly texts: Map<string, string>
}

const wayOf = (names: ReadonlyArray<number>, to: Permutation): string => names.map((name) => to[name]).join()

/** Looks up what the states of one layout say of names. */
export class Facts {
  readonly names: SymmetricNames
  readonly layout: Layout
  readonly #slots: ReadonlyMap<string, number>
  /** Per field: what is in its path, and in the element that it is for. */
  readonly #fields: Array<Said | undefined> = []
  /** Per field of a value, and number: what is in that value. */
  readonly #values: Array<Array<Said | undefined>> = []

  constructor(layout: Layout, names: SymmetricNames) {
    this.layout = layout
    this.names = names
    this.#slots = new Map(layout.slots.map(({ path }, slot) => [encode(path.map(String)), slot]))
  }

  /** The slot to which a path leads once names are given out anew. */
  slotOf(slot: number, to: Permutation): number {
    const path = this.#path(slot).map((part) => this.names.permuted(part, to, ""))
    const found = this.#slots.get(encode(path))
    if (found === undefined) {
      throw new OutsideDomain({ name: path.join("."), expected: () => "there is no such variable" }, path.at(-1))
    }
    return found
  }

  /** The names after which a field is called. */
  of(field: number): ReadonlyArray<number> {
    return this.#called(field).names
  }

  /** The names in the value that a field has by a number. */
  in(field: number, number: number): ReadonlyArray<number> {
    return this.#isValue(field) ? this.#said(field, number).names : []
  }

  /** All names of which a state speaks that has this number in this field. */
  about(field: number, number: number): ReadonlyArray<number> {
    const [called, said] = [this.of(field), this.in(field, number)]
    return said.length === 0 ? called : called.length === 0 ? said : [...new Set([...called, ...said])]
  }

  /** The field that is called so once names are given out anew; its element gets one, if it is new. */
  field(field: number, to: Permutation): number {
    const { becomes, names } = this.#called(field)
    if (names.length === 0) return field
    const way = wayOf(names, to)
    const known = becomes.get(way)
    if (known !== undefined) return known
    const { layout } = this
    const slot = this.slotOf(layout.slotOf[field] as number, to)
    const found = this.#isValue(field)
      ? layout.valueField[slot] as number
      : layout.element(slot, this.#permuted(field, layout.elementOf(field), to))
    becomes.set(way, found)
    return found
  }

  /** The number by which that field says the same. */
  number(field: number, number: number, to: Permutation): number {
    if (!this.#isValue(field)) return this.#copies(this.field(field, to), number)
    const { becomes, names } = this.#said(field, number)
    const other = this.field(field, to)
    if (names.length === 0 && other === field) return number
    const way = `${other} ${wayOf(names, to)}`
    const known = becomes.get(way)
    if (known !== undefined) return known
    const found = this.layout.number(other, this.#permuted(field, this.layout.value(field, number), to))
    becomes.set(way, found)
    return found
  }

  /** The key of a fact in fingerprints once names are given out anew. Nothing gets a number for that. */
  key(field: number, number: number, to: Permutation): Key {
    const { layout } = this
    const value = this.#isValue(field) ? layout.value(field, number) : layout.elementOf(field)
    return layout.keyOf(this.slotOf(layout.slotOf[field] as number, to), this.#permuted(field, value, to), number)
  }

  /** A fact once names are given out anew, as a text. */
  text(field: number, number: number, to: Permutation): string {
    const said = this.#isValue(field) ? this.#said(field, number) : this.#called(field)
    const names = [...this.of(field), ...this.in(field, number)]
    const way = `${number} ${wayOf(names, to)}`
    const known = said.texts.get(way)
    if (known !== undefined) return known
    const { layout } = this
    const slot = layout.slotOf[field] as number
    const value = this.#isValue(field) ? layout.value(field, number) : layout.elementOf(field)
    const path = encode(this.#path(slot).map((part) => this.names.permuted(part, to, "")))
    const text = path + layout.encode(slot, this.#permuted(field, value, to)) + (this.#isValue(field) ? "" : number)
    said.texts.set(way, text)
    return text
  }

  /** What a fact says of a name, whichever it is, as a text. */
  saidOf(name: number, field: number, number: number): string {
    const { layout, names } = this
    const slot = layout.slotOf[field] as number
    const { instances } = layout.slots[slot] as Slot
    const value = this.#isValue(field) ? layout.value(field, number) : layout.elementOf(field)
    const said = names.saidOf(name, value, this.#under(slot), instances)
    return `${names.saidOf(name, this.#path(slot), "")} ${said} ${this.#isValue(field) ? "" : number}`
  }

  /**
   * Notes how the names in a value, or in an element, are ordered.
   *
   * @throws OrderMatters
   */
  note(field: number, number: number): void {
    if (this.#isValue(field)) this.#said(field, number)
    else this.#called(field)
  }

  /** So many copies of an element of a bag, for which there is room then; or how many more there are. */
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

  /** The key under which the values of a slot are: the last in its path that is no name. */
  #under(slot: number): string {
    return this.#path(slot).findLast((part) => !this.names.places.has(part)) as string
  }

  #permuted(field: number, value: unknown, to: Permutation): unknown {
    const slot = this.layout.slotOf[field] as number
    return this.names.permuted(value, to, this.#under(slot), this.layout.slots[slot]?.instances)
  }

  #look(slot: number, value: unknown): ReadonlyArray<number> {
    const { instances } = this.layout.slots[slot] as Slot
    this.layout.memory.take(SAID)
    this.names.note(value, this.#under(slot), instances)
    return this.names.in(value, instances)
  }

  #called(field: number): Said {
    const slot = this.layout.slotOf[field] as number
    return this.#fields[field] ??= {
      names: [
        ...new Set([
          ...this.names.in(this.#path(slot)),
          ...this.#isValue(field) ? [] : this.#look(slot, this.layout.elementOf(field)),
        ]),
      ],
      becomes: new Map(),
      texts: new Map(),
    }
  }

  #said(field: number, number: number): Said {
    const values = this.#values[field] ??= []
    return values[number] ??= {
      names: this.#look(this.layout.slotOf[field] as number, this.layout.value(field, number)),
      becomes: new Map(),
      texts: new Map(),
    }
  }
}
