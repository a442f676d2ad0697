/**
 * Distinguishes the balancers that count active requests, and so must be told when one ends.
 *
 * @module
 */

/** The `release` of an algorithm that counts nothing. */
export const releaseNothing = <S>(state: S): S => state

/** Whether a balancer counts active requests. */
export const countsRequests = ({ release }: { readonly release: unknown }): boolean => release !== releaseNothing
