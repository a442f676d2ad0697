/**
 * Writes the command's output files.
 *
 * @module
 */
import { Effect, Option } from "effect"
import { closeSync, openSync, readSync, statSync } from "node:fs"
import { writeFile } from "node:fs/promises"
import { dirname } from "node:path"
import { getSystemErrorMessage } from "node:util"
import { UsageError } from "./usage-error.ts"

/**
 * How the file of each flag starts, in this release and in earlier ones. The name of the format would not be enough,
 * since the user's own pages and diagrams start with it too.
 */
const OUTPUTS = {
  html:
    /^<!doctype html>\s+<html lang="en">\s+(?:<meta .*\s+)+<title>[^<]*<\/title>\s+<style>\s*:root \{[^}]*--ground:/,
  dot: /^digraph ".*" \{\s+graph \[nodesep=0\.2, ranksep=0\.4\]/,
  mermaid: /^stateDiagram-v2\s+state ".*" as s0\s/,
  sequence: /^sequenceDiagram\s+participant p0 as |^<svg [^>]* class="trace" font-family=/,
}

/** The name of a flag that writes a file. */
export type OutputKind = keyof typeof OUTPUTS

/** A recorded history may have gigabytes, so only this many bytes of a file are read. */
const HEAD_BYTES = 2 ** 16

const headOf = (path: string): string => {
  const [file, bytes] = [openSync(path, "r"), Buffer.alloc(HEAD_BYTES)]
  try {
    return bytes.toString("latin1", 0, readSync(file, bytes))
  } finally {
    closeSync(file)
  }
}

/** Whether writing to a path loses nothing but an earlier output of this kind. */
export const isReplaceable = (path: string, kind: OutputKind): boolean => {
  // If the path cannot be examined, it cannot be written either, and `write` says why.
  const hasContents = Option.exists(
    Option.liftThrowable(() => statSync(path))(),
    (file) => file.isFile() && file.size > 0,
  )
  return !hasContents || Option.exists(Option.liftThrowable(headOf)(path), (head) => OUTPUTS[kind].test(head))
}

/** Writes a file, or fails with {@link UsageError}. */
export const write = (path: string, text: string): Effect.Effect<void, UsageError> =>
  Effect.tryPromise({
    try: () => writeFile(path, text),
    catch: (error) => {
      const unwritable = (reason: string) => new UsageError(`${path} cannot be written: ${reason}`)
      const { code, errno, message } = error as NodeJS.ErrnoException
      if (code === "ENOENT") return unwritable(`its folder ${dirname(path)} does not exist`)
      // Use the operating system's message, such as "permission denied".
      return unwritable(errno === undefined ? message : getSystemErrorMessage(errno))
    },
  })
