import { Schema } from "effect"
import { expect, it } from "vitest"
import { ExplicitSearch } from "../../../../model-check/engine/explore/explicit-search.ts"
import { add, remove, set, variables } from "../../../../src/index.ts"

const { action, always, model } = variables({
  n: Schema.Int,
  isRound: Schema.Boolean,
  hasRung: Schema.Boolean,
  alarms: set(Schema.Int),
})

/**
 * In nine states of ten, `ring` reads every variable, so its tree is abandoned after about 1,150 states. In the tenth it
 * finds no alarm by one and the same path, until the first alarm is set in state `at`.
 */
const clock = (at: number) =>
  model({
    name: "clock",
    initial: { n: 0, isRound: true, hasRung: false, alarms: [] },
    actions: {
      tick: action(({ n }) =>
        n <= at && {
          n: n + 1,
          isRound: (n + 1) % 10 === 0,
          ...(n + 1 === at && { alarms: add(1) }),
          ...(n === at && { alarms: remove(1) }),
        }
      ),
      ring: action((s) => (s.isRound || (s.n > 0 && !s.hasRung)) && s.alarms.size > 0 && { hasRung: true }),
    },
    properties: { silent: always((s) => !s.hasRung) },
  })

it.each([1_100, 1_200, 1_300, 1_400, 1_500])(
  "an action whose tree is abandoned sees an element that first appears in state %i",
  (at) => {
    const search = new ExplicitSearch(clock(at))
    while (!search.run(Infinity));
    expect(search.report()).toMatchObject({ verdict: "violated", depth: at + 2 })
  },
)
