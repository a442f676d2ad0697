import assert from "node:assert"
import { createServer } from "node:http"
import { runInThisContext } from "node:vm"
import { describe, expect, it } from "vitest"
import { type FetchOptions, type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { slow, slowRows } from "../../support/slow.ts"
import { lenientOutcome } from "./outcomes.ts"

type Take = () => Promise<boolean>

/** Two processes compete for one ticket. */
const competing = (body: (take: Take) => Promise<unknown>, check?: () => unknown): Scenario => (world) => {
  let tickets = 1
  const take = world.remote("db", async () => tickets-- > 0)
  for (const name of ["a", "b"]) world.process(name, () => body(take))
  return check
}

const ignore = (): void => {}

describe("a final check", () => {
  it.each([null, 0, "", Number.NaN])("that returns %o is asked what it means", async (value) => {
    expect(await lenientOutcome(competing((take) => take(), () => value)))
      .toMatch(/^incomplete: the final check returns .*return true or nothing[^]*a → db/)
  })

  it.each([undefined, true, 1, []])("that returns %o passes", async (value) => {
    expect(await simulate(competing((take) => take(), () => value))).toMatchObject({ verdict: "holds" })
  })
})

describe("an expectation that fails", () => {
  const expecting = async (take: Take): Promise<void> => expect(await take()).toBe(true)

  it("is no pass if the code catches its error", async () => {
    expect(await lenientOutcome(competing((take) => expecting(take).catch(ignore))))
      .toMatch(/^incomplete: an expectation .*world.fail[^]*throws at test.*open-failures.test.ts:\d+: AssertionError/)
  })

  it("is a violation if a clean-up only delays its error", async () => {
    expect(await simulate(competing((take) => expecting(take).finally(() => take()))))
      .toMatchObject({ verdict: "violated", violation: { kind: "error" } })
  })

  it("does not hide a violation of the same execution", async () => {
    expect(await simulate(competing((take) => expecting(take).catch(ignore), () => false)))
      .toMatchObject({ verdict: "violated", violation: { kind: "check" } })
  })

  it("is not confused with an application's own class of that name", async () => {
    class AssertionError extends Error {
      constructor() {
        super("sold out")
        Error.captureStackTrace(this)
      }
    }
    expect(await lenientOutcome(competing(async (take) => await take() || new AssertionError()))).toBe("passes")
  })
})

const takeOrFail = async (take: Take): Promise<void> => assert(await take(), "sold out")

describe("an assertion of Node that a process catches", () => {
  it("is no pass if it is written in the scenario", async () => {
    const scenario: Scenario = async (world) => {
      let tickets = 1
      const take = world.remote("db", async () => tickets-- > 0)
      const buy = async (): Promise<void> => assert(await take())
      await Promise.resolve()
      for (const name of ["a", "b"]) world.process(name, () => Promise.allSettled([buy()]))
    }
    expect(await lenientOutcome(scenario))
      .toMatch(/^incomplete: .*out of the scenario[^]*b throws at test.*open-failures.test.ts:\d+: AssertionError/)
  })

  it("is only a warning if it stands elsewhere in the test's file", async () => {
    expect(await simulate(competing((take) => takeOrFail(take).catch(ignore))))
      .toMatchObject({ verdict: "holds", warnings: [{ kind: "caughtAssertion" }, { kind: "caughtAssertion" }] })
  })
})

describe("a TypeError", () => {
  /** The second request fails. */
  const failing = (fail: () => unknown): Scenario => (world) => {
    let requests = 0
    world.fetch(async () => (requests++ > 0 && await fail(), new Response()), { origin: "http://shop.test" })
    world.fetch(() => Response.error(), { origin: "http://down.test", reliable: true })
    world.process("a", () => fetch("http://shop.test").then(() => fetch("http://shop.test")))
  }

  it("of the engine is no pass if it becomes the status 500", async () => {
    expect(await lenientOutcome(failing(() => Object(null).row.price)))
      .toMatch(/^incomplete: .*TypeError of the engine[^]*GET .* throws at test.*Cannot read properties/)
  })

  it.each([
    ["the application", () => Promise.reject(new TypeError("the price must be a number"))],
    ["fetch", () => fetch("http://down.test")],
  ])("of %s passes", async (_, fail) => {
    expect(await lenientOutcome(failing(fail))).toBe("passes")
  })

  it("of the engine is no pass if the caller of a remote catches it", async () => {
    const scenario: Scenario = (world) => {
      const rows = [{ price: 1 }]
      const take = world.remote("db", async () => rows.pop()!.price)
      for (const name of ["a", "b"]) world.process(name, () => take().catch(ignore))
    }
    expect(await lenientOutcome(scenario)).toMatch(/^incomplete: .*TypeError of the engine/)
  })
})

it.each([[true, "violated"], [false, "holds"]])(
  "judges a process that returns false only if it is a probe: %s",
  async (probe, verdict) => {
    const scenario: Scenario = (world) => {
      const isFree = world.remote("db", async () => false)
      world.process("a", () => isFree(), { probe })
    }
    expect(await simulate(scenario)).toMatchObject({ verdict })
  },
)

describe("an assertion that a server turns into a status", () => {
  const selling = (status: number, options?: FetchOptions): Scenario => (world) => {
    let tickets = 1
    const take = world.remote("db", async () => tickets-- > 0)
    const sell = (): Promise<number> => take().then((isTaken) => assert(isTaken)).then(() => 201, () => status)
    world.fetch(createServer((_, response) => void sell().then((code) => response.writeHead(code).end())), options)
    for (const name of ["a", "b"]) world.process(name, () => fetch("http://shop.test"))
  }

  it("is asked about if that is 500", async () => {
    expect(await lenientOutcome(selling(500)))
      .toMatch(/^incomplete: .*refusesByAssertion: true.*refusesByAssertion: false[^]*http throws at test/)
  })

  it.each([...slowRows([[true, "holds"]] as const), [false, "violated"]] as const)(
    "gets a verdict with refusesByAssertion: %s",
    async (is, verdict) => {
      expect(await simulate(selling(500, { refusesByAssertion: is }))).toMatchObject({ verdict })
    },
  )

  slow("passes if that is 409", async () => {
    expect(await simulate(selling(409))).toMatchObject({ verdict: "holds" })
  })

  it("is not blamed for the status 500 of a later request", async () => {
    const { verdict } = await simulate((world) => {
      world.fetch(async ({ method }) => {
        if (method === "GET") return new Response(null, { status: 500 })
        await Promise.resolve().then(() => assert.fail("bad input")).catch(ignore)
        return new Response(null, { status: 422 })
      })
      world.process("a", () => fetch("http://shop.test", { method: "PUT" }).then(() => fetch("http://shop.test")))
    })
    expect(verdict).toBe("holds")
  })
})

describe("a ReferenceError of a remote that its caller catches", () => {
  const catching = (method: () => unknown): Scenario => (world) => {
    const find = world.remote("db", async () => method())
    world.process("a", () => find().catch(ignore))
  }

  it("is a violation if a variable does not exist", async () => {
    expect((await simulate(catching(() => runInThisContext("misspelt")))).report)
      .toMatch(/^violated[^]*misspelt is not defined/)
  })

  it("passes if the program has thrown it", async () => {
    expect(await lenientOutcome(catching(() => Promise.reject(new ReferenceError("no such user"))))).toBe("passes")
  })
})
