import { expect, it, onTestFinished, vi } from "vitest"
import { Oracle } from "../../../../model-check/oracle/traces/oracle.ts"
import type { TraceEvent } from "../../../../model-check/oracle/traces/trace-event.ts"
import { unordered } from "../../../../src/index.ts"
import { pessimisticLock } from "../../../../src/lock/index.ts"

const lock = pessimisticLock({
  clients: 1,
  lease: { term: 20, lease: 30 },
  requests: "unbounded",
  extensions: "unbounded",
  network: unordered({ loss: "unbounded" }),
  clock: { late: 1 },
}).model()

const start = ["server", "c1"].map((process) => ({ action: "begin", parameters: { process }, ticks: 0 }))
const observations = (length: number) => Array.from({ length }, () => ({ state: { status: { c1: "up" } } }))
const wrong = { action: "timeout", parameters: { timer: { process: "server", timer: "expire" } }, ticks: 0 }

it.each(["judge", "recordAll"] as const)(
  "%s has one time limit per trace, for the settings of all releases",
  (method) => {
    // Each reading advances this clock, so an event takes a millisecond.
    let now = 0
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now++)
    onTestFinished(() => clock.mockRestore())
    const oracle = new Oracle(lock, { milliseconds: 200 })
    const verdictOf = (...events: ReadonlyArray<TraceEvent>) => {
      if (method === "recordAll") oracle.begin()
      now = 0
      const { verdict } = oracle[method]([...start, ...events])
      expect(now).toBeLessThan(250)
      return verdict
    }
    expect(verdictOf(...observations(300))).toBe("unknown")
    expect(verdictOf(...observations(150), wrong)).toBe("unknown")
    expect(verdictOf(...observations(150))).toBe("consistent")
    expect(verdictOf(wrong)).toBe("inconsistent")
  },
)
