import * as fc from "fast-check"
import { expect, it } from "vitest"
import { validation } from "../../spec/balance/router.ts"
import { simpleLearn, simpleResponseFor, simpleWithVotes } from "../../spec/consensus/multi-paxos-definitions.ts"
import { counter } from "../../spec/consensus/multi-paxos.ts"
import { simpleFitting } from "../../spec/simple-fitting.ts"
import { backendError } from "../../src/balance/backend-error.ts"
import { withVotes } from "../../src/consensus/multi-paxos/acceptor.ts"
import type { LogEntry } from "../../src/consensus/multi-paxos/message.ts"
import { learn, responseFor } from "../../src/consensus/multi-paxos/replica.ts"
import type { State } from "../../src/consensus/multi-paxos/state.ts"
import { fitting } from "../../src/system/process/message-size.ts"
import { models, replay } from "../support/replay.ts"

const small = fc.nat(3)
const slot = fc.oneof(small, fc.integer({ min: -1, max: 11 }))
const client = fc.constantFrom("c1", "c2")
const names = fc.subarray(["s1", "s2", "s3"])
const few = <A>(element: fc.Arbitrary<A>, maxLength = 4) => fc.array(element, { maxLength })
const entry: fc.Arbitrary<LogEntry> = fc.oneof(
  fc.record({ _tag: fc.constant("Noop") }),
  fc.record({ _tag: fc.constant("Operation"), client, sequence: small, operation: fc.constant("increment") }),
)
const votes = few(fc.record({ slot, ballot: small, entry }))
const choices = few(fc.record({ slot, entry }), 3)
const proposals = few(fc.record({ slot, entry, accepted: names }))
const applied = fc.record({
  object: small,
  answers: fc.dictionary(client, fc.record({ sequence: small, result: small })),
})
const role: fc.Arbitrary<State["role"]> = fc.oneof(
  fc.record({ _tag: fc.constant("Follower") }),
  fc.record({ _tag: fc.constant("Candidate"), ballot: small, slot, promised: names, votes }),
  fc.record({ _tag: fc.constant("Leader"), ballot: small, slot, proposals }),
)
const state = fc.record({ begun: small, promised: small, votes, log: few(entry, 2), role, ahead: choices, applied })

/** The arguments also violate the preconditions, so that one which is too weak shows. */
const agreement = <Args extends ReadonlyArray<unknown>>(
  real: (...args: Args) => unknown,
  simple: (...args: NoInfer<Args>) => unknown,
  all: fc.Arbitrary<NoInfer<Args>>,
): fc.Property<[any]> => {
  const defined = (args: Args): unknown => {
    try {
      return simple(...args)
    } catch (error) {
      fc.pre(!(error instanceof RangeError))
      throw error
    }
  }
  return fc.property(all, (args) => void expect(defined(args)).toEqual(real(...args)))
}

const backends = few(fc.record({ name: client, weight: fc.constantFrom(1, 0, -1, 256) }), 2)

it.each(Object.entries({
  withVotes: agreement(withVotes, simpleWithVotes, fc.tuple(votes, votes)),
  learn: agreement(learn, simpleLearn, fc.tuple(fc.constant(counter), state, choices)),
  responseFor: agreement(responseFor, simpleResponseFor, fc.tuple(applied, fc.record({ client, sequence: small }))),
  fitting: agreement(fitting<unknown>, simpleFitting, fc.tuple(votes, fc.constantFrom(1, 100, Infinity))),
  backendError: agreement(backendError, validation.as, fc.tuple(backends)),
}))("the definition of %s, which a proof trusts, returns what the real function does", async (_, agrees) => {
  await fc.assert(agrees, { ...replay, numRuns: models(2_000) })
})
