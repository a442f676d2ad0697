/**
 * Explains a verdict on operations or on transactions.
 *
 * @module
 */
import { explain as explainHistory } from "./histories/explanation.ts"
import type { HistoryVerdict } from "./histories/history-verdict.ts"
import { positionsOf } from "./histories/position.ts"
import type { RecordedOperation } from "./histories/recorded-operation.ts"
import { explainIsolation } from "./transactions/isolation-explanation.ts"
import type { IsolationVerdict } from "./transactions/judge-transactions.ts"
import type { RecordedTransaction } from "./transactions/recorded-transaction.ts"

/** A pass of `judge` has witnesses, and one of `OnlineJudge` has no count. The verdict `unknown` is the same for all. */
const isOnTransactions = (verdict: HistoryVerdict<any, any> | IsolationVerdict<unknown>): boolean =>
  verdict.verdict === "consistent" ? "answered" in verdict && !("witnesses" in verdict) : "anomalies" in verdict

/**
 * Explains the verdict on a history in a few lines: the conflicting results, and the longest valid order that was
 * found. For the verdict of {@link judgeTransactions}, it lists each anomaly with its transactions.
 *
 * @param where - describes where an operation was recorded, such as a line of a file. By default, an operation of a
 *   history with more than 20 is shown with its index. It does not apply to transactions, where `T7` has the index 7.
 *
 * @example
 * ```ts
 * import { explain, judge, operationsOf } from "touchstone/oracle"
 * import { register } from "touchstone"
 *
 * const operations = operationsOf([
 *   { process: "a", _tag: "Invoked", operation: { _tag: "Read" } },
 *   { process: "a", _tag: "Ok", result: { _tag: "ReadOk", value: 7 } },
 * ])
 * explain(judge(register(0), operations))
 * // => `No order of the operations explains the results.
 * // This result is impossible, whatever the others were:
 * //   a  Read → 7
 * // None of these can be the first operation:
 * //   a  Read → 7, but expected 0`
 * ```
 *
 * @category Explanations
 */
export const explain = <Operation, Result>(
  verdict: HistoryVerdict<Operation, Result> | IsolationVerdict<RecordedTransaction<string | number>>,
  where: (recorded: RecordedOperation<Operation, Result>) => string = positionsOf(verdict),
): string =>
  isOnTransactions(verdict)
    ? explainIsolation(verdict as IsolationVerdict<RecordedTransaction<string | number>>)
    : explainHistory(verdict as HistoryVerdict<Operation, Result>, where)
