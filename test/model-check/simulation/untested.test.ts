import { get } from "node:http"
import { describe, expect, it } from "vitest"
import {
  type FetchOptions,
  type ProcessOptions,
  type Scenario,
  simulate,
} from "../../../model-check/simulation/index.ts"
import { bodyOf, listening } from "./loopback.ts"
import { lenientOutcome } from "./outcomes.ts"

const SHOP = "http://shop.test"
const ignore = (): void => {}
const ok = (): Response => new Response()

describe("async processes without a remote", () => {
  const counting = (wait: () => unknown): Scenario => (world) => {
    let count = 0
    for (const name of ["a", "b"]) world.process(name, async () => (await wait(), count++))
    return () => count === 2
  }

  it("do not pass if each runs in one step", async () => {
    expect(await lenientOutcome(counting(ignore)))
      .toMatch(/^incomplete.*nothing interleaved.*world.remote.*await new Promise\(setImmediate\)/)
  })

  it("hold with the line that the result shows", async () => {
    expect(await simulate(counting(() => new Promise(setImmediate)))).toMatchObject({ verdict: "holds" })
  })

  it("need no such line if there is only one", async () => {
    expect(await lenientOutcome((world) => world.process("a", async () => {}))).toBe("passes")
  })
})

it("does not pass a scenario that calls none of its remotes", async () => {
  const scenario: Scenario = (world) => (world.remote("db", ignore), world.process("a", ignore))
  expect(await lenientOutcome(scenario)).toMatch(/no process ever called db[^]*allowIncomplete does not accept/)
})

describe("a budget", () => {
  const saving = (options?: ProcessOptions): Scenario => (world) => {
    const save = world.remote("db", async () => {})
    for (const name of ["a", "b"]) world.process(name, () => save().catch(ignore), options)
  }

  it.each(["lost", "late", "pause", "crash"])("does not pass if its fault cannot happen: %s", async (fault) => {
    expect(await lenientOutcome(saving({ reliable: true }), { faults: { [fault]: 1 } }))
      .toContain(`pass { faults: { ${fault}: 0 } }`)
  })

  it("does not pass a random search either, unless that could have chosen its fault", async () => {
    const options = { search: "random", faults: { crash: 1 } } as const
    expect(await lenientOutcome(saving({ reliable: true }), { ...options, maxExecutions: 10 }))
      .toContain("pass { faults: { crash: 0 } }")
    expect(await lenientOutcome(saving(), { ...options, maxExecutions: 1 })).toBe("passes")
  })

  it("holds if its fault happens, although the code has no timer", async () => {
    for (const fault of ["lost", "late", "pause", "crash"]) {
      expect(await simulate(saving(), { faults: { [fault]: 1 } })).toMatchObject({ verdict: "holds" })
    }
  })

  it("passes if a limit comes before its fault", async () => {
    expect(await lenientOutcome(saving(), { faults: { crash: 1 }, maxExecutions: 1 })).toBe("passes")
  })

  it("of duplicates passes a random search only if that could have chosen one", async () => {
    const calling = (options?: ProcessOptions): Scenario => (world) => {
      const { remote } = world.node("n", () => ({ save: ignore }))
      for (const name of ["a", "b"]) world.process(name, () => remote.save(), options)
    }
    const options = { search: "random", faults: { duplicate: 1 } } as const
    expect(await lenientOutcome(calling({ reliable: true }), { ...options, maxExecutions: 10 }))
      .toContain("pass { faults: { duplicate: 0 } }")
    expect(await lenientOutcome(calling(), { ...options, maxExecutions: 1 })).toBe("passes")
  })

  it.each([{ maxExecutions: 1 }, { maxDeviations: 1 }])(
    "passes under %o if its fault needs another deviation first",
    async (limit) => {
      const scenario: Scenario = (world) => {
        const save = world.remote("db", async () => {})
        world.process("a", () => save(), { reliable: true })
        world.process("b", async () => world.choose("saves", [false, true]) && save().catch(ignore))
      }
      expect(await lenientOutcome(scenario, { faults: { lost: 1 }, ...limit })).toBe("passes")
    },
  )
})

describe("a handler in a search with crashes", () => {
  const serving = (options: FetchOptions): Scenario => (world) => {
    const save = world.remote("db", async () => {})
    world.fetch(() => save().then(ok), options)
    world.process("a", () => fetch(SHOP).catch(ignore))
  }
  const faults = { crash: 1 }

  it("does not pass if its memory would survive", async () => {
    expect(await lenientOutcome(serving({}), { faults })).toMatch(/^incomplete.*keep its memory.*restart: createApp/)
  })

  it.each([{ restart: ignore }, { stateless: true }, { reliable: true }])("holds with %o", async (options) => {
    expect(await simulate(serving(options), { faults })).toMatchObject({ verdict: "holds" })
  })
})

describe("a handler that reaches an undeclared server", () => {
  it.each([
    [false, /^incomplete.*declare it with world.server.*reliable: true/],
    [true, /^passes$/],
  ])("passes only if it is reliable: %s", async (reliable, outcome) => {
    await using real = await listening()
    await using shop = await listening()
    const scenario: Scenario = (world) => {
      world.fetch(async () => new Response(await bodyOf(get(real.origin))), { origin: shop.origin, reliable })
      world.process("a", () => fetch(shop.origin))
    }
    expect(await lenientOutcome(scenario)).toMatch(outcome)
  })
})

describe("an application that fails each request", () => {
  const answering = (status: number, paths: Array<string>, options?: FetchOptions): Scenario => (world) => {
    world.fetch(({ url }) => new Response(null, { status: url.endsWith("/health") ? 200 : status }), options)
    for (const path of paths) world.process(path, () => fetch(`${SHOP}/${path}`))
  }

  it.each([404, 500])("with the status %d passes only with a line that the result shows", async (status) => {
    expect(await lenientOutcome(answering(status, ["buy"]))).toMatch(/^incomplete.*GET \/buy failed.*reliable: true/)
    expect(await lenientOutcome(answering(status, ["buy"], { reliable: true }))).toBe("passes")
    expect(await lenientOutcome(answering(status, ["buy", "health"]))).toBe("passes")
  })

  it.each([409, 422, 503])("with the status %d passes", async (status) => {
    expect(await lenientOutcome(answering(status, ["buy"]))).toBe("passes")
  })
})

describe("a method that always throws a TypeError", () => {
  const saving = (method: () => unknown): Scenario => (world) => {
    const save = world.remote("db", async () => method())
    world.process("a", () => save().catch(ignore))
  }

  it("does not pass if its code is broken", async () => {
    expect(await lenientOutcome(saving(() => Object(0).insert()))).toMatch(/^incomplete[^]*insert is not a function/)
  })

  it("passes if it rejects its input", async () => {
    expect(await lenientOutcome(saving(() => Promise.reject(new TypeError("the id is missing"))))).toBe("passes")
  })
})
