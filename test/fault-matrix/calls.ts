/**
 * The parts that the fault matrices of the circuit breaker and the retrier share.
 *
 * @module
 */
import { named, type Processes } from "../../src/index.ts"
import type { AnyState } from "../../src/model/actions/action.ts"
import { fallibleService } from "../../src/service/index.ts"

const answer = (): never => {
  throw new Error("the request is invalid")
}

/** Replaces the `service` with one that has no outage, but throws on every call. */
export const withThrowingService = <D extends { readonly processes: Processes }>(definition: D): D => ({
  ...definition,
  processes: definition.processes.map((one) =>
    one.name === "service" ? named("service", fallibleService({ outages: 0, answer })) : one
  ),
})

/** Whether a caller has reported a failure. */
export const hasFailed = ({ replies }: AnyState): boolean => replies.some({ _tag: "Reply", value: { _tag: "Failed" } })

/** Whether a step gives the running caller `c1` the outcome of its call. */
export const endsCall = (before: AnyState, after: AnyState): boolean =>
  before.waits.c1 && !after.waits.c1 && after.status.c1 === "up"
