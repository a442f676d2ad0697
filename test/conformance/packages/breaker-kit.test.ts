/**
 * The breaker kit on unmodified packages. Each violation is confirmed without the kit, in real time.
 *
 * @module
 */
import * as cockatiel from "cockatiel"
import { once } from "node:events"
import Opossum from "opossum"
import Opossum41 from "opossum4.1"
import Opossum42 from "opossum4.2"
import { describe, expect, it, onTestFinished } from "vitest"
import { type BreakerSubject, checkBreaker } from "../../../model-check/conformance/index.ts"
import { all } from "../../support/replay.ts"

const NOT_FOUND = new Error("not found")
const FILTER = { errorFilter: (error: unknown) => error === NOT_FOUND }

const opossum = (Breaker: any, options: object = {}, fallback?: () => unknown): BreakerSubject => ({
  coolDown: 30_000,
  abandonsCalls: true,
  breaker: (service) => {
    const breaker = new Breaker(service, options)
    if (fallback !== undefined) breaker.fallback(fallback)
    return () => breaker.fire()
  },
})

type CockatielOptions = Parameters<typeof cockatiel.circuitBreaker>[1]

const cockatielWith = (options: () => Partial<CockatielOptions>, timeout?: number): BreakerSubject => ({
  coolDown: 10_000,
  abandonsCalls: timeout !== undefined,
  ignoresOldCalls: true,
  ignoredError: () => NOT_FOUND,
  breaker: (service) => {
    const breaker = cockatiel.circuitBreaker(cockatiel.handleWhen((error) => error !== NOT_FOUND), {
      halfOpenAfter: 10_000,
      breaker: new cockatiel.ConsecutiveBreaker(5),
      ...options(),
    })
    const limit = timeout === undefined
      ? cockatiel.noop
      : cockatiel.timeout(timeout, cockatiel.TimeoutStrategy.Aggressive)
    return () => breaker.execute(() => limit.execute(service))
  },
})

describe("passes", () => {
  const { CountBreaker, ExponentialBackoff, noJitterGenerator, SamplingBreaker } = cockatiel
  const doubling = () =>
    new ExponentialBackoff({ initialDelay: 10_000, maxDelay: 600_000, generator: noJitterGenerator })

  it.each<[string, BreakerSubject]>([
    ["opossum 10", opossum(Opossum)],
    ["opossum 10 with an error filter", { ...opossum(Opossum, FILTER), ignoredError: () => NOT_FOUND }],
    ["opossum 10 with a volume and a fallback", opossum(Opossum, { volumeThreshold: 20 }, () => "cached")],
    ["opossum 10 with a warm-up", opossum(Opossum, { allowWarmUp: true })],
    ["cockatiel with consecutive failures and a timeout", cockatielWith(() => ({}), 2_000)],
    [
      "cockatiel with a window of calls",
      cockatielWith(() => ({ breaker: new CountBreaker({ threshold: 0.5, size: 100 }) })),
    ],
    [
      "cockatiel with a window of time",
      cockatielWith(() => ({ breaker: new SamplingBreaker({ threshold: 0.2, duration: 30_000, minimumRps: 10 }) })),
    ],
    ["cockatiel with a backoff", cockatielWith(() => ({ halfOpenAfter: doubling() }))],
    ["cockatiel with jitter", { ...cockatielWith(() => ({ halfOpenAfter: new ExponentialBackoff() })), coolDown: 1 }],
    [
      "cockatiel with several probes",
      { ...cockatielWith(() => ({ halfOpenSampling: { calls: 4, threshold: 0.5 } })), probes: 4 },
    ],
  ])("%s", async (_, subject) => {
    expect((await checkBreaker(subject, { effort: all ? 1 : 0.2 })).report).toMatch(/^checkBreaker passed/)
  })
})

/** A breaker whose calls run the function that they are given, and whose first failure opens it. */
const realBreaker = (Breaker: any, options: object) => {
  const breaker = new Breaker((call: () => unknown) => call(), {
    timeout: false,
    errorThresholdPercentage: 1,
    ...options,
  })
  onTestFinished(() => breaker.shutdown())
  return {
    breaker,
    fail: (error = new Error("down")) => expect(breaker.fire(() => Promise.reject(error))).rejects.toBe(error),
  }
}

describe("opossum 4.1.0 closes within its cool-down if an old call succeeds", () => {
  it("in the kit", async () => {
    const { property, report } = await checkBreaker(opossum(Opossum41))
    expect(property).toBe("rests")
    expect(report).toContain("must ignore the success of request 1")
  })

  it("without the kit", async () => {
    const { breaker, fail } = realBreaker(Opossum41, { resetTimeout: 3_600_000 })
    const old = Promise.withResolvers<void>()
    const call = breaker.fire(() => old.promise)
    await fail()
    expect(breaker.opened).toBe(true)
    old.resolve()
    await call
    expect(await breaker.fire(() => "reached")).toBe("reached")
  })
})

describe("opossum 4.2.0 stays open if an old call fails", () => {
  it("in the kit", async () => {
    const { property, report } = await checkBreaker(opossum(Opossum42))
    expect(property).toBe("recovers")
    expect(report).not.toContain("timer of 30000 ms")
  })

  it("without the kit", async () => {
    const [control, { breaker, fail }] = [20, 10].map((resetTimeout) => realBreaker(Opossum42, { resetTimeout }))
    const halfOpen = once(control.breaker, "halfOpen")
    await Promise.all([fail(), fail()])
    // This breaker opens later, and rests for longer.
    await control.fail()
    await halfOpen
    expect(breaker.opened).toBe(true)
  })
})

describe("opossum 4.2.0 stays half-open if a probe fails with a filtered error", () => {
  it("in the kit", async () => {
    const subject = { ...opossum(Opossum42, FILTER), ignoredError: () => NOT_FOUND }
    const { property, report } = await checkBreaker(subject, { without: ["late"] })
    expect(property).toBe("recovers")
    expect(report).toContain("fails with the ignored error")
    // Its window rotates every second.
    expect(report).not.toContain("timer of 1000 ms")
  })

  it("without the kit", async () => {
    const { breaker, fail } = realBreaker(Opossum42, { ...FILTER, resetTimeout: 10 })
    const halfOpen = once(breaker, "halfOpen")
    await fail()
    await halfOpen
    await fail(NOT_FOUND)
    expect(breaker).toMatchObject({ halfOpen: true, pendingClose: false })
    await expect(breaker.fire(() => "reached")).rejects.toMatchObject({ code: "EOPENBREAKER" })
  })
})

describe("opossum 10 takes an old call for a probe", () => {
  it("in the kit", async () => {
    const subject = { ...opossum(Opossum, { timeout: false }), abandonsCalls: false, ignoresOldCalls: true }
    expect((await checkBreaker(subject)).report).toMatch(
      /limitsProbes is violated[^]*must ignore the success of request 1/,
    )
  })

  it("without the kit", async () => {
    const { breaker, fail } = realBreaker(Opossum, { resetTimeout: 10 })
    const halfOpen = once(breaker, "halfOpen")
    const old = Promise.withResolvers<void>()
    const call = breaker.fire(() => old.promise)
    await fail()
    await halfOpen
    expect(breaker.closed).toBe(false)
    old.resolve()
    await call
    expect(breaker.closed).toBe(true)
  })
})
