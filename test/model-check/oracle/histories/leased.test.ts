import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import { criterionOf } from "../../../../model-check/oracle/histories/consistency.ts"
import { twoHolders } from "../../../../model-check/oracle/histories/deciders/two-holders.ts"
import { timesOf } from "../../../../model-check/oracle/histories/recorded-times.ts"
import {
  consensus,
  explain,
  fencedLock,
  HistoryRecorder,
  independentObjects,
  judge,
  leased,
  mutex,
  OnlineJudge,
  operationsOf,
  recorded,
  type RecordedOperation,
} from "../../../../model-check/oracle/index.ts"
import { reaching } from "../../../support/reaching.ts"
import { slow } from "../../../support/slow.ts"

type History = ReadonlyArray<RecordedOperation<any, any>>

const LEASE = 3
const byTime = leased(mutex(), { milliseconds: LEASE, unit: "milliseconds" })

/** An operation with these invocation and response times. Without `at`, it is indeterminate. */
const call = (owner: string, _tag: string, invoked: number, at = Infinity, output: object = {}, process = owner) => ({
  process,
  operation: { _tag, owner },
  invoked,
  outcome: at === Infinity
    ? { _tag: "Unknown" as const }
    : { _tag: "Ok" as const, result: { _tag: `${_tag}Ok`, ...output }, at },
})

const verdict = (history: History, object: any = byTime) => judge(object, history).verdict

/**
 * A brute-force checker: at each tick, an operation takes effect, the lease expires, or time advances.
 *
 * @param known - the operations that must take effect with their recorded results. The others are optional, with any
 * result.
 */
const isExplained = (history: History, known: ReadonlySet<unknown> = new Set(history)): boolean => {
  const completedAt = ({ outcome }: RecordedOperation) => outcome._tag === "Ok" ? outcome.at : Infinity
  const last = Math.max(...history.flatMap((one) => [one.invoked, completedAt(one)]).filter((time) => time < Infinity))
  const mustBe = (one: RecordedOperation) => known.has(one) && one.outcome._tag === "Ok"
  const go = (now: number, owner: string | null, since: number, left: History): boolean => {
    if (!left.some(mustBe)) return true
    if (now > last || left.some((one) => mustBe(one) && completedAt(one) < now)) return false
    return left.some((one) => {
      if (one.invoked > now || completedAt(one) < now) return false
      const { operation: { _tag, owner: who }, outcome } = one
      const output = outcome._tag === "Ok" && mustBe(one) ? Object.values(outcome.result)[1] : undefined
      const isDone = _tag === "Unlock" || _tag === "Extend" ? owner === who : owner === null
      if (_tag === "Lock" ? !isDone : output !== undefined && output !== isDone) return false
      const others = left.filter((other) => other !== one)
      if (!isDone) return go(now, owner, since, others)
      return _tag === "Unlock" ? go(now, null, 0, others) : go(now, who, now, others)
    }) || (owner !== null && now >= since + LEASE && go(now, null, 0, left)) || go(now + 1, owner, since, left)
  }
  return go(0, null, 0, history)
}

/** Operations of a few owners, each of which mostly unlocks what it has locked. */
const histories = fc.array(
  fc.array(
    fc.record({
      what: fc.constantFrom("Lock", "Lock", "Lock", "TryLock", "Extend"),
      isRefused: fc.nat(5).map((chance) => chance === 0),
      isSaid: fc.boolean(),
      isAnswered: fc.nat(7).map((chance) => chance > 0),
      pause: fc.integer({ min: 1, max: 3 }),
      lasts: fc.nat(3),
    }),
    { maxLength: 3 },
  ),
  { minLength: 2, maxLength: 3 },
).map((owners): History =>
  owners.flatMap((all, place) => {
    let [time, isHeld] = [0, false]
    return all.map(({ isAnswered, isRefused, isSaid, lasts, pause, what }) => {
      const _tag = isHeld && what !== "Extend" ? "Unlock" : what
      if (!isRefused || _tag === "Lock") isHeld = _tag !== "Unlock"
      const field = { Lock: undefined, TryLock: "locked", Unlock: "unlocked", Extend: "extended" }[_tag]
      const output = field === undefined || (!isSaid && _tag !== "TryLock") ? {} : { [field]: !isRefused }
      const invoked = time + pause
      time = invoked + lasts
      return call(`o${place}`, _tag, invoked, isAnswered ? time : Infinity, output)
    })
  })
)

