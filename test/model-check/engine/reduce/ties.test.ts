/**
 * "Promote the most advanced replica" has ties. Each way to break them gets an error that names the remedy.
 */
import { Effect, Result, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { ignore, machine, named, names, system, unordered } from "../../../../src/index.ts"

const replicas = names("r", 2)
const Offset = Schema.TaggedStruct("Offset", { offset: Schema.Int })

const R = machine({ durable: {}, messages: Offset })
const replica = R.process({ initial: {}, start: (s) => R.next(s, R.send("monitor", Offset.make({ offset: 1 }))) })

const { input, next, process } = machine({
  durable: { offsets: Schema.Record(Schema.String, Schema.Int), primary: Schema.NullOr(Schema.String) },
  messages: Offset,
})
type Inputs = NonNullable<Parameters<typeof process>[0]["inputs"]>

const mostAdvanced = (offsets: { readonly [replica: string]: number }): ReadonlyArray<string> =>
  Object.keys(offsets).filter((name) => offsets[name] === Math.max(...Object.values(offsets)))

/** The verdict, or the message of the error. */
const outcomeOf = (inputs: Inputs, symmetry: boolean): string => {
  const monitor = process({
    initial: { offsets: {}, primary: null },
    receive: { Offset: (s, { offset }, { from }) => next({ ...s, offsets: { ...s.offsets, [from]: offset } }) },
    inputs,
  })
  const processes = [named("monitor", monitor), ...replicas.map((name) => named(name, replica))]
  const { model } = system({ name: "failover", processes, network: unordered(), symmetric: [replicas] })
  const result = Effect.runSync(Effect.result(check(model(), { symmetry })))
  return Result.isSuccess(result) ? result.success.verdict : result.failure.reason.message
}

const REMEDY =
  "if it picks one of several candidates, as in a tie, make the candidate a parameter of an action or of " +
  "a process's input, so that every choice is checked"

it("advises a parameter if the insertion order breaks a tie", () => {
  const promote = input((s) => next({ ...s, primary: mostAdvanced(s.offsets).at(0) ?? null }))
  expect(outcomeOf({ promote }, false)).toMatch(new RegExp(`depends on the insertion order .*; ${REMEDY}`))
})

it("advises a parameter if the order of symmetric names breaks a tie", () => {
  const promote = input((s) => next({ ...s, primary: mostAdvanced(s.offsets).toSorted().at(0) ?? null }))
  expect(outcomeOf({ promote }, true)).toBe(
    "action monitor.promote is not symmetric in r1, r2, which are declared symmetric: after permuting them, " +
      `it has a different effect (it writes state.monitor); ${REMEDY}`,
  )
})

it("accepts an input that has the replica as its parameter", () => {
  const promote = input(
    { primary: replicas },
    (s, { primary }) => mostAdvanced(s.offsets).includes(primary) ? next({ ...s, primary }) : ignore,
  )
  expect([false, true].map((symmetry) => outcomeOf({ promote }, symmetry))).toEqual(["holds", "holds"])
})
