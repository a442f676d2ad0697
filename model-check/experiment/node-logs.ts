/**
 * The output of a cluster's nodes.
 *
 * @module
 */
import { closeSync, existsSync, fstatSync, mkdtempSync, openSync, readSync, writeFileSync } from "node:fs"
import { tmpdir } from "node:os"
import { join } from "node:path"

/** The output of each node, by name. */
export type Logs = { readonly [node: string]: string }

/** Of a longer log, only the end is kept. */
const MAX_BYTES = 2 ** 24

/** Reads a log from an offset on. It is empty if its node never started. */
export const readLog = (path: string, start = 0): string => {
  if (!existsSync(path)) return ""
  const file = openSync(path, "r")
  const { size } = fstatSync(file)
  const end = Buffer.alloc(Math.min(Math.max(0, size - start), MAX_BYTES))
  readSync(file, end, { position: size - end.length })
  closeSync(file)
  return end.toString()
}

/** The end of a log, indented for a message. */
export const lastLines = (log: string): string =>
  (log.trimEnd() || "(none)").split("\n").slice(-8).map((line) => `  ${line}`).join("\n")

/** Writes the logs into a new temporary folder, which stays, and returns its path. */
export const saveLogs = (logs: Logs): string => {
  const folder = mkdtempSync(join(tmpdir(), "touchstone-logs-"))
  for (const [name, log] of Object.entries(logs)) writeFileSync(join(folder, `${name}.log`), log)
  return folder
}
