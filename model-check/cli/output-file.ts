/**
 * Writes the command's output files.
 *
 * @module
 */
import { Effect } from "effect"
import { writeFile } from "node:fs/promises"
import { dirname } from "node:path"
import { getSystemErrorMessage } from "node:util"
import { UsageError } from "./usage-error.ts"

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
