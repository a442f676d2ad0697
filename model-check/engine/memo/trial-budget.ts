/**
 * The budget of the order audit. It limits how many insertion orders are tried for each `Set`, `Map` or object.
 *
 * These limits decide what is detected, so they are not in `thresholds.ts`.
 *
 * @module
 */
import type { InsertionOrders } from "../state/insertion-orders.ts"
import { type ContainerKind, RANKS } from "../state/location.ts"
import type { Container } from "../state/reordering.ts"

/**
 * The number of trials that a function gets for each location and container size. The `fixed` budget applies until the
 * location's insertion order is known to vary, and the `varying` budget afterwards. The `varying` number is also the
 * maximum number of orders that are enumerated for a single call.
 */
const BUDGETS: { readonly [kind in ContainerKind]: { readonly fixed: number; readonly varying: number } } = {
  struct: { fixed: 2, varying: 24 },
  table: { fixed: 24, varying: 120 },
  collection: { fixed: 720, varying: 720 },
}
/**
 * A search gets this many trials, exempt from all budgets, at locations whose insertion order is known to vary. This
 * lets a small model be audited completely.
 */
const FREE_TRIALS = 2 ** 14
/** Budgets are kept per container size. All sizes from this one upwards share one budget. */
const MAX_SIZE = 32
/**
 * The initial size of the *pool*, a global allowance of trials. Trials that are charged to a function's budget are
 * charged to the pool too.
 */
const POOL = 4_096
/** Each call of a user's function adds this many trials to the global allowance (see `POOL`). */
const POOL_PER_CALL = 1 / 8
/**
 * Once the global allowance (`POOL`) is used up, each budget is capped at this many trials, rather than at 0. This
 * ensures trials for a function or container size that first appears late in the search.
 */
const GUARANTEED = 120
/**
 * The initial *credit*, a small allowance of trials for plain objects with fixed keys (the kinds `struct` and `table`)
 * whose key order has not varied yet. Nearly every call reads such objects, so trying them all would be too slow.
 */
const CREDIT = 256
const CREDIT_PER_CALL = 1 / 64
/**
 * Structs get trials only while at least this much of `CREDIT` is left, because functions rarely iterate them. A
 * *struct* is a tagged object, or one with values of several types.
 */
const CREDIT_FOR_STRUCTS = 224
/** The amount of `CREDIT` that is charged for scanning one call's inputs for plain objects to reorder. */
const SEARCH = 1 / 4

/** The number of trials that one function has used, keyed by a container's location and size (see `keyOf`). */
export type Account = Map<number, number>

const keyOf = ({ location, size }: Container): number => MAX_SIZE * location.id + Math.min(size, MAX_SIZE)

/** The budget for the functions of one model. */
export class TrialBudget {
  readonly #accounts = new Map<string, readonly [Account, Account]>()
  #pool = POOL
  #credit = CREDIT
  readonly #orders: InsertionOrders

  constructor(orders: InsertionOrders) {
    this.#orders = orders
  }

  /**
   * A location gets trials only if its priority (see `RANKS`) is at least this high. As the credit runs out, plain
   * objects stop getting trials: first the kind `struct`, and then `table`.
   */
  get minRank(): number {
    if (this.#credit >= CREDIT_FOR_STRUCTS) return RANKS.struct
    return this.#credit >= 1 ? RANKS.table : RANKS.collection
  }

  /** Adds the allowance of trials that one call of a user's function earns. */
  earn(): void {
    this.#pool += POOL_PER_CALL
    this.#credit += CREDIT_PER_CALL
  }

  /**
   * Starts the trials of a call, and returns the function's `Account`, to which they are charged. Calls in which an
   * action is disabled have a separate account. They are often the majority, and would otherwise use up the budget.
   */
  open(name: string, isDisabled: boolean): Account {
    // Scanning the inputs for plain objects (structs and tables) takes time, so charge for it even if no trial follows.
    if (this.minRank < RANKS.collection) this.#credit -= SEARCH
    let accounts = this.#accounts.get(name)
    if (accounts === undefined) this.#accounts.set(name, accounts = [new Map(), new Map()])
    return accounts[Number(isDisabled)]
  }

  /** Returns how many orders of a container one call may try, or 0 if the container's budget is spent. */
  limit(account: Account, container: Container): number {
    const { kind = "struct", varies } = container.location
    if (varies && (this.#orders.auditsAll || this.#orders.trials < FREE_TRIALS)) return BUDGETS.collection.varying
    const spent = account.get(keyOf(container)) ?? 0
    const limit = Math.min(BUDGETS[kind].varying, this.#pool > 0 ? Infinity : GUARANTEED)
    // Until a location's insertion order is seen to vary, it gets only the `fixed` budget, since its order rarely
    // matters. If the order varies later, a second search (`check/order-review.ts`) audits the call again.
    return spent < limit && (varies || spent < BUDGETS[kind].fixed) ? limit : 0
  }

  /** Charges a number of trials to the budget of each of these containers, and to the global allowances. */
  spend(account: Account, containers: ReadonlyArray<Container>, trials: number): void {
    for (const key of new Set(containers.map(keyOf))) account.set(key, (account.get(key) ?? 0) + trials)
    this.#pool -= trials
    if (containers.some(({ location: { kind, varies } }) => !varies && kind !== "collection")) this.#credit -= trials
  }
}
