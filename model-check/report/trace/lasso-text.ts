/**
 * Describes infinite counterexamples (lassos): the cycle, and why it satisfies the fairness assumptions.
 *
 * @module
 */
import type { Trace } from "../../../src/model/trace.ts"
import type { FairnessWitness, PropertyResult } from "../../engine/report.ts"
import type { ConcreteTrace } from "./concrete-trace.ts"

/** Says how a cycle repeats. */
export const foreverText = ({ grows }: ConcreteTrace): string => grows ? "forever with higher numbers" : "forever"

/** Describes the cycle at the end of a trace, as a clause; `undefined` if the trace is finite. */
export const cycleText = (trace: Trace): string | undefined => {
  const { loop, steps } = trace
  const last = steps.length - 1
  if (loop === undefined) return undefined
  if (loop === last) return "the behaviour stutters forever"
  const repeats = last === loop + 1 ? `step ${last} repeats` : `steps ${loop + 1} to ${last} repeat`
  return `${repeats} ${foreverText(trace)}`
}

/** The line that follows the last step of a lasso; `undefined` if the trace is finite. */
export const loopText = (trace: Trace): string | undefined =>
  trace.loop === undefined ? undefined : `then ${cycleText(trace)}`

/**
 * Describes the cycle of a counterexample, and why it is fair.
 *
 * @param mayFairnessHelp - if false, the text does not blame a lack of fair actions.
 */
export const lassoText = ({ fairness, replay, trace }: PropertyResult, mayFairnessHelp = true): string | undefined => {
  const phrase = trace && loopText(trace)
  if (phrase === undefined) return undefined
  if (fairness?.length !== 0) return `${phrase}, which satisfies the fairness assumptions`
  // A walk lists only the fair actions that are enabled in its cycle, so the model may have others.
  if (replay !== undefined) return `${phrase}: no fair action is enabled there`
  return mayFairnessHelp ? `${phrase}: no action is fair` : phrase
}

/** Above this number, fair actions that are never enabled are counted instead of listed. */
const MAX_LISTED = 8

/** A fairness witness whose arguments are already formatted. */
type FormattedWitness = Omit<FairnessWitness, "parameters"> & { readonly parameters: string }

const witnessText = ({ action, actions, kept, parameters, step, strength }: FormattedWitness): string => {
  const instance = parameters === "" ? action : `${action}(${parameters})`
  const name = actions === undefined ? instance : `the group ${instance}`
  switch (kept) {
    case "taken":
      return `${name} is taken in step ${step}`
    case "reset":
      return `${name} need not fire: the timer is reset in step ${step}`
    case "renumbered":
      return `${name} is renumbered by the view in step ${step}`
    case "disabled":
      return `${name} is ${strength === "weak" ? "only weakly fair, and " : ""}not enabled ${
        step === 0 ? "in the initial state" : `after step ${step}`
      }`
    case "never enabled":
      return `${name} is never enabled in the cycle`
  }
}

/**
 * Explains why a lasso is fair, one line per fair action.
 *
 * @param maxListed - if more actions than this are never enabled, they are counted instead of listed.
 */
export const fairnessLines = (
  fairness: ReadonlyArray<FormattedWitness>,
  maxListed = MAX_LISTED,
): ReadonlyArray<string> => {
  const others = fairness.filter(({ kept }) => kept !== "never enabled")
  const never = fairness.filter(({ kept }) => kept === "never enabled")
  const phrase = others.length === 0 ? "fair actions are" : "other fair actions are"
  return [
    ...others.map(witnessText),
    ...(never.length > maxListed ? [`${never.length} ${phrase} never enabled in the cycle`] : never.map(witnessText)),
  ]
}
