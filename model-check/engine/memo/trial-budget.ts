/**
 * The budget of the order audit: how many orders of a container a call is repeated on.
 *
 * These limits decide what is detected, so they are not in `thresholds.ts`.
 *
 * @module
 */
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
/** All containers of at least this size share one budget. */
const MAX_SIZE = 32
/** The initial size of the pool of trials that all budgets share. */
const POOL = 4_096
/** The number of trials that each call of the model adds to the pool. */
const POOL_PER_CALL = 1 / 8
/**
 * The number of trials that each budget may use even if the pool is empty. This ensures trials for a function or
 * container size that first appears late in the search.
 */
const GUARANTEED = 120
/**
 * The initial *credit*: a second, much smaller pool of trials for structs and tables that do not vary yet. Nearly every
 * call reads such objects, so trying them all would be too slow.
 */
const CREDIT = 256
const CREDIT_PER_CALL = 1 / 64
/** Structs are tried only while this much credit is left. */
const CREDIT_FOR_STRUCTS = 224
/** The credit that it costs to search a call's inputs for structs and tables. */
const SEARCH = 1 / 4

/** The trials that one function has used, by location and size. */
export type Account = Map<number, number>

const keyOf = ({ location, size }: Container): number => MAX_SIZE * location.id + Math.min(size, MAX_SIZE)

/** The budget for the functions of one model. */
export class TrialBudget {
  readonly #accounts = new Map<string, readonly [Account, Account]>()
  #pool = POOL
  #credit = CREDIT

  /** The lowest rank (see `RANKS`) of the locations that currently get trials. It rises as the credit runs out. */
  get minRank(): number {
    return this.#credit >= CREDIT_FOR_STRUCTS ? RANKS.struct : this.#credit >= 1 ? RANKS.table : RANKS.collection
  }

  /** Counts a call of the model. */
  earn(): void {
    this.#pool += POOL_PER_CALL
    this.#credit += CREDIT_PER_CALL
  }

  /**
   * Starts the trials of a call, and returns the account to charge. Calls that find an action disabled have their own
   * account, because they are often the majority and would use up the budget.
   */
  open(name: string, isDisabled: boolean): Account {
    // While structs or tables are tried, every value must be searched for them, even if no trial follows.
    if (this.minRank < RANKS.collection) this.#credit -= SEARCH
    let accounts = this.#accounts.get(name)
    if (accounts === undefined) this.#accounts.set(name, accounts = [new Map(), new Map()])
    return accounts[Number(isDisabled)]
  }

  /** The most orders that may be enumerated for a container in one call; 0 if its budget is spent. */
  limit(account: Account, container: Container): number {
    const { kind = "struct", varies } = container.location
    const spent = account.get(keyOf(container)) ?? 0
    const limit = Math.min(BUDGETS[kind].varying, this.#pool > 0 ? Infinity : GUARANTEED)
    // An order that has not varied rarely matters, so it gets the `fixed` budget. If it starts to vary later, the
    // review (`check/order-review.ts`) tries the call again.
    return spent < limit && (varies || spent < BUDGETS[kind].fixed) ? limit : 0
  }

  /** Charges trials to the containers whose orders they have tried, and to the shared pools. */
  spend(account: Account, containers: ReadonlyArray<Container>, trials: number): void {
    for (const key of new Set(containers.map(keyOf))) account.set(key, (account.get(key) ?? 0) + trials)
    this.#pool -= trials
    if (containers.some(({ location: { kind, varies } }) => !varies && kind !== "collection")) this.#credit -= trials
  }
}
