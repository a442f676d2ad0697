/**
 * Absence tests: functions of the library that a dead message can turn from true to false, and never the other way.
 * They are `isQuiet`, the test behind `longTimeouts`, and whether a step of the system is enabled.
 *
 * A search that removes dead messages intercepts these tests, to check that their callers are monotonic in them.
 *
 * @module
 */

/** A test of the network, or the call of an action with its arguments. */
export type AbsenceTest = "quiet" | "undeliverable" | { readonly action: string; readonly args: object }

/** Runs in place of an absence test. */
export type Interceptor = <A>(test: AbsenceTest, state: object, evaluate: () => A) => A | false

/** The functions of a model are synchronous, so one variable serves all searches. */
let interceptor: Interceptor | undefined

/** Evaluates an absence test on a state. */
export const absenceTest: Interceptor = (test, state, evaluate) =>
  interceptor === undefined ? evaluate() : interceptor(test, state, evaluate)

/** Runs a function with an interceptor, or with none. */
export const intercepting = <A>(next: Interceptor | undefined, run: () => A): A => {
  const outer = interceptor
  interceptor = next
  try {
    return run()
  } finally {
    interceptor = outer
  }
}
