/**
 * What must happen in the end, by definition, as the naive twin explores a model.
 *
 * A behaviour that goes on for ever comes to some states again and again. These are connected with each other, and whether it can be fair depends on
 * them alone. So where there are few states, all sets of them are tried. Beside that a single behaviour is judged, state by state.
 *
 * @module
 */
import type { KeptFairness, PropertyResult } from "../model-check/engine/report.ts"
import type { Liveness } from "../src/model/liveness.ts"
import type { Model } from "../src/model/model.ts"
import { bindings, naiveInitial, naiveState, type NaiveStep, naiveSteps, type State, text } from "./naive-twin.ts"

/** What a step keeps of what is promised: nothing if it is a fault, or changes nothing. */
const kept = (model: Model<any>, before: State, { action, isFault, parameters, state }: NaiveStep) => {
  if (isFault || text(state) === text(before)) return []
  const { fairness } = model.actions[action] ?? {}
  const groups = Object.entries(model.fairness ?? {}).filter(([, { actions }]) => actions.includes(action))
  return [...fairness === undefined ? [] : [[action, fairness] as const], ...groups].map((
    [name, { each = [], strength }],
  ) => `${strength} ${text([name, ...each.map((parameter) => parameters[parameter])])}`)
}

const isStrong = (promise: string): boolean => promise.startsWith("strong")

/** A set of states: a bit for each. */
type Some = number

/** All states and steps of a small model. */
interface Explored {
  readonly states: ReadonlyArray<State>
  readonly initial: Some
  /** Those outside of the constraint, and those on which something follows that the model does not say. */
  readonly outside: Some
  readonly goesOn: Some
  /** The same, and those in which only the budget of a process ends a behaviour. */
  readonly bounded: Some
  readonly steps: ReadonlyArray<
    { readonly from: number; readonly to: number; readonly isFault: boolean; readonly keeps: ReadonlyArray<string> }
  >
}

const isBounded = ({ boundOf, goesOn }: Model<any>, state: State): boolean =>
  goesOn?.(state) === true || boundOf?.(state) !== undefined

const explore = (model: Model<any>, most: number): Explored | undefined => {
  const numbers = new Map<string, number>()
  const states: Array<State> = []
  const steps: Array<Explored["steps"][number]> = []
  const numberOf = (state: State): number => {
    const name = text(state)
    if (!numbers.has(name)) numbers.set(name, states.push(state) - 1)
    return numbers.get(name) as number
  }
  const initial = naiveInitial(model).reduce((some, state) => some | (1 << numberOf(state)), 0)
  let outside = 0
  for (let from = 0; from < states.length; from++) {
    if (states.length > most) return undefined
    const before = states[from] as State
    if (model.constraint?.(before) === false) outside |= 1 << from
    else {
      for (const step of naiveSteps(model, before)) {
        const to = numberOf(step.state)
        if (to !== from) steps.push({ from, to, isFault: step.isFault, keeps: kept(model, before, step) })
      }
    }
  }
  const besides = (is: (state: State) => boolean) =>
    states.reduce((some, state, at) => is(state) ? some | (1 << at) : some, outside)
  const goesOn = besides((state) => model.goesOn?.(state) === true)
  return { states, initial, outside, goesOn, bounded: besides((state) => isBounded(model, state)), steps }
}

const has = (some: Some, state: number): boolean => ((some >> state) & 1) === 1

/** The states to which one comes from some of these, within others. */
const reached = (from: Some, within: Some, steps: ReadonlyArray<{ readonly from: number; readonly to: number }>) => {
  let [some, before] = [from & within, 0]
  while (some !== before) {
    before = some
    for (const { from, to } of steps) if (has(some, from) && has(within, to)) some |= 1 << to
  }
  return some
}

