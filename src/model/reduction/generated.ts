/**
 * Marks actions of the library that contain no user code, except for the handlers that they consult. The audits then
 * concentrate on those handlers. It is not exported to users: the checker trusts the mark.
 *
 * @module
 */

/** Keyed by the function, so an action that is wrapped or replaced loses its mark. */
const marked = new WeakSet<object>()

/** Declares that `run` is pure and ignores insertion order and object identity, unless a handler does otherwise. */
export const markGenerated = (run: object): void => void marked.add(run)

/** Whether a function has the mark. */
export const isMarkedGenerated = (run: object): boolean => marked.has(run)

/** Learns what a marked action passes to handlers. */
export interface HandlerWatcher {
  /** A handler is consulted. */
  consult(process: string, from: string | undefined, state: unknown, event: object): void
  /** The handler reads a clock or a timer. */
  readTime(): void
}

/** The watcher of the running call. The functions of a model are synchronous, so one variable serves all searches. */
export const handlerWatch: { current: HandlerWatcher | undefined } = { current: undefined }
