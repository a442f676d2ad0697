/**
 * Models with a mistake that shows in one late call only. In plain JavaScript, each violates its invariant. Workers load
 * them from here.
 *
 * @module
 */
import { Schema } from "effect"
import { type AnyModel, variables } from "../../../../src/index.ts"

/** The step that shows each mistake. It is past the calls that its audit always tests, and not in the sample of the rest. */
export const LATE = { purity: 2_050, order: 3_500, identity: 6_250 }

const Job = Schema.Struct({ size: Schema.Int })

const impure = (late: number): AnyModel => {
  const { action, always, model } = variables({ n: Schema.Int })
  let tosses = 0
  return model({
    name: "late",
    initial: { n: 0 },
    actions: { tick: action(({ n }) => n >= 0 && n <= late && { n: n === late && tosses++ % 2 === 1 ? -1 : n + 1 }) },
    properties: { safe: always(({ n }) => n >= 0) },
  })
}

const ordered = (late: number): AnyModel => {
  const { action, always, model } = variables({ n: Schema.Int, waiting: Schema.ReadonlySet(Schema.String) })
  return model({
    name: "late",
    initial: { n: 0, waiting: new Set() },
    actions: {
      start: action({ order: ["abc", "bac"] }, ({ n }, { order }) => n === 0 && { n: 1, waiting: new Set(order) }),
      tick: action(({ n }) => n > 0 && n <= late && { n: n + 1 }),
    },
    // Neither the first order nor its reverse starts with b.
    properties: { safe: always(({ n, waiting }) => [...waiting][0] !== "b" || n !== late) },
  })
}

const aliased = (late: number): AnyModel => {
  const { action, always, model } = variables({ n: Schema.Int, queue: Schema.Array(Job), running: Job })
  return model({
    name: "late",
    // The checker keeps this copy of the job that runs last.
    initial: { n: 0, queue: [], running: { size: late - 1 } },
    actions: {
      tick: action(({ n, queue }) =>
        n <= late &&
        { n: n + 1, ...n === late ? { running: queue[0] } : { queue: [{ size: n }], running: { size: -1 } } }
      ),
    },
    properties: { safe: always(({ queue, running }) => !queue.includes(running)) },
  })
}

/** The model whose mistake this audit is meant to find. */
export const load = (audit: "purity" | "order" | "identity"): AnyModel =>
  ({ purity: impure, order: ordered, identity: aliased })[audit](LATE[audit])
