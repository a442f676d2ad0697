/**
 * The order audit: repeats calls on reordered values, and turns what changes into rules (`state/insertion-orders.ts`).
 *
 * A function is opaque, so only all orders would prove that it ignores them. Each function therefore has a budget of
 * trials (`trial-budget.ts`). After that, a call is still repeated in reverse order if it reads a location that
 * varies. Other locations are tried too, because they may vary later, when the result is already memoised; the
 * calls that these trials miss are audited by a second search (`check/order-review.ts`).
 *
 * @module
 */
import type { ModelCall } from "../../../src/model/errors.ts"
import { show } from "../../../src/model/values/show.ts"
import { LimitReached } from "../memory.ts"
import type { InsertionOrders } from "../state/insertion-orders.ts"
import { type Location, RANKS } from "../state/location.ts"
import { type Container, type Finder, keysOf, type Reorder, reorderable, type Reordering } from "../state/reordering.ts"
import { type Account, TrialBudget } from "./trial-budget.ts"
import { countOrders, reorderings, reversed, shuffled, unpermuted } from "./trial-orders.ts"

/** Once a budget is spent, one call in this many is also repeated on a shuffle. */
const SHUFFLE_EVERY = 8
/** Up to this many orders are tried without checking whether the function iterates at all. */
const FEW_ORDERS = 4

/** The result of a trial that throws, or that writes a value which the original call did not. */
const FAILED = Symbol("failed")

/** A completed call of a model's function. `K` identifies its inputs. */
export interface AuditedCall<K> {
  readonly callee: ModelCall
  /** It is compared with `===`. */
  readonly result: unknown
  /** Lists the snapshots that the latest run has received. */
  readonly inputs: (add: (key: K, value: unknown, location: Location) => void) => void
  /** Runs the function again with some inputs replaced, and returns its result. */
  readonly repeat: (substitutes: ReadonlyMap<K, unknown>) => unknown
}

const locationsOf = (containers: Iterable<Container>): ReadonlyArray<Location> => [
  ...new Set(Array.from(containers, ({ location }) => location)),
]

/** The trials of one call. */
class Trials<K> implements Finder {
  readonly minRank: number
  readonly found: Array<Container> = []
  readonly #orders: InsertionOrders
  readonly #call: AuditedCall<K>
  readonly #budget: TrialBudget
  readonly #account: Account
  readonly #inputs = new Map<K, Reorder>()

  constructor(orders: InsertionOrders, call: AuditedCall<K>, budget: TrialBudget) {
    this.#orders = orders
    this.#call = call
    this.#budget = budget
    this.minRank = budget.minRank
    this.#account = budget.open(call.callee.name, call.result === 0)
  }

