/**
 * Trace expressions: functions of the state that a suite offers for display at each step of a trace.
 *
 * @module
 */
import type { AnyState } from "../../src/model/actions/action.ts"

/**
 * Trace expressions by display name. Each receives the state in the same form as a property does.
 *
 * @category Reports
 */
export interface Expressions {
  readonly [name: string]: (state: AnyState) => unknown
}
