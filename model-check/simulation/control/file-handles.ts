/**
 * Node throws an uncaught error when it collects an open `FileHandle`. But a process may crash, or its execution may
 * end, before it can close one. Closing all handles after an execution would break a logger that a package keeps.
 *
 * @module
 */

/** The native object within a `FileHandle`. */
interface NativeHandle {
  readonly fd: number
  close(): Promise<void>
}

const abandoned = new FinalizationRegistry<NativeHandle>((handle) => {
  if (handle.fd >= 0) handle.close().catch(() => {})
})

/** A stand-in for a native handle. When it is collected, the handle is closed without an error. */
export const closedWhenAbandoned = (handle: NativeHandle): NativeHandle => {
  const standIn = new Proxy(handle, {
    get: (target, key) => {
      const value: unknown = Reflect.get(target, key)
      return typeof value === "function" ? value.bind(target) : value
    },
  })
  abandoned.register(standIn, handle)
  return standIn
}