  isWanted(container: Container): boolean {
    const { kind = "struct", varies } = container.location
    return varies || (RANKS[kind] >= this.minRank && this.#budget.limit(this.#account, container) > 0)
  }

  run(seed: number): void {
    this.#findContainers()
    if (this.found.length === 0) return
    // A rule needs all its premises, so the locations that do not vary must not be mixed into every trial.
    this.#tryGroup(({ varies }) => varies, seed)
    if (this.found.every(({ location }) => location.varies)) return
    const fixed = locationsOf(this.found).filter(({ varies }) => !varies)
    for (const location of fixed) this.#tryGroup((other) => other === location, seed)
    const isIterable = ({ kind }: Location): boolean => kind !== "struct"
    if (fixed.some(isIterable) && locationsOf(this.found).filter(isIterable).length > 1) {
      this.#tryGroup(isIterable, seed)
    }
  }

  #findContainers(): void {
    this.#call.inputs((key, value, location) => {
      const reorder = this.#inputs.has(key) ? undefined : reorderable(value, location, this)
      if (reorder !== undefined) this.#inputs.set(key, reorder)
    })
  }

  /** Tries combinations of orders of the containers at some locations. */
  #tryGroup(isMember: (location: Location) => boolean, seed: number): void {
    const members = (among: Iterable<Container> = this.found) => [...among].filter(({ location }) => isMember(location))
    const first = members()
    if (first.length === 0) return
    const limit = first.reduce((limit, one) => Math.max(limit, this.#budget.limit(this.#account, one)), 0)
    if (limit === 0) {
      this.#tryAll([reversed(first), ...seed % SHUFFLE_EVERY === 0 ? [shuffled(first, seed)] : []])
      return
    }
    // Most functions only pass most containers along. Spies find those whose orders are worth enumerating.
    const iterated = countOrders(first) > FEW_ORDERS ? this.#findIterated(first) : undefined
    const trials = this.#tryAll(reorderings(() => members(iterated), limit, seed), iterated)
    // A varying container keeps its budget for the calls that iterate it, which may be rare and late.
    const charged = first.filter((one) => !one.location.varies || iterated?.has(one) !== false)
    if (charged.length > 0) this.#budget.spend(this.#account, charged, trials + 1)
  }

  /** Returns the number of trials. */
  #tryAll(chosen: Iterable<Reordering>, iterated?: Set<Container>): number {
    const decisive = new Set<Location>()
    let trials = 0
    for (const reordering of chosen) {
      trials++
      // Once a location alone changes the result, further trials of it would add nothing.
      if (decisive.size > 0 && reordering.keys().some(({ location }) => decisive.has(location))) continue
      if (reordering.size === 0 || !this.#changesResult(reordering, iterated)) continue
      const premises = this.#addDependence(reordering)
      if (premises.length === 1) decisive.add(premises[0])
    }
    return trials
  }

  /**
   * Tries the reverse order, and returns the containers that the call iterates. Returns undefined if the result
   * changes, which it also does if the function cannot run on proxies, as with `structuredClone`.
   */
  #findIterated(containers: ReadonlyArray<Container>): Set<Container> | undefined {
    const iterated = new Set<Container>()
    const isSame = (reordering: Reordering) => this.#repeat(reordering, new Set(), iterated) === this.#call.result
    if (!isSame(reversed(containers))) return undefined
    // The order of one container may decide whether another is iterated.
    const isMixed = containers.some((one) => iterated.has(one)) && !containers.every((one) => iterated.has(one))
    return !isMixed || isSame(new Map()) ? iterated : undefined
  }

  /** Makes a trial. If the result is the same, records the locations to which the order was carried. */
  #changesResult(reordering: Reordering, iterated?: Set<Container>): boolean {
    const targets = new Set<Location>()
    const known = this.found.length
    const result = this.#repeat(reordering, targets, iterated)
    if (iterated !== undefined && result !== this.#call.result) {
      if (this.#changesResult(reordering)) return true
      // The function cannot run on proxies, so it may have iterated any container.
      for (const container of this.found) iterated.add(container)
      return false
    }
    // The containers that this trial was the first to read had no spies.
    if (iterated !== undefined && this.found.length > known) return this.#changesResult(reordering, iterated)
    // A copy alone changes the result of a function that compares objects with `===`.
    if (result !== this.#call.result && result !== this.#repeat(unpermuted(reordering), new Set())) return true
    for (const target of targets) {
      const premises = locationsOf(reordering.keys())
      if (!premises.includes(target)) this.#orders.add({ premises, target })
    }
    return false
  }

  /** Shrinks a reordering that changes the result, and adds its rule. Returns the premises. */
  #addDependence(reordering: Reordering): ReadonlyArray<Location> {
    let needed = reordering
    for (const location of locationsOf(reordering.keys())) {
      const rest = new Map(needed.entries().filter(([container]) => container.location !== location))
      if (rest.size > 0 && this.#changesResult(rest)) needed = rest
    }
    const [container, permutation] = [...needed][0]
    const premises = locationsOf(needed.keys())
    const orders = [show(keysOf(container)), show(keysOf(container, permutation))] as const
    this.#orders.add({ premises, dependence: { asked: this.#call.callee, variable: container.location.name, orders } })
    return premises
  }

  #repeat(reordering: Reordering, targets: Set<Location>, iterated?: Set<Container>): unknown {
    const outer = this.#orders.reordered
    this.#orders.reordered = targets
    try {
      const substitutes = new Map<K, unknown>()
      for (const [key, reorder] of this.#inputs) substitutes.set(key, reorder(reordering, iterated))
      return this.#call.repeat(substitutes)
    } catch (cause) {
      if (cause instanceof LimitReached) throw cause
      return FAILED
    } finally {
      this.#orders.reordered = outer
      this.#findContainers()
    }
  }
}

/** Audits the calls of a model's functions. */
export class OrderAudit {
  readonly #orders: InsertionOrders
  readonly #budget = new TrialBudget()
  #checks = 0

  constructor(orders: InsertionOrders) {
    this.#orders = orders
  }

  /** Counts a call, and returns whether it may need trials. */
  isDue(): boolean {
    this.#budget.earn()
    return this.#orders.rank >= this.#budget.minRank
  }

  /** @throws OrderDependent */
  check<K>(call: AuditedCall<K>): void {
    new Trials(this.#orders, call, this.#budget).run(++this.#checks)
  }
}
