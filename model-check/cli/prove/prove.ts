/**
 * The subcommand `prove` and its flags. The prover is loaded only when the command runs.
 *
 * @module
 */
import { Effect } from "effect"
import { Argument, Command, Flag } from "effect/cli"
import { atMost, MAX_WORKERS, optional, toggle } from "../flags.ts"

export const proveCommand = Command.make(
  "prove",
  {
    targets: Argument.String("suite | file").pipe(
      Argument.withDescription("suites that have a proof, or files that export proofs; all shipped proofs if none"),
      Argument.variadic(),
    ),
    json: toggle("json", "Print the results as JSON"),
    seed: Flag.Int("seed").pipe(Flag.withDescription("The solver's random seed"), Flag.withDefault(0)),
    effort: Flag.Finite("effort").pipe(
      Flag.withDescription("A factor on the solver's limits on work"),
      Flag.withDefault(1),
    ),
    maxStates: Flag.Int("max-states").pipe(
      Flag.withDescription(
        "How many states to explore in search of a real violation, also before the verdict proved",
      ),
      Flag.withDefault(10_000),
    ),
    workers: optional(
      atMost("workers", MAX_WORKERS),
      "How many proofs to run concurrently (default: one per core and per 2 GiB of free memory, up to 8)",
    ),
  },
  (flags) =>
    Effect.promise(() => import("./proving.ts")).pipe(Effect.flatMap(({ proveTargets }) => proveTargets(flags))),
).pipe(
  Command.withDescription("Proves safety for any number of processes, with an SMT solver"),
  Command.withExamples([
    { command: "touchstone prove commit/two-phase-commit", description: "a shipped protocol" },
    { command: "touchstone prove ./lock-proof.ts", description: "the proofs that your file exports" },
  ]),
)
