/**
 * Views: an abstraction of unbounded counters that treats states as equivalent if they differ only by renumbering.
 *
 * Ballots, versions and request numbers only increase. So no state recurs, the search never ends, and an infinite
 * behaviour has no cycle. Most protocols only compare such numbers with each other. Then the state with the lowest
 * numbers can represent all equivalent states, as with TLC's `VIEW`.
 *
 * That is sound if every function `f` of the model is *equivariant*: `f(π s) = π f(s)` for all renumberings `π`. There
 * are infinitely many, so a view remains the user's assumption. It is tested in two ways: here, each call is repeated
 * under several renumberings; and `check` compares a bounded search without the view (`engine/reduce/view-audit.ts`).
 *
 * @module
 */
import type { AnyState } from "./action.ts"
import { withKnownKeys } from "./definition.ts"
import { encode } from "./encoding.ts"
import { InvalidDefinition } from "./errors.ts"
import type { Model, Property } from "./model.ts"
import { isPlain } from "./plain.ts"
import {
  contentOf,
  type Kind,
  type KindOf,
  leavesOf,
  type Lens,
  lens,
  type Numbers,
  renumbered,
  type Renumbering,
  someNumber,
} from "./renumbering.ts"
import { appended, isSequence, SEQUENCE } from "./sequence.ts"
import { FAULT } from "./update.ts"
import { isView } from "./view.ts"

const KINDS = ["order", "difference", "nothing"] as const

const kindsOf = (numbers: Numbers): KindOf => {
  const kinds = new Map(KINDS.flatMap((kind) => (numbers[kind] ?? []).map((name) => [name, kind] as const)))
  return (name) => kinds.get(name)
}

/**
 * Tests whether `after` can be a renumbering of `before` under the model's view: its numbers are equal or lower, and
 * everything else is equal. A message in flight is renumbered in this way when older ones disappear.
 */
export const becomes = ({ numbers }: Model<any>): (before: unknown, after: unknown) => boolean => {
  if (numbers === undefined) return (before, after) => encode(before) === encode(after)
  const kindOf = kindsOf(numbers)
  const partsOf = (value: unknown) => {
    const numbersAt = new Map<number, Array<number>>()
    const rest = renumbered(value, (number, kind, place) => {
      if (kind === "order" && number <= 0) return number
      numbersAt.set(place, [...numbersAt.get(place) ?? [], number])
      return 1
    }, kindOf)
    return { rest: encode(rest), numbersAt }
  }
  return (before, after) => {
    const [one, other] = [partsOf(before), partsOf(after)]
    return one.rest === other.rest &&
      one.numbersAt.entries().every(([place, all]) =>
        all.every((number, index) => (other.numbersAt.get(place)?.[index] ?? Infinity) <= number)
      )
  }
}

/** Signals that a function distinguishes states that a view treats as equivalent. The caller adds the context. */
export class ToldApart extends Error {}

const FAR = 1_000_000

/** How one trial changes the numbers of each kind. */
interface Trial {
  /** What is added to all numbers of which the difference matters, in multiples. */
  readonly shift: number
  /** A strictly increasing function on the positive numbers, which never lowers one. */
  readonly stretch: (number: number) => number
  /** The bits that are flipped in a number of which nothing matters. In a representative, all of these are 0. */
  readonly mask: (place: number) => number
}

/**
 * The trials. Between them they have every residue of a shift up to modulo 6; gaps that are narrow, wide, and both in
 * turn; and irrelevant numbers that are equal, close, and far apart in both orders.
 */
const TRIALS: ReadonlyArray<Trial> = [
  { shift: 1, stretch: (n) => n + 1, mask: (place) => place + 1 },
  { shift: 3, stretch: (n) => 2 * n + 3, mask: (place) => 2 ** 21 - place },
  { shift: FAR, stretch: (n) => 3 * n + FAR, mask: (place) => place + FAR },
  { shift: 2, stretch: (n) => Math.max(n, 1_000 * n - 999), mask: () => 1 },
  { shift: 4, stretch: (n) => n + 100 * Math.floor(n / 2), mask: () => 2 },
  { shift: 5, stretch: (n) => n + 100 * Math.ceil(n / 2), mask: (place) => place % 4 },
]

/** The positive integer that a stretch maps to a number, if there is one, by binary search. */
const unstretched = (stretch: Trial["stretch"], number: number): number | undefined => {
  let [low, high] = [1, Math.min(Math.ceil(number), Number.MAX_SAFE_INTEGER)]
  while (low < high) {
    const middle = low + Math.floor((high - low) / 2)
    if (stretch(middle) < number) low = middle + 1
    else high = middle
  }
  return stretch(low) === number ? low : undefined
}

/** @param onUse - called whenever a number is renumbered that some trial changes. */
const renumberingOf = ({ mask, shift, stretch }: Trial, multiple: number, onUse: () => void): Renumbering => ({
  to: (number, kind, place) => {
    if (kind === "order" && number <= 0) return number
    onUse()
    return kind === "order" ? stretch(number) : kind === "nothing" ? number ^ mask(place) : number + shift * multiple
  },
  from: (number, kind, place) => {
    if (kind === "order" && number <= 0) return number
    onUse()
    if (kind === "order") return unstretched(stretch, number)
    return kind === "nothing" ? number ^ mask(place) : number - shift * multiple
  },
})

