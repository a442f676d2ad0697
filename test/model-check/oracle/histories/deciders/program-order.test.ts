import * as fc from "fast-check"
import { expect, it } from "vitest"
import { judge, type RecordedOperation } from "../../../../../model-check/oracle/index.ts"
import { queue } from "../../../../../src/history/objects/queue.ts"
import { register } from "../../../../../src/index.ts"
import { reaching } from "../../../../support/reaching.ts"
import { bruteForce, randomHistory, subjects, wildHistory } from "../random-history.ts"

const completed = (process: string, operation: object, result: object, invoked: number, at: number) =>
  ({ process, operation, invoked, outcome: { _tag: "Ok", result, at } }) as RecordedOperation<any, any>

it.each([["a", "inconsistent"], ["b", "consistent"]])(
  "a stale read by %s, invoked just as a's write returns, is %s",
  (reader, verdict) => {
    const history = [
      completed("a", { _tag: "Write", value: 1 }, { _tag: "WriteOk" }, 0, 1),
      completed(reader, { _tag: "Read" }, { _tag: "ReadOk", value: 0 }, 1, 2),
    ]
    expect(judge(register(0), history).verdict).toBe(verdict)
  },
)

/** The history as a clock with this resolution records it. */
const coarse = (history: ReadonlyArray<RecordedOperation<any, any>>, resolution: number) =>
  history.map(({ invoked, outcome, ...rest }) => ({
    ...rest,
    invoked: Math.floor(invoked / resolution),
    outcome: outcome._tag === "Unknown" ? outcome : { ...outcome, at: Math.floor(outcome.at / resolution) },
  }))

it.each(subjects.filter(({ name }) => ["register", "keyValueStore", "queue", "mutex", "growOnlySet"].includes(name)))(
  "agrees with brute force on histories of a $name with a coarse clock",
  async (subject) => {
    let decidedByProgramOrder = 0
    const histories = fc.oneof(randomHistory(subject), wildHistory(subject))
    await fc.assert(
      fc.property(histories, fc.integer({ min: 2, max: 12 }), (exact, resolution) => {
        const history = coarse(exact, resolution)
        const isLinearizable = bruteForce(subject, history, { consistency: "linearizable" })
        expect(judge(subject.object, history).verdict).toBe(isLinearizable ? "consistent" : "inconsistent")
        const apart = history.map((recorded, index) => ({ ...recorded, process: `p${index}` }))
        if (isLinearizable !== bruteForce(subject, apart, { consistency: "linearizable" })) decidedByProgramOrder++
      }),
      reaching(1_000, { decidedByProgramOrder: 1 }, () => ({ decidedByProgramOrder })),
    )
  },
)

it("confirms a long history of a queue without the general search, although most of its times are equal", async () => {
  const choices = await fc.sample(fc.noBias(fc.nat(999)), { seed: 1, numRuns: 3_000 })
  const [history, values] = [[] as Array<any>, [] as Array<number>]
  const pending = new Map<string, { recorded: any; result?: object }>()
  for (const [time, choice] of choices.entries()) {
    const process = `p${choice % 20}`
    const own = pending.get(process)
    if (own === undefined) {
      const operation = choice < 500 ? { _tag: "Enqueue", value: time } : { _tag: "Dequeue" }
      history.push({ process, operation, invoked: time })
      pending.set(process, { recorded: history.at(-1) })
    } else if (own.result !== undefined) {
      own.recorded.outcome = { _tag: "Ok", result: own.result, at: time }
      pending.delete(process)
    } else if (own.recorded.operation._tag === "Enqueue") {
      values.push(own.recorded.operation.value)
      own.result = { _tag: "EnqueueOk" }
    } else own.result = values.length > 0 ? { _tag: "DequeueOk", value: values.shift() } : { _tag: "Empty" }
  }
  for (const { recorded, result } of pending.values()) {
    recorded.outcome = result === undefined ? { _tag: "Failed", at: 3_000 } : { _tag: "Ok", result, at: 3_000 }
  }
  expect(judge(queue(), coarse(history, 200), { bytes: 2 ** 16 }).verdict).toBe("consistent")
})
