/**
 * The memo of reactions in a search with `reduce`.
 */
import { Effect, Schema } from "effect"
import { expect, it } from "vitest"
import { check } from "../../../../../model-check/check/check.ts"
import { HandlerCache } from "../../../../../model-check/engine/memo/handler-cache.ts"
import { Memory } from "../../../../../model-check/engine/memory.ts"
import { snapshot } from "../../../../../model-check/engine/state/snapshot.ts"
import { ignore, machine, named, range, system, unordered } from "../../../../../src/index.ts"
import { lendHandlerMemo } from "../../../../../src/model/reduction/handler-memo.ts"
import { orderIndependent } from "../../../../../src/model/reduction/order-independent.ts"
import { memoizedReaction } from "../../../../../src/system/compile/memoized-reaction.ts"
import type { Context } from "../../../../../src/system/process/process.ts"

const Ballot = Schema.TaggedStruct("Ballot", { n: Schema.Int })
const { next, process, send } = machine({ durable: { n: Schema.Int }, messages: Ballot })

type Handler = (state: { readonly n: number }, message: { readonly n: number }, context: Context) => any

const adopt: Handler = (own, { n }) => n > own.n ? next({ n }) : ignore

/** p sends twelve ballots to a, which may crash. */
const ballots = (handler: Handler) => {
  const p = process({
    initial: { n: 0 },
    start: (state) => next(state, range(1, 12).map((n) => send("a", Ballot.make({ n })))),
  })
  const a = process({ initial: { n: 0 }, receive: { Ballot: handler } })
  const faults = { crashRecovery: { total: 1, of: ["a"] } }
  return system({ name: "ballots", processes: [named("p", p), named("a", a)], network: unordered(), faults }).model()
}

/** Delivers one ballot twice under one memo, with the clock at 0 and then at 1. */
const deliverTwice = (handler: Handler) => {
  const a: any = process({ initial: { n: 0 }, receive: { Ballot: handler } })
  const [state, message] = [snapshot({ n: 0 }), snapshot(Ballot.make({ n: 1 }))]
  const outer = lendHandlerMemo(new HandlerCache(new Memory()))
  try {
    return [0, 1].map((now) => {
      const discarded: Array<string> = []
      const context = { now, isDue: () => now > 0, from: "p" }
      return { ...memoizedReaction("a", a, state, { _tag: "Message", message }, context, discarded), discarded }
    })
  } finally {
    lendHandlerMemo(outer)
  }
}

it("runs a handler once per local state and message, apart from the audits", () => {
  const calls = new Map<string, number>()
  const counting: Handler = (own, message, context) => {
    const key = `${own.n} ${message.n}`
    calls.set(key, 1 + (calls.get(key) ?? 0))
    return adopt(own, message, context)
  }
  expect(Effect.runSync(check(orderIndependent(ballots(counting)), { reduce: true })).verdict).toBe("holds")
  expect([...calls.values()].filter((count) => count === 1).length).toBeGreaterThan(calls.size / 2)
})

it("reports a handler whose second call returns something else", () => {
  const seen = new Set<string>()
  const fickle: Handler = (own, message, context) =>
    seen.size < seen.add(`${own.n} ${message.n}`).size ? adopt(own, message, context) : ignore
  expect(Effect.runSync(Effect.flip(check(ballots(fickle), { reduce: true }))).reason._tag).toBe("ImpureFunction")
})

it.each<[string, Handler]>([
  ["now", (_, __, { now }) => next({ n: now })],
  ["isDue", (_, __, { isDue }) => next({ n: Number(isDue!("t")) })],
])("does not memoise a reaction that depends on %s", (_, handler) => {
  expect(deliverTwice(handler)).toMatchObject([{ state: { n: 0 } }, { state: { n: 1 } }])
})

it("does not memoise a reaction that discards a command", () => {
  const forgetful: Handler = (own) => (send("p", Ballot.make({ n: 0 })), next(own))
  expect(deliverTwice(forgetful).map(({ discarded }) => discarded)).toEqual([["send(Ballot)"], ["send(Ballot)"]])
})

it("stores a copy of a result, and only of plain data", () => {
  const cache = new HandlerCache(new Memory())
  const [call, result] = [{ process: {}, state: {}, event: "Restart", from: undefined }, { n: 1 }]
  cache.set(call, { [Symbol("hidden")]: 1 })
  expect(cache.get(call)).toBeUndefined()
  cache.set(call, result)
  result.n = 2
  expect([call, { ...call, from: "p" }, { ...call, process: {} }].map((one) => cache.get(one)))
    .toEqual([{ n: 1 }, undefined, undefined])
})

it("stays within its share of the memory", () => {
  const memory = Object.assign(new Memory(), { limit: 2 ** 20 })
  const cache = new HandlerCache(memory)
  for (const n of range(1, 1_000)) cache.set({ process: cache, state: {}, event: "Restart", from: undefined }, { n })
  expect(memory.peak).toBeGreaterThan(0)
  expect(memory.peak).toBeLessThan(memory.limit / 8)
})