/** The sets of states to which a fair behaviour can come again and again, and to no others, where something else follows on `open` ones. */
const recurring = (
  { assumes }: Model<any>,
  { outside, states, steps }: Explored,
  open: Some,
): ReadonlyArray<Some> => {
  const again = assumes === undefined ? steps : steps.filter(({ isFault }) => !isFault)
  const back = again.map(({ from, to }) => ({ from: to, to: from }))
  const promises = new Set(steps.flatMap(({ keeps }) => keeps))
  const all: Array<Some> = []
  for (let some = 1; some < 1 << states.length; some++) {
    const first = some & -some
    // What follows beyond the model is owed too, and never happens in it.
    if ((some & outside) !== 0 || (some & ~open) === 0) continue
    if (reached(first, some, again) !== some || reached(first, some, back) !== some) continue
    const isFair = Array.from(promises).every((promise) => {
      const keeping = steps.filter(({ from, keeps }) => has(some, from) && keeps.includes(promise))
      if (keeping.some(({ to }) => has(some, to))) return true
      return isStrong(promise) ? keeping.length === 0 : keeping.reduce((one, { from }) => one | (1 << from), 0) !== some
    })
    if (isFair) all.push(some)
  }
  return all
}

/**
 * What is true of each property that says what must happen in the end.
 *
 * @returns nothing where there are fewer states, or more, than are worth it.
 */
export const naivePromises = (
  model: Model<any>,
  { least = 1, most }: { readonly least?: number; readonly most: number },
): { readonly [name: string]: "holds" | "violated" | "incomplete" } | undefined => {
  const explored = explore(model, most)
  if (explored === undefined || explored.states.length < least) return undefined
  const { bounded, goesOn, initial, states, steps } = explored
  const [sets, withoutBudgets] = [bounded, goesOn].map((open) => recurring(model, explored, open)) as [Some[], Some[]]
  const all = (1 << states.length) - 1
  const judged = ({ after = () => false, holds, kind, parameters }: Liveness) =>
    bindings(parameters, states[0] as State).map((args) => {
      const where = (is: Liveness["holds"]) => states.reduce((some, s, at) => is(s, args) ? some | (1 << at) : some, 0)
      const [done, asked] = [where(holds), where(after)]
      // Where a behaviour can be that has not done yet what it must.
      const late = {
        eventually: reached(initial, all & ~done, steps),
        leadsTo: reached(asked, all & ~done, steps),
        infinitelyOften: all,
        eventuallyAlways: all,
        leadsToAlways: reached(asked, all, steps),
      }[kind]
      const isBroken = (some: Some): boolean =>
        (some & ~late) === 0 && (kind.endsWith("Always") ? (some & ~done) !== 0 : (some & done) === 0)
      if (sets.some(isBroken)) return "violated"
      return (late & goesOn) === 0 && !withoutBudgets.some(isBroken) ? "holds" : "incomplete"
    })
  return Object.fromEntries(
    Object.entries(model.properties).flatMap(([name, property]) => {
      if (property.about !== "cycles") return []
      const verdicts = judged(property)
      return [[name, (["violated", "incomplete"] as const).find((verdict) => verdicts.includes(verdict)) ?? "holds"]]
    }),
  )
}

/** A behaviour that is said to go on for ever, state by state. */
interface Endless {
  /** The places of the states that come again and again. */
  readonly cycle: ReadonlyArray<number>
  /** Per state, the steps that can be taken there, and what they keep. */
  readonly offers: ReadonlyArray<ReadonlyArray<NaiveStep & { readonly keeps: ReadonlyArray<string> }>>
  /** Per state of the cycle, those that lead to the next one. */
  readonly taken: Endless["offers"]
}

const keeping = (promise: string) => ({ keeps }: { readonly keeps: ReadonlyArray<string> }): boolean =>
  keeps.includes(promise)

/** What is promised of the steps that a behaviour could have taken, and is not kept by it. */
const unkept = ({ cycle, offers, taken }: Endless, promises: ReadonlyArray<string>): string | undefined =>
  promises.find((promise) => {
    const enabled = cycle.filter((at) => offers[at]?.some(keeping(promise)))
    return !taken.flat().some(keeping(promise)) && enabled.length >= (isStrong(promise) ? 1 : cycle.length)
  })

