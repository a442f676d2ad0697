/**
 * A child process that locks a file with `proper-lockfile`, as in
 * https://www.npmjs.com/package/proper-lockfile/v/4.1.2. It runs the test's commands, and acknowledges each.
 *
 * @module
 */
import fs from "node:fs"
import lockfile from "proper-lockfile"

/** A command from the test. */
export type Command =
  | "lock"
  /** Suspends the process with SIGSTOP just before it removes a stale lock. */
  | "lock, and stop before removing a stale lock"
  /** Blocks the event loop, which prevents refreshes, until another process holds the lock. Then releases it. */
  | "be busy for too long, and release"

const [file] = process.argv.slice(2) as [string]
/** The test creates this file once another process holds the lock. */
const next = `${file}.next`
/** The minimum staleness threshold that the package accepts, in milliseconds. */
const STALE = 2_000

const stopping = {
  ...fs,
  rmdir: (path: string, done: (error: Error | null) => void) => {
    process.kill(process.pid, "SIGSTOP")
    fs.rmdir(path, done)
  },
}

let release: (() => Promise<void>) | undefined

process.on("message", async (command: Command) => {
  if (command === "be busy for too long, and release") {
    while (!fs.existsSync(next)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20)
    await release?.()
  } else {
    release = await lockfile.lock(file, {
      stale: STALE,
      retries: { retries: 500, minTimeout: 20, maxTimeout: 20 },
      onCompromised: () => process.send?.("compromised"),
      ...(command !== "lock" && { fs: stopping }),
    })
  }
  process.send?.("done")
})
process.on("disconnect", () => process.exit())
