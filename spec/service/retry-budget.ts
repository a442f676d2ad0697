/**
 * # Retries with a budget
 *
 * The properties of retries: bounds on the number of calls that reach the last service.
 *
 * @module
 */
import { Schema } from "effect"
import { ghost, type GhostStep, type Language, type Properties, type RecordOf, system } from "../../src/index.ts"
import { validateLimits } from "../../src/model/validation/whole-number.ts"
import { maxCalls, type Retries, type retriesInChain } from "../../src/service/index.ts"
import { openCalls } from "./call.ts"

/**
 * The variable that these properties read: the number of calls that the last service has received.
 *
 * @category Retries
 */
export type LoadVariables = {
  readonly asked: RecordOf<"service", Schema.Int>
}

const asked = ghost({
  of: ["service"],
  schema: Schema.Int,
  initial: 0,
  next: (times, { event }: GhostStep<unknown>) => event._tag === "Message" ? times + 1 : times,
})

/**
 * Adds ghost variables to a chain of services, which count the calls to the last one and the open calls.
 *
 * @category Retries
 */
export const countingCalls = ({ definition }: Pick<ReturnType<typeof retriesInChain>, "definition">) =>
  system({ ...definition, ghosts: { asked, open: openCalls(definition.processes) } })

/**
 * The load on the last service.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `bounded` | the last service receives at most the computed number of calls | `asked ≤ maxCalls` |
 * | `reached` | that bound is reached | `asked = maxCalls` |
 *
 * @category Retries
 */
export const tightLoadBound = (
  { always, reachable }: Pick<Language<LoadVariables>, "always" | "reachable">,
  calls: number,
  chain: ReadonlyArray<Retries>,
): Properties => {
  validateLimits({ calls })
  const bound = maxCalls(calls, chain)
  return {
    bounded: always((s) => s.asked.service <= bound),
    reached: reachable((s) => s.asked.service === bound),
  }
}

/**
 * Retries add up along the chain: each service adds its own for one call, and does not multiply those of the others.
 *
 * | property | meaning | formula |
 * |---|---|---|
 * | `addUp` | retries add up instead of multiplying | `asked ≤ calls + Σ (attempts[s] − 1)` |
 *
 * @category Retries
 */
export const retriesAddUp = (
  { always }: Pick<Language<LoadVariables>, "always">,
  calls: number,
  chain: ReadonlyArray<Retries>,
) => {
  validateLimits({ calls })
  const bound = chain.reduce((all, { attempts }) => all + attempts - 1, calls)
  return always((s) => s.asked.service <= bound)
}
