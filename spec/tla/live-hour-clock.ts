/**
 * # The live hour clock
 *
 * The smallest specification with a liveness property: a clock that shows the hour and never stops. Follows Lamport,
 * *Specifying Systems* (2002), chapter 8, and the TLA+ specification `LiveHourClock`.
 *
 * @module
 */
import { Schema } from "effect"
import { fair, type Model, range, variables } from "../../src/index.ts"

/**
 * The variables of {@link LiveHourClock}.
 *
 * @category Liveness
 */
export type LiveHourClock = { readonly hr: Schema.Schema<number> }

/**
 * The clock, which can start at any hour.
 *
 * | property | formula |
 * |---|---|
 * | `AlwaysTick` | `□◇ ⟨HCnxt⟩`, that is: `∀ n : □◇ hr ≠ n` |
 * | `AllTimes` | `∀ n : □◇ hr = n` |
 *
 * @category Liveness
 */
export const LiveHourClock = (): Model<LiveHourClock> => {
  const hours = range(1, 12)
  const { action, infinitelyOften, model } = variables({ hr: Schema.Literals(hours) })
  return model({
    name: "LiveHourClock",
    initial: hours.map((hr) => ({ hr })),
    actions: { HCnxt: fair(action((s) => ({ hr: s.hr === 12 ? 1 : s.hr + 1 })), "weak") },
    properties: {
      AlwaysTick: infinitelyOften({ n: hours }, (s, { n }) => s.hr !== n),
      AllTimes: infinitelyOften({ n: hours }, (s, { n }) => s.hr === n),
    },
  })
}
