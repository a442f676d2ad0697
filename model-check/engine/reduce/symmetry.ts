/**
 * Symmetry: one state stands for all that differ only in who is who, where the model declares that, and the search can do with it.
 *
 * States are explored as they are found, and only looked up by their orbits. So each path is a behaviour of the model, step by step.
 *
 * @module
 */
import { type Asked, NotSymmetric } from "../../../src/model/errors.ts"
import type { Model } from "../../../src/model/model.ts"
import { OutsideDomain } from "../state/layout.ts"
import { OrderMatters, SymmetricNames } from "../state/symmetric-names.ts"
import type { VisitedSet } from "../state/visited-set.ts"
import type { Facts } from "./fact-permutation.ts"
import { Orbits } from "./orbits.ts"

/** What a search does that decides whether it can look states up by their orbits. */
export interface Lookup {
  readonly symmetry?: boolean | undefined
  /** Whether it must know which state it has come to, and not only that it is as good as one. */
  readonly isByState: boolean
}

/** Why states are told apart that differ only in names; nothing if they need not be. */
const toldApartFor = ({ numbers, properties }: Model<any>, { isByState }: Lookup): string | undefined => {
  const endless = Object.entries(properties).find(([, property]) =>
    property.about === "cycles" || property.about === "graph" ||
    (property.about === "behaviours" && property.liveness === true)
  )
  return endless !== undefined
    ? `${endless[0]} is about the whole state graph`
    : numbers !== undefined
    ? "the model has a view"
    : isByState
    ? "the search needs the states themselves"
    : undefined
}

/** The names up to which states are counted; or what a report says where they were declared in vain. */
export const symmetricNamesOf = (
  model: Model<any>,
  lookup: Lookup,
): { readonly names?: SymmetricNames; readonly remarks: ReadonlyArray<string> } => {
  const { alike = [], symmetric = [] } = model
  const lists = lookup.symmetry === false ? [] : lookup.symmetry === true ? [...symmetric, ...alike] : symmetric
  const several = lists.filter(({ length }) => length > 1)
  if (several.length === 0) return { remarks: [] }
  const reason = toldApartFor(model, lookup)
  return reason === undefined
    ? { names: new SymmetricNames(several), remarks: [] }
    : { remarks: [`states that differ only in who is who were told apart: ${reason}`] }
}

/** A visited set that has one state for each orbit. */
export const byOrbit = (set: VisitedSet, facts: Facts): VisitedSet => {
  const orbits = new Orbits(facts)
  return {
    get count() {
      return set.count
    },
    insert: ({ count, found, hi, lo }, vector) => {
      const [orbitLo, orbitHi] = [new Int32Array(count), new Int32Array(count)]
      for (let index = 0; index < count; index++) {
        orbits.find(vector(index), lo[index] as number, hi[index] as number)
        orbitLo[index] = orbits.lo
        orbitHi[index] = orbits.hi
      }
      set.insert({ count, lo: orbitLo, hi: orbitHi, found }, vector)
    },
  }
}

/**
 * Refuses initial states among which one name is special: once two names are exchanged in one of them, it must be one of them, too.
 *
 * @param states - all of them, as vectors.
 * @throws NotSymmetric
 */
export const refuseSpecial = (facts: Facts, states: ReadonlyArray<Int32Array>, name: string): void => {
  const { layout, names: { kin, names } } = facts
  const valuesOf = (words: Int32Array) =>
    Array.from({ length: layout.fieldCount }, (_, field) => [field, layout.get(words, 0, field)] as const)
      .filter(([field, number]) => number > 0 || (layout.valueField[layout.slotOf[field] as number] as number) >= 0)
  const all = states.map(valuesOf)
  const asked = (index: number): Asked => ({
    kind: "initial state",
    name,
    parameters: {},
    ...(states.length > 1 && { number: index + 1 }),
  })
  const refuse = (index: number, among: ReadonlyArray<string>, reason: string) =>
    new NotSymmetric({ asked: asked(index), names: among, reason, trace: { steps: [] } })
  const text = (values: ReadonlyArray<readonly [number, number]>) =>
    values.toSorted(([one], [other]) => one - other).join(";")
  const looking = <A>(index: number, among: ReadonlyArray<string>, look: () => A): A => {
    try {
      return look()
    } catch (cause) {
      if (!(cause instanceof OrderMatters || cause instanceof OutsideDomain)) throw cause
      throw refuse(index, among, cause instanceof OrderMatters ? cause.message : `${cause.slot.name}: ${cause.message}`)
    }
  }
  all.forEach((values, index) =>
    looking(index, [], () => {
      for (const [field, number] of values) facts.note(field, number)
    })
  )
  const known = new Set(all.map(text))
  for (const [one, alike] of kin.entries()) {
    const other = one + 1
    if (alike.at(-1) === one) continue
    const to = Int32Array.from(names.keys())
    to[one] = other
    to[other] = one
    const among = [names[one] as string, names[other] as string]
    all.forEach((values, index) => {
      const exchanged = looking(
        index,
        among,
        () => values.map(([field, number]) => [facts.field(field, to), facts.number(field, number, to)] as const),
      )
      if (known.has(text(exchanged))) return
      const [field] = exchanged.find(([field, number]) =>
        !values.some(([known, same]) => known === field && same === number)
      ) as readonly [number, number]
      const variable = layout.slots[layout.slotOf[field] as number]?.name as string
      throw refuse(
        index,
        among,
        `once they are exchanged, it has another ${variable}, and no initial state is like that`,
      )
    })
  }
}
