/**
 * Serial numbers, which tell apart the proofs of one module and name, such as those of a factory. A module makes its
 * own proofs first, and in the same order in every thread. A test runner may load it several times in one thread.
 *
 * @module
 */
import { nativePath } from "../../model/stack-frames.ts"

/** The numbers of proofs with one module and name. */
interface Counts {
  made: number
  /** The number created while the module's top level ran, over all its loads. */
  madeAtLoad: number
}

/** Identifies a proof across threads. */
export interface Serial {
  readonly name: string
  readonly isMadeAtLoad: boolean
  readonly earlier: Readonly<Counts>
  /** Keeps counting after the proof is made. */
  readonly total: Readonly<Counts>
}

const counts = new Map<string, Counts>()

/** Whether the top level of a module is on the call stack. Without V8's call sites, it is false. */
const isLoading = (module: string): boolean => {
  const { prepareStackTrace, stackTraceLimit } = Error
  try {
    Reflect.set(Error, "stackTraceLimit", Infinity)
    Reflect.set(Error, "prepareStackTrace", (_: Error, sites: unknown) => sites)
    const sites: unknown = new Error().stack
    // Node names a module by its URL, and Vitest by its path, with forward slashes even on Windows.
    const files = new Set([module, nativePath(module).replaceAll("\\", "/")])
    // The top level is the anonymous function that starts where the file does.
    return Array.isArray(sites) && sites.some((site) =>
      files.has(site.getFileName()) && !site.getFunctionName() &&
      site.getEnclosingLineNumber() <= 1 && site.getEnclosingColumnNumber() <= 1
    )
  } catch {
    // `prove` reports a module that is not a URL.
    return false
  } finally {
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit)
    Reflect.set(Error, "prepareStackTrace", prepareStackTrace)
  }
}

/** The serial number of the proof that is being made. */
export const nextSerial = (module: string, name: string): Serial => {
  const key = JSON.stringify([module, name])
  const total = counts.get(key) ?? { made: 0, madeAtLoad: 0 }
  counts.set(key, total)
  const serial = { name, isMadeAtLoad: isLoading(module), earlier: { ...total }, total }
  total.made++
  if (serial.isMadeAtLoad) total.madeAtLoad++
  return serial
}

/** Whether a proof comes from the same call as `exported`, which is from a thread that has loaded the module once. */
export const isSameProof = (given: Serial | undefined, exported: Serial | undefined): boolean => {
  if (given === undefined || given.name !== exported?.name) return false
  if (given.earlier.made === exported.earlier.made) return true
  const perLoad = exported.total.madeAtLoad
  return given.isMadeAtLoad && exported.isMadeAtLoad && given.total.madeAtLoad % perLoad === 0 &&
    given.earlier.madeAtLoad % perLoad === exported.earlier.madeAtLoad
}
