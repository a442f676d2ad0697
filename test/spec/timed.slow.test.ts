import { Schema } from "effect"
import * as fc from "fast-check"
import { expect, it } from "vitest"
import { pessimisticLockExclusionProof } from "../../spec/lock/pessimistic-lock/exclusion-proof.ts"
import { deadlineProof } from "../../spec/service/deadline-proof.ts"
import { timed } from "../../spec/timed.ts"
import { machine, react, recovered, unordered } from "../../src/index.ts"
import { minLease, pessimisticLock } from "../../src/lock/index.ts"
import { callsWithDeadline } from "../../src/service/index.ts"
import type { Event } from "../../src/system/process/process.ts"
import { instantiate } from "../../src/system/proof/instance.ts"
import type { ProofSystem } from "../../src/system/proof/language.ts"
import { choices } from "../model-check/proof/random-protocol.ts"
import { deployedRun, type DeployedStep } from "../support/deployed-run.ts"
import { reaching } from "../support/reaching.ts"
import { text } from "../support/system-simulator.ts"

const input = (name: string, args = {}): Event => ({ _tag: "Input", input: name, args })

const weightOf = ({ action, before, process }: DeployedStep): number => {
  // The proof excludes a paused holder.
  if (action === "pause") return before.state[process!]["phase"] === "holding" ? 0 : 2
  return action === "deliver" ? 24 : /tick|timeout|acquire|extend$/.test(action) ? 6 : 1
}

/** The timed processes of a proof, ready to follow a deployed run. */
const following = (system: ProofSystem) => {
  const adapted = new Map(system.processes.map(({ name, process }) => [name, process]))
  const states = new Map(Array.from(adapted, ([name, { start }]) => [name, start.state]))
  /** The latest stamp of each message. */
  const stamps = new Map<string, number>()
  /** The adapter may refuse no tick and no timeout, and defer no message. */
  const take = (name: string, event: Event, from?: string): void => {
    const process = adapted.get(name)!
    if (event._tag === "Restart") states.set(name, recovered(process, states.get(name)))
    const reaction = react(name, process, states.get(name), event, { now: 0, from })
    const isOwn = event._tag === "Input" && ["tick", "timeout"].includes(event.input)
    expect(isOwn ? ["Next"] : ["Next", "Ignored"]).toContain(reaction._tag)
    if (reaction._tag !== "Next") return
    states.set(name, reaction.state)
    for (const { message: { sentAt, ...message }, to } of reaction.commands as any) {
      stamps.set(text([name, to, message]), sentAt)
    }
  }
  return { adapted, stamps, states, take }
}

it("the timed processes take every step of the deployed lock, with the margin that minLease leaves", async () => {
  const seen = { extended: 0, expired: 0, lateGrant: 0, restartWithOwner: 0 }
  const clocks = fc.constantFrom({}, { late: 1 }, { rate: { min: 1, max: 2 }, late: 1 })
  const agrees = fc.property(choices, clocks, fc.integer({ min: 1, max: 3 }), (pick, clock, term) => {
    const lease = minLease(term, clock)
    const { definition } = pessimisticLock({
      clients: 2,
      lease: { term, lease },
      requests: "unbounded",
      extensions: "unbounded",
      network: unordered({ loss: 2, duplication: 3 }),
      clock,
      faults: { crashRecovery: 3, pause: 3 },
    })
    const { system } = instantiate(pessimisticLockExclusionProof.define, { term, margin: lease - term - 1, excess: 1 })
    const { adapted, stamps, states, take } = following(system)

    for (const { action, after, before, event, from, process: name } of deployedRun(definition, pick, 120, weightOf)) {
      const now = (s: typeof before, process: string) => s.clock + s.offset[process]
      for (let time = now(before, "server"); time < now(after, "server"); time++) {
        for (const process of adapted.keys()) take(process, input("tick"))
      }
      if (name !== undefined && event !== undefined) {
        for (const { at, timer } of before.timers.filter(({ process }) => process === name)) {
          if (states.get(name).isDue[timer] !== now(before, name) >= at!) take(name, input("drift", { timer }))
        }
        if (event._tag === "Timer") take(name, input("timeout", { timer: event.timer }))
        else if (event._tag !== "Message") take(name, event)
        else {
          const message = { ...event.message, sentAt: stamps.get(text([from, name, event.message])) }
          take(name, { ...event, message }, from)
          const [old, phase] = [before, after].map(({ state }) => state[name]["phase"])
          seen.extended += Number(message._tag === "Extended" && phase === "holding")
          seen.lateGrant += Number(
            action === "deliver" && message._tag === "Granted" && old === "waiting" && phase === "idle",
          )
        }
        seen.expired += Number(event._tag === "Timer" && before.state[name]["phase"] === "holding")
        seen.restartWithOwner += Number(event._tag === "Restart" && typeof before.state[name]["owner"] === "string")
      }
      // In a proof, a crash and the restart are one step. A client takes it at the crash, so that its time can pass.
      if (/crash$/i.test(action) && name !== "server") take(name!, { _tag: "Restart" })

      for (const [process, { ends, isDue: _, time: __, ...own }] of states) {
        if (after.status[process] === "down") continue
        expect(own).toEqual(after.state[process])
        expect(Object.keys(ends).filter((timer) => ends[timer] !== null))
          .toEqual(after.timers.filter((timer) => timer.process === process).map(({ timer }) => timer).toSorted())
      }
      expect(after.flying.filter(({ from, message, to }) => !stamps.has(text([from, to, message])))).toEqual([])
    }
  })
  await fc.assert(agrees, reaching(200, { extended: 40, expired: 40, lateGrant: 4, restartWithOwner: 8 }, () => seen))
})

