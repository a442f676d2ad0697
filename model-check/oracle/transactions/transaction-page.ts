/**
 * Draws transaction histories.
 *
 * @module
 */
import type { RecordedOperation } from "../histories/recorded-operation.ts"
import { timeLinePage } from "../histories/time-line.ts"
import type { IsolationVerdict } from "./judge-transactions.ts"
import type { RecordedTransaction, TransactionStep } from "./recorded-transaction.ts"

const show = (value: unknown): string => JSON.stringify(value)

/** The most entries of a range read that are shown. */
const MAX_ENTRIES = 8

const stepText = (step: TransactionStep<string | number>): string => {
  switch (step._tag) {
    case "Append":
      return `append ${show(step.value)} to ${step.key}`
    case "Write":
      return `write ${show(step.value)} to ${step.key}`
    case "ReadList":
      return `read ${show(step.values)} from ${step.key}`
    case "Read":
      return `read ${show(step.value)} from ${step.key}`
    case "ReadRange": {
      const entries = step.entries.map(({ key, value }) => `${key}: ${show(value)}`)
      const listed = entries.length > MAX_ENTRIES ? [...entries.slice(0, MAX_ENTRIES), "…"] : entries
      return `read {${listed.join(", ")}} from [${step.from ?? "…"}, ${step.to ?? "…"})`
    }
  }
}

/**
 * Formats the reads and writes of a transaction on one line.
 *
 * @example
 * ```ts
 * import { transactionText } from "touchstone/oracle"
 *
 * const steps = [{ _tag: "Read", key: "x", value: null }, { _tag: "Write", key: "x", value: 1 }] as const
 * transactionText({ process: "a", steps, invoked: 0, outcome: { _tag: "Unknown" } }) // => "read null from x, write 1 to x"
 * ```
 *
 * @category Explanations
 */
export const transactionText = ({ steps }: RecordedTransaction<string | number>): string =>
  steps.map(stepText).join(", ")

/**
 * Renders a transaction history and its verdict as a self-contained HTML page, with one lane per process. The
 * transactions in an anomaly are red.
 *
 * @param title - the title of the page.
 * @param reason - the explanation to show.
 *
 * @example
 * ```ts
 * import { judgeTransactions, type RecordedTransaction, transactionPage } from "touchstone/oracle"
 *
 * const transactions: ReadonlyArray<RecordedTransaction> = [
 *   { process: "a", steps: [{ _tag: "Read", key: "x", value: 1 }], invoked: 0, outcome: { _tag: "Ok", at: 1 } },
 * ]
 * const verdict = judgeTransactions("serializable", transactions)
 * transactionPage("My database", transactions, verdict, "1 comes from nowhere").includes("<svg") // => true
 * ```
 *
 * @category Explanations
 */
export const transactionPage = (
  title: string,
  transactions: ReadonlyArray<RecordedTransaction<string | number>>,
  verdict: IsolationVerdict<RecordedTransaction<string | number>>,
  reason: string,
): string => {
  const drawn = new Map(transactions.map((transaction): [object, RecordedOperation] => {
    const { invoked, outcome, process } = transaction
    return [transaction, {
      process,
      operation: { _tag: transactionText(transaction) },
      invoked,
      outcome: outcome._tag === "Ok" ? { ...outcome, result: { _tag: "committed" } } : outcome,
    }]
  }))
  const { anomalies = [] } = verdict.verdict === "inconsistent" ? verdict : {}
  const involved = new Set(anomalies.flatMap(({ transactions }) => transactions))
  const core = Array.from(involved, (transaction) => drawn.get(transaction)!)
  // Transactions have no order to show, whatever the verdict.
  const shown = { ...verdict, witnesses: [], part: undefined, process: undefined, longest: [], stuck: [], core }
  return timeLinePage(title, [...drawn.values()], shown, reason)
}
