/**
 * A symmetric model with an invariant and a liveness property, which worker threads can load.
 *
 * @module
 */
import { type AnyModel, fair, names, range, record, symmetric, variables } from "../../../../src/index.ts"

/** Each counter counts up to `max`, and eventually all have. */
export const counters = (count: number, max: number): AnyModel => {
  const all = symmetric(names("c", count))
  const { action, always, eventually, model } = variables({ count: record(all, range(0, max)) })
  return model({
    name: "counters",
    initial: { count: () => 0 },
    actions: {
      increment: fair(
        action({ c: all }, (s, { c }) => s.count[c] < max && { count: { [c]: s.count[c] + 1 } }),
        "weak",
      ),
    },
    properties: {
      bounded: always({ c: all }, (s, { c }) => s.count[c] <= max),
      completes: eventually({ c: all }, (s, { c }) => s.count[c] === max),
    },
  })
}

/** Builds the model in a worker thread. */
export const load = (count: number): AnyModel => counters(count, 3)
