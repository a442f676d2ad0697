/**
 * Fuzzing with the lower-level `guidedWalks` and `walks`: fast-check generates the numbers of a walk, and shrinks them.
 *
 * @module
 */
import * as fc from "fast-check"
import { guidedWalks } from "../../model-check/engine/walk/guided-walk.ts"
import type { Segments } from "../../model-check/engine/walk/rendezvous.ts"
import { walks } from "../../model-check/engine/walk/walks.ts"
import { showArguments } from "../../model-check/report/text/value.ts"
import { traceLines } from "../../model-check/report/trace/trace.ts"
import type { AnyModel } from "../../src/index.ts"
import { runDetails } from "../support/run-details.ts"

/** A walk that violates a property. */
export interface Failing {
  readonly segments: Segments
  /** The number of walks made, this one included. */
  readonly walks: number
}

/** Searches for a violation in at most `maxWalks` walks of at most `steps` steps, with slow steps or in `bursts`. */
export const searchGuided = async (
  model: AnyModel,
  maxWalks: number,
  steps: number,
  seed: number,
  bursts = false,
): Promise<Failing | undefined> => {
  const walk = guidedWalks(model, bursts ? { bursts } : { slows: true })
  let failing: Segments = []
  // No bias: small numbers are not special here, and short walks find fewer bugs.
  const numbers = fc.noBias(fc.array(fc.nat(), { minLength: steps + 1, maxLength: steps + 1, size: "max" }))
  const { failed, numRuns } = await runDetails(
    fc.property(numbers, (choices) => {
      const walked = walk(choices)
      if (walked.violation !== undefined) failing = walked.segments
      return walked.violation === undefined
    }),
    { seed, numRuns: maxWalks, endOnFailure: true },
  )
  return failed ? { segments: failing, walks: numRuns } : undefined
}

/**
 * The property that a walk violates nothing. A failure shows the trace and its numbers. These shrink in length and in
 * value, since each smaller number may choose a shorter path.
 */
const noViolation = (model: AnyModel): fc.Property<[Segments]> => {
  const walk = walks(model)
  return fc.property(fc.array(fc.array(fc.nat())), (segments) => {
    const walked = walk(...segments)
    if (walked.violation === undefined) return
    const { parameters, property } = walked.violation
    const args = showArguments(parameters)
    const lines = [
      `${property} is violated${args && ` for ${args}`} (segments: ${JSON.stringify(segments)}):`,
      ...traceLines(model, walked.trace),
    ]
    throw new Error(lines.join("\n"))
  })
}

/** Shrinks a walk that fails. */
export const shrink = (model: AnyModel, segments: Segments): Promise<fc.RunDetails<[Segments]>> =>
  runDetails(noViolation(model), { examples: [[segments]], numRuns: 1 })
