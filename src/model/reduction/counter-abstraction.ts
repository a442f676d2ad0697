/**
 * Views: an abstraction of unbounded counters that treats states as equivalent if they differ only by renumbering.
 *
 * Ballots, versions and request numbers only increase. So no state recurs, the search never ends, and an infinite
 * behaviour has no cycle. Most protocols only compare such numbers with each other. Then the state with the lowest
 * numbers can represent all equivalent states, as with TLC's `VIEW`.
 *
 * That is sound if every function `f` of the model is *equivariant*: `f(π s) = π f(s)` for all renumberings `π`. There
 * are infinitely many, so a view remains the user's assumption. It is tested in two ways: each call is repeated under
 * several renumberings (`view-trials.ts`), and `check` compares a bounded search without the view
 * (`engine/reduce/view-audit.ts`).
 *
 * @module
 */
import type { AnyModel } from "../model.ts"
import { rewrapping } from "../rewrapping.ts"
import { firstDuplicate, invalid, withKnownKeys } from "../validation/definition.ts"
import { wholeNumber } from "../validation/whole-number.ts"
import { encode } from "../values/encoding.ts"
import { show } from "../values/show.ts"
import { type CounterAbstraction, type CounterOwners, KINDS, Scope } from "./counter-scope.ts"
import { leavesOf, renumbered } from "./renumbering.ts"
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

const validateOwners = ({ variables }: AnyModel, numbers: CounterAbstraction, per: CounterOwners): void => {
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
 * In a report and its JSON, a trace's counters are renumbered after each step, starting from the lowest one that remains.
 * Printed counterexamples and diagrams show the actual numbers, if the domains hold them. Fairness applies to
 * equivalence classes: a message that is resent forever, each time with a higher ballot, is eventually delivered.
 *
 * If each process counts on its own, as clients number their requests, list the processes under `per`. The numbers of
 * each are then renumbered separately, so one may be any distance ahead of another.
 *
 * A view is your assumption: it is tested, not proved. Each call of an action or property is repeated with other
 * numbers, and `check` also runs a bounded search without the view. A difference fails the check with a
 * {@link UnsoundView} that names the function. A difference that appears only at a number that neither test reaches
 * is missed.
 *
 * A step that only raises an abstracted number counts for fairness, and strong fairness applies to the renumbered
 * arguments.
 *
 * The following applies with `per`. A number without an owner is an error, so keep the owner's name in the same value,
 * also in a message between two owners. A function that compares the numbers of two owners, or stores a number under
 * another owner, fails with `UnsoundView`.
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
  const named = KINDS.flatMap((kind) => numbers[kind] ?? [])
  if (named.length === 0) {
    throw invalid("the view names no counters; list them under order, difference or nothing")
  }
  const duplicate = firstDuplicate(named)
  if (duplicate !== undefined) throw invalid(`the view lists ${duplicate} twice; list it once`)
  wholeNumber("multiplesOf of the view", multiplesOf, 1)
  if (numbers.per !== undefined) validateOwners(model, numbers, numbers.per)
  const other = Object.entries(model.properties).find(([, { about }]) => about === "behaviours" || about === "graph")
  if (other !== undefined) {
    throw invalid(`${other[0]} cannot be checked under a view; check it in a separate model without one`)
  }
  return { ...model, numbers, ...rewrapping(model, (rebuilt) => view(rebuilt, numbers)) }
}

/** Removes the view from a model, so that its states have the actual numbers instead of their representatives. */
export const withoutView = (viewed: AnyModel): AnyModel => {
  const { numbers: _, ...model } = viewed
  return model
}
