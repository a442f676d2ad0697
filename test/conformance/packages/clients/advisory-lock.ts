/** `advisory-lock`, used as in its README: https://www.npmjs.com/package/advisory-lock/v/2.0.0 */
import advisoryLock from "advisory-lock"
import { type Locking, turnOf } from "../lock-package.ts"

export const advisoryLocking: Locking = async ([server]) => {
  // In an ES module, the README's function is nested under `default`.
  const mutex = advisoryLock.default(`postgres://postgres@127.0.0.1:${server!.port}/postgres`)("some-lock-name")
  let unlock: (() => Promise<void>) | undefined
  return {
    acquire: async () => unlock = await mutex.lock(),
    release: async () => unlock?.(),
    [Symbol.asyncDispose]: async () => {},
  }
}

export default turnOf(advisoryLocking)
