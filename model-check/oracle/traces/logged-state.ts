/**
 * Matches compiled states against logged states, by the numbers in their fields.
 *
 * A line of a state log has hundreds of values, and thousands of steps may be candidates. So each value is compared
 * once, and the last mismatch is tested first.
 *
 * @module
 */
import type { Layout } from "../../engine/state/layout.ts"
import type { CompiledModel, CompiledState } from "../../engine/step/compiled-model.ts"
import type { Expected, Reading } from "./expected-event.ts"

type Test = (state: CompiledState) => boolean

const tests = new WeakMap<Expected, { readonly of: CompiledModel; readonly test: Test }>()

/** Per path, the slot of a value, a set or a bag. A list has several slots. */
const slotsOf = new WeakMap<Layout, ReadonlyMap<string, number>>()

const slotsByPath = (layout: Layout): ReadonlyMap<string, number> => {
  const known = slotsOf.get(layout) ??
    new Map(
      layout.slots.flatMap(({ path, place }, slot): ReadonlyArray<readonly [string, number]> =>
        place === undefined ? [[JSON.stringify(path.map(String)), slot]] : []
      ),
    )
  slotsOf.set(layout, known)
  return known
}

/** The field that holds a clock's reading. */
export const readField = ({ layout }: CompiledModel, { path }: Reading): number =>
  layout.valueField[slotsByPath(layout).get(JSON.stringify(path)) as number]

/** The state with its clock set to the logged reading. */
export const withReading = (
  compiled: CompiledModel,
  reading: Reading | undefined,
  state: CompiledState,
): CompiledState => {
  if (reading === undefined) return state
  const field = readField(compiled, reading)
  return compiled.written(state, [field, compiled.layout.number(field, reading.ticks)])
}

/** A memoised predicate on one part of a state. */
const partTest = ({ layout }: CompiledModel, slot: number, matches: (value: unknown) => boolean): Test => {
  const cache = new Map<number | string, boolean>()
  const memoised = (what: number | string, value: () => unknown): boolean => {
    const known = cache.get(what) ?? matches(value())
    cache.set(what, known)
    return known
  }
  const field = layout.valueField[slot]
  if (field >= 0) {
    return (state) => memoised(state[field], () => layout.value(field, state[field]))
  }
  return (state) => {
    const members = (layout.elementFields[slot] as ReadonlyArray<number>)
      .flatMap((field) => Array<number>(state[field] ?? 0).fill(field))
    return memoised(members.join(), () => members.map((field) => layout.elementOf(field)))
  }
}

/** Whether a state matches the logged state of an event. */
export const isAsLogged = (compiled: CompiledModel, expected: Expected, state: CompiledState): boolean => {
  const known = tests.get(expected)
  if (known?.of === compiled) return known.test(state)
  const slots = slotsByPath(compiled.layout)
  const parts = expected.parts.map(({ matches, path }): Test | undefined => {
    const slot = slots.get(JSON.stringify(path))
    return slot === undefined ? undefined : partTest(compiled, slot, matches)
  })
  const isWhole = parts.every((part) => part !== undefined)
  const test: Test = (state) => {
    const wrong = parts.findIndex((part) => part?.(state) === false)
    if (wrong > 0) parts.unshift(...parts.splice(wrong, 1))
    return wrong < 0 && (isWhole || expected.differences(() => compiled.plain(state)).length === 0)
  }
  tests.set(expected, { of: compiled, test })
  return test(state)
}
