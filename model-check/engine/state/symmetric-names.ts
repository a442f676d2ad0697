/**
 * Symmetric names, and values in which they are given out anew.
 *
 * A *permutation* says of each name which one it becomes. It acts on a value by acting on the names in it: on texts, on keys, and on words of longer texts, such
 * as the name of an action (`p1.vote`) or of a channel (`p1 → p2`). A list of names may stand for a set, and then has them in their order, whoever they are: so it is
 * sorted again. That is so of all lists under one key, or of none, for else the permutations would be no group.
 *
 * @module
 */
import { encode } from "../../../src/model/encoding.ts"
import type { Asked } from "../../../src/model/errors.ts"
import { type Instances, knownInstances } from "../../../src/model/instance.ts"

/** Per name, the place of that which it becomes; {@link OPEN} where that is not decided. */
export type Permutation = Int32Array<ArrayBuffer>

/** Not decided. */
export const OPEN = -1

/** Whom something is said of, and others like him: no name begins so. Behind it stands the first of his list. */
const SELF = "\u0000self "
const OTHER = "\u0000other "

/** Under one key, names are in their order in some lists, and in others they are not, though some were taken for sets. */
export class OrderMatters extends Error {
  constructor(list: ReadonlyArray<unknown>) {
    super(
      `in some states the names in a list are in their order, as if it stood for a set, and in others not: ${
        list.join(", ")
      }`,
    )
  }
}

const isPlain = (value: object): boolean => [Object.prototype, null].includes(Object.getPrototypeOf(value))

/** What becomes of a name that stands somewhere. */
type Spell = (name: number) => string

/** How it is found out for an answer whether these names are alike. */
export interface Trials {
  /** So many ways to give them out anew are tried at most: whoever reads a list of many names as a whole could be asked for years. */
  readonly most: number
  /** Whether all must be tried; else these few must do, which is no proof. */
  readonly areAll: boolean
}

/** Several lists of names, in each of which they may be given out anew. */
export class SymmetricNames {
  readonly lists: ReadonlyArray<ReadonlyArray<string>>
  readonly trials: Trials
  /** All of them, list by list. Elsewhere they are known by their places here. */
  readonly names: ReadonlyArray<string>
  readonly places: ReadonlyMap<string, number>
  /** Per name: all places of its list. */
  readonly kin: ReadonlyArray<ReadonlyArray<number>>
  readonly #word: RegExp
  /** Per key: whether the lists of names under it stand for sets. Nothing is decided as long as it makes no difference. */
  areSets = new Map<string, boolean>()

  constructor(lists: ReadonlyArray<ReadonlyArray<string>>, trials: Trials = { most: 50_000, areAll: true }) {
    this.lists = lists
    this.trials = trials
    this.names = lists.flat()
    this.places = new Map(this.names.map((name, place) => [name, place]))
    this.kin = lists.flatMap((list) => {
      const places = list.map((name) => this.places.get(name) as number)
      return list.map(() => places)
    })
    // The longest first: where one name is the beginning of another one, that is meant.
    const words = this.names.toSorted((one, other) => other.length - one.length)
      .map((name) => name.replaceAll(/[\\^$.*+?()[\]{}|/]/g, String.raw`\$&`))
    this.#word = new RegExp(`(?<![\\p{L}\\p{N}_])(?:${words.join("|")})(?![\\p{L}\\p{N}_])`, "gu")
  }

