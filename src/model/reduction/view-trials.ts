/**
 * Tests a view during a search: each call of an action or a property is repeated under several renumberings, and must
 * give the renumbered result.
 *
 * @module
 */
import { Record } from "effect"
import { appended, isSequence, SEQUENCE } from "../actions/sequence.ts"
import { FAULT } from "../actions/update.ts"
import type { AnyModel, Property } from "../model.ts"
import { isView } from "../values/collection-view.ts"
import { encode } from "../values/encoding.ts"
import { isPlain } from "../values/plain.ts"
import type { Variables } from "../variables/variable.ts"
import { type CounterAbstraction, Scope, Unowned, ViewMismatch } from "./counter-scope.ts"
import { Lens, Source } from "./lens.ts"
import { asIndependentAs } from "./order-independent.ts"
import { inElementOrder, isRenumbered, leavesOf, renumbered, type Renumbering, someNumber } from "./renumbering.ts"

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
      if (scope.kind === "order") return stretch(number)
      return scope.kind === "nothing" ? number ^ mask(scope.place) : number + shift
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

/** Collects the `order` counters in parts of a state or an update, by owner. */
const orderCounters = (parts: ReadonlyArray<readonly [unknown, Scope]>): ReadonlyMap<number, ReadonlySet<number>> => {
  const all = new Map<number, Set<number>>()
  for (const [part, scope] of parts) {
    someNumber(part, (number, { kind, owner }) => {
      if (kind === "order") all.set(owner, (all.get(owner) ?? new Set<number>()).add(number))
      return false
    }, scope)
  }
  return all
}

/** The rank of a number among those of a state. A number that only the update has lies between two ranks. */
const relativeRank = (
  number: number,
  inState: ReadonlySet<number> = new Set(),
  inUpdate: ReadonlySet<number> = new Set(),
): number => {
  const [known, fresh] = [ranks(inState), ranks(inUpdate.difference(inState))]
  const rank = fresh.get(number)
  if (rank === undefined) return known.get(number) ?? number
  return [...known.keys()].filter((other) => other < number).length + rank / (fresh.size + 1)
}

/** The trials of one model's view. */
class Trials {
  readonly #root: Scope
  readonly #variables: Variables
  readonly #lenses: ReadonlyArray<Lens>
  /** The states among the arguments of the running call. Only a step property has a second. */
  readonly #sources: readonly [Source, Source]

  constructor(variables: Variables, root: Scope) {
    const leaves = leavesOf(variables, root)
    this.#root = root
    this.#variables = variables
    this.#lenses = TRIALS.map((_, trial) => new Lens(renumberingOf(trial, root.numbers), root))
    this.#sources = [new Source(leaves), new Source(leaves)]
  }

  /** Wraps a function so that each call is tested for equivariance. Its first `states` arguments are states. */
  checked<F extends (...args: ReadonlyArray<any>) => unknown>(run: F, states = 1): F {
    const sources = this.#sources
    // The wrapper gets the function's properties, such as the premise of `implies`.
    return Object.assign((...args: ReadonlyArray<unknown>) => {
      const result = run(...args)
      const plain = typeof result === "object" ? resolveUpdate(result, args[0]) : result
      for (let index = 0; index < states; index++) sources[index].load(args[index])
      for (const lens of this.#lenses) {
        const before = lens.uses
        let repeated: unknown
        try {
          repeated = run(...args.map((one, index) => index < states ? lens.state(sources[index]) : lens.value(one)))
        } catch (cause) {
          throw cause instanceof Unowned ? cause : new ViewMismatch(`after renumbering it throws ${String(cause)}`)
        }
        if (!this.#isEquivalent(plain, repeated, lens)) {
          throw new ViewMismatch("after renumbering it returns a different result")
        }
        // A call that involves no such number would be the same in every other trial.
        if (lens.uses === before) break
      }
      return result
    }, run)
  }

  /** Whether a resolved result and the result under a lens are equivalent. The cheapest test comes first. */
  #isEquivalent(original: unknown, repeated: unknown, lens: Lens): boolean {
    if (typeof original !== "object" || typeof repeated !== "object") return (original ?? false) === (repeated ?? false)
    const found = resolveUpdate(repeated, lens.state(this.#sources[0]))
    if (isRenumbered(original, found, lens.to, this.#root)) return true
    const expected = lens.value(original)
    return this.#textOf(expected) === this.#textOf(found) ||
      this.#canonicalTextOf(expected, lens) === this.#canonicalTextOf(found, lens)
  }

  #textOf(update: unknown): string {
    return encode(inElementOrder(update, this.#variables))
  }

  /** Encodes an update up to the view: a new `order` number is identified by its position among those of the state. */
  #canonicalTextOf(update: unknown, { to }: Lens): string {
    const root = this.#root
    // Reading every cell makes the call depend on the whole state, so only a view with `order` counters does it.
    const cells = root.numbers.order === undefined ? [] : this.#sources[0].cells
    const inState = orderCounters(cells.map(({ content, leaf: { scope } }) => [renumbered(content, to, scope), scope]))
    const inUpdate = orderCounters([[update, root]])
    return this.#textOf(renumbered(update, (number, { kind, owner }) => {
      if (kind === "order") return relativeRank(number, inState.get(owner), inUpdate.get(owner))
      return kind === "nothing" ? 0 : number
    }, root))
  }
}

const checkedProperty = (property: Property, trials: Trials): Property => {
  switch (property.about) {
    case "states":
      return { ...property, holds: trials.checked(property.holds) }
    case "steps":
      return { ...property, holds: trials.checked(property.holds, 2) }
    case "ends":
      return { ...property, mayEnd: trials.checked(property.mayEnd) }
    case "cycles":
      return {
        ...property,
        holds: trials.checked(property.holds),
        ...(property.after !== undefined && { after: trials.checked(property.after) }),
      }
    default:
      return property
  }
}

/** A model whose function calls are repeated under renumberings, with a canonical representative for each state. */
export interface Viewed extends AnyModel {
  /** The scope of its states, if they are replaced by their representatives. */
  readonly counters?: Scope
}

/** The model to explore: wrapped in its view, if it has one. */
export const underView = (model: AnyModel): Viewed => {
  if (model.numbers === undefined) return model
  const counters = new Scope(model.numbers)
  const trials = new Trials(model.variables, counters)
  const viewed = asIndependentAs(model, {
    ...model,
    actions: Record.map(model.actions, (action) => ({ ...action, run: trials.checked(action.run) })),
    properties: Record.map(model.properties, (property) => checkedProperty(property, trials)),
  })
  return { ...viewed, counters }
}
