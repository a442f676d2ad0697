/**
 * Ways: which steps somebody has taken through a model, as text that stands in an address.
 *
 * A step is named by its action and its arguments, and not by its place in a list: so a way means the same after the model has
 * changed, or it is known which of its steps there no longer is.
 *
 * @module
 */
import type { Model } from "../../src/model/model.ts"
import type { CompiledModel, CompiledState, CompiledStep } from "../engine/step/compiled-model.ts"
import { showValue } from "./value.ts"

/** The steps of a way, each by its name. Before them there may be the {@link beginning}, if that is another initial state than the first. */
export type Way = ReadonlyArray<string>

/** What an address shows as it is, though it need not. */
const READABLE: ReadonlyArray<readonly [written: RegExp, character: string]> = [
  [/%20/g, "+"],
  [/%2C/g, ","],
  [/%3A/g, ":"],
]

/** What separates the steps of a way. No name of a step has it. */
const BETWEEN = "/"

/** Characters that many an address may have, and none that ends it where somebody pastes it. */
const inAddress = (text: string): string =>
  READABLE.reduce(
    (address, [written, character]) => address.replace(written, character),
    encodeURIComponent(text).replaceAll("'", "%27"),
  )

const nameOf = ({ action, parameters }: Pick<CompiledStep, "action" | "parameters">): string => {
  const values = Object.values(parameters).map(showValue)
  // An arrow would take nine characters of the address.
  const shown = values.join(",").replaceAll(" → ", "~").replaceAll(/([:,]) /g, "$1")
  return inAddress(values.length === 0 ? action : `${action}(${shown})`)
}

/** The names of the steps that can be taken in a state, in their order. Of those that read alike, all but the first have a number. */
export const namesOf = (steps: ReadonlyArray<Pick<CompiledStep, "action" | "parameters">>): ReadonlyArray<string> => {
  const taken = new Set<string>()
  return steps.map((step) => {
    const name = nameOf(step)
    let free = name
    for (let number = 2; taken.has(free); number++) free = `${name}*${number}`
    taken.add(free)
    return free
  })
}

/** What no step is called: there `@` is escaped. */
const BEGINNING = /^@(\d+)$/

/** The beginning of a way in an initial state, by its place. */
export const beginning = (initial: number): string => `@${initial + 1}`

/** The initial state in which a way begins, by its place, and the steps behind it. */
export const begun = (way: Way): { readonly initial: number; readonly steps: Way } => {
  const [, number] = BEGINNING.exec(way[0] ?? "") ?? []
  return number === undefined ? { initial: 0, steps: way } : { initial: Number(number) - 1, steps: way.slice(1) }
}

const decoded = (name: string): string => {
  const spaced = name.replaceAll("+", " ")
  try {
    return decodeURIComponent(spaced)
  } catch {
    return spaced
  }
}

/** The name of a step as somebody reads it. */
export const stepText = (name: string): string => decoded(name).replaceAll("~", " → ")

/** A way as it was written: on its way from one person to another, some programs escape more of an address, or less. */
export const asWritten = (way: Way): Way => way.map((name) => BEGINNING.test(name) ? name : inAddress(decoded(name)))

/** A way as text: `acquire(w1)/expire`. */
export const wayText = (way: Way): string => way.join(BETWEEN)

/** The way that a text means, or an address that has it behind its `#`. */
export const wayIn = (text: string): Way =>
  asWritten(text.slice(text.indexOf("#") + 1).split(BETWEEN).map((name) => name.trim()).filter((name) => name !== ""))

/** A step that was taken. */
export interface Taken {
  /** Its name in the way. */
  readonly name: string
  readonly step: CompiledStep
  /** The state in which it was taken. */
  readonly before: CompiledState
}

/** How far a way could be gone. */
export interface Gone {
  /** The initial state in which it began, by its place. */
  readonly initial: number
  readonly taken: ReadonlyArray<Taken>
  /** The state at the end. */
  readonly state: CompiledState
  /** The first step of the way that could not be taken, the initial state being 0, and why; and what is left of the way from there on. */
  readonly lost?: { readonly step: number; readonly reason: string; readonly steps: Way }
}

/** The steps that can be taken in a state, by their names. */
export const stepsBy = (steps: ReadonlyArray<CompiledStep>): ReadonlyMap<string, CompiledStep> =>
  new Map(namesOf(steps).map((name, index) => [name, steps[index] as CompiledStep]))

/**
 * Goes a way as far as it can be gone.
 *
 * @param steps - what can be taken in a state; the model is asked, unless somebody remembers it.
 * @throws a ModelError.
 */
export const follow = (
  compiled: CompiledModel,
  way: Way,
  steps = (state: CompiledState) => stepsBy(compiled.enabled(state)),
): Gone => {
  const { initial, steps: names } = begun(way)
  const { length } = compiled.model.initial
  if (initial >= length || initial < 0) {
    const reason = `there is no initial state ${initial + 1}: the model has ${length}`
    return { initial: 0, taken: [], state: compiled.initial(), lost: { step: 0, reason, steps: way } }
  }
  let state = compiled.initial(initial)
  const taken: Array<Taken> = []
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

/** A model for who goes by hand: he wants to see numbers as they are, and not the lowest that are like them. */
export const asItIs = (given: Model<any>): Model<any> => {
  const { numbers: _, ...model } = given
  return model
}
