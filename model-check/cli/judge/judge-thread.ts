/**
 * Runs `touchstone judge` in a worker thread. A full heap ends only that thread; in the main thread it
 * aborts the process.
 *
 * @module
 */
import { Worker } from "node:worker_threads"
import { ExitStatus } from "../../report/outcome/exit-status.ts"
import { legible } from "../../report/text/string.ts"
import type { Publication } from "../check/publication.ts"

/** The message for a check that ended without a status. */
export const EXITED = "the process exited before the check finished"

/** The message for a full heap. */
export const HEAP_FULL = "the JavaScript heap is full, so the check has no verdict; check a part of the file, " +
  "or raise the limit, in MiB: NODE_OPTIONS=--max-old-space-size=8000"

/** Runs the command line in a worker, prints its output, and returns its exit status. */
export const judgeInThread = (words: ReadonlyArray<string>): Promise<number> =>
  new Promise((resolve) => {
    const main = new URL(import.meta.url.endsWith(".ts") ? "../../main.ts" : "../../main.js", import.meta.url)
    const worker = new Worker(main, { argv: [...words], stdin: words.includes("-") })
    let status: number | undefined
    let failure = EXITED
    if (worker.stdin !== null) {
      process.stdin.on("error", ({ message }: Error) => {
        failure = `cannot read standard input: ${message}`
        void worker.terminate()
      }).pipe(worker.stdin)
    }
    worker.on("message", (publication: Publication) => {
      if (publication._tag === "Print") process[publication.to].write(publication.text)
      else if (publication._tag === "Uncaught") process.stderr.write(publication.text)
      else if (publication._tag === "Ended") {
        status = publication.status
        // Unread input would keep the thread alive.
        void worker.terminate()
      }
    }).on("error", (error: NodeJS.ErrnoException) => {
      failure = error.code === "ERR_WORKER_OUT_OF_MEMORY" ? HEAP_FULL : legible(String(error))
    }).on("exit", () => {
      if (worker.stdin !== null) process.stdin.destroy()
      if (status === undefined) process.stderr.write(`touchstone: ${failure}\n`)
      resolve(status ?? ExitStatus.notCarriedOut)
    })
  })
