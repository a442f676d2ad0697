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

/** A test refers to its compilation, which an event that is still retained must not keep alive. */
const tests = new WeakMap<CompiledModel, WeakMap<Expected, Test>>()

/** Per path, the slot of a value, a set or a bag. A list has several slots. */
const slotsOf = new WeakMap<Layout, ReadonlyMap<string, number>>()

const slotsByPath = (layout: Layout): ReadonlyMap<string, number> =>
  slotsOf.getOrInsertComputed(layout, () =>
    new Map(
      layout.slots.flatMap(({ path, place }, slot) =>
        place === undefined ? [[JSON.stringify(path.map(String)), slot] as const] : []
      ),
    ))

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
  const field = layout.valueField[slot]
  if (field >= 0) {
    return (state) => cache.getOrInsertComputed(state[field], () => matches(layout.value(field, state[field])))
  }
  return (state) => {
    // A field of a bag counts the copies of its member.
    const members = layout.elementFields[slot].flatMap((field) => Array<number>(state[field] ?? 0).fill(field))
    return cache.getOrInsertComputed(members.join(), () => matches(members.map((field) => layout.elementOf(field))))
  }
}

/** Whether a state matches the logged state of an event. */
export const isAsLogged = (compiled: CompiledModel, expected: Expected, state: CompiledState): boolean => {
  if (expected.parts.length === 0) return true
  const cache = tests.getOrInsertComputed(compiled, () => new WeakMap<Expected, Test>())
  const known = cache.get(expected)
  if (known !== undefined) return known(state)
  const slots = slotsByPath(compiled.layout)
  const parts = expected.parts.map(({ matches, path }): Test | undefined => {
    const slot = slots.get(JSON.stringify(path))
    return slot === undefined ? undefined : partTest(compiled, slot, matches)
  })
  // A part without a slot of its own, such as a list, is compared with the whole decoded state.
  const isWhole = parts.every((part) => part !== undefined)
  const test: Test = (state) => {
    const wrong = parts.findIndex((part) => part?.(state) === false)
    if (wrong > 0) parts.unshift(...parts.splice(wrong, 1))
    return wrong < 0 && (isWhole || expected.differences(() => compiled.plain(state)).length === 0)
  }
  cache.set(expected, test)
  return test(state)
}
