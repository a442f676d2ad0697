/** `proper-lockfile`, used as in its README: https://www.npmjs.com/package/proper-lockfile/v/4.1.2 */
import { tmpdir } from "node:os"
import { join } from "node:path"
import lockfile from "proper-lockfile"
import { type Locking, turnOf } from "../lock-package.ts"

/** The path that all clients of a test lock. The file need not exist. */
const file = join(tmpdir(), `touchstone-proper-lockfile-${process.ppid}`)

export const properLockfile: Locking = async () => {
  let release: (() => Promise<void>) | undefined
  return {
    acquire: async () =>
      release = await lockfile.lock(file, {
        realpath: false,
        retries: { retries: 1_000, minTimeout: 10, maxTimeout: 20 },
      }),
    release: async () => release?.(),
    [Symbol.asyncDispose]: async () => {},
  }
}

export default turnOf(properLockfile)
