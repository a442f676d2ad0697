import * as fc from "fast-check"
import { expect, it } from "vitest"
import { CausalSearch } from "../../../../../model-check/oracle/histories/deciders/causal-search.ts"
import {
  appendLog,
  HistoryRecorder,
  judge,
  keyValueStore,
  queue,
  setOfValues,
  sharedCounter,
} from "../../../../../model-check/oracle/index.ts"
import type { Entry } from "../../../../../src/history/entry-table.ts"
import { Transitions } from "../../../../../src/history/transitions.ts"
import type { SequentialObject } from "../../../../../src/index.ts"
import { models, replay } from "../../../../support/replay.ts"
import { slow } from "../../../../support/slow.ts"

/** The replicated objects, and the operations to sample for each. */
const subjects: ReadonlyArray<{
  readonly object: SequentialObject<any, any, any>
  readonly operations: ReadonlyArray<unknown>
}> = [
  {
    object: sharedCounter(),
    operations: [{ _tag: "Read" }, { _tag: "Add", amount: 1 }, { _tag: "AddAndGet", amount: 1 }],
  },
  {
    object: setOfValues(),
    operations: ["Add", "Remove", "Has"].flatMap((_tag) => [1, 2].map((value) => ({ _tag, value }))),
  },
  { object: appendLog(), operations: [{ _tag: "Read", from: 0 }, { _tag: "Append", value: 1 }] },
  { object: queue(), operations: [{ _tag: "Enqueue", value: 1 }, { _tag: "Enqueue", value: 2 }, { _tag: "Dequeue" }] },
  {
    object: keyValueStore(),
    operations: ["x", "y"].flatMap((
      key,
    ) => [{ _tag: "Get", key }, { _tag: "Put", key, value: 1 }, { _tag: "Append", key, value: "a" }]),
  },
]

const step = fc.record({ process: fc.nat(3), what: fc.nat(), reaches: fc.array(fc.nat(3), { maxLength: 3 }) })

it("accepts histories of replicas that apply updates in causal order", async () => {
  await fc.assert(
    fc.property(fc.constantFrom(...subjects), fc.array(step, { maxLength: 14 }), ({ object, operations }, steps) => {
      const changes = [0, 1, 2, 3].map((): Array<
        { readonly operation: unknown; readonly after: ReadonlyArray<number> }
      > => [])
      const replicas = changes.map(() => ({ state: object.initial as unknown, applied: [0, 0, 0, 0] }))
      const history = new HistoryRecorder()
      for (const { process, reaches, what } of steps) {
        const replica = replicas[process]
        for (const other of reaches) {
          const change = changes[other]?.[replica.applied[other]]
          if (change === undefined || change.after.some((count, of) => count > replica.applied[of])) {
            continue
          }
          replica.state = object.apply(replica.state, change.operation)[0]
          replica.applied[other]++
        }
        const operation = operations[what % operations.length]
        history.record({ process: `p${process}`, _tag: "Invoked", operation })
        const [state, result] = object.apply(replica.state, operation)
        if (object.isQuery?.(operation) !== true) {
          changes[process]?.push({ operation, after: [...replica.applied] })
          replica.applied[process]++
          replica.state = state
        }
        history.record({ process: `p${process}`, _tag: "Ok", result })
      }
      expect(judge(object, history.operations, { consistency: "causal" }).verdict).toBe("consistent")
    }),
    { numRuns: models(600), ...replay },
  )
}, 600_000)

it("finds an execution of a replicated queue although most orders are dead ends", () => {
  const put = (value: number) => [{ _tag: "Enqueue", value }, { _tag: "EnqueueOk" }] as const
  const took = (value: number) => [{ _tag: "Dequeue" }, { _tag: "DequeueOk", value }] as const
  const history = new HistoryRecorder<any, any>()
  const processes = [[put(1), put(1), put(1), put(1), took(2)], [put(2), took(2), put(1)], [put(1)], [put(1)]]
  for (const [process, calls] of processes.entries()) {
    for (const [operation, result] of calls) {
      history.record({ process: `p${process}`, _tag: "Invoked", operation })
      history.record({ process: `p${process}`, _tag: "Ok", result })
    }
  }
  const judged = judge(queue(), history.operations, { consistency: "causal", bytes: 2 ** 24 })
  expect(judged.verdict).toBe("consistent")
})

slow("retries nodes that were deferred for exceeding the pruning budget", () => {
  const entry = (operation: object, result: object): Entry => ({
    operation,
    answer: { result },
    invoked: 0,
    returned: 0,
  })
  const put = (value: number) => entry({ _tag: "Enqueue", value }, { _tag: "EnqueueOk" })
  const took = (value: number) => entry({ _tag: "Dequeue" }, { _tag: "DequeueOk", value })
  const search = new CausalSearch(new Transitions(queue()), [
    [put(3), put(6), put(8)],
    [put(1), took(0), put(5), put(7), took(2)],
    [put(0), took(1)],
    [put(2), put(4), took(0), took(1)],
  ])
  search.run()
  expect(search.ending).toBe("found")
})
