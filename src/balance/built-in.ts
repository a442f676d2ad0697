/**
 * The `balancer` of the shipped algorithms. For one of your own, import `balancer` from `touchstone/balance`.
 *
 * @module
 */
import { markBuiltIn } from "../history/built-in.ts"
import { balancer as define } from "./balancer.ts"

/** Creates a balancer for which the check of a log skips its guards against impure code, which are slow. */
export const balancer: typeof define = (algorithm) => markBuiltIn(define(algorithm))
