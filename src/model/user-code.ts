/**
 * Locates the user code that threw an exception.
 *
 * @module
 */
import { Cause } from "effect"
import { isModelError } from "./errors.ts"
import { isInPackage, nativePath, parseStack, type StackFrame } from "./stack-frames.ts"

/** A single-script bundle has no `import.meta.url`; then no path matches the folders below. */
const here = import.meta.url ?? "bundled:///"
const folder = (path: string): string => nativePath(new URL(path, here).href)

/** The folders of the languages and the engine, as sources or compiled. Protocols and suites count as user code. */
const languages = ["./", "../history/", "../system/"].map(folder)
const [engine, suites] = [folder("../../model-check/"), folder("../../model-check/suites/")]

const isLibraryPath = (path: string): boolean =>
  languages.some((language) => path.startsWith(language)) || (path.startsWith(engine) && !path.startsWith(suites))

/** The original exception. Effect wraps one that is thrown by a function that it runs, such as a Schema check. */
export const originalError = (thrown: unknown): unknown =>
  thrown instanceof Error && Cause.isCause(thrown.cause) ? originalError(Cause.squash(thrown.cause)) : thrown

/** The stack frames of an exception that are outside `node_modules`, innermost first. */
const stackFrames = (thrown: unknown): ReadonlyArray<StackFrame> => {
  const cause = originalError(thrown)
  if (!(cause instanceof Error) || typeof cause.stack !== "string") return []
  return parseStack(cause.stack).filter((frame) => !isInPackage(frame))
}

/** Whether user code threw the exception directly, rather than library code that it called. */
export const isThrownByUser = (cause: unknown): boolean => {
  const innermost = stackFrames(cause).at(0)
  return innermost !== undefined && !isLibraryPath(innermost.path)
}

/**
 * The innermost stack frame outside the library and `node_modules`, as `path:line:column`, or undefined if there is
 * none. A model error's own `at` takes precedence.
 */
export const userLocationOf = (cause: unknown): string | undefined => {
  if (isModelError(cause) && "at" in cause && cause.at !== undefined) return cause.at
  const frame = stackFrames(cause).find(({ path }) => !isLibraryPath(path))
  return frame && `${frame.path}:${frame.line}:${frame.column}`
}

/**
 * Tests whether a function that must be synchronous returned a promise. The caller reports that mistake, so a later
 * rejection of the promise is marked as handled; it would otherwise end the process before the report.
 */
export const abandonIfPromise = (returned: unknown): boolean => {
  if (returned instanceof Promise) returned.catch(() => {})
  return returned instanceof Promise
}

const MUTATION = /read only|only a getter|not extensible|Cannot (add|delete|redefine|assign)/

/** Whether an exception comes from an attempt to change a frozen value. */
export const isMutationError = (thrown: unknown): thrown is TypeError =>
  thrown instanceof TypeError && MUTATION.test(thrown.message)
