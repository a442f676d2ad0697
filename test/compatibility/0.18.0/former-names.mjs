import { Schema } from "effect"
import { ignore, machine, named, system, unordered } from "touchstone"

const { input, next, process, send } = machine({
  durable: { round: Schema.Int },
  messages: Schema.TaggedStruct("Round", { round: Schema.Int }),
})

const peer = (self, other) =>
  named(self, process({
    initial: { round: 0 },
    inputs: {
      advance: input({}, ({ round }) => round < 4 ? next({ round: round + 1 }, send(other, { _tag: "Round", round: round + 1 })) : ignore),
    },
    receive: { Round: (state, { round }) => round > state.round ? next({ round }) : ignore },
    obsolete: (state, { round }) => round <= state.round,
    observed: ["round"],
  }))

const { always, eventually, model } = system({
  name: "rounds",
  processes: [peer("a", "b"), peer("b", "a")],
  network: unordered(),
  alike: [["a", "b"]],
})

export const safe = model({ bounded: always((s) => s.round.a <= 4 && s.round.b <= 4) })
export const live = model({
  bounded: always((s) => s.round.a <= 4 && s.round.b <= 4),
  ends: eventually((s) => s.round.a === 4 && s.round.b === 4),
})
