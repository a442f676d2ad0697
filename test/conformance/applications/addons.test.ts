/**
 * The asynchronous call of a native addon takes no virtual time, and other steps can come before its completion. These
 * addons are loaded before the simulation. bcrypt takes a callback; argon2 returns a promise from a saved function.
 *
 * @module
 */
import { hash as argon2 } from "argon2"
import { AsyncLocalStorage } from "node:async_hooks"
import { createRequire } from "node:module"
import { describe, expect, it } from "vitest"
import { type Scenario, simulate } from "../../../model-check/simulation/index.ts"
import { LIMITS } from "../postgres/database.ts"

const bcrypt = createRequire(import.meta.url)("bcrypt")
const salt: string = bcrypt.genSaltSync(4)

describe.each<[string, () => Promise<string>]>([
  ["bcrypt", () => bcrypt.hash("secret", salt)],
  ["argon2", () => argon2("secret", { memoryCost: 1_024, timeCost: 2, salt: Buffer.from(salt) })],
])("%s", (_, hash) => {
  const signUps = (checksAgain: boolean): Scenario => (world) => {
    const users: Array<string> = []
    world.fetch(async () => {
      if (users.length > 0) return new Response()
      const digest = await hash()
      if (!checksAgain || users.length === 0) users.push(digest)
      return new Response()
    })
    for (const name of "ab") world.process(name, () => fetch("http://app.test", { signal: AbortSignal.timeout(1) }))
    return () => users.length === 1 && users[0].startsWith("$")
  }

  it("exposes a race across the call, whose fix holds in spite of a timeout", async () => {
    const { replay, report } = await simulate(signUps(false), LIMITS)
    expect(report).toMatch(/http: the native call \S+ completes[^]*the final check returns false/)
    expect((await simulate(signUps(false), { ...LIMITS, replay: replay! })).replay).toBe(replay)
    const fixed = await simulate(signUps(true), { ...LIMITS, faults: { late: 0 } })
    expect(fixed.report).toMatch(/^holds/)
    expect(fixed.report).not.toContain("native call")
  })

  it("completes two calls of one step in either order, in the context of each caller", async () => {
    const context = new AsyncLocalStorage<string>()
    const orders = new Set<string>()
    await simulate((world) => {
      let order = ""
      const call = (name: string) => context.run(name, () => hash().then(() => order += context.getStore()))
      world.process("a", () => Promise.all([call("x"), call("y")]))
      return () => void orders.add(order)
    }, LIMITS)
    expect([...orders]).toEqual(["xy", "yx"])
  })

  it("is awaited in the setup, and behind a remote", async () => {
    const { verdict } = await simulate(async (world) => {
      const expected = await hash()
      const remote = world.remote("hasher", hash)
      world.process("a", async () => expect(await remote()).toBe(expected))
    }, LIMITS)
    expect(verdict).toBe("holds")
  })
})
