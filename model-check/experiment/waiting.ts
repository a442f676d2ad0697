/**
 * Waiting for calls to a server, which a fault can make fail or hang.
 *
 * @module
 */

/** The result of a promise, or `undefined` if it takes longer. */
export const within = <A>(milliseconds: number, promise: Promise<A>): Promise<A | undefined> =>
  new Promise((resolve, reject) => {
    const timer = setTimeout(() => resolve(undefined), milliseconds)
    promise.then(resolve, reject).finally(() => clearTimeout(timer))
  })

/** Describes an error with its causes, since `fetch` says only "fetch failed". */
export const errorText = (error: unknown): string => {
  if (error instanceof AggregateError) return [...new Set(error.errors.map(errorText))].join("; ")
  const cause = error instanceof Error && error.cause !== undefined ? ` (${String(error.cause)})` : ""
  return String(error).trim() + cause
}
