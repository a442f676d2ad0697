import { expect, it } from "vitest"
import {
  combinedObjects,
  explain,
  independentObjects,
  judge,
  keyValueStore,
  OnlineJudge,
} from "../../../../model-check/oracle/index.ts"
import { register } from "../../../../src/index.ts"
import type { History, Spec } from "./register-histories.ts"

/** Sequential reads, each with its further fields and the value that it returns. */
const reads = (_tag: string, ...calls: ReadonlyArray<readonly [fields: object, value: unknown]>): History =>
  calls.map(([fields, value], at) => ({
    process: "p",
    operation: { _tag, ...fields },
    invoked: at,
    outcome: { _tag: "Ok", result: { _tag: `${_tag}Ok`, value }, at },
  }))

const keyed = reads("Read", [{ key: "x" }, null], [{ key: "y" }, null])

it.each<readonly [string, object, History]>([
  ["Read has no field object (it has key)", independentObjects(register(null)), keyed],
  ["needs a name in its field object", independentObjects({ ...register(null) }), keyed],
  [
    "needs a name in its field object",
    independentObjects(register(null)),
    reads("Read", [{ object: undefined }, null]),
  ],
  [`the field key is "y" here, but "x" earlier`, register(null), keyed],
  ["the key of Get cannot be undefined", keyValueStore(), reads("Get", [{ key: undefined }, null])],
])("does not pass operations whose keys it would merge: %s", (message, object, history) => {
  expect(() => judge(object as Spec, history)).toThrow(message)
  const online = new OnlineJudge(object as Spec)
  expect(() => history.map(({ operation }, at) => online.record({ process: `${at}`, _tag: "Invoked", operation })))
    .toThrow(message)
})

it("accepts numbers as keys, and a key that repeats the object", () => {
  const history = (tag: string) => reads(tag, [{ key: 1, object: 1 }, null], [{ key: 2, object: 2 }, null])
  expect(judge(keyValueStore(), history("Get")).verdict).toBe("consistent")
  expect(judge(independentObjects(register(null)), history("Read")).verdict).toBe("consistent")
})

it("accepts one key for each of several combined objects", () => {
  const both = combinedObjects({ register: register(null), store: keyValueStore() })
  const gets = reads("Get", [{ key: "k", object: "store" }, null]).map((one) => ({ ...one, process: "q" }))
  expect(judge(both, [...reads("Read", [{ object: "register" }, null]), ...gets]).verdict).toBe("consistent")
  expect(() => judge(both, keyed)).toThrow(`the field key is "y" here`)
})

it("blames an undefined initial value only if nothing else is wrong", () => {
  const explained = (last: unknown) => explain(judge(register(undefined), reads("Read", [{}, null], [{}, last])))
  expect(explained(null)).toContain("the register starts at undefined, which differs from null")
  expect(explained(7)).toMatch(/^No order/)
})
