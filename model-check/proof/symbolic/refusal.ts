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

/** For each module whose compiler has moved its lines, as it does if there is an `enum`, their numbers in the source. */
export const sourceLines = new Map<string, ReadonlyArray<number>>()

const placeAt = (url: string, line: string): Place | undefined =>
  LIBRARY.some((folder) => url.startsWith(folder))
    ? undefined
    : { file: fileURLToPath(url), line: sourceLines.get(url)?.[Number(line) - 1] ?? Number(line) }

const FRAME = /(file:\/\/[^\s?]+)\?symbolic:(\d+):\d+/g

/** The innermost line of rewritten code on the stack of an error. Rewriting keeps the line numbers. */
export const placeIn = ({ stack = "" }: Error): Place | undefined => {
  for (const [, url = "", line] of stack.matchAll(FRAME)) {
    const place = placeAt(url, line)
    if (place !== undefined) return place
  }
  return undefined
}

/** The comment by which the source text of a rewritten function tells where it is. */
export const placeMark = (url: string, line: number): string => `/*touchstone:at ${encodeURIComponent(url)} ${line}*/`

/** The first line of a rewritten function. */
export const placeOf = (code: unknown): Place | undefined => {
  const [, encoded, line] = /\/\*touchstone:at (\S+) (\d+)/.exec(typeof code === "function" ? String(code) : "") ?? []
  return encoded === undefined ? undefined : placeAt(decodeURIComponent(encoded), line)
}

/** The line of rewritten code that is running. Formatting a stack is slow, so that waits until the line is needed. */
export const here = (): () => Place | undefined => {
  const stack = new Error()
  return () => placeIn(stack)
}

export class Refusal extends Error {
  place: Place | undefined
  /** The handler or the statement that was being translated. */
  within: string | undefined
  /** Whether it has interrupted a function with a side effect, which an arbitrary result would not cover. */
  mayHideEffects = false

  /** @param place - by default the line that is running. */
  constructor(message: string, place?: Place) {
    super(message)
    this.place = place ?? placeIn(this)
  }
}

/** Runs `body`. A refusal that no running code has caused gets this place. */
export const located = <A>(place: Place | undefined, body: () => A): A => {
  try {
    return body()
  } catch (error) {
    if (error instanceof Refusal) error.place ??= place
    throw error
  }
}

/** All refusals of a translation, in the order in which they were found. */
export class Refusals extends Error {
  readonly all: Array<Refusal> = []

  /** Runs `body`. If it throws a refusal, records that, once for each line and reason, and returns nothing. */
  collect<A>(within: string, place: Place | undefined, body: () => A): A | undefined {
    try {
      return located(place, body)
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
