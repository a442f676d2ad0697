import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  type HistoryEvent,
  judge,
  mutex,
  OnlineJudge,
  operationsOf,
  type RecordedOperation,
} from "../../../../model-check/oracle/index.ts"
import { register, type RegisterOperation, type RegisterResult } from "../../../../src/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow, slowRows } from "../../../support/slow.ts"
import { randomHistory, subjects } from "./random-history.ts"

/** The events of a history, in real-time order. */
const eventsOf = (history: ReadonlyArray<RecordedOperation>): ReadonlyArray<HistoryEvent> =>
  history.flatMap(({ invoked, operation, outcome, process }) => [
    { at: invoked, event: { process, _tag: "Invoked" as const, operation } },
    // An indeterminate outcome is reported immediately.
    { at: outcome._tag === "Unknown" ? invoked + 0.5 : outcome.at, event: { process, ...outcome } },
  ]).toSorted((one, other) => one.at - other.at).map(({ event }) => event)

describe("OnlineJudge", () => {
  it.each(slowRows(subjects))("agrees with the offline check on every prefix: $name", async (subject) => {
    let [yes, no] = [0, 0]
    await fc.assert(
      fc.property(randomHistory(subject), (history) => {
        const events = eventsOf(history)
        const online = new OnlineJudge(subject.object)
        for (const [index, event] of events.entries()) {
          const { verdict } = online.record(event)
          const expected = judge(subject.object, operationsOf(events.slice(0, index + 1))).verdict
          if (expected === "inconsistent") no++
          else yes++
          expect(verdict).toBe(expected)
          if (expected === "inconsistent") return
        }
      }),
      reaching(150, { yes: 10, no: 10 }, () => ({ yes, no })),
    )
  })

  slow("needs no more memory for a long history than for a short one", () => {
    const online = new OnlineJudge<RegisterOperation, RegisterResult>(register(0), { maxCandidates: 50 })
    for (let value = 0; value < 20_000; value++) {
      online.record({ process: "a", _tag: "Invoked", operation: { _tag: "Write", value } })
      online.record({ process: "b", _tag: "Invoked", operation: { _tag: "Read" } })
      online.record({ process: "a", _tag: "Ok", result: { _tag: "WriteOk" } })
      online.record({ process: "b", _tag: "Ok", result: { _tag: "ReadOk", value } })
    }
    online.record({ process: "b", _tag: "Invoked", operation: { _tag: "Read" } })
    const response = { process: "b", _tag: "Ok", result: { _tag: "ReadOk", value: 5 } } as const
    expect(online.record(response)).toMatchObject({ verdict: "inconsistent", process: "b", result: response.result })
  })

  it("returns unknown if the number of configurations exceeds the limit", () => {
    const online = new OnlineJudge<RegisterOperation, RegisterResult>(register(0), { maxCandidates: 10 })
    for (let value = 0; value < 10; value++) {
      online.record({ process: `p${value}`, _tag: "Invoked", operation: { _tag: "Write", value } })
    }
    expect(online.record({ process: "p0", _tag: "Ok", result: { _tag: "WriteOk" } })).toEqual({
      verdict: "unknown",
      reached: "memory",
    })
  })

  it("rejects a response without an invocation", () => {
    expect(() => new OnlineJudge(mutex()).record({ process: "a", _tag: "Ok", result: { _tag: "LockOk" } })).toThrow(
      "event 0: a gets the outcome Ok, but has no pending operation",
    )
  })
})