it("the timed processes take every step of a deployed chain of calls with a deadline", async () => {
  const seen = { forwarded: 0, expired: 0, slowest: 0 }
  const agrees = fc.property(choices, fc.constantFrom(1, 2), fc.nat(2), (pick, maxDelay, spare) => {
    const timeouts = [3, 1].map((hops) => hops * (maxDelay + 1) + spare)
    const network = unordered({ delay: { min: 0, max: maxDelay } })
    const { definition } = callsWithDeadline({ timeouts, network, horizon: 20 })
    const { system } = instantiate(deadlineProof.define, {
      c: 1,
      maxDelay,
      excess: 0,
      "timeout shift": { c1: spare },
      "next timeout": { s1: timeouts[1], s2: 1 },
      "clock offset": { s1: 0, s2: 0 },
    })
    const { stamps, states, take } = following(system)
    for (const { after, before, event, from, process: name } of deployedRun(definition, pick, 30, () => 1)) {
      for (let time = before.clock; time < after.clock; time++) {
        for (const process of states.keys()) take(process, input("tick"))
      }
      if (event?._tag === "Message") {
        const message = { ...event.message, sentAt: stamps.get(text([from, name, event.message]))! }
        take(name!, { ...event, message }, from)
        seen.forwarded += Number(name === "s2")
        seen.slowest += Number(message.sentAt + maxDelay === before.clock)
      } else if (event !== undefined) {
        take(name!, event._tag === "Timer" ? input("timeout", { timer: event.timer }) : event)
      }
      seen.expired += Number(event?._tag === "Timer")
      for (const [process, { time: _, timers, ...own }] of states) {
        expect(own).toEqual(after.state[process])
        expect(timers).toEqual(
          after.timers.filter((one) => one.process === process).map(({ at, timer }) => ({ timer, end: at })),
        )
      }
    }
  })
  await fc.assert(agrees, reaching(200, { forwarded: 20, expired: 10, slowest: 20 }, () => seen))
})

const { input: declareInput, next, process, setTimer } = machine({
  durable: { n: Schema.Int },
  messages: Schema.Never,
  timers: ["t"],
})

it("timed passes the arguments of inputs on", () => {
  const set = declareInput({ n: [1, 2] }, (_, { n }) => next({ n }))
  const adapted = timed(process({ initial: { n: 0 }, inputs: { set }, timers: { t: (s) => next(s) } }), Schema.Never)
  expect(react("p", adapted, adapted.start.state, input("set", { n: 2 }), { now: 0 })).toMatchObject({
    state: { n: 2 },
  })
})

it("timed rejects a process that starts with a command", () => {
  const inner = process({ initial: { n: 0 }, start: (s) => next(s, setTimer("t")), timers: { t: (s) => next(s) } })
  expect(() => timed(inner, Schema.Never)).toThrow("timed supports neither commands at the start nor unforced fields")
})
