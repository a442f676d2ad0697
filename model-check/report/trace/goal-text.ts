/**
 * Describes why the goal of a liveness property is false in the cycle of a lasso.
 *
 * @module
 */
import { counted } from "../text/count.ts"

/** The goal in the state after a step of the trace. */
export interface GoalAt {
  readonly step: number
  readonly isMet: boolean
  /** The formatted values that the goal reads. */
  readonly values: ReadonlyArray<string>
}

/** Why a lasso violates a liveness property. */
export interface UnmetGoal {
  /** The name of the property, with its formatted arguments. */
  readonly property: string
  /** Whether the property and the values are those of a refinement's abstract model. */
  readonly isAbstract: boolean
  /** For `leadsTo` and `leadsToAlways`: the first step after which the premise holds, and is never answered. */
  readonly premise?: number
  /** The last state of the cycle in which the goal is false. */
  readonly last: GoalAt
  /** The values that the goal reads in every state of the cycle. */
  readonly constant: ReadonlyArray<string>
  /** The steps of the cycle that change the other values, each with only those values. */
  readonly changes: ReadonlyArray<GoalAt>
}

/** Further changes are only counted, since the trace has them all. */
const MAX_CHANGES = 12

const placeOf = (step: number): string => step === 0 ? "in the initial state" : `after step ${step}`

const isEverMet = ({ changes }: UnmetGoal): boolean => changes.some(({ isMet }) => isMet)

const claimOf = (goal: UnmetGoal): string => {
  const { isAbstract, premise, property } = goal
  const subject = premise === undefined
    ? `the goal of ${property}`
    : `the premise of ${property} holds ${placeOf(premise)}, but its goal`
  const mapping = isAbstract ? "under the refinement mapping, " : ""
  return `${mapping}${subject} ${isEverMet(goal) ? "is false infinitely often" : "stays false"}`
}

/** Explains an unmet goal in one line. If its values change in the cycle, the line has those of one state. */
export const goalSentence = (goal: UnmetGoal): string => {
  const { changes, last: { step, values } } = goal
  if (values.length === 0) return claimOf(goal)
  const since = changes.length === 0 ? ", since" : `; ${placeOf(step)},`
  return `${claimOf(goal)}${since} ${values.join(", ")}`
}

/** Explains an unmet goal, with a line for each step of the cycle that changes its values. */
export const goalLines = (goal: UnmetGoal): ReadonlyArray<string> => {
  const { changes, constant } = goal
  if (changes.length === 0) return [goalSentence(goal)]
  const showsTruth = isEverMet(goal)
  const changeText = ({ isMet, step, values }: GoalAt): string =>
    `  ${placeOf(step)}${showsTruth ? ` it is ${isMet}` : ""}${values.length === 0 ? "" : `: ${values.join(", ")}`}`
  return [
    `${claimOf(goal)}; it reads these values in the cycle:`,
    ...constant.length === 0 ? [] : [`  throughout: ${constant.join(", ")}`],
    ...changes.slice(0, MAX_CHANGES).map(changeText),
    ...changes.length > MAX_CHANGES ? [`  and ${counted(changes.length - MAX_CHANGES, "more change")}`] : [],
  ]
}
