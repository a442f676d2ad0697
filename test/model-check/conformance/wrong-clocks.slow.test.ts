import { describe, expect, it } from "vitest"
import { checkIdempotency, checkLock, checkOptimisticLock } from "../../../model-check/conformance/index.ts"

const SHORT = { effort: 0.1 }

/** A lease that expires by the times that its clients send, or else by the store's own. */
const leases = () => {
  let [holder, expiry] = ["", 0]
  return {
    take: async (id: string, ttl: number, now = Date.now()) =>
      (now >= expiry || holder === id) && Boolean([holder, expiry] = [id, now + ttl]),
    free: async (id: string) => void (holder === id && (expiry = 0)),
  }
}

const lock = (ttl: number, now: () => number | undefined) => ({
  lease: 1_000,
  sharedClient: false,
  store: leases,
  client: (store: ReturnType<typeof leases>) => ({
    tryAcquire: async (id = crypto.randomUUID()) => await store.take(id, ttl, now()) && id,
    release: (id: string) => store.free(id),
  }),
})

describe("the lock kit", () => {
  it("finds the smallest skew early, and replays it", async () => {
    const subject = lock(1_000, () => Date.now())
    const { executions, property, replay, report } = await checkLock(subject, { maxSkew: 1 })
    expect([property, executions < 50]).toEqual(["mutualExclusion", true])
    expect(report).toMatch(/FAULT the clock of \w is 1 ms/)
    expect(await checkLock(subject, { replay: replay! })).toMatchObject({ property, executions: 1 })
  })

  it("finds a skew in a date that a module has saved, and advances with hrtime", async () => {
    const [date, start] = [Date.now(), process.hrtime.bigint()]
    const now = () => date + Number(process.hrtime.bigint() - start) / 1e6
    expect(await checkLock(lock(1_001, now), { ...SHORT, maxSkew: 300 }))
      .toMatchObject({ property: "mutualExclusion", report: expect.stringContaining("FAULT the clock of") })
  })

  it("passes a client that starts a stopwatch with hrtime when it is created", async () => {
    const subject = lock(1_000, () => undefined)
    const client = (store: ReturnType<typeof leases>) => {
      const [created, { release, tryAcquire }] = [
        [process.hrtime.bigint(), performance.now()] as const,
        subject.client(store),
      ]
      const error = () => Number(process.hrtime.bigint() - created[0]) / 1e6 - (performance.now() - created[1])
      return { release, tryAcquire: async () => error() !== 0 ? "unlocked" : tryAcquire() }
    }
    expect((await checkLock({ ...subject, client }, { ...SHORT, maxSkew: 300 })).verdict).toBe("passed")
  })

  it("passes a margin of maxSkew, even one of several leases", async () => {
    const { report, verdict } = await checkLock(lock(6_000, () => Date.now()), { ...SHORT, maxSkew: 5_000 })
    expect(verdict).toBe("passed")
    expect(report).toMatch(/faults: .*skew.*jump/)
  })

  it("says that it has not tried wrong clocks, unless no client reads the date", async () => {
    const dated = await checkLock(lock(1_000, () => Date.now()), SHORT)
    expect(dated).toMatchObject({ verdict: "passed", untried: ["maxSkew"] })
    expect(dated.report).toContain("not tried: wrong clocks (the option maxSkew)")
    expect(await checkLock(lock(1_000, () => undefined), SHORT)).not.toHaveProperty("untried")
  })

  it("passes a lock on the store's clock, and says why no clock was wrong", async () => {
    const { limits, verdict } = await checkLock(lock(1_000, () => undefined), { ...SHORT, maxSkew: 500 })
    expect(verdict).toBe("passed")
    expect(limits).toContainEqual(expect.stringContaining("No client has read the date"))
  })

  it.each([
    ["the store keeps the lease as declared", 1_000, false],
    ["the store keeps the lease for longer", 1_030, false],
    ["the holder renews the lease", 1_000, true],
  ])("finds a deadline on a clock that is set back, if %s", async (_, ttl, renews) => {
    const client = (store: ReturnType<typeof leases>, id: string) => {
      let [deadline, renewal] = [0, undefined as NodeJS.Timeout | undefined]
      const take = async (start = Date.now()) => await store.take(id, ttl) && Boolean(deadline = start + 1_000)
      return {
        async tryAcquire() {
          if (!await take()) return false
          if (renews) renewal = setInterval(() => take().catch(() => clearInterval(renewal)), 333)
          return true
        },
        isHeld: () => Date.now() < deadline,
        release() {
          clearInterval(renewal)
          return store.free(id)
        },
      }
    }
    const subject = { lease: 1_000, renews, detectsLoss: true, sharedClient: false, store: leases, client }
    const { report } = await checkLock(subject, { maxSkew: 40, without: ["skew", "late", "pause"] })
    expect(report).toMatch(/mutualExclusion[^]*jumps back by 40 ms/)
  })

  it("asks each candidate on its own clock, which only a jump makes it trust for too long", async () => {
    const election = {
      lease: 900,
      remote: { ordered: true },
      store: leases,
      client: (store: ReturnType<typeof leases>, id: string) => {
        let end = 0
        const campaign = async (start = Date.now()): Promise<void> => {
          if (await store.take(id, 900).catch(() => false)) end = start + 900
          setTimeout(campaign, 300).unref()
        }
        void campaign()
        return { isHeld: () => Date.now() < end }
      },
    }
    expect((await checkLock(election, { maxSkew: 600 })).report).toMatch(/mutualExclusion[^]*jumps back by 600 ms/)
    expect((await checkLock(election, { ...SHORT, maxSkew: 600, without: ["jump"] })).verdict).toBe("passed")
  })

  it("rejects a failover of a store that is no Redis", async () => {
    await expect(checkLock({ ...lock(1_000, () => undefined), failover: true })).rejects.toThrow("only to Redis")
  })
})

it("the idempotency kit finds a claim that a fast clock takes for expired", async () => {
  const store = () => {
    const claims = new Map<string, { readonly time: number; receipt?: string }>()
    return {
      claim: async (key: string, now: number) => {
        const known = claims.get(key)
        return known && now < known.time + 3_600_000 ? known : void claims.set(key, { time: now })
      },
      complete: async (key: string, receipt: string) => claims.get(key)!.receipt = receipt,
    }
  }
  const { property, report } = await checkIdempotency(
    {
      store,
      retention: 3_600_000,
      handler: (db, pay) => async (key) => {
        const known = await db.claim(key, Date.now())
        return known ? known.receipt : db.complete(key, await pay(key))
      },
    },
    { maxSkew: 600_000 },
  )
  expect(property).toBe("atMostOnce")
  expect(report).toContain("FAULT the clock of")
})

it("the kit for optimistic locks finds an update that a slow clock lets the store ignore", async () => {
  const store = () => {
    let row = { value: 0, version: 0, time: 0 }
    return {
      get: async () => row,
      put: async (next: typeof row) =>
        next.version === row.version + 1 && (next.time < row.time || Boolean(row = next)),
    }
  }
  const { property, report } = await checkOptimisticLock(
    {
      store,
      client: (db) => ({
        read: async () => (await db.get()).value,
        update: (change) =>
          db.get().then(({ value, version }) =>
            db.put({ value: change(value), version: version + 1, time: Date.now() })
          ),
      }),
    },
    { maxSkew: 100 },
  )
  expect(property).toBe("noLostUpdate")
  expect(report).toContain("FAULT the clock of")
})
