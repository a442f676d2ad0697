/**
 * Matchers for vitest: `import "touchstone/vitest"` in a test, or in its `setupFiles`.
 *
 * @module touchstone/vitest
 */
import { Effect } from "effect"
import { expect } from "vitest"
import { isModel, type Model } from "../../src/model/model.ts"
import {
  type AssertionOptions,
  judgeEvidence,
  messageOf,
  type RecordedHistory,
  recordedIn,
} from "../oracle/histories/assertion.ts"
import { isJudgedObject } from "../oracle/histories/consistency.ts"
import type { JudgedObject } from "../oracle/index.ts"
import { judgeSimulation, type SimulationAssertionOptions } from "./simulation/assertion.ts"
import type { Scenario } from "./simulation/scenario.ts"
import { holds, type HoldsOptions, type NotAsExpected, violates, type ViolatesOptions } from "./testing.ts"
import { judgeTrace, type TraceAssertionOptions } from "./trace-assertion.ts"

/** What can be expected of a model. Each has to be awaited. */
export interface ModelMatchers {
  /**
   * That the model holds, as {@link touchstone/testing!holds | holds} has it. If not, the message is the trace.
   *
   * @example
   * `await expect(model).toHold({ distinct: 288 })`
   */
  readonly toHold: (options?: HoldsOptions) => Promise<void>
  /**
   * That the model violates a property, as {@link touchstone/testing!violates | violates} has it.
   *
   * @example
   * `await expect(model).toViolate("agreement", { steps: 12 })`
   */
  readonly toViolate: (property: string, options?: ViolatesOptions) => Promise<void>
}

/** What can be expected of a history: of recorded operations, or of the recorder that has them. */
export interface HistoryMatchers {
  /**
   * That an object explains it: in some order, each operation takes effect between its invocation and its answer. If not, the message is
   * the explanation. Where a limit is reached, or no operation was answered, there is no verdict, and the test fails, with `not` too.
   *
   * What was `recorded`, or is the run of an experiment, has its object with it: then none need be given.
   *
   * @example
   * `expect(history).toBeLinearizable(mutex())`
   */
  readonly toBeLinearizable: {
    <Operation, Result>(
      object: JudgedObject<Operation, Result>,
      options?: Omit<AssertionOptions, "consistency">,
    ): void
    (options?: Omit<AssertionOptions, "consistency">): void
  }
  /**
   * The same for what promises less than that.
   *
   * @example
   * `expect(history).toBeConsistent(register(0), { consistency: "causal" })`
   */
  readonly toBeConsistent: {
    <Operation, Result>(object: JudgedObject<Operation, Result>, options: AssertionOptions): void
    (options: AssertionOptions): void
  }
}

/** What can be expected of a trace: of the events that a system has logged, or of the logs of several machines. */
export interface TraceMatchers {
  /**
   * That it is a behaviour of a model, as {@link touchstone/testing!assertRefines | assertRefines} has it. If not, the message says which
   * event cannot be, and what the model expected. Where a limit is reached, or nothing was logged, there is no verdict: then the test
   * fails, with `not` too.
   *
   * @example
   * `expect(events).toRefine(TwoPhase({ rms: 3 }))`
   */
  readonly toRefine: (model: Model<any>, options?: TraceAssertionOptions) => void
}

/** What can be expected of a scenario of `touchstone/simulation`. It has to be awaited. */
export interface SimulationMatchers {
  /**
   * That it holds under every schedule, as in {@link touchstone/simulation!assertSimulation | assertSimulation}. If not,
   * the message is the schedule.
   *
   * @example
   * `await expect(scenario).toHoldInSimulation({ faults: { lost: 1 } })`
   */
  readonly toHoldInSimulation: (options?: SimulationAssertionOptions) => Promise<void>
}

declare module "vitest" {
  // oxlint-disable-next-line no-unused-vars -- the parameters must be those of the interface that is extended
  interface Matchers<R extends void | Promise<void>, T>
    extends ModelMatchers, HistoryMatchers, TraceMatchers, SimulationMatchers
  {}
}

/** The result for vitest of a check that fails if something is not as expected. */
const result = async (
  isNot: boolean,
  instead: string,
  received: unknown,
  checked: (model: Model<any>) => Effect.Effect<unknown, NotAsExpected>,
): Promise<{ readonly pass: boolean; readonly message: () => string }> => {
  // Whatever goes wrong would satisfy it: a limit, a typo.
  if (isNot) throw new Error(`there is no \`not\` for this; write ${instead}`)
  if (!isModel(received)) throw new TypeError("expect(…) was not given a model")
  return Effect.runPromise(Effect.match(checked(received), {
    onFailure: ({ message }) => ({ pass: false, message: () => message }),
    onSuccess: () => ({ pass: true, message: () => "" }),
  }))
}

/** The result for vitest of judging a history, by the object that is given or by its own. */
const judged = (received: unknown, given?: JudgedObject | AssertionOptions, more?: AssertionOptions) => {
  const isHistory = Array.isArray(received) || Array.isArray(Object(received).operations)
  if (!isHistory) throw new TypeError("expect(…) was not given a history")
  const history = received as RecordedHistory
  const [object, options] = isJudgedObject(given) ? [given, more] : [Object(received).object, given]
  if (!isJudgedObject(object)) throw new TypeError("by which object is it to be judged? Give one, such as mutex()")
  const verdict = judgeEvidence(object, history, options)
  return { pass: verdict.verdict === "consistent", message: () => messageOf(recordedIn(history), verdict) }
}

expect.extend({
  toBeLinearizable: judged,
  toBeConsistent: judged,
  toRefine(received: unknown, model: unknown, options?: TraceAssertionOptions) {
    if (!Array.isArray(received)) throw new TypeError("expect(…) was not given a list of events")
    if (!isModel(model)) throw new TypeError("toRefine(…) was not given a model")
    const { message, verdict } = judgeTrace(model, received, options)
    if (verdict.verdict === "unknown") throw new Error(message)
    return { pass: verdict.verdict === "consistent", message: () => message }
  },
  toHold(received: unknown, options?: HoldsOptions) {
    return result(this.isNot, "toViolate(property)", received, (model) => holds(model, options))
  },
  async toHoldInSimulation(received: unknown, options?: SimulationAssertionOptions) {
    // An incomplete search would satisfy it.
    if (this.isNot) throw new Error("there is no `not` for this; expect the verdict of simulate(scenario) instead")
    const { failure } = await judgeSimulation(received as Scenario, options)
    return { pass: failure === undefined, message: () => failure ?? "" }
  },
  toViolate(received: unknown, property: string, options?: ViolatesOptions) {
    return result(this.isNot, "toHold()", received, (model) => violates(model, property, options))
  },
})
