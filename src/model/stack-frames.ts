/**
 * Parses V8's stack traces. It also runs in browsers, so it recognises a Windows path by its form.
 *
 * @module
 */

/** The position of a call in a file. */
export interface StackFrame {
  readonly path: string
  readonly line: number
  readonly column: number
}

/** A file URL or an absolute path, a query that a loader may append, the line and the column. */
const POSITION = /((?:file:|\/|\\\\|[A-Za-z]:[\\/]).*?)(?:\?[^:]*)?:(\d+):(\d+)/.source

/** `at f (POSITION)`, and `at POSITION`, where `async` or a function's name may come first. */
const ENCLOSED = new RegExp(String.raw`^\s*at .*?\(${POSITION}\)$`)
const BARE = new RegExp(String.raw`^\s*at (?:.*? )??${POSITION}$`)

const decodeFileUrl = (url: string): string => {
  // oxlint-disable-next-line no-restricted-properties -- browsers have no fileURLToPath
  const { host, pathname } = new URL(url)
  const path = decodeURIComponent(pathname)
  return host === "" ? path.replace(/^\/(?=[A-Za-z]:)/, "") : `\\\\${host}${path}`
}

/** The native path of a module. On Windows, Node names it `file:///C:/a` or `C:\a`, and Vitest `C:/a`. */
export const nativePath = (location: string): string => {
  const path = location.startsWith("file:") ? decodeFileUrl(location) : location
  return /^(?:[A-Za-z]:|\\\\)/.test(path) ? path.replaceAll("/", "\\") : path
}

/** The frames of a stack trace that name a file, innermost first. */
export const parseStack = (stack: string): ReadonlyArray<StackFrame> =>
  stack.split("\n").flatMap((text) => {
    const [, location, line, column] = ENCLOSED.exec(text) ?? BARE.exec(text) ?? []
    return location === undefined ? [] : [{ path: nativePath(location), line: Number(line), column: Number(column) }]
  })

/** Vitest transforms the files of a test, and applies its source maps only to the stacks that it prints itself. */
export const sourceMapped = (stack: string): string => {
  const { __vitest_worker__: worker } = globalThis as {
    readonly __vitest_worker__?: { readonly onFilterStackTrace?: (stack: string) => string }
  }
  return worker?.onFilterStackTrace?.(stack) || stack
}

/** Whether a frame belongs to an installed package. */
export const isInPackage = ({ path }: StackFrame): boolean => /[\\/]node_modules[\\/]/.test(path)