/** The same history with logical event times, and the clock readings in `milliseconds`. */
const inOrder = (history: History): History => {
  const events = history.flatMap(({ invoked, outcome }, index) => [
    { index, time: invoked, isAnswer: false },
    ...(outcome._tag === "Ok" ? [{ index, time: outcome.at, isAnswer: true }] : []),
  ]).toSorted((one, other) => one.time - other.time || Number(one.isAnswer) - Number(other.isAnswer))
  const place = (index: number, isAnswer: boolean) =>
    events.findIndex((event) => event.index === index && event.isAnswer === isAnswer)
  return history.map((one, index) => ({
    ...one,
    process: `${one.process} ${index}`,
    invoked: place(index, false),
    outcome: one.outcome._tag === "Ok" ? { ...one.outcome, at: place(index, true) } : one.outcome,
    milliseconds: { invoked: one.invoked, ...(one.outcome._tag === "Ok" && { at: one.outcome.at }) },
  }))
}

/** Whether `twoHolders` finds overlapping holders. */
const hasTwoHolders = (history: History, object: any, times?: ReturnType<typeof timesOf>): boolean => {
  const inOrder = history.toSorted((one, other) => one.invoked - other.invoked)
  return twoHolders(criterionOf(object, inOrder, "linearizable", 0, times), inOrder) !== undefined
}

