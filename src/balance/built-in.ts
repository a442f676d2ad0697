/**
 * The constructor of the shipped balancers.
 *
 * @module
 */
import { markBuiltIn } from "../history/built-in.ts"
import { balancer } from "./balancer.ts"

/** Like {@link balancer}, but the check of a log skips its guards against impure code, which are slow. */
export const builtInBalancer: typeof balancer = (algorithm) => markBuiltIn(balancer(algorithm))
