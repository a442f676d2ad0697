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
 * The trials of a function per location and size, before and after the location is known to vary. The second number
 * also limits the orders that one call enumerates.
 */
const BUDGETS: { readonly [kind in ContainerKind]: { readonly fixed: number; readonly varying: number } } = {
  struct: { fixed: 2, varying: 24 },
  table: { fixed: 24, varying: 120 },
  collection: { fixed: 720, varying: 720 },
}
/** Larger containers share one budget. */
const MAX_SIZE = 32
/** All budgets together are limited to this many trials, plus a share of the calls … */
const POOL = 4_096
const POOL_PER_CALL = 1 / 8
/** … except for the first trials of each, so that a function or a size that appears late is tried too. */
const GUARANTEED = 120
/** Nearly every call reads structs and tables. Until they vary, they have a much smaller pool, the credit. */
const CREDIT = 256
const CREDIT_PER_CALL = 1 / 64
/** Structs are tried only while this much credit is left. */
const CREDIT_FOR_STRUCTS = 224
/** The cost of searching a call's values for them. */
const SEARCH = 1 / 4

/** The trials that one function has used, by location and size. */
export type Account = Map<number, number>

const keyOf = ({ location, size }: Container): number => MAX_SIZE * location.id + Math.min(size, MAX_SIZE)

/** The budget for the functions of one model. */
export class TrialBudget {
  readonly #accounts = new Map<string, readonly [Account, Account]>()
  #pool = POOL
  #credit = CREDIT

  /** The lowest rank of a location that is tried now. */
  get minRank(): number {
    return this.#credit >= CREDIT_FOR_STRUCTS ? RANKS.struct : this.#credit >= 1 ? RANKS.table : RANKS.collection
  }

  /** Counts a call of the model. */
  earn(): void {
    this.#pool += POOL_PER_CALL
    this.#credit += CREDIT_PER_CALL
  }

  /** Starts the trials of a call. Calls in which an action is disabled are often the majority, and count separately. */
  open(name: string, isDisabled: boolean): Account {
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
    return spent < limit && (varies || spent < BUDGETS[kind].fixed) ? limit : 0
  }

  spend(account: Account, containers: ReadonlyArray<Container>, trials: number): void {
    for (const key of new Set(containers.map(keyOf))) account.set(key, (account.get(key) ?? 0) + trials)
    this.#pool -= trials
    if (containers.some(({ location: { kind, varies } }) => !varies && kind !== "collection")) this.#credit -= trials
  }
}
