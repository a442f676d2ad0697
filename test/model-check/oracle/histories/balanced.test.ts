import * as fc from "fast-check"
import { describe, expect, it } from "vitest"
import {
  balanced,
  type BalancedOperation,
  type BalancedResult,
  explain,
  HistoryRecorder,
  judge,
} from "../../../../model-check/oracle/index.ts"
import {
  backends,
  haproxyRoundRobin,
  leastConnections,
  roundRobin,
  sampleChoice,
  smoothWeightedRoundRobin,
  weightedRandom,
} from "../../../../src/balance/index.ts"
import { models, replay } from "../../../support/replay.ts"

/** Random events: a request, a response, a backend failing or recovering, or the balancer noticing that. */
const steps = fc.array(fc.record({ what: fc.nat(9), who: fc.nat(2), dice: fc.nat(99) }), { maxLength: 40, size: "max" })

/**
 * Simulates the history that a balancer's clients record. The balancer chooses at an unrecorded point during each
 * request, learns of health changes late, and retries on another backend if it picked a dead one.
 */
const logOf = (
  chosenBy: any,
  weights: { readonly [name: string]: number },
  events: ReadonlyArray<{ what: number; who: number; dice: number }>,
) => {
  const history = new HistoryRecorder<BalancedOperation, BalancedResult>()
  const all = backends(weights)
  const [dead, leftOut] = [new Set<string>(), new Set<string>()]
  const open = new Map<string, string | null | undefined>()
  let state = chosenBy.start(all)
  const choose = (random: number, tried: ReadonlyArray<string> = []): string | null => {
    const candidates = all.filter(({ name }) => !leftOut.has(name) && !tried.includes(name))
    const request = { key: "", candidates }
    const chances = chosenBy.chances(state, request)
    if (chances.length === 0) return null
    const chosen = chosenBy.choose(state, request, sampleChoice(chances, random / 100))
    state = chosen.state
    return dead.has(chosen.backend) ? choose(random, [...tried, chosen.backend]) : chosen.backend
  }
  for (const { dice, what, who } of events) {
    const client = `c${who}`
    const backend = all[who % all.length]?.name
    if (what === 0) {
      const healthy = dead.delete(backend)
      if (!healthy) dead.add(backend)
      history.record({ process: "test", _tag: "Invoked", operation: { _tag: "SetHealth", backend, healthy } })
      history.record({ process: "test", _tag: "Ok", result: { _tag: "SetHealthOk" } })
    } else if (what === 1) {
      if (dead.has(backend)) leftOut.add(backend)
      else leftOut.delete(backend)
    } else if (!open.has(client)) {
      history.record({ process: client, _tag: "Invoked", operation: { _tag: "Choose" } })
      open.set(client, undefined)
    } else if (open.get(client) === undefined) open.set(client, choose(dice))
    else {
      history.record({
        process: client,
        _tag: "Ok",
        result: { _tag: "ChooseOk", backend: open.get(client) as string | null },
      })
      open.delete(client)
    }
  }
  return history.operations
}

/** A history of sequential requests. */
const sequential = (chosen: string) => {
  const history = new HistoryRecorder<BalancedOperation, BalancedResult>()
  for (const backend of chosen) {
    history.record({ process: "c", _tag: "Invoked", operation: { _tag: "Choose" } })
    history.record({ process: "c", _tag: "Ok", result: { _tag: "ChooseOk", backend } })
  }
  return history.operations
}

describe("balanced", () => {
  const weights = { a: 3, b: 2, c: 1 }
  it.each([roundRobin, smoothWeightedRoundRobin, haproxyRoundRobin, weightedRandom])(
    "accepts the histories of a balancer with failing backends: $name",
    async (balancer) => {
      await fc.assert(
        fc.property(steps, (events) => {
          const found = judge(balanced<any, any>(balancer, weights), logOf(balancer, weights, events))
          expect(found.verdict).toBe("consistent")
        }),
        { numRuns: models(100), ...replay },
      )
    },
  )

  it("distinguishes nginx's order from HAProxy's", () => {
    const verdict = (balancer: any, chosen: string) =>
      judge(balanced<any, any>(balancer, { a: 5, b: 1, c: 1 }), sequential(chosen)).verdict
    const [nginx, haproxy] = ["aabacaaaabacaa", "aaabaacaaabaac"]
    expect([nginx, haproxy].map((log) => verdict(smoothWeightedRoundRobin, log))).toEqual([
      "consistent",
      "inconsistent",
    ])
    expect([nginx, haproxy].map((log) => verdict(haproxyRoundRobin, log))).toEqual(["inconsistent", "consistent"])
  })

  it("names the expected backend", () => {
    const found = judge(balanced(roundRobin, { a: 1, b: 1, c: 1 }), sequential("abcac"))
    expect(explain(found)).toContain(`Choose → "c", but expected "b"`)
  })

  it("rejects choosing a dead backend, or none while all are healthy", () => {
    const object = balanced(roundRobin, { a: 1, b: 1 })
    const { initial, step } = object
    const chose = (backend: string | null) => ({ result: { _tag: "ChooseOk" as const, backend } })
    expect(step(initial, { _tag: "Choose" }, chose(null))).toEqual([])
    const [down = initial] = step(initial, { _tag: "SetHealth", backend: "a", healthy: false }, undefined)
    expect(step(down, { _tag: "Choose" }, chose("a"))).toEqual([])
    expect(step(down, { _tag: "Choose" }, chose("b")).length).toBeGreaterThan(0)
    // The balancer may have tried backend a and given up.
    expect(step(down, { _tag: "Choose" }, chose(null)).length).toBeGreaterThan(0)
    const [back = initial] = step(down, { _tag: "SetHealth", backend: "a", healthy: true }, undefined)
    // The balancer may not know that backend a has recovered, until it chooses it.
    expect(step(back, { _tag: "Choose" }, chose("b")).length).toBeGreaterThan(0)
    const again = step(back, { _tag: "Choose" }, chose("a"))
    expect(again.flatMap((state) => step(state, { _tag: "Choose" }, chose("a")))).toEqual([])
  })

  it("tracks outstanding requests for least-connections balancing", () => {
    const { initial, step } = balanced<any, any>(leastConnections, { a: 1, b: 1 })
    const chose = (state: any, backend: string) =>
      step(state, { _tag: "Choose" }, { result: { _tag: "ChooseOk", backend } })
    const [one] = chose(initial, "a")
    expect(chose(one, "a")).toEqual([])
    const [over] = step(one, { _tag: "Release", backend: "a" }, undefined)
    expect(chose(over, "a").length).toBe(1)
  })
})
