/**
 * What a search depends on, by names and texts: whoever goes on with it later compares them.
 *
 * What functions close over is in no text. So a search that goes on also tries whether its states are still reached as they were.
 *
 * @module
 */
import type { Action } from "../../../src/model/action.ts"
import type { Model, Property } from "../../../src/model/model.ts"
import { slots } from "../../../src/model/slot.ts"
import type { SearchOptions } from "../explore/search-options.ts"
import { key } from "../state/fingerprint.ts"
import { slotEncoder } from "../state/interner.ts"

/** What a search is, by the names of what it depends on: whether any of that is different now is seen by comparing texts. A text that begins so is a digest. */
export type Searched = { readonly [name: string]: string }
const DIGEST = "#"

/** How it is said that something is different. */
export interface Wording {
  readonly added: string
  readonly removed: string
  readonly changed: string
  readonly both: (before: string, after: string) => string
}

const IN_TIME: Wording = {
  added: "is new",
  removed: "is no longer there",
  changed: "is not what it was",
  both: (before, after) => `is ${after}, and was ${before}`,
}

/** What is different, in words; nothing if nothing is. */
export const difference = (then: Searched, now: Searched, words = IN_TIME): string | undefined => {
  const name = Object.keys({ ...then, ...now }).find((name) => then[name] !== now[name])
  if (name === undefined) return undefined
  const [before, after] = [then[name], now[name]]
  if (before === undefined) return `${name} ${words.added}`
  if (after === undefined) return `${name} ${words.removed}`
  return `${name} ${after.startsWith(DIGEST) ? words.changed : words.both(before, after)}`
}

/** A short text for a long one: another one has another. */
export const digest = (text: string): string =>
  DIGEST + key(0, [], text).map((lane) => (lane >>> 0).toString(16).padStart(8, "0")).join("")

/** The texts of the functions in a part of a model, and what else there is of plain data. */
const textOf = (part: Action<any> | Property): string =>
  Object.entries(part).map(([name, value]) => {
    const isText = ["string", "boolean", "function"].includes(typeof value)
    return isText ? `${name}: ${String(value)}` : name
  }).join("\n")

/** The version of this package; empty where there are no files. */
const version = (): string => {
  const { process } = globalThis
  const path = process.getBuiltinModule("node:module").findPackageJSON(import.meta.url)
  if (path === undefined) return ""
  const { version } = JSON.parse(process.getBuiltinModule("node:fs").readFileSync(path, "utf8")) as { version: string }
  return version
}

const NOT_GIVEN = "not given"
const [KEEP_GOING, SEED, SYMMETRY] = ["the option keepGoing", "the seed", "the option symmetry"] as const

/** The options of a search, from what it depends on. */
export const optionsIn = (search: Searched): Pick<SearchOptions, "keepGoing" | "seed" | "symmetry"> => ({
  keepGoing: search[KEEP_GOING] === "true",
  seed: Number(search[SEED]),
  ...(search[SYMMETRY] !== NOT_GIVEN && { symmetry: search[SYMMETRY] === "true" }),
})

/**
 * What a search of a model depends on. Its limits do not count: it may go on with others.
 *
 * @param given - what else it depends on.
 */
export const identityOf = (
  model: Model<any>,
  { keepGoing = false, seed = 0, symmetry }: SearchOptions,
  given: Searched = {},
): Searched => {
  const all = slots(model.variables)
  const encode = slotEncoder(all)
  return {
    "the version of Touchstone": version(),
    "the model": model.name,
    ...given,
    [SEED]: String(seed),
    [KEEP_GOING]: String(keepGoing),
    [SYMMETRY]: symmetry === undefined ? NOT_GIVEN : String(symmetry),
    ...Object.fromEntries(all.map(({ kind, name, values = [] }, slot) => [
      `the variable ${name}`,
      digest(`${kind} ${values.map((value) => encode(slot, value)).join("")}`),
    ])),
    ...Object.fromEntries(
      Object.entries<Action<any>>(model.actions).map((
        [name, action],
      ) => [`the action ${name}`, digest(textOf(action))]),
    ),
    ...Object.fromEntries(
      Object.entries(model.properties).map(([name, property]) => [`the property ${name}`, digest(textOf(property))]),
    ),
    "the constraint": digest(String(model.constraint)),
  }
}
