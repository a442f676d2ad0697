/**
 * A known-answer test. With heartbeats every `period` ticks and a delay of at most `delay`, a live process is never
 * suspected if and only if the timeout exceeds `period + delay`. One heartbeat may arrive immediately and the next as
 * late as possible, and the events of one tick happen in any order.
 */
import { Effect, Schema } from "effect"
import { describe, expect, it } from "vitest"
import { check } from "../../../../model-check/check/check.ts"
import { type AnyModel, machine, named, system, unordered } from "../../../../src/index.ts"

const Alive = Schema.TaggedStruct("Alive", {})

const beating = machine({ messages: Alive, timers: ["beat"] })
const heart = (period: number) => {
  const beat = [beating.send("watcher", Alive.make({})), beating.setTimer("beat", period)]
  return beating.process({
    initial: {},
    start: (state) => beating.next(state, beat),
    timers: { beat: (state) => beating.next(state, beat) },
  })
}

const watching = machine({ volatile: { suspects: Schema.Boolean }, messages: Alive, timers: ["silence"] })
const watcher = (timeOut: number) => {
  const wait = watching.setTimer("silence", timeOut)
  return watching.process({
    initial: { suspects: false },
    start: (state) => watching.next(state, wait),
    receive: { Alive: () => watching.next({ suspects: false }, wait) },
    timers: { silence: () => watching.next({ suspects: true }) },
  })
}

const heartbeats = (period: number, delay: number, timeOut: number, mayCrash = false): AnyModel => {
  const { always, deadlockFree, model } = system({
    name: "heartbeats",
    processes: [named("heart", heart(period)), named("watcher", watcher(timeOut))],
    network: unordered({ delay: { min: 0, max: delay } }),
    faults: { crashStop: { total: mayCrash ? 1 : 0, of: ["heart"] } },
    clock: {},
  })
  return model({
    nobodyUpIsSuspected: always((s) => !s.state.watcher.suspects || s.status.heart !== "up"),
    // Timers keep changing the state forever, until the stopped process is suspected.
    whoIsDownIsSuspected: deadlockFree((s) => s.state.watcher.suspects && s.status.heart !== "up"),
  })
}

const verdict = (model: AnyModel): string => Effect.runSync(check(model)).verdict

describe("a live process is never suspected if and only if timeout > period + delay", () => {
  const tried = [1, 2, 3].flatMap((period) =>
    [1, 2, 3].flatMap((delay) =>
      Array.from({ length: period + delay + 2 }, (_, wait) => [period, delay, wait + 1] as const)
    )
  )

  it.each(tried)("period %i, delay %i, timeout %i", (period, delay, timeOut) => {
    expect(verdict(heartbeats(period, delay, timeOut))).toBe(timeOut > period + delay ? "holds" : "violated")
  })
})

it("a process is eventually suspected after it stops, and never before", () => {
  expect(verdict(heartbeats(2, 1, 4, true))).toBe("holds")
})
