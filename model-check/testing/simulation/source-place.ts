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

/** The frames between the caller of a global function and the capture of its stack. */
const SUBSTITUTES = ["control", "source-place"].map((name) => fileURLToPath(new URL(name, import.meta.url)))

/** Enough frames to get through the simulation and a library to the user's code. */
const FRAMES = 40
/** Enough to get through the simulation. */
const NEAR_FRAMES = 12

/** The current stack, deep enough to reach the user's code. V8 formats it only when it is read, which is slow. */
export const captureLazily = (frames: number = FRAMES): { readonly stack?: string } => {
  const limit = Error.stackTraceLimit
  Error.stackTraceLimit = frames
  const error = new Error()
  Error.stackTraceLimit = limit
  return error
}

/** The top of the current stack, which has the caller of a substituted function. */
export const captureNear = (): { readonly stack?: string } => captureLazily(NEAR_FRAMES)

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

/** Whether a stack has a frame in the user's own code. */
export const isInProject = (stack: string): boolean => placesIn(stack)[0]?.includes("node_modules") === false

/** A line of an installed package. */
export interface PackageSite {
  readonly name: string
  readonly place: string
}

/** The caller of a substituted function, if it is in a package other than this one. */
export const callingPackage = (origin: { readonly stack?: string } = captureNear()): PackageSite | undefined => {
  const caller = parseStack(origin.stack ?? "").find(({ path }) => !SUBSTITUTES.some((own) => path.startsWith(own)))
  if (caller === undefined || caller.path.startsWith(OWN_FOLDER)) return undefined
  const name = /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(caller.path.replaceAll("\\", "/"))?.[1]
  return name === undefined ? undefined : { name, place: `${caller.path}:${caller.line}:${caller.column}` }
}

/** The innermost of these places. */
export const placeIn = (stack: string | undefined): string | undefined =>
  stack === undefined ? undefined : placesIn(stack)[0]

/** ` at file:line`, or nothing if the stack has no such frame. */
export const atPlace = (stack: string | undefined): string => {
  const place = placeIn(stack)
  return place === undefined ? "" : ` at ${place}`
}
