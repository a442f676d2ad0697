/**
 * The result of an experiment.
 *
 * @module
 */
import { writeFileSync } from "node:fs"
import type { Annotation } from "../oracle/histories/annotation.ts"
import type { JudgedObject } from "../oracle/histories/consistency.ts"
import { type HistoryEvent, operationsOf, type RecordedOperation } from "../oracle/histories/recorded-operation.ts"
import type { ClusterWarning } from "./cluster-network.ts"
import type { ClusterObservations } from "./experiment-clusters.ts"
import type { FaultInjection } from "./fault-injection.ts"
import type { PlannedFault } from "./fault-plan.ts"
import { faultText } from "./fault.ts"
import { exact } from "./history-file.ts"
import { saveLogs } from "./node-logs.ts"

/**
 * The history and statistics of an experiment. Check it with `expect(run).toBeLinearizable()`.
 *
 * @category Experiments
 */
export interface Run<Operation = unknown, Result = unknown> {
  /** The sequential specification that the system should meet. */
  readonly object: JudgedObject<Operation, Result>
  /** The operations in invocation order. Times are milliseconds since the first invocation. */
  readonly operations: ReadonlyArray<RecordedOperation<Operation, Result>>
  /** The number of operations that exceeded `operationTimeout`. */
  readonly unanswered: number
  /** The highest latency of a completed operation in milliseconds; 0 if none completed. */
  readonly slowest: number
  /**
   * The start of each fault, in milliseconds after the first invocation: 0 if it started earlier, and `undefined` if it
   * never did.
   */
  readonly faults: ReadonlyArray<number | undefined>
  /**
   * The faults that never happened or may have had no effect, and why. If there are any, asserting that the run is
   * consistent fails.
   */
  readonly missed: ReadonlyArray<string>
  /** The reasons for failed operations, most frequent first. */
  readonly failures: ReadonlyArray<string>
  /** The faults and the changes of leader, on the clock of the `operations`. A failed assertion shows them. */
  readonly annotations: ReadonlyArray<Annotation>
  /** The warnings about a cluster, such as traffic that bypasses its proxies. */
  readonly warnings: ReadonlyArray<ClusterWarning>
  /**
   * With a cluster: writes the output of its nodes into a new temporary folder, and returns the path. A failed
   * assertion calls it.
   */
  readonly saveLogs?: () => string
  /** Writes the history to a file, for `touchstone judge`. */
  readonly save: (path: string) => void
}

/** Rounds to microseconds. */
const rounded = (milliseconds: number): number => Math.round(milliseconds * 1_000) / 1_000

/** Explains why a fault was never triggered. */
const reasonOf = ({ client, due, fault }: PlannedFault, done: ReadonlySet<unknown>): string => {
  const undone = [due?.since, due?.step].find((step) => step !== undefined && !done.has(step))
  const missing = client === undefined ? "no client reached" : `client ${client} did not reach`
  const why = undone === undefined ? `${missing} this step from turn ${due?.turn} on` : `no client invoked ${undone}`
  return `${faultText(fault)} never happened: ${why}`
}

/**
 * @param recorded - the events, with the machine's times.
 * @param unanswered - the number of operations that timed out.
 */
export const runOf = <Operation, Result>(
  object: JudgedObject<Operation, Result>,
  recorded: ReadonlyArray<HistoryEvent<any, any>>,
  unanswered: number,
  plan: ReadonlyArray<PlannedFault>,
  { annotations, happened }: FaultInjection,
  clusters: ClusterObservations,
): Run<Operation, Result> => {
  const start = recorded[0]?.milliseconds ?? 0
  const events = recorded.map(({ milliseconds = start, ...event }) => ({
    ...event,
    milliseconds: rounded(milliseconds - start),
  }))
  /** Timestamps made strictly increasing in line order, since a process may append an event well after timing it. */
  const times: Array<number> = []
  for (const { milliseconds } of events) times.push(Math.max(milliseconds, (times.at(-1) ?? -1) + 1e-6))
  const operations = operationsOf<Operation, Result>(events).map(({ invoked, outcome, ...operation }) => ({
    ...operation,
    invoked: times[invoked],
    outcome: outcome._tag === "Unknown" ? outcome : { ...outcome, at: times[outcome.at] },
  }))
  const durations = operations.map(({ milliseconds: { at = 0, invoked = 0 } = {}, outcome }) =>
    outcome._tag === "Ok" ? at - invoked : 0
  )
  const done = new Set(operations.map(({ operation }) => Object(operation)._tag))
  const reasons = Map.groupBy(
    events.flatMap((event) => "reason" in event ? [String(event.reason)] : []),
    (reason) => reason,
  )
  return {
    object,
    operations,
    unanswered,
    slowest: rounded(durations.reduce((slowest, duration) => Math.max(slowest, duration), 0)),
    faults: plan.map((_, number) => {
      const at = happened.get(number)
      return at === undefined ? undefined : rounded(Math.max(0, at - start))
    }),
    missed: [
      ...plan.filter((_, number) => !happened.has(number)).map((fault) => reasonOf(fault, done)),
      ...clusters.missed,
    ],
    annotations: [...annotations, ...clusters.annotations].toSorted((one, other) => one.at - other.at)
      .map(({ at, text }) => ({ at: rounded(Math.max(0, at - start)), text })),
    warnings: clusters.warnings,
    ...Object.keys(clusters.logs).length > 0 && { saveLogs: () => saveLogs(clusters.logs) },
    failures: [...reasons].toSorted(([, one], [, other]) => other.length - one.length).map(([reason]) => reason),
    save: (path) => writeFileSync(path, events.map((event) => `${JSON.stringify(event, exact)}\n`).join("")),
  }
}
