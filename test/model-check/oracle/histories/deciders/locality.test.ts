import * as fc from "fast-check"
import { expect, it } from "vitest"
import { criterionOf } from "../../../../../model-check/oracle/histories/consistency.ts"
import { byVersionsInProgramOrder } from "../../../../../model-check/oracle/histories/deciders/by-versions.ts"
import { readsFrom } from "../../../../../model-check/oracle/histories/deciders/reads-from.ts"
import { isCompleted } from "../../../../../model-check/oracle/histories/recorded-operation.ts"
import { explain, judge, keyValueStore, type RecordedOperation } from "../../../../../model-check/oracle/index.ts"
import { reaching } from "../../../../support/reaching.ts"
import { slow, slowRows } from "../../../../support/slow.ts"
import { bruteForce, type Subject } from "../random-history.ts"

type Recorded = RecordedOperation<any, any>
const store = keyValueStore()
const subject: Subject = { name: "store", object: store, operations: [], results: [] }

const put = (process: string, key: string, value: number, invoked: number, at: number): Recorded => ({
  process,
  operation: { _tag: "Put", key, value },
  invoked,
  outcome: { _tag: "Ok", result: { _tag: "PutOk" }, at },
})
const get = (process: string, key: string, value: number | null, invoked: number, at: number): Recorded => ({
  process,
  operation: { _tag: "Get", key },
  invoked,
  outcome: { _tag: "Ok", result: { _tag: "GetOk", value }, at },
})

/** Short programs that alternate between keys, under a clock that seldom ticks. Reads return written values or none. */
const histories = (timeouts: number): fc.Arbitrary<ReadonlyArray<Recorded>> => {
  const step = fc.record({ isPut: fc.boolean(), choice: fc.nat(59), ticks: fc.nat(7), luck: fc.nat(9) })
  const programs = fc.array(fc.array(step, { minLength: 2, maxLength: 3 }), { minLength: 2, maxLength: 3 })
  return fc.noBias(fc.tuple(programs, fc.constantFrom(2, 2, 3))).map(([programs, keys]) => {
    const steps = programs.flatMap((program, process) => {
      let now = 0
      return program.map(({ ticks, ...rest }, index) => ({
        ...rest,
        process: `p${process}`,
        key: `k${(process + index) % keys}`,
        invoked: now += Number(ticks === 0),
        at: now += Number(ticks === 1),
      }))
    }).slice(0, 7)
    return steps.map(({ at, choice, invoked, isPut, key, luck, process }): Recorded => {
      const values = [null, ...steps.filter((one) => one.isPut && one.key === key).map(({ choice }) => choice % 3)]
      if (!isPut) return get(process, key, values[choice % values.length], invoked, at)
      return { ...put(process, key, choice % 3, invoked, at), ...luck < timeouts && { outcome: { _tag: "Unknown" } } }
    })
  })
}

slow("agrees with brute force across keys, and linearizable implies sequentially consistent", async () => {
  let nonLocal = 0
  await fc.assert(
    fc.property(histories(0), (history) => {
      const [isLinearizable, isSequential] = (["linearizable", "sequential"] as const).map((consistency) => {
        const { verdict } = judge(store, history, { consistency })
        expect(verdict).toBe(bruteForce(subject, history, { consistency }) ? "consistent" : "inconsistent")
        return verdict === "consistent"
      })
      expect(isLinearizable && !isSequential).toBe(false)
      const keys = [...Map.groupBy(history, ({ operation }) => operation.key).values()]
      if (!isLinearizable && keys.every((own) => judge(store, own).verdict === "consistent")) nonLocal++
    }),
    reaching(3_000, { nonLocal: 1 }, () => ({ nonLocal })),
  )
})

it.each([{}, { time: 1 }, { versions: 2 }])(
  "agrees with brute force on timeouts, with staleness %o",
  async (staleness) => {
    let decidedByProgramOrder = 0
    const criterion = { consistency: "linearizable", ...staleness } as const
    await fc.assert(
      fc.property(histories(4), (history) => {
        const isLinearizable = bruteForce(subject, history, criterion)
        expect(judge(store, history, { staleness }).verdict).toBe(isLinearizable ? "consistent" : "inconsistent")
        const apart = history.map((one, at) => one.outcome._tag === "Ok" ? one : { ...one, process: `alone${at}` })
        if (!isLinearizable && bruteForce(subject, apart, criterion)) decidedByProgramOrder++
      }),
      reaching(1_500, { decidedByProgramOrder: 1 }, () => ({ decidedByProgramOrder })),
    )
  },
)

