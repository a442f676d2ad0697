import * as fc from "fast-check"
import { expect, it } from "vitest"
import { checkCausalRegisters } from "../../../../../model-check/oracle/histories/deciders/causal-registers.ts"
import { CausalSearch } from "../../../../../model-check/oracle/histories/deciders/causal-search.ts"
import { keyValueStore } from "../../../../../model-check/oracle/index.ts"
import type { Entry } from "../../../../../src/history/entry-table.ts"
import { Transitions } from "../../../../../src/history/transitions.ts"
import { reaching } from "../../../../support/reaching.ts"

const step = fc.record({
  process: fc.nat(3),
  key: fc.constantFrom("x", "y"),
  /** A write (pending if 0), or `undefined` for a read of the value written `age` writes ago. */
  writes: fc.option(fc.nat(3), { nil: undefined }),
  age: fc.nat(3),
  /** Rarely, a write repeats the previous value. */
  isOld: fc.nat(9).map((n) => n === 0),
})

const threads = fc.array(step, { minLength: 5, maxLength: 12, size: "max" }).map((steps) => {
  const threads = [0, 1, 2, 3].map((): Array<Entry> => [])
  const written: Record<string, Array<string | null>> = { x: [null], y: [null] }
  for (const [index, { age, isOld, key, process, writes }] of steps.entries()) {
    const values = written[key]
    const value = isOld ? values.at(-1) : `${index}`
    const [operation, result] = writes === undefined
      ? [{ _tag: "Get", key }, { _tag: "GetOk", value: values.at(-1 - age % values.length) }]
      : [{ _tag: "Put", key, value }, { _tag: "PutOk" }]
    if (writes !== undefined) values.push(value as string | null)
    threads[process]?.push({ operation, answer: writes === 0 ? undefined : { result }, invoked: 0, returned: 0 })
  }
  return threads
})

/** The search is exponential, and refuting nine writes can take it minutes. Such an input is replaced by another. */
const MAX_STEPS = 500_000

it("agrees with the causal search, and orders every completed operation exactly once", async () => {
  let [yes, no, inapplicable] = [0, 0, 0]
  await fc.assert(
    fc.property(threads, (threads) => {
      const object = keyValueStore()
      const search = new CausalSearch(new Transitions(object), threads)
      fc.pre(search.run(MAX_STEPS))
      const found = checkCausalRegisters(object, threads)
      if (found === undefined) {
        inapplicable++
        return true
      }
      if ("wrong" in found) {
        no++
        return search.ending === "none"
      }
      yes++
      const entries = threads.flat()
      const places = entries.map((_, entry) => found.order.indexOf(entry))
      const isComplete = entries.every(({ answer }, entry) => answer === undefined || places[entry] >= 0)
      return search.ending === "found" && isComplete && new Set(found.order).size === found.order.length
    }),
    reaching(1_000, { yes: 50, no: 50, inapplicable: 50 }, () => ({ yes, no, inapplicable })),
  )
})

const entry = (operation: object, result: object): Entry => ({ operation, answer: { result }, invoked: 0, returned: 0 })
const put = (key: string, value: string) => entry({ _tag: "Put", key, value }, { _tag: "PutOk" })
const get = (key: string, value: string | null) => entry({ _tag: "Get", key }, { _tag: "GetOk", value })

it.each([
  {
    name: "a reader of a reply has seen its cause",
    threads: [[put("question", "1")], [get("question", "1"), put("answer", "2")], [get("answer", "2")]],
    right: [get("question", "1")],
    wrong: [get("question", null)],
  },
  {
    name: "each of two writes was overwritten by one that came before the other",
    threads: [
      [put("x", "2"), put("y", "1"), put("a", "3")],
      [put("y", "2"), put("x", "1"), put("b", "4")],
      [get("a", "3"), get("b", "4")],
    ],
    right: [get("x", "2"), get("y", "1")],
    wrong: [get("x", "2"), get("y", "2")],
  },
])("$name, for every order of the processes", ({ right, threads, wrong }) => {
  const last = threads.length - 1
  for (const [what, more] of [["order", right], ["wrong", wrong]] as const) {
    const whole = threads.with(last, [...threads[last] ?? [], ...more])
    for (const order of [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]]) {
      const found = checkCausalRegisters(keyValueStore(), order.map((process) => whole[process] ?? []))
      expect(Object.keys(found ?? {})).toEqual([what])
    }
  }
})