  /** The names that a value mentions, in the order in which it does. */
  in(value: unknown, instances: Instances = knownInstances): ReadonlyArray<number> {
    const found = new Set<number>()
    this.#spelled(value, undefined, instances, (name) => {
      found.add(name)
      return this.names[name] as string
    })
    return [...found]
  }

  /** A value with other texts in the places of names. Lists are left in their order. */
  spelled(value: unknown, spell: Spell, instances: Instances = knownInstances): unknown {
    return this.#spelled(value, undefined, instances, spell)
  }

  /** A text about the first of each list in the place of any of its names. */
  anybody(text: string): string {
    return this.#text(text, (name) => this.names[(this.kin[name] as ReadonlyArray<number>)[0] as number] as string)
  }

  /**
   * A value once names are given out anew.
   *
   * @param under - the key under which it is.
   */
  permuted(value: unknown, to: Permutation, under: string, instances: Instances = knownInstances): unknown {
    return this.#spelled(value, under, instances, (name) => {
      const place = to[name] as number
      return this.names[place === OPEN ? name : place] as string
    })
  }

  /** The arguments of an action, or of a property, once names are given out anew. */
  permutedArguments(given: Asked["parameters"], to: Permutation): Asked["parameters"] {
    return Object.fromEntries(Object.entries(given).map(([name, value]) => [name, this.permuted(value, to, name)]))
  }

  /** What a value says of a name, whichever it is, as a text: of others it says only from which list they are. */
  saidOf(name: number, value: unknown, under: string, instances: Instances = knownInstances): string {
    if (typeof value === "string") {
      return encode(this.#text(value, (other) => `${other === name ? SELF : OTHER}${this.kin[other]?.[0]} `))
    }
    if (typeof value !== "object" || value === null || value instanceof Date) return encode(value)
    const all = (parts: Iterable<unknown>) => Array.from(parts, (part) => this.saidOf(name, part, under, instances))
    // Several may be said alike, in whatever order.
    const sorted = (parts: ReadonlyArray<string>) => `{${parts.toSorted().join()}}`
    if (Array.isArray(value)) {
      return this.areSets.get(under) === false || !this.#isList(value) ? `[${all(value).join()}]` : sorted(all(value))
    }
    if (value instanceof Set) return sorted(all(value))
    if (value instanceof Map) return sorted(Array.from(value, (entry) => all(entry).join(":")))
    if (!isPlain(value)) return `(${this.saidOf(name, instances(value).plain, under, instances)})`
    return sorted(
      Object.entries(value).map(([key, part]) =>
        `${this.saidOf(name, key, under)}:${this.saidOf(name, part, this.#below(under, key), instances)}`
      ),
    )
  }

  /**
   * Notes in which order lists have names. This is done of each value before it is permuted.
   *
   * @throws {@link OrderMatters}
   */
  note(value: unknown, under: string, instances: Instances = knownInstances): void {
    if (typeof value !== "object" || value === null) return
    if (Array.isArray(value)) {
      for (const item of value) this.note(item, under, instances)
      if (this.areSets.get(under) === false || !this.#isList(value)) return
      const isSet = new Set(value).size === value.length && this.#sorted(value).every((item, at) => item === value[at])
      if (isSet) return
      if (this.areSets.get(under) === true) throw new OrderMatters(value)
      this.areSets.set(under, false)
    } else if (value instanceof Map || value instanceof Set) {
      for (const item of value) this.note(item, under, instances)
    } else if (isPlain(value)) {
      for (const [key, part] of Object.entries(value)) this.note(part, this.#below(under, key), instances)
    } else if (!(value instanceof Date)) this.note(instances(value).plain, under, instances)
  }

  /** The key under which something is: the nearest that is no symmetric name. */
  #below(under: string, key: string): string {
    return this.places.has(key) ? under : key
  }

  /** A value with other texts in the places of names. Unless it is said under which key it is, lists are left as they are. */
  #spelled(value: unknown, under: string | undefined, instances: Instances, spell: Spell): unknown {
    if (typeof value === "string") return this.#text(value, spell)
    if (typeof value !== "object" || value === null || value instanceof Date) return value
    const part = (part: unknown) => this.#spelled(part, under, instances, spell)
    if (Array.isArray(value)) {
      const items: ReadonlyArray<unknown> = Array.from(value, part)
      if (under === undefined || this.areSets.get(under) === false || !this.#isList(value)) return items
      const sorted = this.#sorted(items as ReadonlyArray<string>)
      if (sorted.every((item, at) => item === items[at])) return items
      this.areSets.set(under, true)
      return sorted
    }
    if (value instanceof Set) return new Set(Array.from(value, part))
    if (value instanceof Map) return new Map(Array.from(value, ([key, item]) => [part(key), part(item)]))
    if (!isPlain(value)) {
      const { plain, revive } = instances(value)
      return revive(part(plain))
    }
    return Object.fromEntries(
      Object.entries(value).map(([key, item]) => [
        this.#text(key, spell),
        this.#spelled(item, under && this.#below(under, key), instances, spell),
      ]),
    )
  }

  #text(text: string, spell: Spell): string {
    const place = this.places.get(text)
    return place !== undefined
      ? spell(place)
      : text.replaceAll(this.#word, (name) => spell(this.places.get(name) as number))
  }

  /** Whether something is a list of texts, and two of them are about names at least. */
  #isList(value: ReadonlyArray<unknown>): value is ReadonlyArray<string> {
    return value.length > 1 && value.every((item) => typeof item === "string") &&
      value.filter((item) => this.places.has(item) || item.search(this.#word) >= 0).length > 1
  }

  /** Names in the order of their list, among the places that those of their list have; longer texts by their letters. */
  #sorted(items: ReadonlyArray<string>): ReadonlyArray<string> {
    const kinOf = (item: string) => this.kin[this.places.get(item) ?? OPEN]
    if (items.some((item) => kinOf(item) === undefined && item.search(this.#word) >= 0)) return items.toSorted()
    const sorted = [...items]
    for (const [kin, places] of Map.groupBy(items.keys(), (at) => kinOf(items[at] as string))) {
      if (kin === undefined) continue
      const placeOf = (item: string) => this.places.get(item) as number
      places.map((at) => items[at] as string).toSorted((one, other) => placeOf(one) - placeOf(other))
        .forEach((item, index) => {
          sorted[places[index] as number] = item
        })
    }
    return sorted
  }
}
