/**
 * Runs `touchstone judge` in a child process. A user's file may need `process.chdir` or signals, which a worker thread
 * lacks, and a full heap aborts the process whose main thread it is.
 *
 * @module
 */
import { spawn } from "node:child_process"
import { ExitStatus } from "../../report/outcome/exit-status.ts"
import { isPathLike } from "../load/argument.ts"
import { EXITED, HEAP_FULL } from "./judge-thread.ts"

/** The environment variable that marks the child. */
const IS_CHILD = "TOUCHSTONE_JUDGE_CHILD"

/** The exit status of an aborted Node on Windows, which has no SIGABRT. */
const ABORTED = 134

const FORWARDED = ["SIGHUP", "SIGINT", "SIGTERM"] as const

/** Whether `--as` names a user's file. */
export const loadsUserFile = (words: ReadonlyArray<string>): boolean =>
  words.some((word, at) =>
    (words[at - 1] === "--as" || word.startsWith("--as=")) && isPathLike(word.replace(/^--as=/, ""))
  )

const fail = (message: string): void => {
  process.stderr.write(`touchstone: ${message}\n`)
  process.exitCode = ExitStatus.notCarriedOut
}

/** Runs the command line in this thread. If the user's file ends the process, that must not look like a pass. */
const judgeHere = async (): Promise<void> => {
  const onEarlyExit = (status: number): void => {
    if (status === 0) fail(EXITED)
  }
  process.on("exit", onEarlyExit)
  const { finished } = await import("../program.ts")
  void finished.then(() => process.off("exit", onEarlyExit))
}

/** Runs the command line again in a child, and ends as the child does, unless it aborts. */
const judgeInChild = (): void => {
  const env = { ...process.env, [IS_CHILD]: "true" }
  const child = spawn(process.execPath, [...process.execArgv, ...process.argv.slice(1)], { env, stdio: "inherit" })
  const forward = (signal: NodeJS.Signals): void => void child.kill(signal)
  for (const signal of FORWARDED) process.on(signal, forward)
  child.on("error", ({ message }) => fail(`cannot start the check: ${message}`)).on("exit", (status, signal) => {
    for (const forwarded of FORWARDED) process.off(forwarded, forward)
    if (signal === "SIGABRT" || status === ABORTED) fail(`the check aborted, probably because ${HEAP_FULL}`)
    else if (signal !== null) process.kill(process.pid, signal)
    else process.exitCode = status
  })
}

/** Runs a command line that loads a user's file, and sets the exit status. */
export const judgeInProcess = async (): Promise<void> => {
  const isChild = IS_CHILD in process.env
  // The user's file may run the command itself.
  delete process.env[IS_CHILD]
  // A debugger is attached to this process, and would not see the child.
  const isDebugged = process.features.inspector && process.getBuiltinModule("node:inspector").url() !== undefined
  // A child inherits only the standard streams, so it could not read the file of a shell's `<(…)`.
  const readsDescriptor = process.argv.some((word) => /^\/(dev|proc\/self)\/fd\//.test(word))
  if (isChild || isDebugged || readsDescriptor) await judgeHere()
  else judgeInChild()
}
