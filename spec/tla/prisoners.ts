/**
 * # Prisoners and two switches
 *
 * A puzzle, and a small example of a protocol whose purpose is a liveness property. A warden leads prisoners into a
 * room with two switches, one at a time, in any order and any number of times. Eventually one of them must announce
 * that all have been there. Follows the TLA+ specification `Prisoners`.
 *
 * One prisoner is the counter. Each other prisoner moves switch A up the first two times that it finds it down; the
 * counter moves it down and counts. They do so twice because the initial position of A is unknown. Every visitor must
 * move a switch, so one that leaves A alone moves B.
 *
 * **Assumes** a fair warden, who leads each prisoner into the room infinitely often.
 *
 * @module
 */
import { Schema } from "effect"
import { fair, type Model, names, range, record, type RecordOf, variables } from "../../src/index.ts"
import { knownOptions } from "../../src/model/validation/options.ts"

/**
 * The variables of {@link Prisoners}.
 *
 * @category Liveness
 */
export type Prisoners = {
  readonly switchAUp: Schema.Boolean
  readonly switchBUp: Schema.Boolean
  readonly timesSwitched: RecordOf<`p${number}`, Schema.Schema<number>>
  readonly count: Schema.Schema<number>
}

/**
 * The prisoners, including the counter.
 *
 * | property | formula |
 * |---|---|
 * | `Safety` | `done ⇒ ∀ i : timesSwitched[i] > 0` |
 * | `Liveness` | `◇ done` |
 *
 * where `done ≜ count = 2 · (prisoners − 1)`.
 *
 * @category Liveness
 */
export const Prisoners = (constants: { readonly prisoners: number }): Model<Prisoners> => {
  const { prisoners } = knownOptions("Prisoners", constants, ["prisoners"])
  const others = names("p", prisoners - 1)
  const enough = 2 * others.length
  const { action, always, eventually, model } = variables({
    switchAUp: Schema.Boolean,
    switchBUp: Schema.Boolean,
    timesSwitched: record(others, Schema.Literals(range(0, 2))),
    count: Schema.Literals(range(0, enough + 1)),
  })
  const initial = [false, true].flatMap((switchAUp) =>
    [false, true].map((switchBUp) => ({ switchAUp, switchBUp, timesSwitched: () => 0, count: 0 }))
  )
  return model({
    name: "Prisoners",
    initial,
    actions: {
      NonCounterStep: fair(
        action({ i: others }, (s, { i }) =>
          !s.switchAUp && s.timesSwitched[i] < 2
            ? { switchAUp: true, timesSwitched: { [i]: s.timesSwitched[i] + 1 } }
            : { switchBUp: !s.switchBUp }),
        "weak",
      ),
      CounterStep: fair(
        action((s) => s.switchAUp ? { switchAUp: false, count: s.count + 1 } : { switchBUp: !s.switchBUp }),
        "weak",
      ),
    },
    properties: {
      Safety: always((s) => s.count !== enough || others.every((i) => s.timesSwitched[i] > 0)),
      Liveness: eventually((s) => s.count === enough),
    },
  })
}