describe("leased", () => {
  it("reports overlapping holders only in inconsistent histories", async () => {
    let [two, wrong] = [0, 0]
    await fc.assert(
      fc.property(histories, (history) => {
        const others = history.filter(({ operation }) => operation._tag !== "Extend")
        const [byLease, byLock] = [!isExplained(history), verdict(others, mutex()) === "inconsistent"]
        const [inLease, inLock] = [
          hasTwoHolders(history, byTime, timesOf(history, "milliseconds")),
          hasTwoHolders(others, mutex()),
        ]
        expect({ byLease, byLock }).toEqual({ byLease: byLease || inLease, byLock: byLock || inLock })
        two += Number(inLease) + Number(inLock)
        wrong += Number(byLease) + Number(byLock)
      }),
      reaching(300, { oftenReported: 1 }, () => ({ oftenReported: two > wrong / 4 })),
    )
  })

  it("reports no overlap if an owner unlocked before locking again", () => {
    const history = [
      call("a", "Lock", 2, 4),
      call("b", "Lock", 2, 2),
      call("b", "Unlock", 3, 4, { unlocked: true }),
      call("b", "Lock", 7, 8),
    ]
    expect(isExplained(history)).toBe(true)
    expect(hasTwoHolders(history, byTime, timesOf(history, "milliseconds"))).toBe(false)
  })

  it("agrees with brute force over all points in time", async () => {
    let [yes, no, ended] = [0, 0, 0]
    await fc.assert(
      fc.property(histories, (history) => {
        const expected = isExplained(history)
        const found = judge(byTime, history)
        if (expected) yes++
        else no++
        const others = history.filter(({ operation }) => operation._tag !== "Extend")
        if (expected && verdict(others, mutex()) === "inconsistent") ended++
        // The core must conflict whatever the other results were.
        const core = new Set(found.verdict === "inconsistent" ? found.core : history)
        expect(isExplained(history, core)).toBe(expected)
        expect(found.verdict).toBe(expected ? "consistent" : "inconsistent")
        expect(verdict(inOrder(history), leased(mutex(), { milliseconds: LEASE }))).toBe(found.verdict)
      }),
      reaching(500, { yes: 50, no: 50, ended: 25 }, () => ({ yes, no, ended })),
    )
  })

  it("gives each owner the whole lease, however long it has waited", () => {
    const waited = [call("a", "Lock", 0, 1), call("b", "Lock", 0, 11), call("c", "Lock", 0, 12)]
    expect(verdict([...waited, call("a", "Unlock", 10, 11, { unlocked: true })])).toBe("inconsistent")
    expect(
      verdict([...waited.slice(0, 2), call("c", "Lock", 0, 13), call("a", "Unlock", 10, 11, { unlocked: true })]),
    ).toBe("consistent")
  })

  it("lets an owner keep an expired lock until another owner takes it", () => {
    const late = [call("a", "Lock", 0, 1), call("a", "Unlock", 20, 21, { unlocked: true })]
    expect(verdict(late)).toBe("consistent")
    expect(verdict([...late, call("b", "Lock", 10, 11)])).toBe("inconsistent")
    const lateUnlock = (
      output: object,
    ) => [call("a", "Lock", 0, 1), call("b", "Lock", 10, 11), call("a", "Unlock", 12, 13, output)]
    expect(verdict(lateUnlock({ unlocked: false }))).toBe("consistent")
    expect(verdict(lateUnlock({}))).toBe("consistent")
    // Owner a has deleted b's lock.
    expect(verdict([...lateUnlock({}), call("c", "Lock", 12, 12)])).toBe("inconsistent")
  })

  it("expires the lease of an indeterminate acquisition", () => {
    expect(verdict([call("a", "Lock", 0), call("b", "Lock", 0, 1), call("c", "Lock", 0, 7)])).toBe("consistent")
    expect(verdict([call("b", "Lock", 0, 1), call("c", "Lock", 0, 2)])).toBe("inconsistent")
  })

  it("accepts times in any unit, and ordered events with clock readings", () => {
    const times = (unit: "seconds" | "nanoseconds", factor: number) =>
      [199, 200].map((at) =>
        verdict(
          [
            call("a", "Lock", 0.7 * factor, 0.701 * factor),
            call("b", "Lock", 0.75 * factor, (0.7 + at / 1_000) * factor),
          ],
          leased(mutex(), { milliseconds: 200, unit }),
        )
      )
    expect(times("seconds", 1)).toEqual(["inconsistent", "consistent"])
    expect(times("nanoseconds", 1e9)).toEqual(["inconsistent", "consistent"])
    let now = 0
    const history = new HistoryRecorder({ clock: () => now })
    const lock = (owner: string) => {
      history.record({ process: owner, _tag: "Invoked", operation: { _tag: "Lock", owner } })
      history.record({ process: owner, _tag: "Ok", result: { _tag: "LockOk" } })
    }
    lock("a")
    now = 2
    lock("b")
    expect(verdict(history.operations, leased(mutex(), { milliseconds: 2 }))).toBe("consistent")
    expect(verdict(history.operations, leased(mutex(), { milliseconds: 2.5 }))).toBe("inconsistent")
  })

  it("tolerates a delay between reading the clock and logging the event", () => {
    const note = (owner: string, invoked: number, at: number, milliseconds: { invoked: number; at: number }) => ({
      ...call(owner, "Lock", invoked, at),
      milliseconds,
    })
    // In log order a completes before b, but by the clock b completes before a starts.
    const history = [note("a", 0, 1, { invoked: 50, at: 51 }), note("b", 2, 3, { invoked: 5, at: 6 })]
    expect(verdict(history, leased(mutex(), { milliseconds: 1 }))).toBe("inconsistent")
    expect(
      verdict([history[0] as never, note("b", 2, 3, { invoked: 5, at: 51 })], leased(mutex(), { milliseconds: 1 })),
    ).toBe("consistent")
  })

  it("requires increasing fencing tokens after a lease expires", () => {
    const lease = leased(fencedLock(), { milliseconds: LEASE, unit: "milliseconds" })
    const tokens = (token: number) => [call("a", "Lock", 0, 1, { token: 7 }), call("b", "Lock", 4, 5, { token })]
    expect(verdict(tokens(8), lease)).toBe("consistent")
    expect(verdict(tokens(7), lease)).toBe("inconsistent")
  })

  it("composes with independentObjects", () => {
    const on = (object: string, one: ReturnType<typeof call>) => ({ ...one, operation: { ...one.operation, object } })
    const locks = independentObjects(byTime)
    expect(verdict([on("x", call("a", "Lock", 0, 1)), on("y", call("b", "Lock", 0, 1))], locks)).toBe("consistent")
    expect(verdict([on("x", call("a", "Lock", 0, 1)), on("x", call("b", "Lock", 0, 1))], locks)).toBe("inconsistent")
  })

  it("is recorded with its times", async () => {
    const system = recorded(leased(mutex(), { milliseconds: 60_000 }), {
      Lock: () => ({ _tag: "LockOk" }),
      Extend: () => ({ _tag: "ExtendOk" }),
    })
    await system.call("a", { _tag: "Lock", owner: "a" })
    await system.call("a", { _tag: "Extend", owner: "a" })
    expect(judge(system.object, system.operations).verdict).toBe("consistent")
    await system.call("b", { _tag: "Lock", owner: "b" })
    expect(judge(system.object, system.operations).verdict).toBe("inconsistent")
  })

  slow("finds overlapping holders in a long history, even if both waited a whole lease", () => {
    const turn = (owner: string, at: number) => [
      call(owner, "Lock", at, at + 1),
      call(owner, "Unlock", at + 2, at + 2),
    ]
    const turns = Array.from({ length: 500 }, (_, index) => turn(`o${index % 3}`, 3 * index)).flat()
    const two = [
      call("o0", "Lock", 1_500, 1_501),
      call("o1", "Lock", 1_501, 1_504),
      call("o2", "Lock", 1_501, 1_505),
    ]
    const found = judge<any, any>(byTime, [...turns, ...two])
    expect(found).toMatchObject({
      verdict: "inconsistent",
      core: two,
      held: { by: { process: "o1" }, recorded: { process: "o2" } },
    })
    expect(verdict([...turns, ...two.slice(0, 2), call("o2", "Lock", 1_501, 1_506)])).toBe("consistent")
    const alone = judge<any, any>(mutex(), [...turns, ...two.slice(0, 2)])
    expect(alone).toMatchObject({ verdict: "inconsistent", core: two.slice(0, 2) })
  })

  it("reports the holder, its acquisition and how long it held the lock", () => {
    const others = [call("c", "Lock", 20, 21), call("c", "Unlock", 22, 23, { unlocked: true })]
    const history: History = [call("a", "Lock", 0, 1), call("b", "Lock", 1, 2), ...others]
    const output = explain(judge(byTime, history), ({ invoked }) => ` (at ${invoked})`)
    expect(output).toContain(`b  Lock "b" → ok (at 1), but a held the lock, for at most 2 ms: Lock "a" → ok (at 0)`)
    expect(explain(judge<any, any>(mutex(), history))).toContain(
      `b  Lock "b" → ok, but a held the lock: Lock "a" → ok\n`,
    )
    // The lock was free.
    const free = explain(judge<any, any>(mutex(), [call("a", "TryLock", 0, 1, { locked: false })]))
    expect(free).not.toContain("held the lock")
  })

  it("rejects invalid lease definitions, and histories without clock times", () => {
    expect(() => leased(consensus() as any, { milliseconds: 1 })).toThrow(
      "only an exclusive lock can be leased",
    )
    expect(() => leased(byTime, { milliseconds: 1 })).toThrow("already leased")
    expect(() => leased(mutex(), { milliseconds: 0 })).toThrow("the duration of a lease is 0 milliseconds")
    expect(() => leased(mutex(), { seconds: 1 } as any)).toThrow(
      "unknown key seconds in a lease; expected one of: milliseconds, unit",
    )
    expect(() => leased(mutex(), { milliseconds: 1, unit: "ms" as any })).toThrow(`unknown unit of time "ms"`)
    const history: History = [call("a", "Lock", 0, 1)]
    expect(() => judge(leased(mutex(), { milliseconds: 1 }), history)).toThrow(
      "operation 0: the object is timed",
    )
    const events = operationsOf([{ process: "a", _tag: "Invoked", operation: { _tag: "Lock", owner: "a" } }])
    expect(() => verdict(events)).toThrow(/record the `milliseconds` of each event.* --order time/)
    expect(() => new OnlineJudge(byTime)).toThrow("cannot be checked online")
    expect(() => judge(byTime, history, { consistency: "sequential" })).toThrow("check it as linearizable")
  })
})
