/**
 * Explorer paths: sequences of steps through a model, encoded for a URL fragment.
 *
 * A step is identified by its action and arguments, not by its index. A path therefore keeps its meaning after the
 * model changes, or shows exactly which step no longer exists.
 *
 * @module
 */
import type { CompiledModel, CompiledState, CompiledStep } from "../../engine/step/compiled-model.ts"
import { showValue } from "../text/value.ts"

/**
 * A path, as a list of step names. It starts with an {@link initialMarker} unless it starts in the first initial state.
 */
export type ExplorerPath = ReadonlyArray<string>

/** The percent escapes that are undone for readability. */
const READABLE: ReadonlyArray<readonly [written: RegExp, character: string]> = [
  [/%20/g, "+"],
  [/%2C/g, ","],
  [/%3A/g, ":"],
]

/** Separates the steps of a path. Step names escape it. */
const SEPARATOR = "/"

/** Escapes text for a URL fragment, including characters that would end the URL when it is pasted. */
const encodeForUrl = (text: string): string =>
  READABLE.reduce(
    (address, [written, character]) => address.replace(written, character),
    encodeURIComponent(text.toWellFormed()).replaceAll("'", "%27"),
  )

const nameOf = ({ action, parameters }: Pick<CompiledStep, "action" | "parameters">): string => {
  const values = Object.values(parameters).map(showValue)
  // An escaped arrow would take nine characters of the URL.
  const shown = values.join(",").replaceAll(" → ", "~").replaceAll(/([:,]) /g, "$1")
  return encodeForUrl(values.length === 0 ? action : `${action}(${shown})`)
}

/** The names of the steps enabled in a state, in order. Duplicate names get a numeric suffix. */
const namesOf = (steps: ReadonlyArray<Pick<CompiledStep, "action" | "parameters">>): ReadonlyArray<string> => {
  const taken = new Set<string>()
  return steps.map((step) => {
    const name = nameOf(step)
    let free = name
    for (let number = 2; taken.has(free); number++) free = `${name}*${number}`
    taken.add(free)
    return free
  })
}

/** Cannot clash with a step name, in which `@` is escaped. */
const INITIAL_MARKER = /^@(\d+)$/

/** The path element that selects an initial state by index. */
export const initialMarker = (initial: number): string => `@${initial + 1}`

/** Splits a path into the index of its initial state and its steps. */
const splitInitial = (path: ExplorerPath): { readonly initial: number; readonly steps: ExplorerPath } => {
  const [, number] = INITIAL_MARKER.exec(path[0] ?? "") ?? []
  return number === undefined ? { initial: 0, steps: path } : { initial: Number(number) - 1, steps: path.slice(1) }
}

const decoded = (name: string): string => {
  const spaced = name.replaceAll("+", " ")
  try {
    return decodeURIComponent(spaced)
  } catch {
    return spaced
  }
}

/** Decodes a step name for display. */
const stepText = (name: string): string => decoded(name).replaceAll("~", " → ")

/** Normalises the escaping of a path, which chat and mail programs may change. */
export const normalisePath = (path: ExplorerPath): ExplorerPath =>
  path.map((name) => INITIAL_MARKER.test(name) ? name : encodeForUrl(decoded(name)))

/** Serialises a path: `acquire(w1)/expire`. */
export const pathText = (path: ExplorerPath): string => path.join(SEPARATOR)

/** Parses a path, or a URL that has a path as its fragment. */
export const parsePath = (text: string): ExplorerPath =>
  normalisePath(
    text.slice(text.indexOf("#") + 1).split(SEPARATOR).map((name) => name.trim()).filter((name) => name !== ""),
  )

/** A step that was taken. */
export interface TakenStep {
  /** The name of the step in the path. */
  readonly name: string
  readonly step: CompiledStep
  /** The state in which it was taken. */
  readonly before: CompiledState
}

/** The result of following a path. */
export interface FollowedPath {
  /** The index of the initial state. */
  readonly initial: number
  readonly taken: ReadonlyArray<TakenStep>
  /** The last state reached. */
  readonly state: CompiledState
  /** The first step that could not be taken (0 is the initial state), the reason, and the rest of the path. */
  readonly lost?: { readonly step: number; readonly reason: string; readonly steps: ExplorerPath }
}

/** Indexes the enabled steps of a state by name. */
export const stepsBy = (steps: ReadonlyArray<CompiledStep>): ReadonlyMap<string, CompiledStep> =>
  new Map(namesOf(steps).map((name, index) => [name, steps[index]]))

/**
 * Follows a path as far as possible.
 *
 * @param steps - returns the enabled steps of a state; by default they are computed from the model.
 * @throws a ModelError.
 */
export const follow = (
  compiled: CompiledModel,
  path: ExplorerPath,
  steps = (state: CompiledState) => stepsBy(compiled.enabled(state)),
): FollowedPath => {
  const { initial, steps: names } = splitInitial(path)
  const { length } = compiled.model.initial
  if (initial >= length || initial < 0) {
    const reason = `there is no initial state ${initial + 1}: the model has ${length}`
    return { initial: 0, taken: [], state: compiled.initial(), lost: { step: 0, reason, steps: path } }
  }
  let state = compiled.initial(initial)
  const taken: Array<TakenStep> = []
  for (const [index, name] of names.entries()) {
    const step = steps(state).get(name)
    if (step === undefined) {
      const reason = `${stepText(name)} is not enabled`
      return { initial, taken, state, lost: { step: index + 1, reason, steps: names.slice(index) } }
    }
    taken.push({ name, step, before: state })
    state = step.state
  }
  return { initial, taken, state }
}
