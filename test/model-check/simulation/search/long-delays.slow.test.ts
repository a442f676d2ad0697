import { setTimeout as sleep } from "node:timers/promises"
import { describe, expect, it, vi } from "vitest"
import { Deadline } from "../../../../model-check/simulation/base/deadline.ts"
import { type Scenario, simulate, type SimulationOptions } from "../../../../model-check/simulation/index.ts"

const [SECOND, MINUTE, HOUR, DAY] = [1_000, 60_000, 3_600_000, 86_400_000]

/** No verdict here depends on the speed of the machine. */
const LIMITS = { maxSeconds: Infinity, maxExecutions: 5_000 }
const PAUSE: SimulationOptions = { ...LIMITS, faults: { pause: 1 } }
const LATE: SimulationOptions = { ...LIMITS, faults: { late: 1 } }

interface Takeover {
  readonly lease: number
  /** The period with which the standby asks for the lease, and the time after which it gives up. */
  readonly poll?: number
  readonly patience?: number
  readonly isFenced?: boolean
}

/** An owner writes once and releases its lease. The write must not take effect after a standby has taken over. */
const takeover = ({ isFenced, lease, patience = Infinity, poll = SECOND }: Takeover): Scenario => (world) => {
  let [owner, expires] = ["owner", Date.now() + lease]
  const db = world.remote("db", {
    take: async () => expires <= Date.now() && Boolean(owner = "standby"),
    write: async () => {
      if (owner === "owner") expires = 0
      else if (!isFenced) world.fail("stale", "the owner writes after the takeover")
    },
  })
  world.process("owner", () => db.write())
  world.process("standby", async () => {
    do await sleep(poll)
    while (world.now <= patience && !await db.take())
  }, { reliable: true })
}

/** Only the setup reads the clock before a delay ends, and no timer tells the length of the lease. */
const grantedInSetup = (lease: number): Scenario => (world) => {
  const expires = Date.now() + lease
  const write = world.remote("db", async () => Date.now() < expires || world.fail("stale", "the lease has expired"))
  world.process("owner", () => write())
}

const timeoutBesideHeartbeat: Scenario = (world) => {
  const ping = world.remote("db", async () => {})
  world.process("client", async () => {
    setInterval(() => {}, 10 * SECOND).unref()
    const timer = setTimeout(() => world.fail("stale", "it has timed out"), DAY)
    await ping()
    clearTimeout(timer)
  })
}

