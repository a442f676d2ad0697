/**
 * The line of the user's code from which the simulation was called.
 *
 * @module
 */
import { relative } from "node:path"
import { fileURLToPath } from "node:url"
import { isInPackage, parseStack } from "../../../src/model/stack-frames.ts"

/** The simulation, and the conformance kits that drive it. */
const OWN_FOLDER = fileURLToPath(new URL("..", import.meta.url))

/** Enough frames to get through the simulation and a library to the user's code. */
const FRAMES = 40

/** The current stack, deep enough to reach the user's code. V8 formats it only when it is read, which is slow. */
export const captureLazily = (): { readonly stack?: string } => {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = FRAMES
  const error = new Error()
  Error.stackTraceLimit = limit
  return error
}

/** The current stack as text. */
export const captureStack = (): string => captureLazily().stack ?? ""

/** vitest transforms the files of a test, and applies its source maps only to the stacks that it prints itself. */
const sourceMapped = (stack: string): string => {
  const { __vitest_worker__: worker } = globalThis as {
    readonly __vitest_worker__?: { readonly onFilterStackTrace?: (stack: string) => string }
  }
  return worker?.onFilterStackTrace?.(stack) || stack
}

/** `file:line` of each frame in the user's own code or, if there is none, in a package; innermost first. */
export const placesIn = (stack: string): Array<string> => {
  const frames = parseStack(sourceMapped(stack)).filter(({ path }) => !path.startsWith(OWN_FOLDER))
  const own = frames.filter((frame) => !isInPackage(frame))
  return (own.length > 0 ? own : frames).map(({ line, path }) => `${relative(process.cwd(), path)}:${line}`)
}

/** The innermost of these places. */
export const placeIn = (stack: string | undefined): string | undefined =>
  stack === undefined ? undefined : placesIn(stack)[0]

/** ` at file:line`, or nothing if the stack has no such frame. */
export const atPlace = (stack: string | undefined): string => {
  const place = placeIn(stack)
  return place === undefined ? "" : ` at ${place}`
}
