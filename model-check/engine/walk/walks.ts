/**
 * The public function that turns a list of random choices into a walk.
 *
 * @module
 */
import type { AnyModel } from "../../../src/model/model.ts"
import { requireStatedRules } from "../unstated-rules.ts"
import type { Segments } from "./rendezvous.ts"
import { RenewingWalker } from "./renewing-walker.ts"
import type { Walk } from "./walk.ts"

/**
 * Creates a pure function that turns *choices*, which are integers, into a walk of a model. Use it to replay the
 * choices in a report, or to supply your own. For fuzzing, prefer `behaviours` from `touchstone/fast-check`.
 *
 * A choice ranks the enabled steps by a hash of their names and arguments, so it selects the same step when earlier
 * choices are removed. These walks do not check liveness, nor do those of `guidedWalks`.
 *
 * @param model - the model; it may be infinite.
 * @returns a function that makes a walk from lists of choices, called *segments*. The first choice of each segment
 *   makes some actions rarer, and each further choice takes a step. The very first choice also selects the initial
 *   state. The walk ends when the choices run out, a property is violated, or no step changes the state. The function
 *   throws a ModelError if the model is invalid.
 * @throws a ModelError if an initial state is invalid, or if a shipped protocol needs its rules stated, as for `check`.
 *
 * @example
 * ```ts
 * import { TwoPhase } from "touchstone/spec/tla"
 * import { walks } from "touchstone/model-check"
 *
 * const walk = walks(TwoPhase({ rms: 5 }))
 * const { length, violation } = walk([17, 4, 42])
 * length // => 2
 * violation // => undefined
 * ```
 *
 * @example With numbers that fast-check generates and shrinks.
 * ```ts
 * import { paxosRegister } from "touchstone/spec/stateright"
 * import { traceLines, walks } from "touchstone/model-check"
 * import * as fc from "fast-check"
 *
 * const model = paxosRegister({ clients: 5 })
 * const walk = walks(model)
 * const schedule = fc.noBias(fc.array(fc.nat(), { maxLength: 100, size: "max" }))
 * const holds = fc.property(schedule, (choices) => {
 *   const walked = walk(choices)
 *   if (walked.violation !== undefined) throw new Error(traceLines(model, walked.trace).join("\n"))
 * })
 * await fc.assert(holds, { numRuns: 20, seed: 1 }) // => undefined
 * ```
 *
 * @category Fuzzing
 */
export const walks = (model: AnyModel): (...segments: Segments) => Walk => {
  requireStatedRules(model)
  const walkers = new RenewingWalker(model)
  return (...segments) => walkers.next().walk(segments)
}
