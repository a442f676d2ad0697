/**
 * The CPU time of a whole process.
 *
 * @module
 */
import { execFileSync } from "node:child_process"

/** A run of one checker on one model. */
export interface Run {
  readonly distinct: number
  /** CPU seconds of the process, including startup and all threads. */
  readonly seconds: number
  /** Whether a limit on time ended the search. */
  readonly isUnfinished?: boolean
}

/** A search for liveness may never end, so it stops after this many minutes. */
export const LIVENESS_MINUTES = 2

/** Runs a command in a folder, and returns its output and its CPU seconds. */
export const timed = (
  cwd: string,
  ...command: ReadonlyArray<string>
): { readonly output: string; readonly seconds: number } => {
  const script = ["-c", `"$@" && times`, "sh", ...command]
  const lines = execFileSync("sh", script, { cwd, encoding: "utf8", maxBuffer: 2 ** 26 }).trim().split("\n")
  // `times` prints two lines: the shell's own time, then that of its children.
  const times = Array.from(lines.at(-1)!.matchAll(/(\d+)m([\d.]+)s/g), ([, m, s]) => 60 * Number(m) + Number(s))
  return { output: lines.slice(0, -2).join("\n"), seconds: times.reduce((sum, time) => sum + time) }
}
