/**
 * A reference liveness checker, written from the definitions on top of the naive twin.
 *
 * The states that an infinite behaviour visits infinitely often are strongly connected, and alone determine whether it
 * can be fair. For a small model, this checker enumerates all such sets. It also validates single lassos, state by
 * state.
 *
 * @module
 */
import type { FairnessWitness, PropertyResult } from "../../model-check/engine/report.ts"
import type { AnyModel } from "../../src/model/model.ts"
import type { Liveness } from "../../src/model/properties/liveness.ts"
import { bindings, naiveInitial, naiveState, type NaiveStep, naiveSteps, type State, text } from "./naive-twin.ts"

/** The fairness obligations that a step fulfils. Faults and stuttering steps fulfil none. */
const fulfilledBy = (model: AnyModel, before: State, { action, isFault, parameters, state }: NaiveStep) => {
  if (isFault || text(state) === text(before)) return []
  const { fairness } = model.actions[action] ?? {}
  const groups = Object.entries(model.fairness ?? {}).filter(([, { actions }]) => actions.includes(action))
  return [...fairness === undefined ? [] : [[action, fairness] as const], ...groups].map((
    [name, { each = [], strength }],
  ) => `${strength} ${text([name, ...each.map((parameter) => parameters[parameter])])}`)
}

const isStrong = (obligation: string): boolean => obligation.startsWith("strong")

/** A set of states, as a bit mask. */
type StateSet = number

/** All states and steps of a small model. */
interface Explored {
  readonly states: ReadonlyArray<State>
  readonly initial: StateSet
  /** The states outside the constraint. `goesOn` adds those whose behaviour continues beyond the model. */
  readonly outside: StateSet
  readonly goesOn: StateSet
  /** As `goesOn`, plus the states in which only a process's budget ends the behaviour. */
  readonly bounded: StateSet
  readonly steps: ReadonlyArray<
    { readonly from: number; readonly to: number; readonly isFault: boolean; readonly keeps: ReadonlyArray<string> }
  >
}

const isBounded = ({ boundOf, goesOn }: AnyModel, state: State): boolean =>
  goesOn?.(state) === true || boundOf?.(state) !== undefined

const explore = (model: AnyModel, maxStates: number): Explored | undefined => {
  const numbers = new Map<string, number>()
  const states: Array<State> = []
  const steps: Array<Explored["steps"][number]> = []
  const numberOf = (state: State): number => {
    const name = text(state)
    if (!numbers.has(name)) numbers.set(name, states.push(state) - 1)
    return numbers.get(name) as number
  }
  const initial = naiveInitial(model).reduce((mask, state) => mask | (1 << numberOf(state)), 0)
  let outside = 0
  for (let from = 0; from < states.length; from++) {
    if (states.length > maxStates) return undefined
    const before = states[from]
    if (model.constraint?.(before) === false) outside |= 1 << from
    else {
      for (const step of naiveSteps(model, before)) {
        const to = numberOf(step.state)
        if (to !== from) steps.push({ from, to, isFault: step.isFault, keeps: fulfilledBy(model, before, step) })
      }
    }
  }
  const besides = (is: (state: State) => boolean) =>
    states.reduce((mask, state, at) => is(state) ? mask | (1 << at) : mask, outside)
  const goesOn = besides((state) => model.goesOn?.(state) === true)
  return { states, initial, outside, goesOn, bounded: besides((state) => isBounded(model, state)), steps }
}

const has = (mask: StateSet, state: number): boolean => ((mask >> state) & 1) === 1

/** The states reachable from `from` without leaving `within`. */
const reached = (
  from: StateSet,
  within: StateSet,
  steps: ReadonlyArray<{ readonly from: number; readonly to: number }>,
) => {
  let [mask, before] = [from & within, 0]
  while (mask !== before) {
    before = mask
    for (const { from, to } of steps) if (has(mask, from) && has(within, to)) mask |= 1 << to
  }
  return mask
}

/** The sets that can be exactly the recurrent states of a fair behaviour. `open` states continue beyond the model. */
const recurring = (
  { assumes }: AnyModel,
  { outside, states, steps }: Explored,
  open: StateSet,
): ReadonlyArray<StateSet> => {
  const repeatable = assumes === undefined ? steps : steps.filter(({ isFault }) => !isFault)
  const back = repeatable.map(({ from, to }) => ({ from: to, to: from }))
  const obligations = new Set(steps.flatMap(({ keeps }) => keeps))
  const all: Array<StateSet> = []
  for (let mask = 1; mask < 1 << states.length; mask++) {
    const first = mask & -mask
    // Continuing beyond the model is a fairness obligation too, which no step of the model fulfils.
    if ((mask & outside) !== 0 || (mask & ~open) === 0) continue
    if (reached(first, mask, repeatable) !== mask || reached(first, mask, back) !== mask) continue
    const isFair = Array.from(obligations).every((obligation) => {
      const fulfilling = steps.filter(({ from, keeps }) => has(mask, from) && keeps.includes(obligation))
      if (fulfilling.some(({ to }) => has(mask, to))) return true
      return isStrong(obligation)
        ? fulfilling.length === 0
        : fulfilling.reduce((one, { from }) => one | (1 << from), 0) !== mask
    })
    if (isFair) all.push(mask)
  }
  return all
}

/**
 * The verdict of each liveness property.
 *
 * @returns `undefined` if the number of states is outside the given range.
 */
