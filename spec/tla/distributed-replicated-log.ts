/**
 * # A replicated log with bounded lag
 *
 * Servers extend a log and copy it from each other, and no server lags by more than a bound. Follows the TLA+
 * specification `DistributedReplicatedLog`, with the view of `MCDistributedReplicatedLog`.
 *
 * Logs only grow, so no state would repeat. However, the common prefix of all logs never matters again, so the model
 * drops it. The state space is then finite, and a log that grows forever is a cycle.
 *
 * @module
 */
import { Schema } from "effect"
import {
  fair,
  list,
  type ListOf,
  type Model,
  names,
  range,
  record,
  type RecordOf,
  type State,
  variables,
} from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

type Server = `n${number}`
type Log = ReadonlyArray<`v${number}`>

/**
 * The variables of {@link DistributedReplicatedLog}.
 *
 * @category Replication
 */
export type DistributedReplicatedLog = {
  /** Each log, without the common prefix. */
  readonly cLogs: RecordOf<Server, ListOf<`v${number}`>>
  /** Toggles whenever the server's log is extended, because dropping the common prefix can hide the change. */
  readonly turn: RecordOf<Server, Schema.Boolean>
}

/**
 * The constants of {@link DistributedReplicatedLog}.
 *
 * @category Replication
 */
export interface DistributedReplicatedLogConstants {
  readonly servers: number
  readonly values: number
  /** The maximum difference between the lengths of two logs. */
  readonly lag: number
}

/** All logs with at most `max` entries. */
const logsUpTo = (values: Log, max: number): ReadonlyArray<Log> =>
  max === 0 ? [[]] : [[], ...logsUpTo(values, max - 1).flatMap((log) => values.map((value) => [value, ...log]))]

/**
 * The servers and their logs.
 *
 * | property | formula |
 * |---|---|
 * | `BoundedLag` | `∀ i, j : Len(cLogs[i]) − Len(cLogs[j]) ≤ Lag` |
 * | `AllExtending` | `∀ i : □◇ ⟨cLogs[i]` is extended`⟩`, that is, `turn[i]` changes infinitely often |
 * | `InSync` | `∀ i, j : □◇ cLogs[i] = cLogs[j]`, which is violated |
 *
 * @category Replication
 */
export const DistributedReplicatedLog = (
  constants: DistributedReplicatedLogConstants,
): Model<DistributedReplicatedLog> => {
  const { lag, servers, values } = knownOptions("DistributedReplicatedLog", constants, ["servers", "values", "lag"])
  const Servers = names("n", servers)
  const Values = names("v", values)
  const { action, always, infinitelyOften, model } = variables({
    cLogs: record(Servers, list(Values, lag)),
    turn: record(Servers, Schema.Boolean),
  })
  const lengthOf = (s: State<DistributedReplicatedLog>, i: Server): number => s.cLogs[i].length

  /** Extends the log of `i`, and drops the new common prefix. */
  const extended = (s: State<DistributedReplicatedLog>, i: Server, entries: Log) => {
    if (entries.length === 0) return {}
    const logs = Servers.map((server): Log => server === i ? [...s.cLogs[server], ...entries] : s.cLogs[server])
    const [first = [], ...others] = logs
    const differs = first.findIndex((entry, index) => others.some((log) => log[index] !== entry))
    const common = differs < 0 ? first.length : differs
    return {
      cLogs: Object.fromEntries(Servers.map((server, index) => [server, logs[index].slice(common)])),
      turn: { [i]: !s.turn[i] },
    }
  }

  return model({
    name: "DistributedReplicatedLog",
    initial: { cLogs: () => [], turn: () => false },
    actions: {
      Copy: fair(
        action({ i: Servers, j: Servers, less: [0, 1] }, (s, { i, j, less }) => {
          const [known, missing] = [lengthOf(s, i), lengthOf(s, j) - lengthOf(s, i)]
          return missing > 0 && extended(s, i, s.cLogs[j].slice(known, known + missing - less))
        }),
        "weak",
        ["i"],
      ),
      Extend: fair(
        action({ i: Servers, s: logsUpTo(Values, lag) }, (state, { i, s }) => {
          const behind = Servers.map((j) => lengthOf(state, i) - lengthOf(state, j))
          return Math.min(...behind) >= 0 && s.length <= lag - Math.max(...behind) && extended(state, i, s)
        }),
        "weak",
        ["i"],
      ),
    },
    properties: {
      BoundedLag: always({ i: Servers, j: Servers }, (s, { i, j }) => lengthOf(s, i) - lengthOf(s, j) <= lag),
      AllExtending: infinitelyOften({ i: Servers, turn: [true, false] }, (s, { i, turn }) => s.turn[i] === turn),
      InSync: infinitelyOften(
        { i: Servers, j: Servers },
        (s, { i, j }) =>
          lengthOf(s, i) === lengthOf(s, j) &&
          range(0, lengthOf(s, i) - 1).every((at) => s.cLogs[i][at] === s.cLogs[j][at]),
      ),
    },
  })
}
