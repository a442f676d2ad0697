/**
 * The end of an instance on the runtime, for processes whose peers may still need it.
 *
 * @module
 */
import type { AnyProcess, Ending } from "./process.ts"

/** Declares when an instance of a process may be ended, and how it then responds. */
export const withEnding = <P extends AnyProcess>(process: P, ending: Ending): P => ({ ...process, ending })
