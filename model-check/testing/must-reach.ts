/**
 * The option `mustReach`, which turns a test's coverage gaps into a failure.
 *
 * @module
 */
import type { AnyModel } from "../../src/model/model.ts"
import { invalid } from "../../src/model/validation/definition.ts"
import { show } from "../../src/model/values/show.ts"
import type { CoverageGaps } from "../oracle/traces/trace-coverage.ts"
import { NotAsExpected } from "../report/outcome/not-as-expected.ts"

/**
 * The goals that a test must exercise: `true` for all of them, or some of the names that its `unseen` can list. A goal
 * is an action such as `"tmCommit"`, or a milestone such as `"Commit is sent"`.
 *
 * @category Model-based testing
 */
export type MustReach = boolean | ReadonlyArray<string>

/** The gaps of a test that has exercised nothing. */
export const goalsOf = ({ actions, milestones = [] }: AnyModel): CoverageGaps => ({
  actions: Object.keys(actions),
  milestones: milestones.map(({ name }) => name),
})

/** The option of a system without which it lacks each of these actions. */
const FAULT_OF: ReadonlyMap<string, string> = new Map([
  ...Object.entries({
    crashRecovery: ["crash", "restart"],
    crashStop: ["stop"],
    replacement: ["wipe", "replace"],
    pause: ["pause", "resume"],
  }).flatMap(([fault, actions]) => actions.map((action) => [action, `faults: { ${fault}: 1 }`] as const)),
  ["lose", "a network with { loss: 1 }"],
  ["redeliver", "a network with { duplication: 1 }"],
])

/** Says which fault each of these goals needs, if any. */
const adviceOn = (goals: ReadonlyArray<string>): string =>
  goals.filter((goal) => FAULT_OF.has(goal)).map((goal) => `. In a system, ${goal} needs ${FAULT_OF.get(goal)}`).join(
    "",
  )

const namesOf = ({ actions, milestones }: CoverageGaps): ReadonlyArray<string> => [...actions, ...milestones]

/**
 * The names of the goals that `mustReach` selects.
 *
 * @throws InvalidDefinition if it names something else: a misspelt goal would never be missed.
 */
export const requiredGoals = (goals: CoverageGaps, mustReach: MustReach = false): ReadonlyArray<string> => {
  const names = namesOf(goals)
  if (typeof mustReach === "boolean") return mustReach ? names : []
  if (!Array.isArray(mustReach)) throw invalid(`mustReach is ${show(mustReach)}; expected true, false or an array`)
  const unknown = mustReach.filter((name) => !names.includes(name))
  if (unknown.length === 0) return mustReach
  const expected = `expected some of: ${names.join(", ")}${adviceOn([unknown[0]])}`
  throw invalid(`mustReach has the unknown goal ${show(unknown[0])}; ${expected}`)
}

/** The required goals that a test has not exercised. */
export const missedGoals = (required: ReadonlyArray<string>, unseen: CoverageGaps): ReadonlyArray<string> =>
  namesOf(unseen).filter((name) => required.includes(name))

/** The number of trial runs of an arbitrary. By default, fast-check makes as many. */
const TRIALS = 100

/**
 * Checks that the runs of an arbitrary can reach the goals that `mustReach` selects.
 *
 * @param startTrials - returns a function that makes the run of a seed, and returns the gaps of its runs so far.
 * @throws NotAsExpected
 */
export const assertReachable = (
  { name }: AnyModel,
  { depth, mustReach }: { readonly depth: number; readonly mustReach: MustReach | undefined },
  goals: CoverageGaps,
  startTrials: () => (seed: number) => CoverageGaps,
): void => {
  let missed = requiredGoals(goals, mustReach)
  if (missed.length === 0) return
  const trial = startTrials()
  for (let seed = 0; seed < TRIALS && missed.length > 0; seed++) missed = missedGoals(missed, trial(seed))
  if (missed.length === 0) return
  const message = `${name}: ${TRIALS} runs of ${depth} steps never reached: ${missed.join(", ")}`
  const advice = `raise depth, or enable the faults and inputs that lead there${adviceOn(missed)}`
  throw new NotAsExpected({ message: `${message}; ${advice}` })
}
