/**
 * Random message-passing models, in which participants consume letters from a shared set.
 *
 * @module
 */
import * as fc from "fast-check"
import { type AnyModel, range, record, set, variables } from "../../../../src/index.ts"

const kinds = range(0, 2)
const phases = range(0, 2)

/** A participant's reaction to a letter. */
const reaction = fc.record({
  isTaken: fc.nat(6).map((chance) => chance > 0),
  phase: fc.constantFrom(...phases),
  isKept: fc.nat(15).map((chance) => chance === 0),
  seen: fc.nat(11).map((chance) => [0, 1][chance]),
  answer: fc.constantFrom(undefined, undefined, undefined, ...kinds),
  to: fc.nat(5).map((chance) => chance === 0 ? "all" : "himself"),
})
/** A table of reactions, indexed by the letter's kind, the receiver's phase and the shared flag. */
export const reactions = fc.array(reaction, { minLength: 18, maxLength: 18 })

/** A model of symmetric participants that handle letters according to the table. */
export const post = (
  names: ReadonlyArray<string>,
  table: typeof reactions extends fc.Arbitrary<infer A> ? A : never,
  crowd: number,
): AnyModel => {
  const { action, each, model } = variables({
    letters: set(names.flatMap((to) => kinds.map((kind) => ({ kind, to })))),
    phase: record(names, phases),
    seen: range(0, 1),
  })
  return model({
    name: "post",
    initial: { letters: names.map((to) => ({ kind: 0, to })), phase: () => 0, seen: 0 },
    actions: {
      deliver: action({ letter: each("letters") }, (s, { letter }) => {
        const { answer, isKept, isTaken, phase, seen, to } = table[
          letter.kind * 6 + s.phase[letter.to] * 2 + s.seen
        ]
        const receivers = to === "all" ? names : [letter.to]
        return isTaken && {
          letters: {
            remove: isKept ? [] : [letter],
            add: answer === undefined ? [] : receivers.map((to) => ({ kind: answer, to })),
          },
          phase: { [letter.to]: phase },
          ...(seen !== undefined && { seen }),
        }
      }),
      rest: action({ name: names }, (s, { name }) => s.phase[name] === 1 && { phase: { [name]: 2 } }),
      look: action((s) =>
        names.filter((name) => s.phase[name] === 2).length >= crowd && { seen: s.seen === 0 ? 1 : 0 }
      ),
    },
  })
}