it.each([0, 1])(
  "sorting the versions of several keys agrees with brute force, with reads stale by %i",
  async (time) => {
    const seen = { found: 0, none: 0 }
    await fc.assert(
      fc.property(histories(2), (history) => {
        const inOrder = history.toSorted((one, other) => one.invoked - other.invoked)
        const { threadsOf } = criterionOf(store, inOrder, "linearizable", time)
        const threads = threadsOf(inOrder, new Set(history.filter(isCompleted)), undefined)
        fc.pre(readsFrom(store, threads.threads.flat()) !== undefined)
        const isFound = "order" in byVersionsInProgramOrder(store, threads, false, () => true)!
        expect(isFound).toBe(bruteForce(subject, history, { consistency: "linearizable", time }))
        seen[isFound ? "found" : "none"]++
      }),
      reaching(1_500, { found: 1, none: 1 }, () => seen),
    )
  },
)

const storeBuffering = [
  put("p", "x", 1, 0, 1),
  put("q", "y", 1, 0, 1),
  get("p", "y", null, 1, 2),
  get("q", "x", null, 1, 2),
]

it("explains store buffering by its four operations, without the other keys", () => {
  const verdict = judge(store, [...storeBuffering, put("p", "z", 1, 2, 3)])
  expect(verdict).toMatchObject({ part: undefined, operations: storeBuffering, core: storeBuffering })
  expect(explain(verdict)).toContain("No order of the operations explains")
})

it("counts no tied operation as explained when the joint search runs out of memory", () => {
  expect(judge(store, storeBuffering, { bytes: 1 })).toMatchObject({ verdict: "unknown", explained: 0 })
})

it("orders a batch across keys", () => {
  const batch = [put("p", "x", 1, 0, 9), { ...put("p", "y", 1, 0, 9), isContinued: true }]
  expect(judge(store, [...batch, get("q", "y", 1, 1, 2), get("r", "x", null, 3, 4)]).verdict).toBe("inconsistent")
  expect(judge(store, [...batch, get("q", "x", 1, 1, 2), get("r", "y", null, 3, 4)]).verdict).toBe("consistent")
})

slow("decides a history of many keys and processes in which most times are equal, in little memory", async () => {
  const values = new Map<string, number>()
  const history = (await fc.sample(fc.noBias(fc.nat(9_999)), { seed: 1, numRuns: 1_900 })).map((choice, index) => {
    const [process, key, time] = [`p${choice % 19}`, `k${choice % 20}`, Math.floor(index / 100)]
    if (choice < 5_000) return get(process, key, values.get(key) ?? null, time, time)
    values.set(key, index)
    return put(process, key, index, time, time)
  })
  expect(judge(store, history, { bytes: 2 ** 24 }).verdict).toBe("consistent")
  const byProcess = history.slice(0, 300).map((one, at) => ({ ...one, process: `p${at * at % 7}` }))
    .toSorted((one, other) => one.process.localeCompare(other.process))
  expect(judge(store, byProcess, { bytes: 2 ** 24 }).verdict).toBe("consistent")
  expect(judge(store, [...history, ...storeBuffering], { bytes: 2 ** 24 }).verdict).toBe("inconsistent")
})

slow("confirms a long history with a coarse clock that is listed by process", async () => {
  const values = new Map<string, number>()
  const history = (await fc.sample(fc.noBias(fc.nat(99)), { seed: 1, numRuns: 10_000 })).map((choice, index) => {
    const [process, key, time] = [`p${choice % 10}`, `k${Math.floor(choice / 10) % 5}`, Math.floor(index / 33)]
    if (choice < 50) return get(process, key, values.get(key) ?? null, time, time)
    values.set(key, index)
    return put(process, key, index, time, time)
  }).toSorted((one, other) => one.process.localeCompare(other.process))
  expect(judge(store, history, { bytes: 2 ** 22 }).verdict).toBe("consistent")
})

it.each([200, ...slowRows([Infinity])])(
  "confirms a history that is logged on completion, with %d events per tick",
  async (perTick) => {
    const values = new Map<string, number>()
    const pending = new Map<string, (at: number) => Recorded>()
    const history: Array<Recorded> = []
    // Each operation takes effect when it is invoked, so the order of the log is no linearization.
    for (const [index, choice] of (await fc.sample(fc.noBias(fc.nat(639)), { seed: 1, numRuns: 800 })).entries()) {
      const [process, key, now] = [`p${choice % 8}`, `k${Math.floor(choice / 8) % 10}`, Math.floor(index / perTick)]
      if (pending.has(process)) history.push(pending.get(process)!(now))
      const [written, read] = [Math.floor(choice / 80), values.get(key) ?? null]
      if (written < 4) values.set(key, written)
      pending.set(process, (at) => written < 4 ? put(process, key, written, now, at) : get(process, key, read, now, at))
    }
    history.push(...pending.values().map((completed) => completed(4)))
    expect(judge(store, history, { bytes: 2 ** 23 }).verdict).toBe("consistent")
  },
)