describe("a long delay", () => {
  it.each<[string, Scenario]>([
    ["a lease from the setup", grantedInSetup(10 * MINUTE)],
    ["a lease of five minutes beside a poller", takeover({ lease: 5 * MINUTE })],
    ["a lease whose rival gives up 30 s after its end", takeover({ lease: 400 * SECOND, patience: 430 * SECOND })],
    [
      "a lease whose rival has one chance",
      takeover({ lease: 20 * MINUTE, poll: 7 * SECOND, patience: 1_207 * SECOND }),
    ],
    ["a timeout of a day beside a heartbeat", timeoutBesideHeartbeat],
  ])("outlasts %s, with a token that replays", async (_, scenario) => {
    for (const options of [PAUSE, { ...LATE, isolated: true }]) {
      const { replay, schedule, violation } = await simulate(scenario, options)
      expect(violation?.property).toBe("stale")
      expect(await simulate(scenario, { replay: replay! })).toMatchObject({ replay, schedule })
    }
  })

  it("is part of a random search", async () => {
    const { violation } = await simulate(takeover({ lease: 5 * MINUTE }), { ...PAUSE, search: "random" })
    expect(violation?.property).toBe("stale")
  })

  it("passes the rounds of a poller that resets an idle timeout", async () => {
    const { report } = await simulate((world) => {
      const expires = Date.now() + 30 * MINUTE
      const db = world.remote("db", { ping: async () => {}, hasExpired: async () => Date.now() > expires })
      let idle: NodeJS.Timeout | undefined
      world.process("a", () => db.ping())
      world.process("b", () => {
        setInterval(async () => {
          clearTimeout(idle)
          if (await db.hasExpired()) world.fail("lease", "it has expired")
          idle = setTimeout(() => {}, 30 * SECOND).unref()
        }, 20 * SECOND).unref()
      }, { reliable: true })
    }, LATE)
    expect(report).toMatch(/^violated in execution \d+, with 1 deviation[^]*repeat earlier ones are not shown/)
  })

  it("asks how long it can be if only more than an hour fails, and accepts both answers", async () => {
    const scenario = takeover({ lease: 2 * HOUR, poll: 30 * SECOND })
    const { reason, verdict } = await simulate(scenario, PAUSE)
    expect([verdict, reason]).toEqual([
      "incomplete",
      expect.stringMatching(/82_860_000[^]*600_000[^]*the owner writes/),
    ])
    const verdictWith = async (maxDelay: number) =>
      (await simulate(scenario, { ...LIMITS, faults: { pause: 1, maxDelay } })).verdict
    expect([await verdictWith(82_860_000), await verdictWith(600_000)]).toEqual(["violated", "holds"])
  })

  it("is prolonged after each single fault, however much the harmless ones cost", async () => {
    const { reason } = await simulate((world) => {
      const ping = world.remote("log", async () => {})
      const expires = Date.now() + 20 * HOUR
      let [isCritical, isDone] = [false, false]
      const isFree = world.remote("db", async () => isDone || Date.now() > expires)
      world.process("owner", async () => {
        for (const step of [1, 2, 3]) await ping().then(() => isCritical = step === 2)
        isDone = true
      })
      world.process("standby", async () => {
        do await sleep(30 * SECOND)
        while (!await isFree())
        if (isCritical) world.fail("stale", "both have the lease")
      }, { reliable: true })
    }, PAUSE)
    expect(reason).toMatch(/more than an hour[^]*both have the lease/)
  })

  it("does not outlast keys that are kept for a day", async () => {
    expect((await simulate(grantedInSetup(DAY), LATE)).verdict).toBe("holds")
  })

  it("does not blame a heartbeat whose rounds it has skipped", async () => {
    const { verdict } = await simulate((world) => {
      const ping = world.remote("db", async () => {})
      world.process("a", () => ping())
      world.process("heartbeat", () => {
        let last = Date.now()
        const beat = () => Date.now() - last > 30 * SECOND ? world.fail("beat", "it is late") : last = Date.now()
        setInterval(beat, 20 * SECOND).unref()
      })
    }, LATE)
    expect(verdict).toBe("holds")
  })

  it("does not ask about a lease that only skipped heartbeats let expire", async () => {
    const { verdict } = await simulate((world) => {
      let renewed = Date.now()
      const ping = world.remote("db", async () => {})
      const beat = () => Date.now() - renewed > 30 * MINUTE ? world.fail("beat", "it is late") : renewed = Date.now()
      world.process("a", () => ping())
      world.process("heartbeat", () => void setInterval(beat, 5 * MINUTE).unref())
    }, LATE)
    expect(verdict).toBe("holds")
  })

  it("ends its confirmation with the time, and is then no pass", async () => {
    using _ = vi.spyOn(Deadline.prototype, "halfway").mockImplementation(() => new Deadline(0))
    const { reason, verdict } = await simulate(takeover({ lease: 5 * MINUTE, poll: 20 * SECOND }), PAUSE)
    expect([verdict, reason]).toEqual([
      "incomplete",
      expect.stringMatching(/skipped[^]*maxSeconds[^]*the owner writes/),
    ])
  })

  describe("whose executions are slow", () => {
    /** Runs a scenario that can spend a part of `maxSeconds`, and returns the verdict and whether it has. */
    const spending = async (scenarioOf: (spend: (part: number) => void) => Scenario): Promise<[string, boolean]> => {
      using asked = vi.spyOn(Deadline.prototype, "hasPassed", "get")
      const spend = vi.fn<(part: number) => void>((part) => {
        for (const deadline of new Set(asked.mock.contexts as Array<Deadline>)) deadline.extend(-part * DAY)
      })
      const { verdict } = await simulate(scenarioOf(spend), { ...LATE, maxSeconds: DAY / SECOND })
      return [verdict, spend.mock.calls.length > 0]
    }

    it("takes no time from the main search", async () => {
      const outcome = await spending((spend) => (world) => {
        const started = Date.now()
        // Only the search with long delays gets this far.
        const ping = world.remote("db", async () => Date.now() - started > HOUR + SECOND && spend(1))
        for (const name of ["a", "b"]) world.process(name, () => ping())
      })
      expect(outcome).toEqual(["holds", true])
    })

    it("starts no execution that it would lack the time to confirm", async () => {
      const outcome = await spending((spend) => (world) => {
        const ping = world.remote("db", async () => {})
        world.process("a", async () => {
          for (let count = 0; count < 3; count++) await ping()
        })
        world.process("heartbeat", () => {
          let [last, beats] = [Date.now(), 0]
          setInterval(() => {
            if (Date.now() - last > 30 * SECOND) world.fail("beat", "it is late")
            last = Date.now()
            // Only a confirmation has this many rounds.
            if (++beats === 150) spend(1 / 5)
          }, 20 * SECOND).unref()
        })
      })
      expect(outcome).toEqual(["holds", true])
    })
  })

  it("takes nothing from the limits of the main search, and says what it has covered", async () => {
    const scenario = takeover({ isFenced: true, lease: 5 * MINUTE, poll: 10 * SECOND })
    const { executions } = await simulate(scenario, PAUSE)
    const counted = vi.fn<Scenario>(scenario)
    const { assumptions, verdict } = await simulate(counted, { ...PAUSE, maxExecutions: executions })
    expect([verdict, counted.mock.calls.length > executions]).toEqual(["holds", true])
    expect(assumptions).toContainEqual(expect.stringContaining("A further search has tried longer ones"))
  })
})
