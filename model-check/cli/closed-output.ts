/**
 * Handles a closed output pipe, as in `touchstone check | head`.
 *
 * @module
 */
import { ExitStatus } from "../report/outcome/exit-status.ts"

/** Makes the process exit silently when its output is closed. */
export const endWhenOutputCloses = (): void => {
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "EPIPE") process.exit(ExitStatus.notCarriedOut)
      throw error
    })
  }
}
