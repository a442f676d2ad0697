/**
 * The two sides of a lease. A constructor validates them within one definition, but during a deployment a client and its
 * server may run different ones. The runtime therefore compares them when a node starts.
 *
 * @module
 */
import type { Ticks } from "./ticks.ts"

/** The term for which a process relies on the leases of others. */
interface LeaseTerm {
  readonly grantors: ReadonlyArray<string>
  /** The shortest lease that outlasts the term, in a system with this `Clock` and this delay of messages. */
  readonly minLease: (clock: object, delay: Ticks | undefined) => number
}

/** The part that a process has in leases. */
export interface Leases {
  /** The ticks after which it considers another process's lease expired. */
  readonly granted?: number | undefined
  readonly terms?: ReadonlyArray<LeaseTerm> | undefined
}

/** Declares the leases that a process grants or relies on. */
export const withLeases = <P extends object>(process: P, leases: Leases): P => ({ ...process, leases })

/** The leases of a composed process. A client does not name a role, so only a term above every lease is surely unsafe. */
export const combinedLeases = (roles: ReadonlyArray<Leases>): Leases => {
  const granted = roles.flatMap((role) => role.granted ?? [])
  return {
    granted: granted.length > 0 ? Math.max(...granted) : undefined,
    terms: roles.flatMap(({ terms = [] }) => terms),
  }
}
