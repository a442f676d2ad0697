/**
 * Stubs for the platform services that `effect/cli` requires for interactive prompts and file arguments. This command
 * uses neither, so it needs no Node platform package.
 *
 * @module
 */
import { FileSystem, Layer, Path, Stdio, Terminal } from "effect"
import { CliConfig, GlobalFlag } from "effect/cli"
import { ChildProcessSpawner } from "effect/process"

/** The services that a command requires. Calling one of them fails. */
export const cliServices = Layer.mergeAll(
  // Omit the built-in wizard and log-level flags: this command neither prompts nor logs.
  Layer.succeed(CliConfig.CliConfig, { builtIns: [GlobalFlag.Help, GlobalFlag.Version, GlobalFlag.Completions] }),
  FileSystem.layerNoop({}),
  Path.layer,
  Stdio.layerTest({}),
  Layer.mock(Terminal.Terminal, { "~effect/Terminal": "~effect/Terminal" }),
  Layer.mock(ChildProcessSpawner.ChildProcessSpawner, {}),
)
