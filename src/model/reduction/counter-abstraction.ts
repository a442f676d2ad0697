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
import { appended, isSequence, SEQUENCE } from "../actions/sequence.ts"
import { FAULT } from "../actions/update.ts"
import { InvalidDefinition } from "../errors.ts"
import type { AnyModel, Property } from "../model.ts"
import { withKnownKeys } from "../validation/definition.ts"
import { isView } from "../values/collection-view.ts"
import { encode } from "../values/encoding.ts"
import { isPlain } from "../values/plain.ts"
import { show } from "../values/show.ts"
import { type CounterAbstraction, type CounterOwners, KINDS, Scope, Unowned, ViewMismatch } from "./counter-scope.ts"
import { Lens, Source } from "./lens.ts"
import { inElementOrder, isRenumbered, leavesOf, renumbered, type Renumbering, someNumber } from "./renumbering.ts"
import { validateDistinctNames } from "./symmetric.ts"

/**
 * Tests whether `after` can be a renumbering of `before` under the model's view: its numbers are equal or lower, and
 * everything else is equal. A message in flight is renumbered in this way when older ones disappear.
 */
export const canRenumberTo = ({ numbers }: AnyModel): (before: unknown, after: unknown) => boolean => {
  if (numbers === undefined) return (before, after) => encode(before) === encode(after)
  const root = new Scope(numbers)
  const partsOf = (value: unknown) => {
    const numbersAt = new Map<number, Array<number>>()
    const rest = renumbered(value, (number, { place }) => {
      numbersAt.set(place, [...numbersAt.get(place) ?? [], number])
      return 1
    }, root)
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

const LARGE_OFFSET = 1_000_000

/** How one trial changes the numbers of each kind. */
interface Trial {
  /** The offset added to `difference` counters, in units of `multiplesOf`. */
  readonly shift: number
  /** A strictly increasing function on the positive numbers, which never lowers one. */
  readonly stretch: (number: number) => number
  /** The bits to flip in a `nothing` counter, which is always 0 in a representative. */
  readonly mask: (place: number) => number
}

/**
 * The trials. Between them they have every residue of a shift up to modulo 6; gaps that are narrow, wide, and both in
 * turn; and irrelevant numbers that are equal, close, and far apart in both orders.
 */
const TRIALS: ReadonlyArray<Trial> = [
  { shift: 1, stretch: (n) => n + 1, mask: (place) => place + 1 },
  { shift: 3, stretch: (n) => 2 * n + 3, mask: (place) => 2 ** 21 - place },
  { shift: LARGE_OFFSET, stretch: (n) => 3 * n + LARGE_OFFSET, mask: (place) => place + LARGE_OFFSET },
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

/**
 * The renumbering of a trial. Each owner takes the trials in a different order, so that each is far ahead of all others
 * once, and a function that compares the numbers of two owners is noticed.
 */
const renumberingOf = (trial: number, { multiplesOf = 1, per }: CounterAbstraction): Renumbering => {
  const { mask } = TRIALS[trial]
  const owners = per?.owners.length ?? 0
  const rounds = Math.floor(owners / TRIALS.length)
  const byOwner = Array.from({ length: 1 + owners }, (_, owner) => {
    const { shift, stretch } = TRIALS[(trial + owner) % TRIALS.length]
    // Owners that share a trial get different offsets, ascending in even trials and descending in odd ones.
    const round = Math.floor(owner / TRIALS.length)
    const offset = 7 * (trial % 2 === 0 ? round : rounds - round)
    return { shift: (shift + offset) * multiplesOf, stretch: (number: number) => stretch(number) + offset }
  })
  return {
    to: (number, scope) => {
      const { shift, stretch } = byOwner[scope.requireOwner()]
      return scope.kind === "order"
        ? stretch(number)
        : scope.kind === "nothing"
        ? number ^ mask(scope.place)
        : number + shift
    },
    from: (number, scope) => {
      const { shift, stretch } = byOwner[scope.requireOwner()]
      if (scope.kind === "order") return unstretched(stretch, number)
      return scope.kind === "nothing" ? number ^ mask(scope.place) : number - shift
    },
  }
}

/**
 * Converts an action's result to plain data, by applying its updater functions.
 *
 * @param path - leads from the state to the part that `update` is for. It is read only if a function needs it.
 */
const resolveUpdate = (update: unknown, s: unknown, path: Array<string> = []): unknown => {
  if (typeof update === "function") {
    const items = appended(update)
    if (items !== undefined) return { append: items }
    const current = path.reduce<any>(
      (whole, name) => typeof whole === "object" && whole !== null && !isView(whole) ? whole[name] : undefined,
      s,
    )
    return resolveUpdate((update as (value: unknown) => unknown)(current), undefined)
  }
  if (typeof update !== "object" || update === null) return update
  if (isSequence(update)) return update[SEQUENCE].map((one) => resolveUpdate(one, s, path))
  if (isView(update)) return [...update as Iterable<unknown>]
  if (!isPlain(update)) return update
  let copy: { [name: string]: unknown } | undefined = FAULT in update ? { ...update, fault: true } : undefined
  for (const name of Object.keys(update)) {
    const part = update[name]
    path.push(name)
    const plain = resolveUpdate(part, s, path)
    path.pop()
    if (plain !== part) (copy ??= { ...update })[name] = plain
  }
  return copy ?? update
}

/** Maps each distinct positive number to its 1-based rank. Other numbers are not renumbered. */
const ranks = (numbers: Iterable<number>): ReadonlyMap<number, number> =>
  new Map(
    [...new Set(numbers)].filter((number) => number > 0).toSorted((one, other) => one - other)
      .map((number, index) => [number, index + 1]),
  )

const validateOwners = ({ variables }: AnyModel, numbers: CounterAbstraction, per: CounterOwners): void => {
  const invalid = (reason: string) => new InvalidDefinition({ reason })
  const ownable = [...numbers.order ?? [], ...numbers.difference ?? []]
  if (typeof per !== "object" || per === null || Array.isArray(per)) {
    throw invalid(`per of the view is ${show(per)}; expected { owners: ["c1", "c2"], fields: ["client"] }`)
  }
  const { counters = ownable, fields = [], owners } = withKnownKeys("per of a view", per, [
    "owners",
    "fields",
    "counters",
  ])
  if (validateDistinctNames("the owners of the view", owners).length === 0) {
    throw invalid("per.owners of the view is empty")
  }
  validateDistinctNames("the owner fields of the view", fields)
  const unknown = validateDistinctNames("the owned counters of the view", counters).find((name) =>
    !ownable.includes(name)
  )
  if (unknown !== undefined || counters.length === 0) {
    throw invalid(`per of the view needs ${unknown ?? "a counter"} to be listed under order or difference`)
  }
  // An update could write the number without the variable that names its owner, or vice versa.
  const split = leavesOf(variables, new Scope(numbers)).find(({ scope }) =>
    fields.includes(scope.path.at(-1) as string)
  )
  if (split !== undefined) {
    throw invalid(
      `the variable ${split.scope.path.join(".")} cannot name an owner; keep it in one Schema.Struct with its numbers`,
    )
  }
}

/**
 * Makes a model with unbounded counters (ballots, terms, versions) finite, like TLC's `VIEW`. States that differ only
 * by a renumbering of those counters are treated as equivalent, so the search terminates and livelocks appear as
 * cycles.
 *
 * In a counterexample, the counters are renumbered after each step, starting from the lowest one that remains. Fairness
 * applies to equivalence classes: a message that is resent forever, each time with a higher ballot, is eventually
 * delivered.
 *
 * If each process counts on its own, as clients number their requests, list the processes under `per`. The numbers of
 * each are then renumbered separately, so one may be any distance ahead of another.
 *
 * A view is your assumption: it is tested, not proved. Each call of an action or property is repeated with other
 * numbers, and `check` also runs a bounded search without the view. A difference fails the check with a
 * {@link UnsoundView} that names the function. A difference that appears only at a number that neither test reaches
 * is missed.
 *
 * @param numbers - the abstraction for each counter. Names match variables and fields at any depth.
 * @throws {@link InvalidDefinition}
 *
 * @example A livelock: two bidders top each other's bids forever.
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
export const view = <M extends AnyModel>(model: M, numbers: CounterAbstraction): M => {
  const { multiplesOf = 1 } = withKnownKeys("a view", numbers, [...KINDS, "multiplesOf", "per"])
  const invalid = (reason: string) => new InvalidDefinition({ reason })
  const named = KINDS.flatMap((kind) => numbers[kind] ?? [])
  if (named.length === 0) {
    throw invalid("the view names no counters; list them under order, difference or nothing")
  }
  const duplicate = named.find((name, index) => named.indexOf(name) !== index)
  if (duplicate !== undefined) throw invalid(`the view lists ${duplicate} twice; list it once`)
  if (!Number.isSafeInteger(multiplesOf) || multiplesOf < 1) {
    throw invalid(`multiplesOf of the view is ${multiplesOf}; expected a positive integer`)
  }
  if (numbers.per !== undefined) validateOwners(model, numbers, numbers.per)
  const other = Object.entries(model.properties).find(([, { about }]) => about === "behaviours" || about === "graph")
  if (other !== undefined) {
    throw invalid(`${other[0]} cannot be checked under a view; check it in a separate model without one`)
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

/** Removes the view from a model, so that its states have the actual numbers instead of their representatives. */
export const withoutView = (viewed: AnyModel): AnyModel => {
  const { numbers: _, ...model } = viewed
  return model
}

/** A model whose function calls are repeated under renumberings, with a canonical representative for each state. */
export interface Viewed extends AnyModel {
  /** The scope of its states, if they are replaced by their representatives. */
  readonly counters?: Scope
}

/** The model to explore: wrapped in its view, if it has one. */
export const underView = (model: AnyModel): Viewed => {
  const { numbers, variables } = model
  if (numbers === undefined) return model
  const root = new Scope(numbers)
  const leaves = leavesOf(variables, root)
  const lenses = TRIALS.map((_, trial) => new Lens(renumberingOf(trial, numbers), root))
  const sources = [new Source(leaves), new Source(leaves)] as const

  const textOf = (update: unknown): string => encode(inElementOrder(update, variables))
  /** Collects the `order` counters in parts of a state or an update, by owner. */
  const ordered = (parts: ReadonlyArray<readonly [unknown, Scope]>): ReadonlyMap<number, ReadonlySet<number>> => {
    const all = new Map<number, Set<number>>()
    for (const [part, scope] of parts) {
      someNumber(part, (number, { kind, owner }) => {
        if (kind === "order") all.set(owner, (all.get(owner) ?? new Set<number>()).add(number))
        return false
      }, scope)
    }
    return all
  }
  /** Encodes an update up to the view: a new `order` number is identified by its position among those of the state. */
  const canonicalUpdate = (update: unknown, { to }: Lens): string => {
    const inState = ordered(
      (numbers.order === undefined ? [] : sources[0].cells)
        .map(({ content, leaf: { scope } }) => [renumbered(content, to, scope), scope]),
    )
    const inUpdate = ordered([[update, root]])
    const placeOf = (number: number, owner: number): number => {
      const known = inState.get(owner) ?? new Set()
      const [places, fresh] = [ranks(known), ranks(inUpdate.get(owner)?.difference(known) ?? [])]
      const place = fresh.get(number)
      if (place === undefined) return places.get(number) ?? number
      return [...places.keys()].filter((other) => other < number).length + place / (fresh.size + 1)
    }
    return textOf(renumbered(
      update,
      (number, { kind, owner }) => kind === "nothing" ? 0 : kind === "difference" ? number : placeOf(number, owner),
      root,
    ))
  }
  /** Whether a resolved result and the result under a lens are equivalent. */
  const isSame = (original: unknown, repeated: unknown, lens: Lens): boolean => {
    if (typeof original !== "object" || typeof repeated !== "object") return (original ?? false) === (repeated ?? false)
    const found = resolveUpdate(repeated, lens.state(sources[0]))
    if (isRenumbered(original, found, lens.to, root)) return true
    const expected = lens.value(original)
    return textOf(expected) === textOf(found) || canonicalUpdate(expected, lens) === canonicalUpdate(found, lens)
  }
  /** Wraps a function so that each call is tested for equivariance. Its first `states` arguments are states. */
  const checked = <F extends (...args: ReadonlyArray<any>) => unknown>(run: F, states = 1): F =>
    Object.assign((...args: ReadonlyArray<any>) => {
      const result = run(...args)
      const plain = typeof result === "object" ? resolveUpdate(result, args[0]) : result
      for (let index = 0; index < states; index++) sources[index].load(args[index])
      for (const lens of lenses) {
        const before = lens.uses
        let repeated: unknown
        try {
          repeated = run(...args.map((one, index) => index < states ? lens.state(sources[index]) : lens.value(one)))
        } catch (cause) {
          throw cause instanceof Unowned ? cause : new ViewMismatch(`after renumbering it throws ${String(cause)}`)
        }
        if (!isSame(plain, repeated, lens)) {
          throw new ViewMismatch("after renumbering it returns a different result")
        }
        // A call that involves no such number would be the same in every other trial.
        if (lens.uses === before) break
      }
      return result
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

  return {
    ...model,
    counters: root,
    actions: Object.fromEntries(
      Object.entries(model.actions).map(([name, action]) => [name, { ...action, run: checked(action.run) }]),
    ),
    properties: Object.fromEntries(
      Object.entries(model.properties).map(([name, property]) => [name, checkedProperty(property)]),
    ),
  }
}