export const naiveLiveness = (
  model: AnyModel,
  { least = 1, most }: { readonly least?: number; readonly most: number },
): { readonly [name: string]: "holds" | "violated" | "incomplete" } | undefined => {
  const explored = explore(model, most)
  if (explored === undefined || explored.states.length < least) return undefined
  const { bounded, goesOn, initial, states, steps } = explored
  const [sets, withoutBudgets] = [bounded, goesOn].map((open) => recurring(model, explored, open)) as [
    StateSet[],
    StateSet[],
  ]
  const all = (1 << states.length) - 1
  const judged = ({ after = () => false, holds, kind, parameters }: Liveness) =>
    bindings(parameters, states[0]).map((args) => {
      const where = (is: Liveness["holds"]) => states.reduce((mask, s, at) => is(s, args) ? mask | (1 << at) : mask, 0)
      const [done, triggered] = [where(holds), where(after)]
      // The states in which the property can still be pending.
      const pending = {
        eventually: reached(initial, all & ~done, steps),
        leadsTo: reached(triggered, all & ~done, steps),
        infinitelyOften: all,
        eventuallyAlways: all,
        leadsToAlways: reached(triggered, all, steps),
      }[kind]
      const isBroken = (mask: StateSet): boolean =>
        (mask & ~pending) === 0 && (kind.endsWith("Always") ? (mask & ~done) !== 0 : (mask & done) === 0)
      if (sets.some(isBroken)) return "violated"
      return (pending & goesOn) === 0 && !withoutBudgets.some(isBroken) ? "holds" : "incomplete"
    })
  return Object.fromEntries(
    Object.entries(model.properties).flatMap(([name, property]) => {
      if (property.about !== "cycles") return []
      const verdicts = judged(property)
      return [[name, (["violated", "incomplete"] as const).find((verdict) => verdicts.includes(verdict)) ?? "holds"]]
    }),
  )
}

/** A lasso to validate, state by state. */
interface Lasso {
  /** The indices of the states in the cycle. */
  readonly cycle: ReadonlyArray<number>
  /** Per state, the enabled steps and the obligations that they fulfil. */
  readonly offers: ReadonlyArray<ReadonlyArray<NaiveStep & { readonly keeps: ReadonlyArray<string> }>>
  /** Per state of the cycle, the steps that lead to the next state. */
  readonly taken: Lasso["offers"]
}

const keeping = (obligation: string) => ({ keeps }: { readonly keeps: ReadonlyArray<string> }): boolean =>
  keeps.includes(obligation)

/** The first fairness obligation that a lasso violates, if any. */
const violatedObligation = ({ cycle, offers, taken }: Lasso, obligations: ReadonlyArray<string>): string | undefined =>
  obligations.find((obligation) => {
    const enabled = cycle.filter((at) => offers[at]?.some(keeping(obligation)))
    return !taken.flat().some(keeping(obligation)) && enabled.length >= (isStrong(obligation) ? 1 : cycle.length)
  })

/** The first obligation whose fairness witness is wrong or missing, if any. */
const invalidWitness = (
  { cycle, offers, taken }: Lasso,
  obligations: ReadonlyArray<string>,
  fairness: ReadonlyArray<FairnessWitness>,
  listsAll: boolean,
): string | undefined => {
  const witnessed = new Map(
    fairness.map(({ action, kept, parameters, step = NaN, strength }) => {
      const obligation = `${strength} ${text([action, ...Object.values(parameters)])}`
      const isEnabled = (at: number) => offers[at]?.some(keeping(obligation)) === true
      const matches = {
        taken: taken[step - 1 - cycle[0]]?.some(keeping(obligation)) === true,
        disabled: strength === "weak" && cycle.includes(step) && !isEnabled(step),
        // Only systems and views fulfil obligations in these ways.
        reset: false,
        renumbered: false,
        "never enabled": !cycle.some(isEnabled),
      }[kept]
      return [obligation, matches] as const
    }),
  )
  const required = obligations.filter((obligation) =>
    listsAll || cycle.some((at) => offers[at]?.some(keeping(obligation)))
  )
  return [...required, ...witnessed.keys()].find((obligation) => witnessed.get(obligation) !== true)
}

/**
 * Validates a lasso: it must be a behaviour of the model, close its cycle, be fair for the reported reasons, and
 * violate its property. Returns the first problem, if any.
 */
export const naiveLasso = (
  model: AnyModel,
  { fairness = [], name, parameters = {}, replay, trace }: PropertyResult,
) => {
  const { loop = NaN, steps = [] } = trace ?? {}
  const states = steps.map(({ state }) => naiveState(model, state))
  const last = states.length - 1
  const isAt = (state: State, at: number): boolean => text(state) === text(states[at])
  const offers = states.map((before) =>
    naiveSteps(model, before).map((step) => ({ ...step, keeps: fulfilledBy(model, before, step) }))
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
  if (cycle.every((at) => isBounded(model, states[at]))) return "it continues beyond the model"
  const taken = loop === last ? [] : cycle.map((at) => (offers[at] ?? []).filter(({ state }) => isAt(state, at + 1)))
  if (model.assumes !== undefined && taken.some((steps) => steps.every(({ isFault }) => isFault))) {
    return "faults do not end"
  }
  const obligations = [...new Set(offers.flat().flatMap(({ keeps }) => keeps))]
  const unfair = violatedObligation({ cycle, offers, taken }, obligations)
  if (unfair !== undefined) return `it is not fair: ${unfair}`
  // Walks do not list the actions that are never enabled in the cycle.
  const unwitnessed = invalidWitness({ cycle, offers, taken }, obligations, fairness, replay === undefined)
  if (unwitnessed !== undefined) return `its fairness witness is wrong: ${unwitnessed}`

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