/** What an action returned, as plain data: whatever is computed from what a variable holds has been. */
const settled = (update: unknown, current: unknown): unknown => {
  if (typeof update === "function") {
    const items = appended(update)
    return items === undefined
      ? settled((update as (value: unknown) => unknown)(current), undefined)
      : { append: items }
  }
  if (typeof update !== "object" || update === null) return update
  if (isSequence(update)) return update[SEQUENCE].map((one) => settled(one, current))
  if (isView(update)) return [...update as Iterable<unknown>]
  if (!isPlain(update)) return update
  const parts = Object.entries(update).map(([name, part]) => {
    const below = typeof current === "object" && current !== null && !isView(current)
      ? (current as { readonly [name: string]: unknown })[name]
      : undefined
    return [name, settled(part, below)] as const
  })
  return { ...Object.fromEntries(parts), ...(FAULT in update && { fault: true }) }
}

/** Numbers with the places that they have among others and among each other: up to 0, they stay what they are. */
const ranks = (numbers: Iterable<number>): ReadonlyMap<number, number> =>
  new Map(
    [...new Set(numbers)].filter((number) => number > 0).toSorted((one, other) => one - other)
      .map((number, index) => [number, index + 1]),
  )

/**
 * Makes a model with unbounded counters (ballots, terms, versions) finite, like TLC's `VIEW`. States that differ only
 * by a renumbering of those counters are treated as equivalent, so the search terminates and livelocks appear as
 * cycles.
 *
 * In a counterexample, the counters are renumbered after each step, starting from the lowest one that remains. Fairness
 * applies to equivalence classes: a message that is resent forever, each time with a higher ballot, is eventually
 * delivered.
 *
 * A view is your assumption: it is tested, not proved. Each call of an action or property is repeated with other
 * numbers, and `check` also runs a bounded search without the view. A difference fails the check with a
 * {@link StatesToldApart} that names the function. A difference that appears only at a number that neither test reaches
 * is missed.
 *
 * @param numbers - the abstraction for each counter. Names match variables and fields at any depth.
 * @throws {@link InvalidDefinition}
 *
 * @example A livelock: two bidders outbid each other forever.
 * ```ts
 * import { check, fair, names, record, variables, view } from "touchstone"
 * import { Effect, Schema } from "effect"
 *
 * const bidders = names("b", 2)
 * const { action, eventually, model } = variables({ bid: record(bidders, Schema.Int), sold: Schema.Boolean })
 * const auction = model({
 *   name: "auction",
 *   initial: { bid: { b1: 1, b2: 0 }, sold: false },
 *   actions: {
 *     raise: fair(
 *       action({ b: bidders }, (s, { b }) => {
 *         const highest = Math.max(s.bid.b1, s.bid.b2)
 *         return s.bid[b] < highest && { bid: { [b]: highest + 1 } }
 *       }),
 *       "weak",
 *     ),
 *   },
 *   properties: { ends: eventually((s) => s.sold) },
 * })
 * const { distinct, properties } = Effect.runSync(check(view(auction, { difference: ["bid"] })))
 * distinct // => 2
 * properties[0]?.trace?.steps.slice(1).map(({ parameters }) => parameters["b"]) // => ["b2", "b1"]
 * ```
 *
 * @category State-space reduction
 */
export const view = <M extends Model<any>>(model: M, numbers: Numbers): M => {
  const { multiplesOf = 1 } = withKnownKeys("a view", numbers, [...KINDS, "multiplesOf"])
  const refuse = (reason: string) => new InvalidDefinition({ reason })
  const named = KINDS.flatMap((kind) => numbers[kind] ?? [])
  if (named.length === 0) {
    throw refuse("the view names no counters; list them under order, difference or nothing")
  }
  const twice = named.find((name, index) => named.indexOf(name) !== index)
  if (twice !== undefined) throw refuse(`the view lists ${twice} twice; list it once`)
  if (!Number.isSafeInteger(multiplesOf) || multiplesOf < 1) {
    throw refuse(`multiplesOf of the view is ${multiplesOf}; expected a positive integer`)
  }
  const other = Object.entries(model.properties).find(([, { about }]) => about === "behaviours" || about === "graph")
  if (other !== undefined) {
    throw refuse(`${other[0]} cannot be checked under a view; check it in a separate model without one`)
  }
  const { patient, withProperties } = model
  return {
    ...model,
    numbers,
    ...(patient !== undefined && { patient: () => view(patient(), numbers) }),
    ...(withProperties !== undefined && {
      withProperties: (properties) => view(withProperties(properties), numbers),
    }),
  }
}

/** A model whose function calls are repeated under renumberings, with a canonical representative for each state. */
export interface Viewed extends Model<any> {
  /** The update that turns a state into its representative, or false if it is one already. */
  readonly represent?: (state: AnyState) => unknown
}

