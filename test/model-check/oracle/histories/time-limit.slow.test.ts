import { expect, it, vi } from "vitest"
import { CONSISTENCIES } from "../../../../model-check/oracle/histories/consistency.ts"
import { checkCausalRegisters } from "../../../../model-check/oracle/histories/deciders/causal-registers.ts"
import { judge, keyValueStore, operationsOf } from "../../../../model-check/oracle/index.ts"
import { register } from "../../../../src/index.ts"
import { concurrentEvents } from "../../../bench/generated-histories.ts"

const store = keyValueStore()
const put = (value: number) => ({ _tag: "Put", key: `k${value}`, value })
const lastRead = { after: 1_500, operations: [{ _tag: "Get", key: "k0" }], isStale: false }
const history = operationsOf(concurrentEvents(store, 1_500, 3, put, lastRead))

it.each(CONSISTENCIES)("a check of %s on many keys stops at its time limit", (consistency) => {
  let now = 0
  using _clock = vi.spyOn(performance, "now").mockImplementation(() => now++)
  const verdict = judge(store, history as never, { consistency, milliseconds: 3 })
  expect(verdict).toMatchObject({ verdict: "unknown", reached: "time" })
})

it("the causal fast path observes the limit while it propagates its constraints", () => {
  const entry = (operation: object, result: object) => ({ operation, answer: { result }, invoked: 0, returned: 0 })
  const write = (value: number) => entry({ _tag: "Write", value }, { _tag: "WriteOk" })
  const read = (value: number) => entry({ _tag: "Read" }, { _tag: "ReadOk", value })
  // Only the propagation finds that the first write would have to precede itself.
  const threads = [[read(2), read(1)], [write(1), write(2)]]
  expect(checkCausalRegisters(register(0), threads)).toHaveProperty("wrong")
  let checks = 0
  expect(checkCausalRegisters(register(0), threads, () => checks++ === 0)).toBeUndefined()
})
