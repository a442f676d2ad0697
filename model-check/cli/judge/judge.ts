/**
 * The `touchstone judge` command: checks a recorded history against an object type, or a trace against a model.
 *
 * @module
 */
import { Effect, Option } from "effect"
import { Command } from "effect/cli"
import type { Consistency } from "../../oracle/histories/consistency.ts"
import { type RecordableName, recordableObjects } from "../../oracle/histories/recordable-object.ts"
import type { TraceFormat } from "../../oracle/traces/trace-reader.ts"
import type { IsolationLevel } from "../../oracle/transactions/isolation-level.ts"
import { UsageError } from "../usage-error.ts"
import {
  formatOf,
  type JudgeFlags,
  judgeFlags,
  type Kind,
  misplaced,
  names,
  SEPARATE_HISTORIES,
} from "./judge-flags.ts"
import { expandPattern, STANDARD_INPUT } from "./recorded-file.ts"

/** The command. */
export const judgeCommand = Command.make("judge", judgeFlags, (given) =>
  Effect.gen(function*() {
    const { as } = given
    const files = given.files.flatMap(expandPattern)
    const flags: JudgeFlags = { ...given, files, format: Option.getOrElse(given.format, () => formatOf(files)) }
    const limits = {
      ...(Option.isSome(flags.maxSeconds) && { milliseconds: 1_000 * flags.maxSeconds.value }),
      ...(Option.isSome(flags.memory) && { bytes: flags.memory.value }),
    }
    const kind: Kind = Object.hasOwn(recordableObjects, as)
      ? "history"
      : as === "transactions"
      ? "transactions"
      : "trace"
    if (files.filter((file) => file === STANDARD_INPUT).length > 1) {
      return yield* new UsageError("standard input can be read only once; pass - only once")
    }
    const flag = misplaced(flags, kind)
    if (flag !== undefined) {
      const judged = kind === "transactions" ? "history of transactions" : kind
      const advice = flag === "merge" ? `. ${SEPARATE_HISTORIES}` : ""
      return yield* new UsageError(`--${flag} does not apply to --as ${as}, which checks a ${judged}${advice}`)
    }
    if (kind !== "trace") {
      const { judgeHistories } = yield* Effect.promise(() => import("./judge-histories.ts"))
      if (kind === "transactions") {
        const { transactionJudge } = yield* Effect.promise(() => import("./judge-transactions.ts"))
        const level = Option.getOrElse(flags.consistency, () => "serializable") as IsolationLevel
        return yield* judgeHistories(files, transactionJudge(level, limits, flags), flags)
      }
      const { objectJudge } = yield* Effect.promise(() => import("./judge-history.ts"))
      const consistency = Option.getOrElse(flags.consistency, () => "linearizable") as Consistency
      return yield* judgeHistories(files, yield* objectJudge(as as RecordableName, consistency, limits, flags), flags)
    }
    const { judgeTraces } = yield* Effect.promise(() => import("./judge-traces.ts"))
    yield* judgeTraces(files, {
      as,
      settings: flags.set,
      format: flags.format as TraceFormat,
      merge: flags.merge,
      json: flags.json,
      options: {
        ...limits,
        auditAll: flags.auditAll,
        ...(Option.isSome(flags.unlogged) && { unlogged: flags.unlogged.value }),
        ...(Option.isSome(flags.unloggedActions) && { unloggedActions: flags.unloggedActions.value.split(",") }),
      },
    }, [...names, "transactions"])
  })).pipe(
    Command.withDescription(
      "Checks a recorded history for linearizability, consistency or isolation, or validates a trace against a model",
    ),
    Command.withExamples([
      { command: "touchstone judge history.jsonl --as register", description: "check linearizability" },
      {
        command: "touchstone judge history.edn --as key-value-store --html history.html",
        description: "check a Jepsen history and write its timeline",
      },
      {
        command: "touchstone judge histories/*.edn --as transactions",
        description: "check database histories for serializability",
      },
      {
        command: "touchstone judge trace.jsonl --as ./my-protocol.ts",
        description: "validate a trace against a model",
      },
    ]),
  )