/** The model to explore: wrapped in its view, if it has one. */
export const underView = (model: Model<any>): Viewed => {
  const { numbers, variables } = model
  if (numbers === undefined) return model
  const { multiplesOf = 1 } = numbers
  const kindOf = kindsOf(numbers)
  const leaves = leavesOf(variables, kindOf)
  let uses = 0
  const lenses = TRIALS.map((trial) => lens(leaves, renumberingOf(trial, multiplesOf, () => uses++), kindOf))

  /** Tells the numbers of a state, until this returns true. */
  const some = (s: AnyState, isWanted: (number: number, kind: Kind) => boolean): boolean =>
    leaves.some((leaf) => someNumber(contentOf(s, leaf), isWanted, kindOf, leaf.kind))
  /** The numbers of which the order matters, in a state or in what changes there. */
  const ordered = (each: (collect: (number: number, kind: Kind) => boolean) => unknown): ReadonlySet<number> => {
    const all = new Set<number>()
    if (numbers.order === undefined) return all
    each((number, kind) => {
      if (kind === "order") all.add(number)
      return false
    })
    return all
  }
  /** What matters of an update of a state: of a new number, between which others it is. */
  const essence = (update: unknown, s: AnyState): string => {
    const known = ordered((collect) => some(s, collect))
    const places = ranks(known)
    const fresh = ranks(ordered((collect) => someNumber(update, collect, kindOf)).difference(known))
    const placeOf = (number: number): number => {
      const place = fresh.get(number)
      if (place === undefined) return places.get(number) ?? number
      return [...places.keys()].filter((other) => other < number).length + place / (fresh.size + 1)
    }
    return encode(renumbered(
      update,
      (number, kind) => kind === "nothing" ? 0 : kind === "difference" ? number : placeOf(number),
      kindOf,
    ))
  }
  const isSame = (s: AnyState, given: unknown, again: unknown, { state, value }: Lens): boolean => {
    if (typeof given !== "object" || typeof again !== "object") return (given ?? false) === (again ?? false)
    const other = state(s)
    const [expected, found] = [value(settled(given, s)), settled(again, other)]
    return encode(expected) === encode(found) || essence(expected, other) === essence(found, other)
  }
  /** A function that must come to the same with other numbers. It is given so many states before its arguments. */
  const checked = <F extends (...given: ReadonlyArray<any>) => unknown>(run: F, states = 1): F =>
    Object.assign((...given: ReadonlyArray<any>) => {
      const answer = run(...given)
      const before = uses
      for (const lens of lenses) {
        let again: unknown
        try {
          again = run(...given.map((one, index) => index < states ? lens.state(one) : lens.value(one)))
        } catch (cause) {
          throw new ToldApart(`after renumbering it throws ${String(cause)}`)
        }
        if (!isSame(given[0] as AnyState, answer, again, lens)) {
          throw new ToldApart("after renumbering it returns a different result")
        }
        // A call that involves no such number would be the same in every other trial.
        if (uses === before) break
      }
      return answer
    }, run)
  const checkedProperty = (property: Property): Property => {
    switch (property.about) {
      case "states":
        return { ...property, holds: checked(property.holds) }
      case "steps":
        return { ...property, holds: checked(property.holds, 2) }
      case "ends":
        return { ...property, mayEnd: checked(property.mayEnd) }
      case "cycles":
        return {
          ...property,
          holds: checked(property.holds),
          ...(property.after !== undefined && { after: checked(property.after) }),
        }
      default:
        return property
    }
  }

  /** By how much all numbers of which the difference matters can be lower. Most often somebody has stayed behind, and nobody else is looked at. */
  const surplus = (s: AnyState): number => {
    let lowest = Infinity
    const isLow = some(s, (number, kind) => {
      if (kind === "difference") lowest = Math.min(lowest, number)
      return lowest < multiplesOf
    })
    return isLow || lowest === Infinity ? 0 : lowest - lowest % multiplesOf
  }
  const represent = (s: AnyState): unknown => {
    const less = surplus(s)
    const places = ranks(ordered((collect) => some(s, collect)))
    const to = (number: number, kind: Kind): number =>
      kind === "difference" ? number - less : kind === "nothing" ? 0 : places.get(number) ?? number
    const changes: { [name: string]: any } = {}
    for (const leaf of leaves) {
      const content = contentOf(s, leaf)
      const lower = renumbered(content, to, kindOf, leaf.kind, leaf.place)
      if (lower === content) continue
      let parent = changes
      for (const name of leaf.path.slice(0, -1)) parent = parent[name] ??= {}
      parent[leaf.path.at(-1) as string] = lower
    }
    return Object.keys(changes).length > 0 && changes
  }
  return {
    ...model,
    represent,
    actions: Object.fromEntries(
      Object.entries(model.actions).map(([name, action]) => [name, { ...action, run: checked(action.run) }]),
    ),
    properties: Object.fromEntries(
      Object.entries(model.properties).map(([name, property]) => [name, checkedProperty(property)]),
    ),
  }
}
