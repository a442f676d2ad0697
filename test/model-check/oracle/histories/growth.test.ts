/** The shortcuts that keep long or concurrent histories of appends, backlogs and fencing tokens cheap. */
import * as fc from "fast-check"
import { expect, it } from "vitest"
import {
  appendLog,
  fencedResource,
  independentObjects,
  judge,
  keyValueStore,
  mutex,
  OnlineJudge,
  operationsOf,
} from "../../../../model-check/oracle/index.ts"
import { workloadEvents, WORKLOADS } from "../../../bench/growth-workloads.ts"
import { collectGarbage } from "../../../support/garbage.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { bruteForce } from "./random-history.ts"
import { historyOf, type Spec, type Subject } from "./register-histories.ts"

const appending = (key: string, value: unknown) => [
  { _tag: "Get", key },
  ...[1, 2].map(() => ({ _tag: "Append", key, value: String(value ?? "") })),
]
const accessing = (value: unknown) => [0, 1, 2].map((more) => ({ _tag: "Access", token: more + Number(value) % 4 }))

it.each<[string, Subject]>([
  ["appends", { object: keyValueStore({ k0: 1 }) as Spec, operations: appending }],
  ["appends and puts", {
    object: keyValueStore() as Spec,
    operations: (key, value) => [...appending(key, value), { _tag: "Get", key }, { _tag: "Put", key, value }],
  }],
  ["fencing tokens", { object: fencedResource() as Spec, operations: (_, value) => accessing(value) }],
  ["independent fenced resources", {
    object: independentObjects(fencedResource()) as Spec,
    operations: (object, value) => accessing(value).map((access) => ({ ...access, object })),
  }],
])("the pruned search agrees with trying all orders: %s", async (name, subject) => {
  const seen = { consistent: 0, inconsistent: 0, unknown: 0 }
  const shapes = fc.record({
    seed: fc.nat(),
    count: fc.integer({ min: 4, max: 8 }),
    clients: fc.integer({ min: 2, max: 4 }),
    values: fc.constantFrom(0, 4, 8),
    timeouts: fc.constantFrom(0, 0, 0.2),
    tick: fc.constantFrom(1, 1, 4),
    stale: fc.array(fc.nat(7), { maxLength: 3 }),
  })
  const property = fc.property(fc.noBias(shapes), fc.nat(15), (shape, failed) => {
    const history = historyOf(subject, shape).map((one, at) =>
      at === failed && one.outcome._tag === "Ok"
        ? { ...one, outcome: { _tag: "Failed", at: one.outcome.at } as const }
        : one
    )
    const { verdict } = judge(subject.object, history)
    const naive = { name, object: subject.object, operations: [], results: [] }
    expect(verdict).toBe(bruteForce(naive, history, { consistency: "linearizable" }) ? "consistent" : "inconsistent")
    seen[verdict]++
  })
  await fc.assert(property, reaching(400, { consistent: 100, inconsistent: 30 }, () => seen))
})

it.each(slowRows([
  { title: "store, appends to one key", clients: 3, count: 8_000 },
  { title: "store, appends to one key", clients: 30, count: 1_000 },
  { title: "fenced resource", clients: 30, count: 1_000 },
]))("decides in little memory: $title, $clients clients", ({ title, ...shape }) => {
  const verdicts = [false, true].map((isViolated) => {
    const history = operationsOf(workloadEvents(WORKLOADS[title], { ...shape, isViolated }))
    return judge(WORKLOADS[title].object, history, { bytes: 2 ** 24 }).verdict
  })
  expect(verdicts).toEqual(["consistent", "inconsistent"])
})

it.each([false, true])("does not try each subset of the attempts that a lock has denied; many locks: %s", (isMany) => {
  const completed = (owner: string, _tag: string, fields: object, invoked: number, at: number) => ({
    process: owner,
    operation: { _tag, owner, ...isMany && { object: "x" } },
    invoked,
    outcome: { _tag: "Ok", result: { _tag: `${_tag}Ok`, ...fields }, at } as const,
  })
  // Only the last attempt shows that the lock was free, after all orders of the others.
  const history = [
    completed("holder", "TryLock", { locked: true }, 0, 1),
    ...Array.from({ length: 30 }, (_, at) => completed(`p${at}`, "TryLock", { locked: false }, 2, 3)),
    completed("holder", "Unlock", { unlocked: true }, 4, 5),
    completed("late", "TryLock", { locked: false }, 6, 7),
  ]
  const object = isMany ? independentObjects(mutex()) : mutex()
  expect(judge<any, any>(object, history, { bytes: 2 ** 20 }).verdict).toBe("inconsistent")
})

it("does not mistake a stored value for the fingerprint of an appended text", () => {
  const history = operationsOf<any, any>(([
    [{ _tag: "Append", value: "" }, { _tag: "AppendOk" }],
    [{ _tag: "Put", value: { fingerprint: 0n } }, { _tag: "PutOk" }],
    [{ _tag: "Get" }, { _tag: "GetOk", value: "" }],
  ] as const).flatMap(([operation, result]) =>
    [
      { process: "p", _tag: "Invoked", operation: { ...operation, key: "k" } },
      { process: "p", _tag: "Ok", result },
    ] as const
  ))
  expect(judge(keyValueStore(), history, { consistency: "sequential" }).verdict).toBe("inconsistent")
})

it("explains a wrong read of many appends by the text that it should have returned", () => {
  const values = Array.from({ length: 300 }, (_, at) => `${at};`)
  const history = operationsOf<any, any>([
    ...values.flatMap((value) =>
      [
        { process: "p", _tag: "Invoked", operation: { _tag: "Append", key: "k", value } },
        { process: "p", _tag: "Ok", result: { _tag: "AppendOk" } },
      ] as const
    ),
    { process: "p", _tag: "Invoked", operation: { _tag: "Get", key: "k" } },
    { process: "p", _tag: "Ok", result: { _tag: "GetOk", value: values.toSpliced(7, 1).join("") } },
  ])
  expect(judge(keyValueStore(), history)).toMatchObject({
    stuck: [{ recorded: history[300], expected: { _tag: "GetOk", value: values.join("") } }],
  })
})

slow("an online check of a log drops the orders of appends that the results have ruled out", () => {
  const liveBytes = (): number => (collectGarbage(), process.memoryUsage().heapUsed)
  const online = new OnlineJudge(appendLog())
  const producers = [0, 1, 2, 3, 4, 5]
  const appendRounds = (from: number, to: number): void => {
    for (let first = 6 * from; first < 6 * to; first += 6) {
      for (const p of producers) {
        online.record({ process: `p${p}`, _tag: "Invoked", operation: { _tag: "Append", value: first + p } })
      }
      for (const p of producers.toReversed()) {
        const { verdict } = online.record({
          process: `p${p}`,
          _tag: "Ok",
          result: { _tag: "AppendOk", offset: first + p },
        })
        expect(verdict).toBe("consistent")
      }
    }
  }
  appendRounds(0, 10)
  const before = liveBytes()
  appendRounds(10, 60)
  expect((liveBytes() - before) / 300).toBeLessThan(2_000)
  appendRounds(60, 61)
})
