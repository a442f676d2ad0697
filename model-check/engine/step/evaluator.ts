/**
 * Evaluates functions of the state outside a search, on plain states such as those of traces.
 *
 * @module
 */
import type { AnyState } from "../../../src/model/actions/action.ts"
import type { AnyModel, Refines } from "../../../src/model/model.ts"
import type { PlainState } from "../../../src/model/trace.ts"
import type { Slot } from "../../../src/model/variables/slot.ts"
import type { Recorder, Side } from "../memo/recorder.ts"
import type { Layout } from "../state/layout.ts"
import { compile } from "./transitions.ts"

/**
 * Calls `of` on a proxy of a state, as the checker does for a property. The proxy is reused, so the result must not
 * hold on to it.
 */
export type Evaluate = <A>(state: PlainState, name: string, of: (state: AnyState) => A) => A

/**
 * What a function has read from one slot. `found` holds the slot's value. For a set or bag, `found` and `missed` hold
 * the elements that were present and absent.
 */
export interface Read {
  /** Whether the read was in the state before the step. */
  readonly isBefore: boolean
  readonly slot: Slot
  readonly found: ReadonlyArray<unknown>
  readonly missed: ReadonlyArray<unknown>
  /** Whether the function queried the set or bag by pattern. If so, `missed` does not list every absent match. */
  readonly isQueried: boolean
}

/**
 * Prepares to run functions on plain states, by compiling the model without its actions. The returned `load` puts a
 * state behind the proxy that a function reads.
 */
const viewer = (model: AnyModel) => {
  const transitions = compile({ ...model, actions: {} })
  const { calls } = transitions
  const load = (side: Side, state: PlainState): void =>
    calls.recorder.load(side, transitions.initial({ ...model, initial: [state] }, 0), 0)
  return { load, calls, transitions }
}

/**
 * Creates a function that evaluates expressions on plain states of a model.
 *
 * @returns the evaluator. It throws a ModelError if an expression throws or reads an undeclared key.
 */
export const evaluator = (model: AnyModel): Evaluate => {
  const { load, calls } = viewer(model)
  const { recorder } = calls
  return (state, name, of) => {
    load(0, state)
    recorder.begin(false)
    return calls.run({ kind: "expression", name, parameters: {} }, () => of(recorder.views[0]))
  }
}

/**
 * Lists what a function read in the recorder's last run, with one entry per slot. The states before and after a step
 * get separate entries.
 */
const readsOf = ({ log, queries }: Recorder, layout: Layout, last: Side): ReadonlyArray<Read> => {
  const reads = new Map<string, Read & { readonly found: Array<unknown>; readonly missed: Array<unknown> }>()
  const of = (slot: number, side: number) => {
    const key = `${side} ${slot}`
    const known = reads.get(key) ??
      { isBefore: side !== last, slot: layout.slots[slot], found: [], missed: [], isQueried: false }
    reads.set(key, known)
    return known
  }
  for (let at = 0; at < log.length; at += 2) {
    const [read, number] = [log[at], log[at + 1]]
    const [index, side] = read < 0 ? [(-1 - read) >> 1, (-1 - read) & 1] : [read >> 1, read & 1]
    if (read < 0) {
      const { slot } = queries[index]
      reads.set(`${side} ${slot}`, { ...of(slot, side), isQueried: true })
      continue
    }
    const { found, missed, slot } = of(layout.slotOf[index], side)
    if (slot.kind === "value") found.push(layout.value(index, number))
    else (number > 0 ? found : missed).push(layout.elementOf(index))
  }
  return [...reads.values()]
}

/** Runs a function on a state or a step, and returns what it has read. It is pure, so these reads explain its result. */
export type Reader = (
  name: string,
  states: readonly [PlainState] | readonly [before: PlainState, after: PlainState],
  of: (...states: ReadonlyArray<AnyState>) => unknown,
) => ReadonlyArray<Read>

/** Creates a {@link Reader}. It throws a ModelError if a function throws or reads an undeclared key. */
export const reader = (model: AnyModel): Reader => {
  const { load, calls } = viewer(model)
  const { layout, recorder } = calls
  return (name, states, of) => {
    states.forEach((state, side) => load(side as Side, state))
    recorder.begin()
    calls.run({ kind: "property", name, parameters: {} }, () => of(...recorder.views.slice(0, states.length)))
    return readsOf(recorder, layout, (states.length - 1) as Side)
  }
}

/**
 * Applies a refinement mapping to plain states.
 *
 * @throws a ModelError if the mapping throws or does not return a state of the abstract model.
 */
export const abstractionOf = (model: AnyModel, { abstract, mapping }: Refines): (state: PlainState) => PlainState => {
  const evaluate = evaluator(model)
  const { calls: { layout }, transitions } = viewer(abstract)
  return (state) =>
    evaluate(state, "the mapping", (s) => {
      const initial = Object.fromEntries(Object.entries(mapping).map(([variable, of]) => [variable, of(s)]))
      return layout.plain(transitions.initial({ ...abstract, initial: [initial] }, 0), 0)
    })
}
