/**
 * What `touchstone judge` can be asked for, and of what.
 *
 * @module
 */
import { Option } from "effect"
import { Argument, type Command, Flag } from "effect/cli"
import { CONSISTENCIES, type Consistency } from "../../oracle/histories/consistency.ts"
import { type RecordableName, recordableObjects } from "../../oracle/histories/recordable-object.ts"
import { levels } from "../../oracle/transactions/isolation-level.ts"
import { limitFlags, natural, toggle, writtenFile } from "../check/check-flags.ts"

/** What histories can be judged as. */
export const names = Object.keys(recordableObjects) as ReadonlyArray<RecordableName>

/** The flags, and the files. */
export const judgeFlags = {
  files: Argument.String("file").pipe(
    Argument.withDescription("histories, or traces; - is standard input"),
    Argument.variadic({ min: 1 }),
  ),
  as: Flag.String("as").pipe(
    Flag.withMetavar("object | suite/configuration | file"),
    Flag.withDescription(
      `the object that the history is compared with (${
        names.join(", ")
      }), transactions, or the model that the traces are compared with`,
    ),
  ),
  format: Flag.Literals("format", ["json-lines", "jepsen", "jepsen-log", "itf"]).pipe(
    Flag.withDescription(
      "the format of the file: JSON, with an event on each line; for a history, Jepsen's EDN or its log; for a trace, the ITF of Apalache and Quint. If not given, jepsen for .edn, itf for .itf.json, and json-lines for all others",
    ),
    Flag.optional,
  ),
  consistency: Flag.Literals("consistency", [...CONSISTENCIES, ...levels]).pipe(
    Flag.withDescription(
      "which consistency the history is checked for, linearizable if not given; of transactions, which isolation level, serializable if not given",
    ),
    Flag.optional,
  ),
  staleVersions: natural("stale-versions").pipe(
    Flag.withDescription("from how many of the latest states an answer may come; 1 allows only the newest"),
    Flag.withDefault(1),
  ),
  staleTime: Flag.Finite("stale-time").pipe(
    Flag.filter((value) => value >= 0, (value) => `a number that is not negative, not ${value}`),
    Flag.withDescription("how old an answer may be, in the unit of the history's times"),
    Flag.withDefault(0),
  ),
  set: Flag.KeyValuePair("set").pipe(
    Flag.withDescription("a setting of the object, like initial=0, or a constant of the model; may be repeated"),
    Flag.withDefault({}),
  ),
  readNil: Flag.Literals("read-nil", ["absent", "unknown"]).pipe(
    Flag.withDescription(
      "for Jepsen: whether a read of nil means that nothing was there, or that the answer is unknown",
    ),
    Flag.withDefault("absent" as const),
  ),
  independent: toggle(
    "independent",
    "for Jepsen: each value is a pair of a key and a value, and there is an object for each key",
  ),
  failedCas: Flag.Literals("failed-cas", ["nothing", "different"]).pipe(
    Flag.withDescription(
      "for Jepsen: whether a failed compare-and-set means nothing, or that the value was different",
    ),
    Flag.withDefault("nothing" as const),
  ),
  ...limitFlags({
    seconds: "how many seconds judging a file may take",
    memory: "how much memory the search may use; 1G if not given",
  }),
  unlogged: Flag.Int("unlogged").pipe(
    Flag.filter((value) => value >= 0, (value) => `a natural number, not ${value}`),
    Flag.withDescription(
      "for traces: how many steps before each event may be missing from the log; 0 if not given, or 1 with --format itf",
    ),
    Flag.optional,
  ),
  unloggedActions: Flag.String("unlogged-actions").pipe(
    Flag.withMetavar("names"),
    Flag.withDescription(
      "for traces: which actions may be missing from the log, like deliver,timeout; all if not given",
    ),
    Flag.optional,
  ),
  merge: toggle("merge", "for traces: the files are the logs of several machines in one run, each in its own order"),
  allowEmpty: toggle("allow-empty", "for histories: accepts one without an answer, which shows nothing"),
  json: toggle("json", "prints the verdict as a JSON object, and nothing else"),
  html: writtenFile("html", "draws the history as a time line, on a page that a browser opens"),
}

/** What was given on the command line. */
type Given = Command.Command.Config.Infer<typeof judgeFlags>

/** What was asked for. */
export type JudgeFlags = Omit<Given, "format"> & { readonly format: Option.Option.Value<Given["format"]> }

/** The format that the names of files tell. */
export const formatOf = (files: ReadonlyArray<string>): JudgeFlags["format"] => {
  const all = (ending: string) => files.every((file) => file.toLowerCase().endsWith(ending))
  return all(".edn") ? "jepsen" : all(".itf.json") ? "itf" : "json-lines"
}

/** What there is to be judged. */
export type Kind = "history" | "transactions" | "trace"

const isConsistency = (name: string): name is Consistency => CONSISTENCIES.some((known) => known === name)

/** A flag that is given, and says nothing of a history, or of a trace. */
export const misplaced = (flags: JudgeFlags, kind: Kind): string | undefined => {
  const consistency = Option.getOrUndefined(flags.consistency)
  const ofObjects = {
    "stale-versions": flags.staleVersions !== 1,
    "stale-time": flags.staleTime !== 0,
    "read-nil": flags.readNil !== "absent",
    independent: flags.independent,
    "failed-cas": flags.failedCas !== "nothing",
  }
  const ofTraces = { unlogged: flags.unlogged, "unlogged-actions": flags.unloggedActions, merge: flags.merge }
  const isLevel = consistency !== undefined && !isConsistency(consistency)
  return Object.entries(
    kind === "transactions"
      ? {
        "format itf": flags.format === "itf",
        [`consistency ${consistency}`]: consistency !== undefined && !isLevel,
        set: Object.keys(flags.set).length > 0,
        memory: flags.memory,
        ...ofObjects,
        ...ofTraces,
      }
      : kind === "history"
      ? {
        "format itf": flags.format === "itf",
        [`consistency ${consistency}`]: isLevel,
        [`independent with --format ${flags.format}`]: flags.independent && !flags.format.startsWith("jepsen"),
        ...ofTraces,
      }
      : {
        [`format ${flags.format}`]: flags.format.startsWith("jepsen"),
        consistency: consistency !== undefined && consistency !== "linearizable",
        ...ofObjects,
        "allow-empty": flags.allowEmpty,
        html: flags.html,
      },
  ).find(([, given]) => typeof given === "boolean" ? given : Option.isSome<unknown>(given))?.[0]
}
