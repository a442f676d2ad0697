/**
 * Runs a lock holder in a child process.
 *
 * @module
 */
import { spawn } from "node:child_process"
import { once } from "node:events"
import { text } from "node:stream/consumers"

/** A running lock holder. */
export interface OwnerProcess extends Disposable {
  /** Resolves to its exit status and output when it exits. */
  readonly end: Promise<{ readonly status: number | null; readonly said: string; readonly errors: string }>
}

/**
 * Starts a lock holder, and waits for its first output.
 *
 * @param program - the source of a module that acquires a lock, prints a line, and keeps running for a minute.
 */
export const startOwner = async (program: string): Promise<OwnerProcess> => {
  const owner = spawn(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: import.meta.dirname,
    stdio: ["ignore", "pipe", "pipe"],
  })
  const errors = text(owner.stderr)
  const exit = once(owner, "exit")
  const output = text(owner.stdout)
  await Promise.race([once(owner.stdout, "data"), exit])
  return {
    end: exit.then(async ([status]) => ({ status, said: await output, errors: await errors })),
    [Symbol.dispose]: () => void owner.kill("SIGKILL"),
  }
}