/** The promise that is not kept for the reason that is given, or for which none is. */
const unexcused = (
  { cycle, offers, taken }: Endless,
  promises: ReadonlyArray<string>,
  fairness: ReadonlyArray<KeptFairness>,
  listsAll: boolean,
): string | undefined => {
  const excused = new Map(
    fairness.map(({ action, kept, parameters, step = NaN, strength }) => {
      const promise = `${strength} ${text([action, ...Object.values(parameters)])}`
      const isEnabled = (at: number) => offers[at]?.some(keeping(promise)) === true
      const isSo = {
        taken: taken[step - 1 - (cycle[0] as number)]?.some(keeping(promise)) === true,
        disabled: strength === "weak" && cycle.includes(step) && !isEnabled(step),
        // Only systems and views keep obligations in these ways.
        reset: false,
        renumbered: false,
        "never enabled": !cycle.some(isEnabled),
      }[kept]
      return [promise, isSo] as const
    }),
  )
  const owed = promises.filter((promise) => listsAll || cycle.some((at) => offers[at]?.some(keeping(promise))))
  return [...owed, ...excused.keys()].find((promise) => excused.get(promise) !== true)
}

/**
 * What is wrong with a counterexample that goes on for ever: it is to be a behaviour of the model, to come back, to be fair, as is said of it, and to
 * break its promise. Nothing if all that is so.
 */
export const naiveLasso = (
  model: Model<any>,
  { fairness = [], name, parameters = {}, replay, trace }: PropertyResult,
) => {
  const { loop = NaN, steps = [] } = trace ?? {}
  const states = steps.map(({ state }) => naiveState(model, state))
  const last = states.length - 1
  const isAt = (state: State, at: number): boolean => text(state) === text(states[at])
  const offers = states.map((before) =>
    naiveSteps(model, before).map((step) => ({ ...step, keeps: kept(model, before, step) }))
  )
  if (!naiveInitial(model).some((state) => isAt(state, 0))) return "it starts elsewhere"
  const wrong = steps.findIndex(({ action, parameters }, at) =>
    at > 0 &&
    offers[at - 1]?.some((step) =>
        step.action === action && text(step.parameters) === text(parameters) && isAt(step.state, at)
      ) !== true
  )
  if (wrong >= 0) return `there is no such step ${wrong}`
  if (!isAt(states[loop] ?? {}, last)) return "it does not come back"

  const cycle = loop === last ? [last] : states.keys().toArray().slice(loop, last)
  if (cycle.every((at) => isBounded(model, states[at] as State))) return "it goes on beyond the model"
  const taken = loop === last ? [] : cycle.map((at) => (offers[at] ?? []).filter(({ state }) => isAt(state, at + 1)))
  if (model.assumes !== undefined && taken.some((steps) => steps.every(({ isFault }) => isFault))) {
    return "faults do not end"
  }
  const promises = [...new Set(offers.flat().flatMap(({ keeps }) => keeps))]
  const unfair = unkept({ cycle, offers, taken }, promises)
  if (unfair !== undefined) return `it is not fair: ${unfair}`
  // Walks do not list the actions that are never enabled in the cycle.
  const unsaid = unexcused({ cycle, offers, taken }, promises, fairness, replay === undefined)
  if (unsaid !== undefined) return `it is not said truly why it is fair: ${unsaid}`

  const { after = () => false, holds, kind } = model.properties[name] as Liveness
  const done = states.map((state) => holds(state, parameters))
  const isNever = (from: number): boolean => !done.slice(from).includes(true)
  const isBroken = {
    eventually: isNever(0),
    infinitelyOften: isNever(loop),
    eventuallyAlways: cycle.some((at) => !done[at]),
    leadsToAlways: states.some((state) => after(state, parameters)) && cycle.some((at) => !done[at]),
    leadsTo: states.some((state, at) => after(state, parameters) && isNever(Math.min(at, loop))),
  }[kind]
  return isBroken ? undefined : "it breaks no promise"
}
