/**
 * Random mutations of states, as in a fuzzer: integers move next to the literals of the source, and parts of one state
 * are spliced into another.
 *
 * @module
 */
import { Record } from "effect"
import { encode } from "../../../src/model/values/encoding.ts"
import type { Random } from "../../engine/walk/random.ts"
import type { Snapshot } from "../result.ts"
import { isPlainObject } from "../symbolic/value.ts"

/** A part of a state. */
interface Site {
  readonly path: ReadonlyArray<string>
  /** The path with tags, and without positions and the numbers of names. Sites of one kind hold similar values. */
  readonly kind: string
  readonly value: unknown
}

const sitesIn = (whole: unknown, path: Site["path"] = [], kind = ""): ReadonlyArray<Site> => {
  if (!Array.isArray(whole) && !isPlainObject(whole)) return []
  return Object.entries(whole).filter(([key]) => key !== "_tag").flatMap(([key, value]) => {
    const own = `${kind}/${Reflect.get(whole, "_tag") ?? ""}.${key.replace(/\d+$/, "")}`
    return [{ path: [...path, key], kind: own, value }, ...sitesIn(value, [...path, key], own)]
  })
}

const replaced = (whole: any, [key, ...rest]: Site["path"], value: unknown): any => {
  if (key === undefined) return value
  const part = replaced(whole[key], rest, value)
  return Array.isArray(whole) ? whole.with(Number(key), part) : { ...whole, [key]: part }
}

/** Changes each integer. It also drops duplicates from lists: a proof shows without a lemma that a counted one has none. */
const rebuilt = (whole: unknown, change: (integer: number) => number): any => {
  if (isPlainObject(whole)) return Record.map(whole, (value) => rebuilt(value, change))
  if (!Array.isArray(whole)) return Number.isInteger(whole) ? change(whole as number) : whole
  const elements = whole.map((element) => rebuilt(element, change))
  return elements.length < 2 ? elements : [...new Map(elements.map((element) => [encode(element), element])).values()]
}

/** Mutates the states of one instance. */
export class Mutator {
  readonly #random: Random
  readonly #literals: ReadonlyArray<number>
  readonly #donors: ReadonlyMap<string, ReadonlyArray<Site>>

  /** @param literals - the most relevant first. */
  constructor(random: Random, literals: ReadonlyArray<number>, donors: ReadonlyArray<Snapshot>) {
    this.#random = random
    this.#literals = [...literals, 0]
    this.#donors = Map.groupBy(donors.flatMap((donor) => sitesIn(donor)), ({ kind }) => kind)
  }

  /** An integer at or next to a literal. */
  #integer(): number {
    const random = this.#random
    return this.#literals[random.below(1 + random.below(this.#literals.length))] + random.oneOf([-1, 0, 1])
  }

  /** A similar state, which need not be valid. */
  mutate(state: Snapshot): Snapshot {
    const random = this.#random
    const sites = sitesIn(state)
    const integers = sites.filter(({ value }) => Number.isInteger(value))
    const withValue = ({ path }: Site, value: unknown): Snapshot =>
      rebuilt(replaced(state, path, value), (same) => same)
    if (integers.length === 0 || random.chance(0.5)) {
      const site = random.oneOf(sites)
      return withValue(site, this.#spliced(site))
    }
    const [site, target] = [random.oneOf(integers), this.#integer()]
    if (random.chance(0.5)) return withValue(site, target)
    // Moving all larger integers along preserves their order, on which most invariants about ballots and counts depend.
    const old = site.value as number
    return rebuilt(state, (integer) => integer < old ? integer : integer - old + target)
  }

  #spliced(site: Site): unknown {
    const { kind, value } = site
    if (typeof value === "boolean") return !value
    const random = this.#random
    const other = random.oneOf(this.#donors.get(kind) ?? [site]).value
    if (!Array.isArray(value) || !Array.isArray(other) || random.chance(0.3)) return other
    return other.length > 0 ? [...value, random.oneOf(other)] : value.slice(1)
  }
}
