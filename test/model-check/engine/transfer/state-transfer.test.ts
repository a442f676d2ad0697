import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { HEADER } from "../../../../model-check/engine/abi.ts"
import { PagedFrontier } from "../../../../model-check/engine/state/frontier.ts"
import { compile } from "../../../../model-check/engine/step/transitions.ts"
import { pack, unpack } from "../../../../model-check/engine/transfer/state-transfer.ts"
import { bag, set, variables } from "../../../../src/index.ts"
import { replay } from "../../../support/replay.ts"

const { model } = variables({ n: Schema.Int, flag: Schema.Boolean, seen: set(Schema.Int), tokens: bag(Schema.Int) })

const states = fc.array(
  fc.record(
    {
      n: fc.nat(20),
      flag: fc.boolean(),
      seen: fc.uniqueArray(fc.nat(40), { maxLength: 12 }),
      tokens: fc.array(fc.nat(2), { maxLength: 20, size: "max" }),
    },
    { noNullPrototype: true },
  ),
  { minLength: 1, maxLength: 6 },
)

/** A thread's layout and frontier, after it has discovered these states. */
const thread = (initial: typeof states extends fc.Arbitrary<infer A> ? A : never) => {
  const source = model({ name: "transfer", initial, actions: {} })
  const transitions = compile(source)
  const { layout } = transitions
  const frontier = new PagedFrontier(layout, "bfs", 4)
  for (const index of initial.keys()) {
    const vector = transitions.initial(source, index)
    const { count, words } = frontier.push()
    words.set(vector, (count - 1) * frontier.stride + HEADER)
  }
  const contents = () =>
    frontier.waiting.flatMap(({ count, words }) =>
      Array.from({ length: count }, (_, index) => layout.plain(words, index * frontier.stride + HEADER))
    )
  return { layout, frontier, contents }
}

it("preserves states between threads that have discovered other values and elements, in another order", async () => {
  await fc.assert(
    fc.property(states, states, (sent, own) => {
      const [sender, receiver] = [thread(sent), thread(own)]
      const expected = [...receiver.contents(), ...sender.contents()]
      const transfer = structuredClone(pack(sender.layout, sender.frontier.waiting, 0))
      unpack(receiver.layout, transfer, receiver.frontier, (_, state) => state, () => {})
      expect(receiver.contents()).toEqual(expected)
    }),
    { numRuns: 60, ...replay },
  )
})
