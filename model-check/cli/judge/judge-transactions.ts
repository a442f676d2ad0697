/**
 * `touchstone judge` for histories of transactions: checks an isolation level.
 *
 * @module
 */
import { Effect } from "effect"
import {
  type Anomaly,
  type IsolationLevel,
  judgeTransactions,
  type JudgeTransactionsOptions,
  type RecordedTransaction,
  transactionPage,
  TransactionReader,
  transactionText,
} from "../../oracle/index.ts"
import { UsageError } from "../usage-error.ts"
import { readHistoryText } from "./history-text.ts"
import type { JudgeFlags } from "./judge-flags.ts"
import { type HistoryJudge, type JudgedHistory, sizeOf, timedCheck, withEvidence } from "./judge-histories.ts"

/** Creates a checker for histories of transactions at an isolation level. */
export const transactionJudge = (
  level: IsolationLevel,
  limits: JudgeTransactionsOptions,
  flags: JudgeFlags,
): HistoryJudge => ({
  property: level.replace("snapshot-isolation", "consistent with snapshot isolation").replaceAll("-", " "),
  judge: Effect.fnUntraced(function*(file: string) {
    const { reader, recorded: transactions } = yield* readHistoryText(
      file,
      flags,
      (format) => new TransactionReader(format),
    )
    const { seconds, verdict } = yield* timedCheck(file, reader, () => judgeTransactions(level, transactions, limits))
    if (verdict.verdict === "consistent" && !reader.hasInvocations && level.startsWith("strict")) {
      return yield* new UsageError(
        `${file} has no invocations, so its real-time order is unknown; record them, or use --consistency serializable`,
      )
    }
    yield* withEvidence(file, verdict, transactions.length, flags)
    const numbers = new Map(transactions.map((transaction, index) => [transaction, index]))
    const numberOf = (transaction: RecordedTransaction): number => numbers.get(transaction) as number
    const lineOf = (transaction: RecordedTransaction): number => reader.lines[numberOf(transaction)]
    const anomalies = verdict.verdict === "inconsistent" ? verdict.anomalies : []
    const anomalyText = ({ explanation, name, phenomenon, transactions }: Anomaly): string =>
      [
        `${name}${phenomenon === undefined ? "" : ` (${phenomenon})`}: ${explanation}`,
        ...[...new Set(transactions)].map((one) =>
          `  T${numberOf(one)}  ${one.process}  ${transactionText(one)}   (line ${lineOf(one)})`
        ),
      ].join("\n")
    const reason = () =>
      verdict.verdict === "unknown"
        ? "No verdict: the time limit was reached before a valid order was found or ruled out."
        : anomalies.map(anomalyText).join("\n\n")
    return {
      verdict: verdict.verdict,
      size: sizeOf("transaction", transactions),
      seconds,
      progress: undefined,
      reason,
      result: () => ({
        file,
        as: "transactions",
        consistency: level,
        verdict: verdict.verdict,
        operations: transactions.length,
        answered: verdict.answered,
        seconds,
        ...(verdict.verdict === "unknown" && { reached: verdict.reached }),
        ...(verdict.verdict === "inconsistent" && {
          anomalies: anomalies.map(({ explanation, name, phenomenon, transactions }) => ({
            name,
            ...(phenomenon !== undefined && { phenomenon }),
            explanation,
            lines: transactions.map(lineOf),
          })),
        }),
      }),
      page: () => transactionPage(`${file}: ${level}`, transactions, verdict, reason()),
    } satisfies JudgedHistory
  }),
})
