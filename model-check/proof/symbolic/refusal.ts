/**
 * Refusals: the prover has met something that it does not know how to translate. It never guesses.
 *
 * @module
 */
import { fileURLToPath } from "node:url"

/** The query that marks the rewritten copy of a module. */
export const SYMBOLIC = "?symbolic"

/** A line of a source file. */
export interface Place {
  readonly file: string
  readonly line: number
}

/** Rewritten modules of the library itself: a user is better served by the line that calls them. */
const LIBRARY = ["../../../src/system/", "./"].map((folder) => new URL(folder, import.meta.url).href)

const FRAME = /(file:\/\/[^\s?]+)\?symbolic:(\d+):\d+/g

/** The innermost line of rewritten code on the stack of an error. Rewriting keeps the line numbers. */
export const placeIn = ({ stack = "" }: Error): Place | undefined => {
  for (const [, url = "", line] of stack.matchAll(FRAME)) {
    if (!LIBRARY.some((folder) => url.startsWith(folder))) return { file: fileURLToPath(url), line: Number(line) }
  }
  return undefined
}

export class Refusal extends Error {
  place: Place | undefined = placeIn(this)
  /** The handler or the statement that was being translated. */
  within: string | undefined
}

/** All refusals of a translation, in the order in which they were found. */
export class Refusals extends Error {
  readonly all: Array<Refusal> = []

  /** Runs `body`. If it throws a refusal, records that, once for each line and reason, and returns nothing. */
  collect<A>(within: string, body: () => A): A | undefined {
    try {
      return body()
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      const keyOf = ({ message, place, within }: Refusal): string => JSON.stringify([message, place ?? within])
      error.within ??= within
      if (!this.all.some((other) => keyOf(other) === keyOf(error))) this.all.push(error)
      return undefined
    }
  }
}

/** @param construct - a noun phrase: `an assignment`. */
export const refuse = (construct: string, advice?: string): never => {
  throw new Refusal(`${construct} cannot be translated${advice === undefined ? "" : `; ${advice}`}`)
}
